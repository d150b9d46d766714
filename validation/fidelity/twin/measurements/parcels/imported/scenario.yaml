# Written by `pgherd import`. Review the guessed values, which `assumptions` lists.
name: scenario
duration: 20s # as long as the measured period
warmup: 0s

network:
  # guessed: for prices only; no source names a region
  zones:
    a: us-east-1
    b: us-east-1
    c: us-east-1

hardware:
  # the disk is a guess; correct it, since it affects latency
  db:
    cores: 1
    memory: 23GB
    disk: nvme

postgresql:
  version: 15
  max_parallel_workers_per_gather: 0
  random_page_cost: 1.1
  shared_buffers: 512MB

servers:
  pg1: {zone: a, hardware: db}

start: {prepared_plans: cached}

workload:
  clients:
    app:
      count: 16 # guessed
      rate: 418.8/s # the mean over 20 s
      protocol: prepared
      connect: pg1
      # percent of all transactions
      run:
        select_scans: 11.31
        select_shipments_5: 11.31
        update_shipments: 10.24
        select_shipments_2: 10.24
        update_stock: 7.721
        update_charges: 7.543
        select_tariffs: 6.42
        select_products_2: 6.42
        select_accounts: 4.339
        select_ledger: 4.339
        select_shipments_4: 4.339
        select_shipments: 3.712
        select_shipment_lines: 3.712
        select_returns: 3.712
        select_products: 3.003
        insert_stock: 1.336
        select_shipments_3: 0.2956
  schema: {file: scenario.schema.sql}
  # the grouping of statements into transactions, and their order, are guessed from call counts
  transactions:
    update_stock: {file: scenario.scripts/update_stock.sql}
    update_charges: {file: scenario.scripts/update_charges.sql}
    update_shipments: {file: scenario.scripts/update_shipments.sql}
    insert_stock: {file: scenario.scripts/insert_stock.sql}
    select_accounts: {file: scenario.scripts/select_accounts.sql}
    select_tariffs: {file: scenario.scripts/select_tariffs.sql}
    select_ledger: {file: scenario.scripts/select_ledger.sql}
    select_scans: {file: scenario.scripts/select_scans.sql}
    select_products: {file: scenario.scripts/select_products.sql}
    select_shipments: {file: scenario.scripts/select_shipments.sql}
    select_shipments_2: {file: scenario.scripts/select_shipments_2.sql}
    select_products_2: {file: scenario.scripts/select_products_2.sql}
    select_shipment_lines: {file: scenario.scripts/select_shipment_lines.sql}
    select_shipments_3: {file: scenario.scripts/select_shipments_3.sql}
    select_returns: {file: scenario.scripts/select_returns.sql}
    select_shipments_4: {file: scenario.scripts/select_shipments_4.sql}
    select_shipments_5: {file: scenario.scripts/select_shipments_5.sql}
  statistics:
    accounts: {rows: 500, columns: {merchant_id: {correlation: 1}, balance: {distinct: 1, width: 3}}}
    carriers: {rows: 8, columns: {id: {correlation: 1}, name: {distinct: -1, width: 10}}}
    charges:
      rows: 60000
      columns:
        id: {correlation: 1}
        shipment_id: {distinct: -1}
        billed_at: {distinct: 1, null_fraction: 0.0341}
    depots:
      rows: 60
      columns: {id: {correlation: 1}, city: {distinct: -1, width: 7}, zone: {distinct: -0.333}}
    ledger:
      rows: 198000
      columns:
        id: {correlation: 1}
        merchant_id:
          distinct: 500
          correlation: 0.03
          frequencies: [0.11, 0.0651, 0.0477, 0.0358, 0.029, 0.0254, 0.0202, 0.0184, 0.0163, 0.0144,
            0.0135, 0.0132, 0.012, 0.012, 0.0103, 0.00993, 0.00877, 0.00853, 0.0085,
            0.00823]
        shipment_id: {distinct: -1}
        amount: {distinct: 12, width: 5}
        booked_at: {distinct: -1, correlation: 1}
    merchants: {rows: 500, columns: {id: {correlation: 1}, name: {distinct: -1, width: 12}}}
    products:
      rows: 40000
      columns:
        id: {correlation: 1}
        merchant_id:
          distinct: 500
          frequencies: [0.116, 0.065, 0.0464, 0.0349, 0.0295, 0.0241, 0.0218, 0.0191, 0.0161, 0.016,
            0.014, 0.0139, 0.0113, 0.0105, 0.00987, 0.00947, 0.00943, 0.0085, 0.00827,
            0.0077]
        name: {distinct: -1, width: 26}
        grams: {distinct: 4000}
        price: {distinct: 90, width: 5}
        terms: {distinct: -1, width: 53}
    recipients:
      rows: 100000
      columns:
        id: {correlation: 1}
        name: {distinct: -1, width: 15}
        address: {width: 45}
        zone: {distinct: 20}
    returns:
      rows: 30000
      columns:
        id: {correlation: 1}
        shipment_id: {distinct: -1}
        reason: {distinct: 3, width: 8}
        refund: {distinct: 90, width: 4}
    scans:
      rows: 450000
      columns:
        id: {correlation: 1}
        shipment_id: {distinct: -0.255, correlation: 1}
        depot_id:
          distinct: 60
          frequencies: [0.165, 0.0985, 0.069, 0.0561, 0.0444, 0.0362, 0.0331, 0.0293, 0.0267,
            0.0223, 0.0213, 0.0196, 0.0174, 0.0168, 0.0158, 0.0148, 0.0139, 0.0136,
            0.0131, 0.0118]
        scanned_at: {distinct: -1}
    shipment_lines:
      rows: 600000
      columns:
        shipment_id: {distinct: -0.434, correlation: 1}
        line: {distinct: 3, correlation: 0.4}
        product_id:
          distinct: 10906
          frequencies: [0.0649, 0.0385, 0.0263, 0.0191, 0.0177, 0.014, 0.0126, 0.0121, 0.00983,
            0.00937, 0.0079, 0.0074, 0.00723, 0.00607, 0.00597, 0.00567, 0.00563, 0.0051,
            0.00487, 0.00473]
        quantity: {distinct: 2}
    shipments:
      rows: 300000
      columns:
        id: {correlation: 1}
        merchant_id:
          distinct: 500
          correlation: 0.02
          frequencies: [0.112, 0.0636, 0.0456, 0.0357, 0.0308, 0.0247, 0.0224, 0.0189, 0.0167,
            0.0163, 0.0135, 0.0124, 0.0116, 0.0108, 0.0104, 0.0102, 0.00883, 0.0087,
            0.0083, 0.00797]
        recipient_id:
          distinct: -0.184
          correlation: -0.01
          frequencies: [0.00317, 0.00137, 0.0013, 0.00117, 0.000767, 0.000733, 0.0007, 0.000667,
            0.000633, 0.000567, 0.000567, 0.000533, 0.0005, 0.000467, 0.000433, 0.000433,
            0.000433, 0.0004, 0.0004, 0.0004, 0.0004, 0.000367, 0.000367, 0.000367]
        carrier_id:
          distinct: 8
          frequencies: [0.314, 0.185, 0.13, 0.102, 0.083, 0.0722, 0.0594, 0.0553]
        status: {distinct: 2, width: 10, frequencies: [0.966, 0.0338]}
        fee: {distinct: 12, width: 5}
        reference: {distinct: -1, width: 33}
        created_at: {distinct: -1, correlation: 1}
        scanned_at: {null_fraction: 1}
    stock:
      rows: 120000
      columns:
        product_id: {distinct: -0.334, correlation: 1}
        depot_id: {distinct: 3, correlation: 0.33}
        quantity: {distinct: 1}
    tariffs:
      rows: 3200
      columns:
        zone: {distinct: 20, correlation: 0.06}
        carrier_id: {distinct: 8, correlation: 0.17}
        max_grams: {distinct: 20, correlation: 1}
        price: {distinct: 65, width: 6}

# the real server's figures, to which workload.statements and workload.costs are fitted
measured:
  period_seconds: 20.19
  checkpoint_timeout: 300s
  cores: 1
  cpu_utilization: 42.9%
  totals:
    calls: 709/s
    execution_time: 411.6ms
    buffers: 37480
    wal_bytes: 443600
    writing_commits: 113.8
    failed_share: 0%
    deadlocks: 0
  statements:
    insert_charges: {calls: 32.34/s, rows: 1, execution_time: 56.19us, min_time: 24.85us, buffers_hit: 6.006, buffers_read: 0, wal_bytes: 216.1, wal_records: 3.037, full_page_images: 0.01531}
    insert_ledger: {calls: 31.59/s, rows: 1, execution_time: 64.76us, min_time: 22.29us, buffers_hit: 6.169, buffers_read: 0, wal_bytes: 2342, wal_records: 3.038, full_page_images: 0.2978}
    insert_scans: {calls: 42.88/s, rows: 1, execution_time: 57.76us, min_time: 23.59us, buffers_hit: 6.022, buffers_read: 0, wal_bytes: 367.4, wal_records: 3.055, full_page_images: 0.02309}
    insert_shipment_lines: {calls: 60.07/s, rows: 1, execution_time: 87.35us, min_time: 22.95us, buffers_hit: 8.171, buffers_read: 0, wal_bytes: 190.5, wal_records: 2.562, full_page_images: 0.006595}
    insert_shipments: {calls: 32.34/s, rows: 1, execution_time: 242.9us, min_time: 127.2us, buffers_hit: 15.19, buffers_read: 0, wal_bytes: 6424, wal_records: 5.055, full_page_images: 0.8178}
    insert_stock: {calls: 5.596/s, rows: 1, execution_time: 115.7us, min_time: 52.95us, buffers_hit: 6.336, buffers_read: 0, wal_bytes: 1486, wal_records: 2.478, full_page_images: 0.2035}
    select_accounts: {calls: 18.17/s, rows: 1, execution_time: 48.29us, min_time: 10.8us, buffers_hit: 3, buffers_read: 0, wal_bytes: 32.16, wal_records: 0.5341, full_page_images: 0}
    select_tariffs: {calls: 26.89/s, rows: 3, execution_time: 353.5us, min_time: 156.8us, buffers_hit: 22.01, buffers_read: 0, wal_bytes: 0}
    select_ledger: {calls: 18.17/s, rows: 1, execution_time: 915.7us, min_time: 36.64us, buffers_hit: 110.6, buffers_read: 0, wal_bytes: 0}
    select_scans: {calls: 47.39/s, rows: 2.237, execution_time: 102.3us, min_time: 25.21us, buffers_hit: 6.16, buffers_read: 0, wal_bytes: 0}
    select_products: {calls: 12.58/s, rows: 20, execution_time: 2.049ms, min_time: 144.5us, buffers_hit: 307.7, buffers_read: 0, wal_bytes: 0}
    select_shipments: {calls: 15.55/s, rows: 4.484, execution_time: 155us, min_time: 23.85us, buffers_hit: 15.58, buffers_read: 0, wal_bytes: 1.115, wal_records: 0.01911, full_page_images: 0}
    select_shipments_2: {calls: 42.88/s, rows: 1, execution_time: 61.36us, min_time: 23.73us, buffers_hit: 5.124, buffers_read: 0, wal_bytes: 0.1339, wal_records: 0.002309, full_page_images: 0}
    select_shipments_3: {calls: 31.59/s, rows: 1, execution_time: 29.27us, min_time: 11.42us, buffers_hit: 4.034, buffers_read: 0, wal_bytes: 0.4545, wal_records: 0.007837, full_page_images: 0}
    select_products_2: {calls: 26.89/s, rows: 1, execution_time: 102.5us, min_time: 39.21us, buffers_hit: 7.004, buffers_read: 0, wal_bytes: 247.9, wal_records: 0.5046, full_page_images: 0.03315}
    select_shipment_lines: {calls: 15.55/s, rows: 1.994, execution_time: 68.04us, min_time: 26.51us, buffers_hit: 9.994, buffers_read: 0, wal_bytes: 0}
    select_shipments_4: {calls: 1.238/s, rows: 20, execution_time: 111.5ms, min_time: 21.13ms, buffers_hit: 16700, buffers_read: 0, wal_bytes: 102.3, wal_records: 1.76, full_page_images: 0}
    select_returns: {calls: 15.55/s, rows: 0.121, execution_time: 10.36ms, min_time: 2.906ms, buffers_hit: 221, buffers_read: 0, wal_bytes: 0}
    select_shipments_5: {calls: 18.17/s, rows: 30, execution_time: 443.2us, min_time: 206.8us, buffers_hit: 119.1, buffers_read: 0, wal_bytes: 62.61, wal_records: 1.068, full_page_images: 0}
    select_shipments_6: {calls: 47.39/s, rows: 1, execution_time: 89.62us, min_time: 38.14us, buffers_hit: 11.02, buffers_read: 0, wal_bytes: 3.294, wal_records: 0.05643, full_page_images: 0}
    update_accounts: {calls: 31.59/s, rows: 1, execution_time: 48.58us, min_time: 15us, buffers_hit: 5, buffers_read: 0, wal_bytes: 114.6, wal_records: 1.572, full_page_images: 0.003135}
    update_charges: {calls: 31.59/s, rows: 1, execution_time: 139.9us, min_time: 46.86us, buffers_hit: 13.45, buffers_read: 0, wal_bytes: 338.8, wal_records: 4.292, full_page_images: 0.007837}
    update_shipments: {calls: 42.88/s, rows: 1, execution_time: 83.76us, min_time: 34.07us, buffers_hit: 7.41, buffers_read: 0, wal_bytes: 800.6, wal_records: 1.248, full_page_images: 0.08891}
    update_stock: {calls: 60.07/s, rows: 1, execution_time: 51.31us, min_time: 10.39us, buffers_hit: 6.104, buffers_read: 0, wal_bytes: 1032, wal_records: 1.395, full_page_images: 0.1426}

imported: {server: []}

# Values that you did not give. Correct one where it is set, or delete its line to confirm it.
assumptions:
  - {code: grouping, key: workload.transactions, checksum: x22ba5542}
  - {code: mean-load, key: workload.clients.app.rate, value: 418.8/s}
  - {code: client-count, key: workload.clients.app.count, value: 16}
  - {code: statement-values, key: workload.transactions, checksum: x22ba5542}
  - {code: region, key: network.zones, value: {a: us-east-1, b: us-east-1, c: us-east-1}}
  - {code: hardware, key: hardware.db.disk, value: nvme}

# To see what a synchronous standby would cost, uncomment these lines.
# variants:
#   synchronous:
#     set:
#       servers.pg2: {standby_of: pg1, zone: b, hardware: db}
#       postgresql.synchronous_standby_names: pg2
