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
        select_users_2: 28.98
        select_lessons_2: 9.308
        select_reviews: 9.308
        select_courses: 9.291
        select_lessons: 7.258
        select_questions: 7.258
        select_enrolments: 5.41
        select_users: 5.41
        update_users: 5.276
        update_mail_jobs: 3.427
        select_courses_2: 3.411
        update_courses: 2.251
        select_certificates: 1.478
        update_questions: 0.9241
        select_answers: 0.9241
        select_payments: 0.08401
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
        question_id: {distinct: -0.499, correlation: 1}
        user_id:
          distinct: -0.231
          frequencies: [0.0674, 0.037, 0.0275, 0.0217, 0.0186, 0.0147, 0.0136, 0.0122, 0.0102,
            0.00913, 0.00777, 0.0075, 0.00707, 0.00663, 0.00603, 0.006, 0.0058, 0.00517,
            0.00513, 0.00483]
        body: {distinct: 30, width: 317}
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
        user_id: {distinct: -0.284, correlation: 0}
        course_id:
          distinct: 2726
          correlation: 0.02
          frequencies: [0.0863, 0.0498, 0.0342, 0.0287, 0.0231, 0.0194, 0.0174, 0.0156, 0.0134,
            0.012, 0.0102, 0.01, 0.00933, 0.00887, 0.0072, 0.0072, 0.007, 0.0069,
            0.00683, 0.00657]
        progress: {distinct: 101}
        created_at: {distinct: -1, correlation: 1}
    lesson_views:
      rows: 148355
      columns:
        id: {correlation: 1}
        enrolment_id: {distinct: -0.443, correlation: 1}
        lesson_id:
          distinct: 5729
          frequencies: [0.0445, 0.029, 0.0256, 0.0169, 0.0169, 0.014, 0.0135, 0.0107, 0.0106,
            0.00963, 0.00913, 0.00863, 0.00833, 0.00813, 0.008, 0.00657, 0.00617,
            0.00587, 0.00567, 0.0056]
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
          distinct: -0.682
          width: 1229
          frequencies: [0.0205, 0.0204, 0.0204, 0.0204, 0.0203, 0.0203, 0.0203, 0.0202, 0.02,
            0.0198, 0.0198, 0.0197, 0.0194, 0.0193]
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
        status: {distinct: 2, width: 9, frequencies: [0.959, 0.0406]}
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
        email: {distinct: -1, width: 24, correlation: 0.14}
        name: {distinct: -1, width: 13}
        bio: {width: 147}
        last_seen_at: {distinct: -1}

# the real server's figures, to which workload.statements and workload.costs are fitted
measured:
  period_seconds: 20.22
  checkpoint_timeout: 300s
  cores: 1
  cpu_utilization: 20.2%
  totals:
    calls: 437.4/s
    control_calls: 69.98
    execution_time: 60.25ms
    control_time: 118.3us
    rows: 1291
    buffers: 5773
    wal_bytes: 445000
    writing_commits: 33.72
    failed_share: 0%
    deadlocks: 0
  statements:
    insert_answers: {calls: 2.72/s, rows: 1, execution_time: 238.2us, min_time: 95.52us, buffers_hit: 15.65, buffers_read: 0, wal_bytes: 11200, wal_records: 4.109, full_page_images: 1.382}
    insert_enrolments: {calls: 6.627/s, rows: 1, execution_time: 250.2us, min_time: 102us, buffers_hit: 18.24, buffers_read: 0, wal_bytes: 15180, wal_records: 5.06, full_page_images: 1.933}
    insert_lesson_views: {calls: 15.53/s, rows: 1, execution_time: 51.92us, min_time: 30.42us, buffers_hit: 6.207, buffers_read: 0, wal_bytes: 1289, wal_records: 3.032, full_page_images: 0.1592}
    insert_mail_jobs: {calls: 9.347/s, rows: 1, execution_time: 49.15us, min_time: 24.36us, buffers_hit: 5.212, buffers_read: 0, wal_bytes: 228.6, wal_records: 3.037, full_page_images: 0}
    insert_payments: {calls: 6.627/s, rows: 1, execution_time: 123.5us, min_time: 51.94us, buffers_hit: 11.6, buffers_read: 0, wal_bytes: 280, wal_records: 4.03, full_page_images: 0}
    select_lessons: {calls: 21.36/s, rows: 1, execution_time: 35.56us, min_time: 12.18us, buffers_hit: 3, buffers_read: 0, wal_bytes: 0}
    select_answers: {calls: 2.72/s, rows: 3.073, execution_time: 78.67us, min_time: 33.51us, buffers_hit: 13.69, buffers_read: 0, wal_bytes: 3.091, wal_records: 0.05455, full_page_images: 0}
    select_courses: {calls: 27.35/s, rows: 1, execution_time: 62.61us, min_time: 31.84us, buffers_hit: 7.029, buffers_read: 0, wal_bytes: 1.497, wal_records: 0.02532, full_page_images: 0}
    select_courses_2: {calls: 10.04/s, rows: 15.79, execution_time: 432.2us, min_time: 34.31us, buffers_hit: 70.45, buffers_read: 0, wal_bytes: 15.13, wal_records: 0.266, full_page_images: 0}
    select_enrolments: {calls: 15.92/s, rows: 8.587, execution_time: 103.9us, min_time: 13.22us, buffers_hit: 37.71, buffers_read: 0, wal_bytes: 95.81, wal_records: 0.3478, full_page_images: 0.009317}
    select_users: {calls: 15.92/s, rows: 1, execution_time: 26.33us, min_time: 11.33us, buffers_hit: 3.009, buffers_read: 0, wal_bytes: 25.73, wal_records: 0.02174, full_page_images: 0.003106}
    select_users_2: {calls: 85.31/s, rows: 1, execution_time: 36.08us, min_time: 18.02us, buffers_hit: 4.006, buffers_read: 0, wal_bytes: 19.57, wal_records: 0.02319, full_page_images: 0.002319}
    select_lessons_2: {calls: 27.4/s, rows: 12, execution_time: 44.19us, min_time: 20.88us, buffers_hit: 5.256, buffers_read: 0, wal_bytes: 0}
    select_payments: {calls: 0.2473/s, rows: 84, execution_time: 44.43ms, min_time: 25.15ms, buffers_hit: 1234, buffers_read: 0, wal_bytes: 17850, wal_records: 28.4, full_page_images: 2}
    select_courses_3: {calls: 6.627/s, rows: 1, execution_time: 29.3us, min_time: 12.85us, buffers_hit: 3.015, buffers_read: 0, wal_bytes: 2.224, wal_records: 0.03731, full_page_images: 0}
    select_questions: {calls: 21.36/s, rows: 6.375, execution_time: 88.59us, min_time: 7.594us, buffers_hit: 27.18, buffers_read: 0, wal_bytes: 84.07, wal_records: 0.2199, full_page_images: 0.009259}
    select_reviews: {calls: 27.4/s, rows: 8.747, execution_time: 137.1us, min_time: 8.876us, buffers_hit: 36.03, buffers_read: 0, wal_bytes: 471.8, wal_records: 0.2671, full_page_images: 0.05776}
    select_certificates: {calls: 4.352/s, rows: 1, execution_time: 4.653ms, min_time: 2.15ms, buffers_hit: 193, buffers_read: 0, wal_bytes: 5.227, wal_records: 0.09091, full_page_images: 0}
    update_courses: {calls: 6.627/s, rows: 1, execution_time: 134.7us, min_time: 20.89us, buffers_hit: 8.649, buffers_read: 0, wal_bytes: 652.7, wal_records: 1.873, full_page_images: 0.1418}
    update_enrolments: {calls: 15.53/s, rows: 1, execution_time: 96.69us, min_time: 44.96us, buffers_hit: 7.732, buffers_read: 0, wal_bytes: 4059, wal_records: 2.041, full_page_images: 0.5159}
    update_mail_jobs: {calls: 10.09/s, rows: 1, execution_time: 51.82us, min_time: 31.18us, buffers_hit: 8.211, buffers_read: 0, wal_bytes: 172.6, wal_records: 2.186, full_page_images: 0}
    update_questions: {calls: 2.72/s, rows: 1, execution_time: 67.17us, min_time: 34.74us, buffers_hit: 11.82, buffers_read: 0, wal_bytes: 5072, wal_records: 3.382, full_page_images: 0.6364}
    update_users: {calls: 15.53/s, rows: 1, execution_time: 78.55us, min_time: 21.58us, buffers_hit: 12.67, buffers_read: 0, wal_bytes: 11760, wal_records: 3.274, full_page_images: 1.484}
    select_due: {calls: 10.09/s, rows: 1, execution_time: 95.68us, min_time: 49.99us, buffers_hit: 3.02, buffers_read: 0, wal_bytes: 149.6, wal_records: 1.99, full_page_images: 0.004902}

imported: {server: []}

# Values that you did not give. Correct one where it is set, or delete its line to confirm it.
assumptions:
  - {code: grouping, key: workload.transactions, checksum: xf38bfaaf}
  - {code: mean-load, key: workload.clients.app.rate, value: 294.3/s}
  - {code: client-count, key: workload.clients.app.count, value: 16}
  - {code: statement-values, key: workload.transactions, checksum: xf38bfaaf}
  - {code: region, key: network.zones, value: {a: us-east-1, b: us-east-1, c: us-east-1}}
  - {code: hardware, key: hardware.db.disk, value: nvme}

# To see what a synchronous standby would cost, uncomment these lines.
# variants:
#   synchronous:
#     set:
#       servers.pg2: {standby_of: pg1, zone: b, hardware: db}
#       postgresql.synchronous_standby_names: pg2
