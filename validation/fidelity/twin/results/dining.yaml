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
      rate: 173.8/s # the mean over 20 s
      protocol: prepared
      connect: pg1
      # percent of all transactions
      run:
        select_menu_items: 26.84
        select_diners: 14.18
        insert_outbox: 13.92
        insert_sent_messages: 12.18
        select_held: 11.96
        update_diners: 8.563
        select_restaurants: 4.969
        select_reservations: 2.779
        update_restaurants: 2.246
        insert_waitlist: 1.628
        select_restaurants_2: 0.7299
  schema: {file: scenario.schema.sql}
  # the grouping of statements into transactions, and their order, are guessed from call counts
  transactions:
    update_diners: {file: scenario.scripts/update_diners.sql}
    insert_outbox: {file: scenario.scripts/insert_outbox.sql}
    update_restaurants: {file: scenario.scripts/update_restaurants.sql}
    insert_waitlist: {file: scenario.scripts/insert_waitlist.sql}
    select_restaurants: {file: scenario.scripts/select_restaurants.sql}
    select_diners: {file: scenario.scripts/select_diners.sql}
    select_restaurants_2: {file: scenario.scripts/select_restaurants_2.sql}
    select_menu_items: {file: scenario.scripts/select_menu_items.sql}
    select_reservations: {file: scenario.scripts/select_reservations.sql}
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
          distinct: 1996
          frequencies: [0.0786, 0.0212, 0.0142, 0.0107, 0.0106, 0.00767, 0.00763, 0.00703, 0.00647,
            0.00573, 0.0057, 0.00537, 0.0048, 0.00447, 0.0043, 0.00403, 0.00387, 0.00383,
            0.00367, 0.00367]
        last_seen_at: {distinct: -1}
    guest_book:
      rows: 307181
      columns:
        restaurant_id:
          distinct: 2501
          correlation: 0
          frequencies: [0.0186, 0.0079, 0.00673, 0.00573, 0.00447, 0.00423, 0.00407, 0.00363,
            0.00357, 0.0034, 0.00313, 0.0031, 0.00307, 0.003, 0.00283, 0.00257, 0.0025,
            0.0025, 0.00243, 0.00237]
        diner_id: {distinct: -0.248, correlation: -0.01}
        visits: {distinct: 2, frequencies: [0.998, 0.0021]}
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
          distinct: 2497
          correlation: 0
          frequencies: [0.0213, 0.00923, 0.0067, 0.00523, 0.00483, 0.004, 0.004, 0.0035, 0.00327,
            0.00327, 0.00313, 0.00283, 0.00277, 0.00273, 0.0027, 0.00253, 0.0025, 0.0025,
            0.0025, 0.0024]
        diner_id: {distinct: -0.205, correlation: -0.01}
        day: {distinct: 194, correlation: 1}
        hour: {distinct: 6}
        party_size: {distinct: 6, frequencies: [0.543, 0.148, 0.1, 0.0797, 0.0697, 0.0587]}
        status: {distinct: 4, width: 7, frequencies: [0.792, 0.1, 0.0638, 0.0438]}
        channel: {distinct: 3, width: 4, frequencies: [0.577, 0.24, 0.183]}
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
          distinct: 2501
          correlation: 0
          frequencies: [0.0209, 0.00857, 0.0061, 0.00577, 0.00487, 0.00463, 0.00443, 0.0039, 0.0038,
            0.00377, 0.0032, 0.0029, 0.00277, 0.00263, 0.00253, 0.00253, 0.00247,
            0.00243, 0.0024, 0.0024]
        diner_id: {distinct: -0.668}
        stars: {distinct: 5, frequencies: [0.527, 0.169, 0.117, 0.0998, 0.0873]}
        body: {distinct: -1, width: 168}
        created_at: {distinct: 180, correlation: 1}
    sent_messages: {rows: 683}
    slots:
      rows: 210000
      columns:
        restaurant_id: {distinct: 2500, correlation: 1}
        day: {distinct: 14, correlation: 0.07}
        hour: {distinct: 6, correlation: 0.17}
        seats:
          distinct: 116
          frequencies: [0.269, 0.202, 0.131, 0.08, 0.0545, 0.0373, 0.0303, 0.024, 0.0186, 0.0138,
            0.0112, 0.0108, 0.00917, 0.00773, 0.0064, 0.00597, 0.00493, 0.00457, 0.00377,
            0.0033]
        seats_taken: {distinct: 44}
    waitlist:
      rows: 38800
      columns:
        created_at: {distinct: 194}
        id: {correlation: 1}
        restaurant_id:
          distinct: 2479
          frequencies: [0.14, 0.0253, 0.0168, 0.0149, 0.0118, 0.00993, 0.00837, 0.00823, 0.0068,
            0.00647, 0.00573, 0.0056, 0.0055, 0.0054, 0.00497, 0.00453, 0.00447, 0.00423,
            0.00387, 0.00373]
        diner_id: {distinct: -0.831}
        day: {distinct: 194}
        party_size: {distinct: 6, frequencies: [0.55, 0.144, 0.0988, 0.0779, 0.0683, 0.0612]}
  statements:
    insert_guest_book: {extra_buffers: 4.05, wal_correction: {record_bytes: 0.976, images: 0.959, image_bytes: 0.959}, startup_time: 69.41us, row_factor: 2.64, row_factor_limit: 48us}
    insert_outbox: {wal_correction: {record_bytes: 1.02}, startup_time: 33.91us, row_factor: 1.29, row_factor_limit: 48us}
    insert_reservations: {wal_correction: {record_bytes: 1.02, images: 0.912, image_bytes: 0.913}, startup_time: 148.8us, row_factor: 5.66, row_factor_limit: 131.1us}
    insert_reviews: {extra_buffers: 0.448, wal_correction: {record_bytes: 0.814, images: 1.02, image_bytes: 1.03}, startup_time: 87.12us, row_factor: 3.31, row_factor_limit: 72us}
    insert_waitlist: {extra_buffers: 0.776, wal_correction: {record_bytes: 0.507}, startup_time: 83.89us, row_factor: 3.19, row_factor_limit: 48us}
    select_reservations: {selectivity_factor: 2.25, wal_correction: {record_bytes: 6.1, images: 0.912, image_bytes: 0.913}, startup_time: 94.45us, row_factor: 3.59, row_factor_limit: 123.6us}
    select_reservations_2: {selectivity_factor: 0.871, wal_correction: {record_bytes: 1.78, images: 0.912, image_bytes: 0.913}, startup_time: 99.72us, row_factor: 3.79, row_factor_limit: 9.864us}
    select_restaurants: {selectivity_factor: 1.49, extra_buffers: 391, startup_time: 1.931ms, row_factor: 73.4, row_factor_limit: 441.8us}
    select_waitlist: {selectivity_factor: 0.151, startup_time: 60.59us, row_factor: 2.3, row_factor_limit: 6.661ms}
    select_slots: {extra_buffers: 0.453, wal_correction: {record_bytes: 1.09, images: 0.744, image_bytes: 0.74}, startup_time: 31.49us, row_factor: 1.2, row_factor_limit: 5.284us}
    select_diners: {wal_correction: {images: 0.868, image_bytes: 0.858}, startup_time: 50.77us}
    select_menu_items: {startup_time: 35.75us, row_factor: 1.36, row_factor_limit: 66.48us}
    select_restaurants_2: {wal_correction: {record_bytes: 1.06, images: 1.26, image_bytes: 1.04}, startup_time: 227.3us, row_factor: 8.64, row_factor_limit: 305.5us}
    select_restaurants_3: {startup_time: 64.15us, row_factor: 2.44, row_factor_limit: 20.95us}
    select_reservations_3: {wal_correction: {record_bytes: 1.45, images: 0.912, image_bytes: 0.913}, startup_time: 59.42us, row_factor: 2.26, row_factor_limit: 24us}
    select_reviews: {wal_correction: {record_bytes: 1.79, images: 1.02, image_bytes: 1.03}, startup_time: 94.88us, row_factor: 3.61, row_factor_limit: 11.02us}
    update_diners: {wal_correction: {record_bytes: 0.924, images: 0.868, image_bytes: 0.858}, startup_time: 80.16us, row_factor: 3.05, row_factor_limit: 96us}
    update_reservations: {wal_correction: {record_bytes: 0.65, images: 0.912, image_bytes: 0.913}, startup_time: 54.67us, row_factor: 2.08, row_factor_limit: 96us}
    update_reservations_2: {wal_correction: {record_bytes: 0.946, images: 0.912, image_bytes: 0.913}, startup_time: 102.2us, row_factor: 3.89, row_factor_limit: 96us}
    update_restaurants: {wal_correction: {record_bytes: 0.152, images: 1.26, image_bytes: 1.04}, startup_time: 55.27us, row_factor: 2.1, row_factor_limit: 96us}
    update_slots: {wal_correction: {record_bytes: 0.971, images: 0.744, image_bytes: 0.74}, startup_time: 46.34us, row_factor: 1.76, row_factor_limit: 24us}
    select_held: {wal_correction: {record_bytes: 0.99, images: 0.744, image_bytes: 0.74}, startup_time: 65.72us, row_factor: 2.5, row_factor_limit: 30.67us}
    insert_sent_messages: {wal_correction: {record_bytes: 0.506, images: 1.58, image_bytes: 1.66}, startup_time: 102.4us, row_factor: 3.89, row_factor_limit: 137.4us}
  costs: {row_factor: 2.32, overhead_factor: 12.8, measured_caches: true, cost_model: 2}

# the real server's figures, to which workload.statements and workload.costs are fitted
measured:
  period_seconds: 20.5
  checkpoint_timeout: 300s
  cores: 1
  cpu_utilization: 22.9%
  totals:
    calls: 442.9/s
    execution_time: 158.2ms
    buffers: 16660
    wal_bytes: 1054000
    writing_commits: 89.66
    failed_share: 0%
    deadlocks: 0
  statements:
    insert_guest_book: {calls: 14.88/s, rows: 1, execution_time: 84.42us, min_time: 38.58us, buffers_hit: 8.154, buffers_read: 0, wal_bytes: 6077, wal_records: 3.003, full_page_images: 0.7967}
    insert_outbox: {calls: 24.2/s, rows: 1, execution_time: 34.57us, min_time: 15.63us, buffers_hit: 3.054, buffers_read: 0, wal_bytes: 165.3, wal_records: 2.034, full_page_images: 0}
    insert_reservations: {calls: 20/s, rows: 1, execution_time: 226.9us, min_time: 120.3us, buffers_hit: 21.94, buffers_read: 0, wal_bytes: 17620, wal_records: 6.09, full_page_images: 2.256}
    insert_reviews: {calls: 3.903/s, rows: 1, execution_time: 109.3us, min_time: 53.99us, buffers_hit: 7.563, buffers_read: 0, wal_bytes: 4616, wal_records: 3.038, full_page_images: 0.6}
    insert_waitlist: {calls: 2.83/s, rows: 1, execution_time: 86.71us, min_time: 41.08us, buffers_hit: 4.776, buffers_read: 0, wal_bytes: 203.1, wal_records: 2.034, full_page_images: 0.01724}
    select_reservations: {calls: 8.635/s, rows: 1.407, execution_time: 117.1us, min_time: 24.53us, buffers_hit: 14.34, buffers_read: 0, wal_bytes: 618.7, wal_records: 0.4746, full_page_images: 0.07345}
    select_reservations_2: {calls: 24.64/s, rows: 4.194, execution_time: 117.5us, min_time: 12.9us, buffers_hit: 20.69, buffers_read: 0, wal_bytes: 136, wal_records: 0.1386, full_page_images: 0.01584}
    select_restaurants: {calls: 1.268/s, rows: 59.15, execution_time: 9.574ms, min_time: 2.721ms, buffers_hit: 1866, buffers_read: 0, wal_bytes: 4.308, wal_records: 0.07692, full_page_images: 0}
    select_waitlist: {calls: 8.635/s, rows: 0.1808, execution_time: 9.984ms, min_time: 3.491ms, buffers_hit: 286, buffers_read: 0, wal_bytes: 0}
    select_slots: {calls: 46.64/s, rows: 6, execution_time: 33.49us, min_time: 15.5us, buffers_hit: 4.482, buffers_read: 0, wal_bytes: 10.56, wal_records: 0.04916, full_page_images: 0.001046}
    select_diners: {calls: 24.64/s, rows: 1, execution_time: 51.66us, min_time: 17.04us, buffers_hit: 4.004, buffers_read: 0, wal_bytes: 99.76, wal_records: 0.07723, full_page_images: 0.01188}
    select_menu_items: {calls: 46.64/s, rows: 20, execution_time: 80.32us, min_time: 41.45us, buffers_hit: 22.03, buffers_read: 0, wal_bytes: 0}
    select_restaurants_2: {calls: 33.27/s, rows: 14.96, execution_time: 623.6us, min_time: 231.3us, buffers_hit: 189.6, buffers_read: 0, wal_bytes: 222.5, wal_records: 0.673, full_page_images: 0.02493}
    select_restaurants_3: {calls: 46.64/s, rows: 1, execution_time: 91.26us, min_time: 40.13us, buffers_hit: 4.01, buffers_read: 0, wal_bytes: 0.8054, wal_records: 0.0136, full_page_images: 0}
    select_reservations_3: {calls: 4.83/s, rows: 1, execution_time: 80.22us, min_time: 40.64us, buffers_hit: 5.364, buffers_read: 0, wal_bytes: 3605, wal_records: 1.354, full_page_images: 0.4343}
    select_reviews: {calls: 46.64/s, rows: 5, execution_time: 116.4us, min_time: 60.85us, buffers_hit: 27.62, buffers_read: 0, wal_bytes: 234.5, wal_records: 0.136, full_page_images: 0.02824}
    update_diners: {calls: 14.88/s, rows: 1, execution_time: 111.5us, min_time: 41.45us, buffers_hit: 15.09, buffers_read: 0, wal_bytes: 15150, wal_records: 3.498, full_page_images: 1.954}
    update_reservations: {calls: 4.196/s, rows: 1, execution_time: 82.42us, min_time: 31.65us, buffers_hit: 11.79, buffers_read: 0, wal_bytes: 5110, wal_records: 2.535, full_page_images: 0.6628}
    update_reservations_2: {calls: 14.88/s, rows: 1, execution_time: 138us, min_time: 52.42us, buffers_hit: 12.37, buffers_read: 0, wal_bytes: 10360, wal_records: 3.033, full_page_images: 1.325}
    update_restaurants: {calls: 3.903/s, rows: 1, execution_time: 64.39us, min_time: 34.21us, buffers_hit: 8.213, buffers_read: 0, wal_bytes: 1922, wal_records: 1.825, full_page_images: 0.4}
    update_slots: {calls: 4.196/s, rows: 1, execution_time: 53.69us, min_time: 29.39us, buffers_hit: 6.674, buffers_read: 0, wal_bytes: 5839, wal_records: 1.012, full_page_images: 0.7791}
    select_held: {calls: 20.78/s, rows: 1, execution_time: 94.23us, min_time: 22.72us, buffers_hit: 6.406, buffers_read: 0, wal_bytes: 4556, wal_records: 1.035, full_page_images: 0.6056}
    insert_sent_messages: {calls: 21.17/s, rows: 1.346, execution_time: 224.6us, min_time: 22.2us, buffers_hit: 34.03, buffers_read: 0, wal_bytes: 653.4, wal_records: 5.629, full_page_images: 0.04839}
  model: {execution_time: 156.8ms, buffers: 16090, wal_bytes: 1028000, wal_records: 561.4, full_page_images: 131.4, uncorrected_wal_bytes: 1164000, uncorrected_images: 147.8, writing_commits: 90.25, calls: 442.9, rows: 2401, buffers_read: 0, extra_buffers: 581.1, failed_share: 0%, deadlocks: 0, lock_waiters: 0, busy_cores: 0.2358, overlap: 97.05%}

imported: {server: []}

# Values that you did not give. Correct one where it is set, or delete its line to confirm it.
assumptions:
  - {code: grouping, key: workload.transactions, checksum: x47dd19a6}
  - {code: mean-load, key: workload.clients.app.rate, value: 173.8/s}
  - {code: client-count, key: workload.clients.app.count, value: 16}
  - {code: region, key: network.zones, value: {a: us-east-1, b: us-east-1, c: us-east-1}}
  - {code: hardware, key: hardware.db.disk, value: nvme}

# To see what a synchronous standby would cost, uncomment these lines.
# variants:
#   synchronous:
#     set:
#       servers.pg2: {standby_of: pg1, zone: b, hardware: db}
#       postgresql.synchronous_standby_names: pg2
