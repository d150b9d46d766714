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
      rate: 204.5/s # the mean over 20 s
      protocol: prepared
      connect: pg1
      # percent of all transactions
      run:
        select_menu_items: 22.93
        select_restaurants_2: 14.94
        insert_outbox: 12.34
        select_diners: 11.67
        insert_sent_messages: 10.73
        select_held: 10.63
        update_diners: 7.121
        select_reservations: 3.705
        select_reservations_2: 2.237
        update_restaurants: 1.949
        insert_waitlist: 1.54
        select_restaurants: 0.2165
  schema: {file: scenario.schema.sql}
  # the grouping of statements into transactions, and their order, are guessed from call counts
  transactions:
    update_diners: {file: scenario.scripts/update_diners.sql}
    insert_outbox: {file: scenario.scripts/insert_outbox.sql}
    update_restaurants: {file: scenario.scripts/update_restaurants.sql}
    insert_waitlist: {file: scenario.scripts/insert_waitlist.sql}
    select_reservations: {file: scenario.scripts/select_reservations.sql}
    select_diners: {file: scenario.scripts/select_diners.sql}
    select_restaurants: {file: scenario.scripts/select_restaurants.sql}
    select_menu_items: {file: scenario.scripts/select_menu_items.sql}
    select_restaurants_2: {file: scenario.scripts/select_restaurants_2.sql}
    select_reservations_2: {file: scenario.scripts/select_reservations_2.sql}
    select_held: {file: scenario.scripts/select_held.sql}
    insert_sent_messages: {file: scenario.scripts/insert_sent_messages.sql}
  statistics:
    diners:
      rows: 120000
      columns:
        id: {correlation: 1}
        email: {distinct: -1, width: 23, correlation: 0.08}
        name: {distinct: -1, width: 19}
        phone: {width: 13}
        points:
          distinct: 1997
          frequencies: [0.0789, 0.0196, 0.0148, 0.0117, 0.0102, 0.0081, 0.008, 0.007, 0.0058,
            0.00563, 0.0055, 0.00503, 0.00483, 0.00433, 0.0043, 0.00423, 0.0039, 0.0038,
            0.0037, 0.00367]
        last_seen_at: {distinct: -1}
    guest_book:
      rows: 307181
      columns:
        restaurant_id:
          distinct: 2498
          correlation: -0.01
          frequencies: [0.0203, 0.0085, 0.00607, 0.00583, 0.00417, 0.00367, 0.00363, 0.00357,
            0.00347, 0.00337, 0.00313, 0.00297, 0.00273, 0.0027, 0.00267, 0.0025,
            0.00247, 0.00243, 0.0024, 0.00237]
        diner_id: {distinct: -0.249, correlation: 0}
        visits: {distinct: 2, frequencies: [0.998, 0.00227]}
        last_visit: {distinct: 180}
    menu_items:
      rows: 50000
      columns:
        restaurant_id: {distinct: 2500, correlation: 0.05}
        position: {distinct: 20, correlation: 1}
        name: {distinct: -1, width: 20}
        price_cents: {distinct: 3000}
    neighborhoods:
      rows: 80
      columns:
        id: {correlation: 1}
        city: {distinct: -0.15, width: 7}
        name: {distinct: -1, width: 15}
    outbox:
      rows: 200
      columns:
        id: {correlation: 1}
        reservation_id: {distinct: -1}
        template: {distinct: 1, width: 13}
        created_at: {distinct: 1}
    reservations:
      rows: 388000
      columns:
        id: {correlation: 1}
        restaurant_id:
          distinct: 2500
          correlation: -0.01
          frequencies: [0.021, 0.0078, 0.00723, 0.00527, 0.00467, 0.00467, 0.00433, 0.00427,
            0.00387, 0.00313, 0.00307, 0.00287, 0.00287, 0.00277, 0.0027, 0.00253,
            0.0025, 0.00247, 0.00247, 0.0024]
        diner_id: {distinct: -0.201, correlation: 0}
        day: {distinct: 194, correlation: 1}
        hour: {distinct: 6}
        party_size: {distinct: 6, frequencies: [0.551, 0.145, 0.102, 0.0789, 0.0653, 0.0576]}
        status: {distinct: 4, width: 7, frequencies: [0.795, 0.0987, 0.064, 0.0421]}
        channel: {distinct: 3, width: 4, frequencies: [0.577, 0.239, 0.185]}
        note: {distinct: 1, width: 36, null_fraction: 0.849}
        created_at: {distinct: -1}
    restaurants:
      rows: 2500
      columns:
        id: {correlation: 1}
        neighborhood_id:
          distinct: 80
          correlation: 0.02
          frequencies: [0.0632, 0.0352, 0.0276, 0.026, 0.0196, 0.0184, 0.0184, 0.018, 0.0176,
            0.0168, 0.0168, 0.0164, 0.0164, 0.0164, 0.0156, 0.0152, 0.0144, 0.0144,
            0.0136, 0.0136]
        name: {distinct: -1, width: 15}
        cuisine: {distinct: 7, width: 7}
        details: {distinct: -1, width: 388}
        review_count:
          distinct: 124
          frequencies: [0.0624, 0.062, 0.058, 0.0552, 0.0552, 0.0536, 0.0504, 0.046, 0.0408, 0.0368,
            0.0344, 0.032, 0.0312, 0.0304, 0.0244, 0.0224, 0.02, 0.0192, 0.0152, 0.0152]
        star_total:
          distinct: -0.118
          frequencies: [0.0176, 0.0172, 0.0168, 0.0164, 0.0164, 0.016, 0.0156, 0.0152, 0.0152,
            0.0152, 0.0148, 0.0148, 0.0148, 0.0144, 0.0144, 0.014, 0.014, 0.014, 0.014,
            0.014, 0.014, 0.0136, 0.0128, 0.0128, 0.0124, 0.012, 0.012, 0.0116, 0.0116,
            0.0116, 0.0116, 0.0116, 0.0112, 0.0112, 0.0104, 0.0104, 0.0104, 0.0092,
            0.0088, 0.0088, 0.0088, 0.0088, 0.0084]
    reviews:
      rows: 61455
      columns:
        id: {correlation: 1}
        restaurant_id:
          distinct: 2500
          correlation: 0
          frequencies: [0.0207, 0.00853, 0.00617, 0.00557, 0.0049, 0.00437, 0.00427, 0.00353,
            0.0035, 0.0032, 0.00317, 0.00303, 0.003, 0.00277, 0.00263, 0.00247, 0.00243,
            0.00237, 0.00233, 0.00227]
        diner_id: {distinct: -0.663}
        stars: {distinct: 5, frequencies: [0.526, 0.168, 0.118, 0.1, 0.0868]}
        body: {distinct: -1, width: 168}
        created_at: {distinct: 180, correlation: 1}
    sent_messages: {rows: 730}
    slots:
      rows: 210000
      columns:
        restaurant_id: {distinct: 2500, correlation: 1}
        day: {distinct: 14, correlation: 0.07}
        hour: {distinct: 6, correlation: 0.17}
        seats:
          distinct: 116
          frequencies: [0.263, 0.206, 0.132, 0.0794, 0.0537, 0.0384, 0.0289, 0.0223, 0.0174, 0.0155,
            0.0121, 0.0101, 0.00907, 0.0071, 0.00703, 0.00607, 0.0056, 0.00553, 0.0045,
            0.0037]
        seats_taken: {distinct: 44}
    waitlist:
      rows: 38800
      columns:
        created_at: {distinct: 194}
        id: {correlation: 1}
        restaurant_id:
          distinct: 2471
          frequencies: [0.14, 0.0251, 0.0164, 0.014, 0.0126, 0.00967, 0.00887, 0.00777, 0.0068,
            0.0064, 0.006, 0.0056, 0.00543, 0.0053, 0.00477, 0.00433, 0.00427, 0.00417,
            0.004, 0.00397]
        diner_id: {distinct: -0.831}
        day: {distinct: 194}
        party_size: {distinct: 6, frequencies: [0.548, 0.146, 0.0994, 0.0773, 0.0687, 0.0609]}

# the real server's figures, to which workload.statements and workload.costs are fitted
measured:
  period_seconds: 20.33
  checkpoint_timeout: 300s
  cores: 1
  cpu_utilization: 18.1%
  totals:
    calls: 439.6/s
    control_calls: 0.492
    execution_time: 109.5ms
    control_time: 0.827us
    rows: 2290
    buffers: 14520
    wal_bytes: 1106000
    writing_commits: 91.29
    failed_share: 0%
    deadlocks: 0
  statements:
    insert_guest_book: {calls: 14.56/s, rows: 1, execution_time: 71.63us, min_time: 39.85us, buffers_hit: 8.135, buffers_read: 0, wal_bytes: 6278, wal_records: 2.997, full_page_images: 0.8243}
    insert_outbox: {calls: 25.24/s, rows: 1, execution_time: 29.09us, min_time: 14.15us, buffers_hit: 3.06, buffers_read: 0, wal_bytes: 165.9, wal_records: 2.033, full_page_images: 0.001949}
    insert_reservations: {calls: 21.11/s, rows: 1, execution_time: 199.3us, min_time: 105.9us, buffers_hit: 21.97, buffers_read: 0, wal_bytes: 17920, wal_records: 6.096, full_page_images: 2.303}
    insert_reviews: {calls: 3.985/s, rows: 1, execution_time: 106.6us, min_time: 52.51us, buffers_hit: 7.605, buffers_read: 0, wal_bytes: 5086, wal_records: 3.037, full_page_images: 0.642}
    insert_waitlist: {calls: 3.149/s, rows: 1, execution_time: 78.39us, min_time: 32.78us, buffers_hit: 4.703, buffers_read: 0, wal_bytes: 198.2, wal_records: 2.031, full_page_images: 0.01563}
    select_reservations: {calls: 7.576/s, rows: 1.383, execution_time: 116.3us, min_time: 16.35us, buffers_hit: 14.18, buffers_read: 0, wal_bytes: 705.1, wal_records: 0.4221, full_page_images: 0.08442}
    select_reservations_2: {calls: 23.86/s, rows: 4.334, execution_time: 102.6us, min_time: 14.91us, buffers_hit: 21.26, buffers_read: 0, wal_bytes: 275.3, wal_records: 0.1546, full_page_images: 0.03299}
    select_restaurants: {calls: 0.4428/s, rows: 59.56, execution_time: 5.601ms, min_time: 2.88ms, buffers_hit: 1579, buffers_read: 0, wal_bytes: 0}
    select_waitlist: {calls: 7.576/s, rows: 0.1883, execution_time: 7.359ms, min_time: 3.422ms, buffers_hit: 286, buffers_read: 0, wal_bytes: 0}
    select_slots: {calls: 46.89/s, rows: 6, execution_time: 28.44us, min_time: 12.72us, buffers_hit: 4.483, buffers_read: 0, wal_bytes: 18.73, wal_records: 0.05666, full_page_images: 0.002099}
    select_diners: {calls: 23.86/s, rows: 1, execution_time: 49.52us, min_time: 16.69us, buffers_hit: 4.004, buffers_read: 0, wal_bytes: 153.6, wal_records: 0.08041, full_page_images: 0.01856}
    select_menu_items: {calls: 46.89/s, rows: 20, execution_time: 71.66us, min_time: 32.54us, buffers_hit: 22.03, buffers_read: 0, wal_bytes: 0}
    select_restaurants_2: {calls: 30.55/s, rows: 14.99, execution_time: 520.2us, min_time: 165.6us, buffers_hit: 196.1, buffers_read: 0, wal_bytes: 317.4, wal_records: 0.7713, full_page_images: 0.03704}
    select_restaurants_3: {calls: 46.89/s, rows: 1, execution_time: 87.01us, min_time: 37.04us, buffers_hit: 4.006, buffers_read: 0, wal_bytes: 1.121, wal_records: 0.01889, full_page_images: 0}
    select_reservations_3: {calls: 4.575/s, rows: 1, execution_time: 73.96us, min_time: 32.91us, buffers_hit: 5.43, buffers_read: 0, wal_bytes: 4184, wal_records: 1.344, full_page_images: 0.5054}
    select_reviews: {calls: 46.89/s, rows: 4.999, execution_time: 96.25us, min_time: 43.48us, buffers_hit: 27.72, buffers_read: 0, wal_bytes: 210.7, wal_records: 0.1501, full_page_images: 0.02518}
    update_diners: {calls: 14.56/s, rows: 1, execution_time: 89.43us, min_time: 30.66us, buffers_hit: 15.1, buffers_read: 0, wal_bytes: 15860, wal_records: 3.47, full_page_images: 2.078}
    update_reservations: {calls: 4.133/s, rows: 1, execution_time: 75.16us, min_time: 26.23us, buffers_hit: 12.19, buffers_read: 0, wal_bytes: 6467, wal_records: 2.667, full_page_images: 0.8452}
    update_reservations_2: {calls: 14.56/s, rows: 1, execution_time: 126.7us, min_time: 48.54us, buffers_hit: 12.33, buffers_read: 0, wal_bytes: 10200, wal_records: 3.007, full_page_images: 1.307}
    update_restaurants: {calls: 3.985/s, rows: 1, execution_time: 59.99us, min_time: 30.2us, buffers_hit: 8.506, buffers_read: 0, wal_bytes: 1505, wal_records: 1.951, full_page_images: 0.321}
    update_slots: {calls: 4.133/s, rows: 1, execution_time: 48.47us, min_time: 23.35us, buffers_hit: 6.667, buffers_read: 0, wal_bytes: 5799, wal_records: 1, full_page_images: 0.7738}
    select_held: {calls: 21.75/s, rows: 1, execution_time: 88.65us, min_time: 26.56us, buffers_hit: 6.475, buffers_read: 0, wal_bytes: 4811, wal_records: 1.02, full_page_images: 0.6403}
    insert_sent_messages: {calls: 21.94/s, rows: 1.397, execution_time: 216.9us, min_time: 31.22us, buffers_hit: 38.32, buffers_read: 0, wal_bytes: 711.4, wal_records: 5.825, full_page_images: 0.06951}

imported: {server: []}

# Values that you did not give. Correct one where it is set, or delete its line to confirm it.
assumptions:
  - {code: grouping, key: workload.transactions, checksum: x46ded8d9}
  - {code: mean-load, key: workload.clients.app.rate, value: 204.5/s}
  - {code: client-count, key: workload.clients.app.count, value: 16}
  - {code: region, key: network.zones, value: {a: us-east-1, b: us-east-1, c: us-east-1}}
  - {code: hardware, key: hardware.db.disk, value: nvme}

# To see what a synchronous standby would cost, uncomment these lines.
# variants:
#   synchronous:
#     set:
#       servers.pg2: {standby_of: pg1, zone: b, hardware: db}
#       postgresql.synchronous_standby_names: pg2
