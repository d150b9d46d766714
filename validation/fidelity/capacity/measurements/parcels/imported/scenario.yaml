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
      rate: 442.3/s # the mean over 20 s
      protocol: prepared
      connect: pg1
      # percent of all transactions
      run:
        insert_stock: 13.71
        select_scans: 10.75
        select_shipments_4: 10.75
        update_shipments: 10.67
        update_charges: 7.387
        insert_charges: 7.342
        select_tariffs: 5.977
        select_products_2: 5.977
        select_accounts: 4.455
        select_ledger: 4.455
        select_shipments_3: 4.455
        select_shipments: 3.699
        select_shipment_lines: 3.699
        select_returns: 3.699
        select_products: 2.763
        select_shipments_2: 0.2143
  schema: {file: scenario.schema.sql}
  # the grouping of statements into transactions, and their order, are guessed from call counts
  transactions:
    insert_charges: {file: scenario.scripts/insert_charges.sql}
    update_charges: {file: scenario.scripts/update_charges.sql}
    update_shipments: {file: scenario.scripts/update_shipments.sql}
    insert_stock: {file: scenario.scripts/insert_stock.sql}
    select_accounts: {file: scenario.scripts/select_accounts.sql}
    select_tariffs: {file: scenario.scripts/select_tariffs.sql}
    select_ledger: {file: scenario.scripts/select_ledger.sql}
    select_scans: {file: scenario.scripts/select_scans.sql}
    select_products: {file: scenario.scripts/select_products.sql}
    select_shipments: {file: scenario.scripts/select_shipments.sql}
    select_products_2: {file: scenario.scripts/select_products_2.sql}
    select_shipment_lines: {file: scenario.scripts/select_shipment_lines.sql}
    select_shipments_2: {file: scenario.scripts/select_shipments_2.sql}
    select_returns: {file: scenario.scripts/select_returns.sql}
    select_shipments_3: {file: scenario.scripts/select_shipments_3.sql}
    select_shipments_4: {file: scenario.scripts/select_shipments_4.sql}
  statistics:
    accounts: {rows: 500, columns: {merchant_id: {correlation: 1}, balance: {distinct: 1, width: 3}}}
    carriers: {rows: 8, columns: {id: {correlation: 1}, name: {distinct: -1, width: 10}}}
    charges:
      rows: 60000
      columns:
        id: {correlation: 1}
        shipment_id: {distinct: -1}
        billed_at: {distinct: 1, null_fraction: 0.0342}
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
          frequencies: [0.111, 0.0645, 0.0455, 0.0357, 0.0287, 0.0239, 0.0219, 0.0193, 0.0169,
            0.0157, 0.0138, 0.013, 0.0115, 0.0115, 0.0109, 0.00943, 0.00897, 0.00807,
            0.00807, 0.00787]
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
          frequencies: [0.115, 0.0651, 0.046, 0.0343, 0.0293, 0.0243, 0.0215, 0.0196, 0.0167,
            0.0163, 0.0151, 0.0141, 0.0116, 0.0109, 0.0103, 0.00943, 0.00943, 0.00887,
            0.00787, 0.00777]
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
        shipment_id: {distinct: -0.264, correlation: 1}
        depot_id:
          distinct: 60
          frequencies: [0.168, 0.0987, 0.0702, 0.0534, 0.046, 0.0368, 0.0357, 0.028, 0.0263, 0.0207,
            0.0204, 0.0197, 0.0191, 0.0166, 0.0156, 0.0154, 0.0149, 0.0139, 0.012, 0.012]
        scanned_at: {distinct: -1}
    shipment_lines:
      rows: 600000
      columns:
        shipment_id: {distinct: -0.436, correlation: 1}
        line: {distinct: 3, correlation: 0.39}
        product_id:
          distinct: 11150
          frequencies: [0.0638, 0.0384, 0.0269, 0.0204, 0.0187, 0.0131, 0.0118, 0.011, 0.00917,
            0.0089, 0.00853, 0.00743, 0.00667, 0.0063, 0.00627, 0.00597, 0.0053, 0.00507,
            0.00487, 0.0048]
        quantity: {distinct: 2}
    shipments:
      rows: 300000
      columns:
        id: {correlation: 1}
        merchant_id:
          distinct: 500
          correlation: 0.03
          frequencies: [0.112, 0.0679, 0.0454, 0.0349, 0.0285, 0.0222, 0.0217, 0.018, 0.0169,
            0.0161, 0.0137, 0.0127, 0.0121, 0.0114, 0.0103, 0.0097, 0.00963, 0.0092,
            0.00873, 0.00813]
        recipient_id:
          distinct: -0.186
          correlation: -0.01
          frequencies: [0.0034, 0.0013, 0.001, 0.0009, 0.0008, 0.000767, 0.000767, 0.000667,
            0.000633, 0.000633, 0.000567, 0.000533, 0.000533, 0.0005, 0.000467, 0.000467,
            0.000433, 0.000433, 0.0004, 0.0004, 0.0004, 0.0004, 0.0004, 0.0004]
        carrier_id:
          distinct: 8
          frequencies: [0.316, 0.186, 0.13, 0.1, 0.0866, 0.0691, 0.0599, 0.0525]
        status: {distinct: 2, width: 10, frequencies: [0.968, 0.0318]}
        fee: {distinct: 12, width: 5}
        reference: {distinct: -1, width: 33}
        created_at: {distinct: -1, correlation: 1}
        scanned_at: {null_fraction: 1}
    stock:
      rows: 120000
      columns:
        product_id: {distinct: -0.334, correlation: 1}
        depot_id: {distinct: 3, correlation: 0.34}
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
  period_seconds: 20.05
  checkpoint_timeout: 300s
  cores: 1
  cpu_utilization: 33.8%
  totals:
    calls: 733.6/s
    control_calls: 0
    execution_time: 279.8ms
    rows: 1730
    buffers: 32340
    wal_bytes: 469000
    failed_share: 0%
    deadlocks: 0
  statements:
    insert_charges: {calls: 32.47/s, rows: 1, execution_time: 47.91us, min_time: 18.95us, buffers_hit: 6.006, buffers_read: 0, wal_bytes: 214.3, wal_records: 3.037, full_page_images: 0.01075}
    insert_ledger: {calls: 32.67/s, rows: 1, execution_time: 61.4us, min_time: 28.23us, buffers_hit: 6.165, buffers_read: 0, wal_bytes: 2275, wal_records: 3.038, full_page_images: 0.287}
    insert_scans: {calls: 47.18/s, rows: 1, execution_time: 50.33us, min_time: 17.57us, buffers_hit: 6.043, buffers_read: 0, wal_bytes: 378.1, wal_records: 3.05, full_page_images: 0.02748}
    insert_shipment_lines: {calls: 60.65/s, rows: 1, execution_time: 74.6us, min_time: 21.02us, buffers_hit: 8.182, buffers_read: 0, wal_bytes: 190.7, wal_records: 2.559, full_page_images: 0.006579}
    insert_shipments: {calls: 32.47/s, rows: 1, execution_time: 223us, min_time: 108.9us, buffers_hit: 15.23, buffers_read: 0, wal_bytes: 6378, wal_records: 5.048, full_page_images: 0.8095}
    insert_stock: {calls: 5.836/s, rows: 1, execution_time: 88.68us, min_time: 39.6us, buffers_hit: 6.342, buffers_read: 0, wal_bytes: 1390, wal_records: 2.581, full_page_images: 0.188}
    select_accounts: {calls: 19.7/s, rows: 1, execution_time: 50.28us, min_time: 7.628us, buffers_hit: 3, buffers_read: 0, wal_bytes: 35.99, wal_records: 0.6, full_page_images: 0}
    select_tariffs: {calls: 26.44/s, rows: 3, execution_time: 288.7us, min_time: 138.8us, buffers_hit: 21.86, buffers_read: 0, wal_bytes: 0}
    select_ledger: {calls: 19.7/s, rows: 1, execution_time: 668.6us, min_time: 29.7us, buffers_hit: 109.1, buffers_read: 0, wal_bytes: 0}
    select_scans: {calls: 47.53/s, rows: 2.409, execution_time: 103.1us, min_time: 21.04us, buffers_hit: 6.332, buffers_read: 0, wal_bytes: 0}
    select_products: {calls: 12.22/s, rows: 19.99, execution_time: 1.574ms, min_time: 139.9us, buffers_hit: 316.9, buffers_read: 0, wal_bytes: 0}
    select_shipments: {calls: 16.36/s, rows: 4.226, execution_time: 131us, min_time: 22.36us, buffers_hit: 14.22, buffers_read: 0, wal_bytes: 1.067, wal_records: 0.01524, full_page_images: 0}
    select_shipments_2: {calls: 47.18/s, rows: 1, execution_time: 51.82us, min_time: 19.59us, buffers_hit: 5.086, buffers_read: 0, wal_bytes: 0}
    select_shipments_3: {calls: 32.67/s, rows: 1, execution_time: 30.22us, min_time: 9.096us, buffers_hit: 4.034, buffers_read: 0, wal_bytes: 0.8, wal_records: 0.01374, full_page_images: 0}
    select_products_2: {calls: 26.44/s, rows: 1, execution_time: 84.19us, min_time: 31.2us, buffers_hit: 7.013, buffers_read: 0, wal_bytes: 303.9, wal_records: 0.5302, full_page_images: 0.04151}
    select_shipment_lines: {calls: 16.36/s, rows: 1.973, execution_time: 54.21us, min_time: 21.98us, buffers_hit: 9.921, buffers_read: 0, wal_bytes: 0}
    select_shipments_4: {calls: 0.9477/s, rows: 20, execution_time: 65.18ms, min_time: 11.26ms, buffers_hit: 15720, buffers_read: 0, wal_bytes: 1452, wal_records: 3.158, full_page_images: 0.1579}
    select_returns: {calls: 16.36/s, rows: 0.1524, execution_time: 7.506ms, min_time: 2.574ms, buffers_hit: 221, buffers_read: 0, wal_bytes: 0}
    select_shipments_5: {calls: 19.7/s, rows: 30, execution_time: 360.4us, min_time: 196.1us, buffers_hit: 119.1, buffers_read: 0, wal_bytes: 64.75, wal_records: 1.104, full_page_images: 0}
    select_shipments_6: {calls: 47.53/s, rows: 1, execution_time: 80.19us, min_time: 33.21us, buffers_hit: 11.01, buffers_read: 0, wal_bytes: 3.081, wal_records: 0.05247, full_page_images: 0}
    update_accounts: {calls: 32.67/s, rows: 1, execution_time: 38.87us, min_time: 14.05us, buffers_hit: 5, buffers_read: 0, wal_bytes: 113.8, wal_records: 1.565, full_page_images: 0.003053}
    update_charges: {calls: 32.67/s, rows: 1, execution_time: 125.2us, min_time: 57.91us, buffers_hit: 13.49, buffers_read: 0, wal_bytes: 345, wal_records: 4.388, full_page_images: 0.01069}
    update_shipments: {calls: 47.18/s, rows: 1, execution_time: 71.55us, min_time: 31.64us, buffers_hit: 7.519, buffers_read: 0, wal_bytes: 918.3, wal_records: 1.294, full_page_images: 0.1036}
    update_stock: {calls: 60.65/s, rows: 1, execution_time: 44.74us, min_time: 10.6us, buffers_hit: 6.14, buffers_read: 0, wal_bytes: 1207, wal_records: 1.377, full_page_images: 0.1694}

imported: {server: []}

# Values that you did not give. Correct one where it is set, or delete its line to confirm it.
assumptions:
  - {code: grouping, key: workload.transactions, checksum: xb5d3ec79}
  - {code: mean-load, key: workload.clients.app.rate, value: 442.3/s}
  - {code: client-count, key: workload.clients.app.count, value: 16}
  - {code: region, key: network.zones, value: {a: us-east-1, b: us-east-1, c: us-east-1}}
  - {code: hardware, key: hardware.db.disk, value: nvme}

# To see what a synchronous standby would cost, uncomment these lines.
# variants:
#   synchronous:
#     set:
#       servers.pg2: {standby_of: pg1, zone: b, hardware: db}
#       postgresql.synchronous_standby_names: pg2
