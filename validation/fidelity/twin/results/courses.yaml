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

workload:
  clients:
    app:
      count: 16 # guessed
      rate: 294.3/s # the mean over 20 s
      protocol: extended
      connect: pg1
      # percent of all transactions
      run:
        select_users_2: 29.01
        select_courses: 9.288
        select_lessons_2: 9.288
        select_reviews: 9.288
        select_lessons: 7.241
        select_questions: 7.241
        select_enrolments: 5.414
        select_users: 5.414
        update_users: 5.278
        select_courses_2: 3.434
        update_mail_jobs: 3.434
        update_courses: 2.25
        select_certificates: 1.472
        update_questions: 0.9305
        select_answers: 0.9305
        select_payments: 0.08459
  schema: {file: scenario.schema.sql}
  # the grouping of statements into transactions, and their order, are guessed from call counts
  transactions:
    update_questions: {file: scenario.scripts/update_questions.sql}
    update_courses: {file: scenario.scripts/update_courses.sql}
    update_users: {file: scenario.scripts/update_users.sql}
    select_lessons: {file: scenario.scripts/select_lessons.sql}
    select_answers: {file: scenario.scripts/select_answers.sql}
    select_courses: {file: scenario.scripts/select_courses.sql}
    select_courses_2: {file: scenario.scripts/select_courses_2.sql}
    select_enrolments: {file: scenario.scripts/select_enrolments.sql}
    select_users: {file: scenario.scripts/select_users.sql}
    select_users_2: {file: scenario.scripts/select_users_2.sql}
    select_lessons_2: {file: scenario.scripts/select_lessons_2.sql}
    select_payments: {file: scenario.scripts/select_payments.sql}
    select_questions: {file: scenario.scripts/select_questions.sql}
    select_reviews: {file: scenario.scripts/select_reviews.sql}
    select_certificates: {file: scenario.scripts/select_certificates.sql}
    update_mail_jobs: {file: scenario.scripts/update_mail_jobs.sql}
  statistics:
    answers:
      rows: 40000
      columns:
        id: {correlation: 1}
        question_id: {distinct: -0.498, correlation: 1}
        user_id:
          distinct: -0.231
          frequencies: [0.0671, 0.0367, 0.0272, 0.0218, 0.0182, 0.0148, 0.013, 0.012, 0.0104,
            0.00877, 0.00793, 0.0074, 0.00663, 0.00657, 0.00637, 0.00573, 0.00547,
            0.00543, 0.00537, 0.00533]
        body: {distinct: 30, width: 318}
    categories: {rows: 30, columns: {id: {correlation: 1}, name: {distinct: -1, width: 11}}}
    certificates:
      rows: 25000
      columns:
        id: {correlation: 1}
        enrolment_id: {distinct: -1}
        serial_number: {distinct: -1}
        grade: {distinct: 41}
    courses:
      rows: 3000
      columns:
        id: {correlation: 0.99}
        category_id:
          distinct: 30
          frequencies: [0.211, 0.123, 0.084, 0.072, 0.045, 0.037, 0.0327, 0.0317, 0.0307, 0.0303,
            0.0247, 0.022, 0.021, 0.0207, 0.02, 0.0197, 0.0163, 0.016, 0.0143, 0.014]
        instructor_id:
          distinct: -0.182
          frequencies: [0.108, 0.058, 0.045, 0.0363, 0.0277, 0.026, 0.02, 0.0173, 0.0163, 0.0153,
            0.014, 0.013, 0.00967, 0.00967, 0.00833, 0.00833, 0.00833, 0.00833, 0.008,
            0.00767]
        title:
          distinct: -0.343
          width: 24
          frequencies: [0.0187, 0.018, 0.0173, 0.0167, 0.0163, 0.014, 0.014, 0.013, 0.0123, 0.012,
            0.01, 0.01, 0.00867, 0.00867, 0.00833, 0.007, 0.007, 0.00667, 0.00667,
            0.00667, 0.00633, 0.00633, 0.006, 0.006, 0.006, 0.00567, 0.00567, 0.00533]
        summary: {width: 308}
        price_cents: {distinct: 12}
        published: {distinct: 2, frequencies: [0.96, 0.04]}
        enrolments_count:
          distinct: 203
          frequencies: [0.0917, 0.0913, 0.069, 0.0673, 0.063, 0.0563, 0.0543, 0.0467, 0.0407,
            0.0347, 0.0287, 0.0273, 0.0223, 0.021, 0.0197, 0.014, 0.013, 0.011, 0.011,
            0.0107]
    enrolments:
      rows: 100000
      columns:
        id: {correlation: 1}
        user_id: {distinct: -0.285, correlation: 0.01}
        course_id:
          distinct: 2708
          correlation: 0.02
          frequencies: [0.0866, 0.05, 0.0336, 0.028, 0.0224, 0.0195, 0.0181, 0.0152, 0.013, 0.0112,
            0.0108, 0.00973, 0.00903, 0.0083, 0.00813, 0.00773, 0.0072, 0.00633, 0.00617,
            0.00613]
        progress: {distinct: 101}
        created_at: {distinct: -1, correlation: 1}
    lesson_views:
      rows: 148355
      columns:
        id: {correlation: 1}
        enrolment_id: {distinct: -0.443, correlation: 1}
        lesson_id:
          distinct: 5681
          frequencies: [0.0439, 0.0307, 0.0248, 0.018, 0.0166, 0.0145, 0.0133, 0.0119, 0.0116,
            0.00997, 0.00933, 0.00853, 0.00827, 0.00737, 0.0071, 0.00683, 0.0064, 0.0059,
            0.00573, 0.00563]
        seconds: {distinct: 901}
        user_agent: {distinct: 1, width: 98}
        created_at: {distinct: -0.443}
    lessons:
      rows: 36000
      columns:
        id: {correlation: 1}
        course_id: {distinct: 3000, correlation: 1}
        position: {distinct: 12, correlation: 0.08}
        title: {distinct: 12, width: 9}
        minutes: {distinct: 23}
        body:
          distinct: -0.681
          width: 1228
          frequencies: [0.0206, 0.0205, 0.0204, 0.0203, 0.0202, 0.0202, 0.02, 0.02, 0.02, 0.0199,
            0.0199, 0.0198, 0.0198, 0.0195]
    mail_jobs:
      rows: 30000
      columns:
        id: {correlation: 1}
        user_id:
          distinct: -0.294
          frequencies: [0.0677, 0.0374, 0.0281, 0.0215, 0.0162, 0.0142, 0.0131, 0.0111, 0.00997,
            0.009, 0.0086, 0.00723, 0.007, 0.00677, 0.0061, 0.00567, 0.0056, 0.00547,
            0.00503, 0.00453]
        template: {distinct: 1, width: 8}
        attempts: {distinct: 1}
        run_at: {distinct: -1, correlation: 1}
        sent_at: {distinct: 1, null_fraction: 0.01}
    payments:
      rows: 100000
      columns:
        id: {correlation: 1}
        enrolment_id: {distinct: -1, correlation: 1}
        amount_cents: {distinct: 12}
        status: {distinct: 2, width: 9, frequencies: [0.961, 0.0395]}
        created_at: {distinct: -1, correlation: 1}
    questions:
      rows: 20000
      columns:
        id: {correlation: 1}
        lesson_id:
          distinct: -0.325
          correlation: 0.01
          frequencies: [0.066, 0.0362, 0.0285, 0.0224, 0.0164, 0.0126, 0.0124, 0.0113, 0.0104,
            0.009, 0.00855, 0.0073, 0.0067, 0.0064, 0.00625, 0.00565, 0.0052, 0.0049,
            0.00465, 0.00455]
        user_id:
          distinct: -0.333
          frequencies: [0.0649, 0.0387, 0.028, 0.0211, 0.0187, 0.0135, 0.0129, 0.0103, 0.00945,
            0.00815, 0.00805, 0.0077, 0.00655, 0.0064, 0.0062, 0.0061, 0.0056, 0.00495,
            0.0049, 0.00465]
        body: {distinct: 20, width: 273}
        answers_count: {distinct: 1}
        updated_at: {distinct: -1, correlation: 1}
    reviews:
      rows: 25000
      columns:
        id: {correlation: 1}
        course_id:
          distinct: -0.104
          correlation: 0
          frequencies: [0.0838, 0.0502, 0.0344, 0.0274, 0.0243, 0.0195, 0.0169, 0.0151, 0.0125,
            0.012, 0.0107, 0.00988, 0.00936, 0.00876, 0.00804, 0.00772, 0.00676, 0.0066,
            0.00648, 0.0064]
        user_id: {distinct: -0.701}
        stars: {distinct: 5, frequencies: [0.582, 0.155, 0.109, 0.0836, 0.071]}
        body: {distinct: 15, width: 309}
        created_at: {distinct: -1, correlation: 1}
    users:
      rows: 40000
      columns:
        id: {correlation: 1}
        email: {distinct: -1, width: 24, correlation: 0.13}
        name: {distinct: -1, width: 13}
        bio: {width: 147}
        last_seen_at: {distinct: -1}
  statements:
    insert_answers: {extra_buffers: 3.12, wal_correction: {records: 1.06, record_bytes: 1.05, images: 2.17, image_bytes: 2.28}, startup_time: 219.2us, row_factor: 12, row_factor_limit: 77.68us}
    insert_enrolments: {hot_share: 9.7%, wal_correction: {record_bytes: 0.98, images: 0.718, image_bytes: 0.703}, startup_time: 206.1us, row_factor: 11.3, row_factor_limit: 83.08us}
    insert_lesson_views: {wal_correction: {records: 1.04, record_bytes: 0.331, images: 3.11, image_bytes: 3.27}, startup_time: 65.01us, row_factor: 3.55, row_factor_limit: 72us}
    insert_mail_jobs: {hot_share: 1%, wal_correction: {records: 1.04, record_bytes: 0.975, images: 0.282, image_bytes: 0.278}, startup_time: 59.34us, row_factor: 3.24, row_factor_limit: 24us}
    insert_payments: {hot_share: 9.7%, wal_correction: {records: 1.04, record_bytes: 1.03, images: 1.29, image_bytes: 1.44}, startup_time: 134.4us, row_factor: 7.34, row_factor_limit: 77.4us}
    select_lessons: {startup_time: 42.06us}
    select_answers: {selectivity_factor: 1.46, extra_buffers: 2.09, wal_correction: {images: 2.17, image_bytes: 2.28}, startup_time: 89.33us, row_factor: 4.88, row_factor_limit: 5.86us}
    select_courses: {wal_correction: {records: 1.2, record_bytes: 1.06}, startup_time: 63.07us, row_factor: 3.45, row_factor_limit: 9.472us}
    select_courses_2: {hot_share: 9.7%, extra_buffers: 39, wal_correction: {records: 11.3, record_bytes: 7.19}, startup_time: 280.1us, row_factor: 15.3, row_factor_limit: 35.7us}
    select_enrolments: {selectivity_factor: 2.34, hot_share: 9.7%, extra_buffers: 2.35, wal_correction: {records: 0.413, record_bytes: 0.471, images: 0.718, image_bytes: 0.703}, startup_time: 89.79us, row_factor: 4.91, row_factor_limit: 16.8us}
    select_users: {hot_share: 9.7%, wal_correction: {records: 0.244, record_bytes: 0.419, images: 1.37, image_bytes: 1.37}, startup_time: 30.75us, row_factor: 1.68, row_factor_limit: 0.284us}
    select_users_2: {hot_share: 9.7%, wal_correction: {records: 10.5, record_bytes: 3.95, images: 1.37, image_bytes: 1.37}, startup_time: 42.79us}
    select_lessons_2: {extra_buffers: 1.22, startup_time: 46.55us, row_factor: 2.54, row_factor_limit: 10.56us}
    select_payments: {selectivity_factor: 2.7, hot_share: 9.7%, wal_correction: {records: 14.8, record_bytes: 13.8, images: 1.29, image_bytes: 1.44}, startup_time: 2.007ms, row_factor: 110, row_factor_limit: 957.5us}
    select_courses_3: {hot_share: 9.7%, wal_correction: {records: 0.157, record_bytes: 0.389}, startup_time: 27.79us, row_factor: 1.52, row_factor_limit: 0.284us}
    select_questions: {selectivity_factor: 8.81, hot_share: 9.7%, extra_buffers: 2.62, wal_correction: {records: 7.24, record_bytes: 6.27, images: 0.496, image_bytes: 0.47}, startup_time: 89.21us, row_factor: 4.87, row_factor_limit: 15.21us}
    select_reviews: {selectivity_factor: 1.22, extra_buffers: 4.79, wal_correction: {records: 7.19, record_bytes: 6.6, images: 3.18, image_bytes: 3.25}, startup_time: 125.4us, row_factor: 6.85, row_factor_limit: 17.48us}
    select_certificates: {wal_correction: {records: 1.9}, startup_time: 45.54us, row_factor: 2.49, row_factor_limit: 4.29ms}
    update_courses: {hot_share: 9.7%, extra_buffers: 1.56, wal_correction: {records: 1.37, record_bytes: 0.356, images: 1.33, image_bytes: 0.997}, startup_time: 167.5us, row_factor: 9.15, row_factor_limit: 55.08us}
    update_enrolments: {hot_share: 9.7%, wal_correction: {records: 0.656, record_bytes: 0.614, images: 0.718, image_bytes: 0.703}, startup_time: 79.48us, row_factor: 4.34, row_factor_limit: 96us}
    update_mail_jobs: {hot_share: 1%, wal_correction: {records: 0.745, record_bytes: 0.764, images: 0.282, image_bytes: 0.278}, startup_time: 57.95us, row_factor: 3.17, row_factor_limit: 72us}
    update_questions: {hot_share: 9.7%, wal_correction: {records: 0.875, record_bytes: 0.584, images: 0.496, image_bytes: 0.47}, startup_time: 68.97us, row_factor: 3.77, row_factor_limit: 96us}
    update_users: {hot_share: 9.7%, extra_buffers: 0.887, wal_correction: {records: 1.14, record_bytes: 1.13, images: 1.37, image_bytes: 1.37}, startup_time: 82.22us, row_factor: 4.49, row_factor_limit: 96us}
    select_due: {hot_share: 1%, wal_correction: {records: 2.03, record_bytes: 1.99, images: 0.282, image_bytes: 0.278}, startup_time: 110.4us, row_factor: 6.03, row_factor_limit: 25.55us}
  costs: {row_factor: 2.51, overhead_factor: 8.91, measured_caches: true, cost_model: 2}

# the real server's figures, to which workload.statements and workload.costs are fitted
measured:
  period_seconds: 20.09
  checkpoint_timeout: 300s
  cores: 1
  cpu_utilization: 26.3%
  totals:
    calls: 437.4/s
    execution_time: 85.56ms
    buffers: 5820
    wal_bytes: 451200
    writing_commits: 35.78
    failed_share: 0%
    deadlocks: 0
  statements:
    insert_answers: {calls: 2.738/s, rows: 1, execution_time: 284.8us, min_time: 151.3us, buffers_hit: 15.22, buffers_read: 0, wal_bytes: 11460, wal_records: 4.091, full_page_images: 1.418}
    insert_enrolments: {calls: 6.621/s, rows: 1, execution_time: 321us, min_time: 175.8us, buffers_hit: 18.11, buffers_read: 0, wal_bytes: 14110, wal_records: 5.09, full_page_images: 1.82}
    insert_lesson_views: {calls: 15.53/s, rows: 1, execution_time: 65.95us, min_time: 40.49us, buffers_hit: 6.189, buffers_read: 0, wal_bytes: 1254, wal_records: 3.032, full_page_images: 0.1603}
    insert_mail_jobs: {calls: 9.36/s, rows: 1, execution_time: 60.16us, min_time: 34.99us, buffers_hit: 5.218, buffers_read: 0, wal_bytes: 228.6, wal_records: 3.037, full_page_images: 0}
    insert_payments: {calls: 6.621/s, rows: 1, execution_time: 156.8us, min_time: 74.72us, buffers_hit: 11.4, buffers_read: 0, wal_bytes: 280, wal_records: 4.03, full_page_images: 0}
    select_lessons: {calls: 21.31/s, rows: 1, execution_time: 42.57us, min_time: 17.22us, buffers_hit: 3, buffers_read: 0, wal_bytes: 0}
    select_answers: {calls: 2.738/s, rows: 3.145, execution_time: 104.1us, min_time: 52.79us, buffers_hit: 13.96, buffers_read: 0, wal_bytes: 146.6, wal_records: 0.09091, full_page_images: 0.01818}
    select_courses: {calls: 27.33/s, rows: 1, execution_time: 80.35us, min_time: 42.3us, buffers_hit: 7.016, buffers_read: 0, wal_bytes: 2.576, wal_records: 0.04372, full_page_images: 0}
    select_courses_2: {calls: 10.11/s, rows: 16.62, execution_time: 552.1us, min_time: 63.4us, buffers_hit: 72.43, buffers_read: 0, wal_bytes: 14.12, wal_records: 0.2463, full_page_images: 0}
    select_enrolments: {calls: 15.93/s, rows: 8.731, execution_time: 128.6us, min_time: 15.68us, buffers_hit: 38.22, buffers_read: 0, wal_bytes: 93.02, wal_records: 0.2938, full_page_images: 0.009375}
    select_users: {calls: 15.93/s, rows: 1, execution_time: 31.12us, min_time: 14us, buffers_hit: 3.009, buffers_read: 0, wal_bytes: 27.05, wal_records: 0.03438, full_page_images: 0.003125}
    select_users_2: {calls: 85.38/s, rows: 1, execution_time: 43.3us, min_time: 20.38us, buffers_hit: 4.007, buffers_read: 0, wal_bytes: 19.92, wal_records: 0.02682, full_page_images: 0.002332}
    select_lessons_2: {calls: 27.33/s, rows: 12, execution_time: 56.96us, min_time: 23.01us, buffers_hit: 5.255, buffers_read: 0, wal_bytes: 0}
    select_payments: {calls: 0.2489/s, rows: 90, execution_time: 72.3ms, min_time: 51.07ms, buffers_hit: 1235, buffers_read: 0, wal_bytes: 16190, wal_records: 27.6, full_page_images: 1.8}
    select_courses_3: {calls: 6.621/s, rows: 1, execution_time: 28.13us, min_time: 13.57us, buffers_hit: 3, buffers_read: 0, wal_bytes: 0.9023, wal_records: 0.01504, full_page_images: 0}
    select_questions: {calls: 21.31/s, rows: 6.607, execution_time: 125.3us, min_time: 9.066us, buffers_hit: 28.12, buffers_read: 0, wal_bytes: 67.03, wal_records: 0.2196, full_page_images: 0.007009}
    select_reviews: {calls: 27.33/s, rows: 8.701, execution_time: 176.6us, min_time: 11.95us, buffers_hit: 35.8, buffers_read: 0, wal_bytes: 593, wal_records: 0.2987, full_page_images: 0.07286}
    select_certificates: {calls: 4.331/s, rows: 1, execution_time: 7.107ms, min_time: 2.419ms, buffers_hit: 193, buffers_read: 0, wal_bytes: 187.9, wal_records: 0.1724, full_page_images: 0.02299}
    update_courses: {calls: 6.621/s, rows: 1, execution_time: 172.9us, min_time: 29.12us, buffers_hit: 7.902, buffers_read: 0, wal_bytes: 529, wal_records: 1.617, full_page_images: 0.1278}
    update_enrolments: {calls: 15.53/s, rows: 1, execution_time: 114.2us, min_time: 53.44us, buffers_hit: 7.551, buffers_read: 0, wal_bytes: 3892, wal_records: 1.984, full_page_images: 0.5032}
    update_mail_jobs: {calls: 10.11/s, rows: 1, execution_time: 67.63us, min_time: 38.56us, buffers_hit: 8.212, buffers_read: 0, wal_bytes: 172.7, wal_records: 2.187, full_page_images: 0}
    update_questions: {calls: 2.738/s, rows: 1, execution_time: 83.97us, min_time: 46.81us, buffers_hit: 11.78, buffers_read: 0, wal_bytes: 4660, wal_records: 3.327, full_page_images: 0.6182}
    update_users: {calls: 15.53/s, rows: 1, execution_time: 102.7us, min_time: 28.45us, buffers_hit: 13.73, buffers_read: 0, wal_bytes: 12640, wal_records: 3.622, full_page_images: 1.593}
    select_due: {calls: 10.11/s, rows: 1, execution_time: 117.1us, min_time: 63.49us, buffers_hit: 3.025, buffers_read: 0, wal_bytes: 149.5, wal_records: 1.985, full_page_images: 0.004926}
  model: {execution_time: 88.72ms, buffers: 5890, wal_bytes: 473100, wal_records: 326.8, full_page_images: 59.48, uncorrected_wal_bytes: 517700, uncorrected_images: 64.27, writing_commits: 34.93, calls: 436.2, rows: 1186, buffers_read: 0, extra_buffers: 690.2, failed_share: 0%, deadlocks: 0, lock_waiters: 0, busy_cores: 0.2696, overlap: 97.23%}

imported: {server: []}

# Values that you did not give. Correct one where it is set, or delete its line to confirm it.
assumptions:
  - {code: grouping, key: workload.transactions, checksum: xf7494c78}
  - {code: mean-load, key: workload.clients.app.rate, value: 294.3/s}
  - {code: client-count, key: workload.clients.app.count, value: 16}
  - {code: statement-values, key: workload.transactions, checksum: xf7494c78}
  - {code: region, key: network.zones, value: {a: us-east-1, b: us-east-1, c: us-east-1}}
  - {code: hardware, key: hardware.db.disk, value: nvme}

# To see what a synchronous standby would cost, uncomment these lines.
# variants:
#   synchronous:
#     set:
#       servers.pg2: {standby_of: pg1, zone: b, hardware: db}
#       postgresql.synchronous_standby_names: pg2
