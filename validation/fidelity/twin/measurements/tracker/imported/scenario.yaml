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
      rate: 381.6/s # the mean over 20 s
      protocol: extended
      connect: pg1
      # percent of all transactions
      run:
        select_comments: 14.78
        select_issues_3: 14.78
        select_issue_labels: 14.78
        select_issues_2: 9.307
        select_projects: 9.307
        select_memberships: 6.609
        select_sessions: 6.609
        update_projects: 5.357
        select_issues: 5.357
        insert_jobs: 4.853
        select_issues_5: 2.788
        update_issues: 2.62
        select_issues_4: 2.62
        select_events: 0.2323
  schema: {file: scenario.schema.sql}
  # the grouping of statements into transactions, and their order, are guessed from call counts
  transactions:
    update_issues: {file: scenario.scripts/update_issues.sql}
    update_projects: {file: scenario.scripts/update_projects.sql}
    insert_jobs: {file: scenario.scripts/insert_jobs.sql}
    select_comments: {file: scenario.scripts/select_comments.sql}
    select_issues: {file: scenario.scripts/select_issues.sql}
    select_issues_2: {file: scenario.scripts/select_issues_2.sql}
    select_issues_3: {file: scenario.scripts/select_issues_3.sql}
    select_issues_4: {file: scenario.scripts/select_issues_4.sql}
    select_issues_5: {file: scenario.scripts/select_issues_5.sql}
    select_issue_labels: {file: scenario.scripts/select_issue_labels.sql}
    select_memberships: {file: scenario.scripts/select_memberships.sql}
    select_events: {file: scenario.scripts/select_events.sql}
    select_projects: {file: scenario.scripts/select_projects.sql}
    select_sessions: {file: scenario.scripts/select_sessions.sql}
  statistics:
    api_tokens:
      rows: 30000
      columns:
        id: {correlation: 1}
        user_id: {distinct: -0.667}
        digest: {distinct: -1}
        note: {width: 33}
    comments:
      rows: 300000
      columns:
        id: {correlation: 1}
        issue_id:
          distinct: -0.202
          correlation: 0.01
          frequencies: [0.0171, 0.00403, 0.00267, 0.0025, 0.00207, 0.00187, 0.00157, 0.00143,
            0.0013, 0.0013, 0.0012, 0.0012, 0.00117, 0.0011, 0.000967, 0.000933,
            0.000933, 0.000867, 0.000867, 0.000867]
        author_id:
          distinct: 8251
          frequencies: [0.0695, 0.0392, 0.0282, 0.0232, 0.0203, 0.0153, 0.0142, 0.012, 0.0102,
            0.00987, 0.00843, 0.00833, 0.00787, 0.00717, 0.00677, 0.00593, 0.00573,
            0.00497, 0.00497, 0.00477]
        body: {distinct: -1, width: 98}
        created_at: {distinct: -1}
    events:
      rows: 250000
      columns:
        id: {correlation: 1}
        issue_id: {distinct: -0.469}
        actor_id:
          distinct: 8257
          frequencies: [0.0679, 0.04, 0.0319, 0.0232, 0.0186, 0.0153, 0.0133, 0.0127, 0.0102,
            0.00997, 0.00963, 0.00843, 0.0076, 0.00643, 0.0062, 0.0062, 0.0059, 0.00527,
            0.00523, 0.0049]
        kind: {distinct: 3, width: 7}
        created_at: {distinct: -1, correlation: 1}
    issue_labels:
      rows: 375000
      columns:
        issue_id: {distinct: -0.595, correlation: 1}
        label_id:
          distinct: 600
          correlation: 0.02
          frequencies: [0.0447, 0.044, 0.0416, 0.0258, 0.0252, 0.0244, 0.019, 0.0178, 0.0175,
            0.0137, 0.0135, 0.0135, 0.0126, 0.0114, 0.0112, 0.01, 0.00943, 0.00903,
            0.00887, 0.00833]
    issues:
      rows: 250000
      columns:
        id: {correlation: 1}
        project_id:
          distinct: 1933
          correlation: 0
          frequencies: [0.0903, 0.0531, 0.0363, 0.0302, 0.0218, 0.0192, 0.0164, 0.0161, 0.0141,
            0.0119, 0.0115, 0.0104, 0.00953, 0.0094, 0.00827, 0.00777, 0.00747, 0.00743,
            0.007, 0.0062]
        author_id:
          distinct: 8245
          frequencies: [0.0704, 0.0413, 0.0281, 0.0226, 0.0196, 0.0159, 0.0128, 0.0123, 0.00997,
            0.0093, 0.00913, 0.00723, 0.007, 0.00687, 0.00647, 0.00637, 0.0062, 0.00557,
            0.00497, 0.00473]
        assignee_id:
          distinct: 8274
          frequencies: [0.0727, 0.0408, 0.0295, 0.0224, 0.0188, 0.0153, 0.0128, 0.0118, 0.0112,
            0.0095, 0.00827, 0.0081, 0.0073, 0.00723, 0.00703, 0.0064, 0.0057, 0.00563,
            0.0053, 0.0051]
        state: {distinct: 2, width: 6, correlation: 0.59}
        title: {distinct: -1, width: 39}
        fields:
          distinct: 9156
          width: 53
          correlation: 0.01
          frequencies: [0.00697, 0.00683, 0.00657, 0.00653, 0.00637, 0.00633, 0.0062, 0.00613,
            0.00587, 0.00583, 0.00563, 0.0056, 0.00543, 0.0053, 0.00497, 0.00487, 0.0048,
            0.00477, 0.00457, 0.0045, 0.00443, 0.00443, 0.00423, 0.00417, 0.00407,
            0.00397, 0.00397, 0.00393, 0.00373, 0.00373, 0.00367, 0.00357, 0.00357,
            0.00353, 0.00353, 0.0035, 0.00347, 0.00343, 0.00333, 0.0033, 0.0033, 0.00327,
            0.0032, 0.0032, 0.00317, 0.00307, 0.00307, 0.00307, 0.00303, 0.00297, 0.0029,
            0.00287, 0.00283, 0.00283, 0.00283, 0.00277, 0.00273, 0.0027, 0.0027,
            0.00267, 0.00267, 0.00263, 0.00263, 0.0026, 0.0026, 0.00257, 0.00257]
        comment_count: {distinct: 1}
        created_at: {distinct: -1}
        updated_at: {distinct: -1}
    jobs:
      rows: 50000
      columns:
        id: {correlation: 1}
        issue_id: {distinct: -1}
        state: {distinct: 2, width: 5, frequencies: [0.96, 0.0398]}
        attempts: {distinct: 1}
        run_at: {distinct: -1, correlation: 1}
    labels:
      rows: 600
      columns: {id: {correlation: 1}, name: {distinct: -1, width: 9}, color: {distinct: -1}}
    memberships:
      rows: 59015
      columns:
        user_id: {distinct: -0.338, correlation: 1}
        project_id:
          distinct: 1932
          correlation: 0.02
          frequencies: [0.0846, 0.0526, 0.0388, 0.0287, 0.0254, 0.0184, 0.016, 0.0156, 0.0135,
            0.013, 0.0124, 0.0105, 0.0103, 0.00893, 0.00823, 0.00773, 0.00757, 0.0065,
            0.0065, 0.0065]
        role: {distinct: 1, width: 7}
    projects:
      rows: 2000
      columns:
        id: {correlation: 1}
        tenant_id:
          distinct: 192
          correlation: 0.05
          frequencies: [0.136, 0.0665, 0.058, 0.0365, 0.033, 0.0305, 0.027, 0.0195, 0.0195, 0.018,
            0.016, 0.0155, 0.015, 0.0125, 0.0125, 0.011, 0.0105, 0.0095, 0.0095, 0.009]
        name: {distinct: -1, width: 12}
        issue_count: {distinct: 1}
    sessions:
      rows: 50000
      columns: {id: {correlation: 1}, user_id: {distinct: -0.397}, expires_at: {distinct: 1}}
    tenants:
      rows: 200
      columns:
        id: {correlation: 1}
        name: {distinct: -1, width: 10}
        plan: {distinct: 2, width: 5, frequencies: [0.9, 0.1]}
    users:
      rows: 20000
      columns:
        id: {correlation: 1}
        tenant_id:
          distinct: 200
          frequencies: [0.133, 0.0796, 0.054, 0.0414, 0.0344, 0.0295, 0.0237, 0.0227, 0.0192,
            0.0181, 0.0175, 0.014, 0.0139, 0.0133, 0.0132, 0.0107, 0.0099, 0.0095,
            0.00945, 0.00935]
        name: {distinct: -1, width: 10}
        email: {distinct: -1, width: 21}

# the real server's figures, to which workload.statements and workload.costs are fitted
measured:
  period_seconds: 20.3
  checkpoint_timeout: 300s
  cores: 1
  cpu_utilization: 45.6%
  totals:
    calls: 604.9/s
    execution_time: 314.3ms
    planning_time: 115.3ms
    buffers: 19330
    wal_bytes: 222100
    writing_commits: 48.91
    failed_share: 0%
    deadlocks: 0
  statements:
    insert_comments: {calls: 9.851/s, rows: 1, execution_time: 221.4us, min_time: 110.3us, planning_time: 26.37us, planned_share: 100%, buffers_hit: 13.14, buffers_read: 0, wal_bytes: 13100, wal_records: 4.045, full_page_images: 1.765}
    insert_events: {calls: 9.999/s, rows: 1, execution_time: 57.98us, min_time: 28.25us, planning_time: 20.43us, planned_share: 100%, buffers_hit: 4.281, buffers_read: 0, wal_bytes: 225.9, wal_records: 3.03, full_page_images: 0}
    insert_issue_labels: {calls: 17.14/s, rows: 1, execution_time: 27.06us, min_time: 6.642us, planning_time: 18.45us, planned_share: 100%, buffers_hit: 2.267, buffers_read: 0, wal_bytes: 142.5, wal_records: 2.003, full_page_images: 0.002874}
    insert_issues: {calls: 8.669/s, rows: 1, execution_time: 239.6us, min_time: 137.3us, planning_time: 36.21us, planned_share: 100%, buffers_hit: 13.09, buffers_read: 0, wal_bytes: 5595, wal_records: 5.114, full_page_images: 0.6989}
    insert_jobs: {calls: 18.52/s, rows: 1, execution_time: 54.46us, min_time: 28.68us, planning_time: 18.8us, planned_share: 100%, buffers_hit: 6.005, buffers_read: 0, wal_bytes: 250.1, wal_records: 3.035, full_page_images: 0.0266}
    select_comments: {calls: 56.4/s, rows: 5.193, execution_time: 105.9us, min_time: 10.55us, planning_time: 277.7us, planned_share: 100%, buffers_hit: 30.29, buffers_read: 0, wal_bytes: 0}
    select_issues: {calls: 20.39/s, rows: 1, execution_time: 834.6us, min_time: 22.55us, planning_time: 124us, planned_share: 100%, buffers_hit: 45.09, buffers_read: 0, wal_bytes: 26.72, wal_records: 0.4541, full_page_images: 0}
    select_issues_2: {calls: 35.51/s, rows: 22.59, execution_time: 270.4us, min_time: 49.11us, planning_time: 311.7us, planned_share: 100%, buffers_hit: 91.78, buffers_read: 0, wal_bytes: 4.583, wal_records: 0.07767, full_page_images: 0}
    select_issues_3: {calls: 56.4/s, rows: 1, execution_time: 61.29us, min_time: 25.44us, planning_time: 545.4us, planned_share: 100%, buffers_hit: 32, buffers_read: 0, wal_bytes: 3.832, wal_records: 0.06463, full_page_images: 0}
    select_issues_4: {calls: 20.44/s, rows: 1, execution_time: 33.78us, min_time: 17.91us, planning_time: 259.8us, planned_share: 100%, buffers_hit: 13, buffers_read: 0, wal_bytes: 0.1398, wal_records: 0.00241, full_page_images: 0}
    select_issues_5: {calls: 9.999/s, rows: 1, execution_time: 53.65us, min_time: 22.48us, planning_time: 132.4us, planned_share: 100%, buffers_hit: 4.764, buffers_read: 0, wal_bytes: 0}
    select_jobs: {calls: 20.44/s, rows: 1, execution_time: 84.2us, min_time: 30.92us, planning_time: 121.9us, planned_share: 100%, buffers_hit: 4.605, buffers_read: 0, wal_bytes: 162.3, wal_records: 1.872, full_page_images: 0.007229}
    select_issues_6: {calls: 10.64/s, rows: 18.79, execution_time: 1.292ms, min_time: 90.78us, planning_time: 240.4us, planned_share: 100%, buffers_hit: 131.2, buffers_read: 0, wal_bytes: 38.69, wal_records: 0.08796, full_page_images: 0.00463}
    select_api_tokens: {calls: 20.39/s, rows: 1, execution_time: 9.921ms, min_time: 2.828ms, planning_time: 59.47us, planned_share: 100%, buffers_hit: 310, buffers_read: 0, wal_bytes: 0}
    select_issue_labels: {calls: 56.4/s, rows: 1.497, execution_time: 51.36us, min_time: 17.31us, planning_time: 272.1us, planned_share: 100%, buffers_hit: 14.52, buffers_read: 0, wal_bytes: 0}
    select_memberships: {calls: 25.22/s, rows: 2.959, execution_time: 49.07us, min_time: 19.97us, planning_time: 280.8us, planned_share: 100%, buffers_hit: 19.89, buffers_read: 0, wal_bytes: 4.855, wal_records: 0.08203, full_page_images: 0}
    select_events: {calls: 0.8866/s, rows: 35.78, execution_time: 42.79ms, min_time: 13.24ms, planning_time: 1.035ms, planned_share: 100%, buffers_hit: 819.7, buffers_read: 0, wal_bytes: 129.4, wal_records: 2.222, full_page_images: 0}
    select_projects: {calls: 35.51/s, rows: 1, execution_time: 26.62us, min_time: 12us, planning_time: 332.4us, planned_share: 100%, buffers_hit: 16.31, buffers_read: 0, wal_bytes: 2.691, wal_records: 0.04577, full_page_images: 0}
    select_sessions: {calls: 25.22/s, rows: 1, execution_time: 33.98us, min_time: 14.06us, planning_time: 80.81us, planned_share: 100%, buffers_hit: 3, buffers_read: 0, wal_bytes: 0}
    update_issues: {calls: 9.999/s, rows: 1, execution_time: 82.3us, min_time: 41.28us, planning_time: 92.23us, planned_share: 100%, buffers_hit: 7.236, buffers_read: 0, wal_bytes: 2270, wal_records: 1, full_page_images: 0.2857}
    update_issues_2: {calls: 9.851/s, rows: 1, execution_time: 47.83us, min_time: 26us, planning_time: 82.89us, planned_share: 100%, buffers_hit: 7.78, buffers_read: 0, wal_bytes: 91.56, wal_records: 1, full_page_images: 0}
    update_jobs: {calls: 20.44/s, rows: 1, execution_time: 67.43us, min_time: 28.98us, planning_time: 67.99us, planned_share: 100%, buffers_hit: 8.12, buffers_read: 0, wal_bytes: 173.6, wal_records: 2.13, full_page_images: 0.004819}
    update_projects: {calls: 8.669/s, rows: 1, execution_time: 716.8us, min_time: 20.54us, planning_time: 71.61us, planned_share: 100%, buffers_hit: 6.602, buffers_read: 0, wal_bytes: 363, wal_records: 1.239, full_page_images: 0.03977}

imported: {server: []}

# Values that you did not give. Correct one where it is set, or delete its line to confirm it.
assumptions:
  - {code: grouping, key: workload.transactions, checksum: xf986b500}
  - {code: mean-load, key: workload.clients.app.rate, value: 381.6/s}
  - {code: client-count, key: workload.clients.app.count, value: 16}
  - {code: statement-values, key: workload.transactions, checksum: xf986b500}
  - {code: region, key: network.zones, value: {a: us-east-1, b: us-east-1, c: us-east-1}}
  - {code: hardware, key: hardware.db.disk, value: nvme}

# To see what a synchronous standby would cost, uncomment these lines.
# variants:
#   synchronous:
#     set:
#       servers.pg2: {standby_of: pg1, zone: b, hardware: db}
#       postgresql.synchronous_standby_names: pg2
