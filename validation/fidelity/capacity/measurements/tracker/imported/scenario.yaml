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
      rate: 386.1/s # the mean over 20 s
      protocol: extended
      connect: pg1
      # percent of all transactions
      run:
        select_comments: 14.05
        select_issues_2: 14.05
        select_issue_labels: 14.05
        select_issues: 9.255
        select_projects: 9.255
        select_memberships: 7.472
        select_sessions: 7.472
        select_issues_3: 5.171
        update_jobs: 5.171
        select_issues_5: 2.857
        update_projects: 2.779
        insert_events: 2.766
        select_issues_4: 2.766
        update_issues: 2.585
        select_events: 0.2973
  schema: {file: scenario.schema.sql}
  # the grouping of statements into transactions, and their order, are guessed from call counts
  transactions:
    update_issues: {file: scenario.scripts/update_issues.sql}
    insert_events: {file: scenario.scripts/insert_events.sql}
    update_projects: {file: scenario.scripts/update_projects.sql}
    select_comments: {file: scenario.scripts/select_comments.sql}
    select_issues: {file: scenario.scripts/select_issues.sql}
    select_issues_2: {file: scenario.scripts/select_issues_2.sql}
    select_issues_3: {file: scenario.scripts/select_issues_3.sql}
    select_issues_4: {file: scenario.scripts/select_issues_4.sql}
    update_jobs: {file: scenario.scripts/update_jobs.sql}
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
          distinct: -0.204
          correlation: 0
          frequencies: [0.0163, 0.0047, 0.00267, 0.00237, 0.00217, 0.0016, 0.00157, 0.00147,
            0.00127, 0.00127, 0.00123, 0.0012, 0.00113, 0.0011, 0.00103, 0.000933,
            0.0009, 0.000767, 0.000733, 0.0007]
        author_id:
          distinct: 8361
          frequencies: [0.0698, 0.04, 0.03, 0.0228, 0.0185, 0.016, 0.0135, 0.0108, 0.01, 0.0098,
            0.0088, 0.00807, 0.008, 0.00717, 0.00667, 0.00607, 0.006, 0.00543, 0.00533,
            0.00477]
        body: {distinct: -1, width: 98}
        created_at: {distinct: -1}
    events:
      rows: 250000
      columns:
        id: {correlation: 1}
        issue_id: {distinct: -0.47}
        actor_id:
          distinct: 8317
          frequencies: [0.0689, 0.0402, 0.0295, 0.023, 0.0195, 0.014, 0.0128, 0.0126, 0.0108,
            0.0102, 0.00883, 0.0087, 0.00797, 0.00663, 0.00647, 0.0062, 0.0059, 0.00537,
            0.0052, 0.00493]
        kind: {distinct: 3, width: 7}
        created_at: {distinct: -1, correlation: 1}
    issue_labels:
      rows: 375000
      columns:
        issue_id: {distinct: -0.613, correlation: 1}
        label_id:
          distinct: 600
          correlation: 0.01
          frequencies: [0.0439, 0.0434, 0.0433, 0.0253, 0.0246, 0.0242, 0.0179, 0.0175, 0.0167,
            0.0155, 0.0137, 0.0136, 0.0115, 0.0111, 0.0107, 0.0102, 0.00977, 0.0095,
            0.00917, 0.00887]
    issues:
      rows: 250000
      columns:
        id: {correlation: 1}
        project_id:
          distinct: 1951
          correlation: 0
          frequencies: [0.0909, 0.0535, 0.0368, 0.0297, 0.0247, 0.0212, 0.0169, 0.0152, 0.0149,
            0.0132, 0.0112, 0.0102, 0.0096, 0.00887, 0.0086, 0.00787, 0.00763, 0.007,
            0.0068, 0.0065]
        author_id:
          distinct: 8362
          frequencies: [0.0698, 0.0396, 0.0288, 0.0228, 0.0185, 0.016, 0.0149, 0.0119, 0.00947,
            0.0094, 0.00903, 0.00813, 0.00733, 0.007, 0.0065, 0.00643, 0.0061, 0.00523,
            0.0052, 0.00487]
        assignee_id:
          distinct: 8202
          frequencies: [0.0717, 0.0434, 0.0308, 0.0222, 0.0187, 0.0165, 0.0127, 0.012, 0.0116,
            0.0093, 0.00877, 0.00857, 0.00853, 0.00637, 0.00633, 0.00613, 0.006, 0.00553,
            0.00523, 0.00513]
        state: {distinct: 2, width: 6, correlation: 0.6}
        title: {distinct: -1, width: 39}
        fields:
          distinct: 9340
          width: 53
          correlation: 0
          frequencies: [0.00713, 0.00693, 0.0066, 0.0066, 0.00657, 0.0064, 0.00617, 0.00613,
            0.00583, 0.0056, 0.00557, 0.00527, 0.00513, 0.0051, 0.00483, 0.0048, 0.0046,
            0.0045, 0.00447, 0.0044, 0.00437, 0.00433, 0.0043, 0.00427, 0.00403, 0.004,
            0.004, 0.00387, 0.00387, 0.0037, 0.00353, 0.00347, 0.00343, 0.0034, 0.0034,
            0.0034, 0.0034, 0.00337, 0.00337, 0.00337, 0.00327, 0.00317, 0.0031, 0.0031,
            0.00307, 0.00307, 0.00303, 0.00303, 0.003, 0.00293, 0.00293, 0.0028, 0.00277,
            0.00273, 0.0027, 0.0027, 0.00267, 0.0026, 0.00253, 0.00253, 0.00253, 0.00247,
            0.00247, 0.00243, 0.00243, 0.00243, 0.00243]
        comment_count: {distinct: 1}
        created_at: {distinct: -1}
        updated_at: {distinct: -1}
    jobs:
      rows: 50000
      columns:
        id: {correlation: 1}
        issue_id: {distinct: -1}
        state: {distinct: 2, width: 5, frequencies: [0.959, 0.0407]}
        attempts: {distinct: 1}
        run_at: {distinct: -1, correlation: 1}
    labels:
      rows: 600
      columns: {id: {correlation: 1}, name: {distinct: -1, width: 9}, color: {distinct: -1}}
    memberships:
      rows: 59015
      columns:
        user_id: {distinct: -0.337, correlation: 1}
        project_id:
          distinct: 1933
          correlation: 0.01
          frequencies: [0.0803, 0.0532, 0.0361, 0.0308, 0.0247, 0.0203, 0.0167, 0.0152, 0.014,
            0.013, 0.0121, 0.0107, 0.0089, 0.00887, 0.0082, 0.0081, 0.00737, 0.007,
            0.00633, 0.00627]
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
      columns: {id: {correlation: 1}, user_id: {distinct: -0.396}, expires_at: {distinct: 1}}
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
  period_seconds: 20.04
  checkpoint_timeout: 300s
  cores: 1
  cpu_utilization: 35.8%
  totals:
    calls: 623.4/s
    control_calls: 102.8
    execution_time: 201ms
    control_time: 137.5us
    planning_time: 89.58ms
    rows: 1829
    buffers: 19680
    wal_bytes: 243800
    writing_commits: 48.44
    failed_share: 0%
    deadlocks: 0
  statements:
    insert_comments: {calls: 9.982/s, rows: 1, execution_time: 199.1us, min_time: 94.6us, planning_time: 22.82us, planned_share: 100%, buffers_hit: 13.14, buffers_read: 0, wal_bytes: 13420, wal_records: 4.04, full_page_images: 1.79}
    insert_events: {calls: 10.68/s, rows: 1, execution_time: 47.56us, min_time: 21.64us, planning_time: 15.85us, planned_share: 100%, buffers_hit: 4.182, buffers_read: 0, wal_bytes: 225.8, wal_records: 3.028, full_page_images: 0}
    insert_issue_labels: {calls: 22.21/s, rows: 1, execution_time: 21.68us, min_time: 6.424us, planning_time: 18.41us, planned_share: 100%, buffers_hit: 2.276, buffers_read: 0, wal_bytes: 141.8, wal_records: 2.002, full_page_images: 0.002247}
    insert_issues: {calls: 10.73/s, rows: 1, execution_time: 202us, min_time: 97.52us, planning_time: 30.41us, planned_share: 100%, buffers_hit: 13.13, buffers_read: 0, wal_bytes: 5066, wal_records: 5.056, full_page_images: 0.6186}
    insert_jobs: {calls: 20.71/s, rows: 1, execution_time: 44.83us, min_time: 21.35us, planning_time: 14.35us, planned_share: 100%, buffers_hit: 6.005, buffers_read: 0, wal_bytes: 240.3, wal_records: 3.034, full_page_images: 0.01687}
    select_comments: {calls: 54.25/s, rows: 5.328, execution_time: 89.88us, min_time: 10.01us, planning_time: 222.7us, planned_share: 100%, buffers_hit: 30.75, buffers_read: 0, wal_bytes: 0}
    select_issues: {calls: 20.11/s, rows: 1, execution_time: 474.6us, min_time: 21us, planning_time: 98.82us, planned_share: 100%, buffers_hit: 44.36, buffers_read: 0, wal_bytes: 47.84, wal_records: 0.5112, full_page_images: 0.002481}
    select_issues_2: {calls: 35.73/s, rows: 22.24, execution_time: 177.8us, min_time: 29.92us, planning_time: 246.5us, planned_share: 100%, buffers_hit: 90.8, buffers_read: 0, wal_bytes: 5.07, wal_records: 0.0838, full_page_images: 0}
    select_issues_3: {calls: 54.25/s, rows: 1, execution_time: 48.95us, min_time: 23.3us, planning_time: 426.7us, planned_share: 100%, buffers_hit: 32.01, buffers_read: 0, wal_bytes: 3.735, wal_records: 0.06256, full_page_images: 0}
    select_issues_4: {calls: 19.96/s, rows: 1, execution_time: 26.84us, min_time: 15.45us, planning_time: 191.1us, planned_share: 100%, buffers_hit: 13, buffers_read: 0, wal_bytes: 0.29, wal_records: 0.005, full_page_images: 0}
    select_issues_5: {calls: 10.68/s, rows: 1, execution_time: 40.83us, min_time: 16.49us, planning_time: 99.62us, planned_share: 100%, buffers_hit: 4.692, buffers_read: 0, wal_bytes: 0.271, wal_records: 0.004673, full_page_images: 0}
    select_jobs: {calls: 19.96/s, rows: 1, execution_time: 63.68us, min_time: 26.4us, planning_time: 89.35us, planned_share: 100%, buffers_hit: 4.445, buffers_read: 0, wal_bytes: 188.6, wal_records: 1.94, full_page_images: 0.01}
    select_issues_6: {calls: 11.03/s, rows: 18.68, execution_time: 1.37ms, min_time: 62.57us, planning_time: 192.6us, planned_share: 100%, buffers_hit: 157.8, buffers_read: 0, wal_bytes: 7.095, wal_records: 0.1222, full_page_images: 0}
    select_api_tokens: {calls: 20.11/s, rows: 1, execution_time: 6.033ms, min_time: 2.765ms, planning_time: 47.93us, planned_share: 99.75%, buffers_hit: 310, buffers_read: 0, wal_bytes: 0}
    select_issue_labels: {calls: 54.25/s, rows: 1.479, execution_time: 34.64us, min_time: 15.34us, planning_time: 211.8us, planned_share: 100%, buffers_hit: 14.47, buffers_read: 0, wal_bytes: 0}
    select_memberships: {calls: 28.85/s, rows: 2.962, execution_time: 41.59us, min_time: 19.4us, planning_time: 215.2us, planned_share: 100%, buffers_hit: 19.9, buffers_read: 0, wal_bytes: 5.803, wal_records: 0.09862, full_page_images: 0}
    select_events: {calls: 1.148/s, rows: 33.39, execution_time: 22.11ms, min_time: 65.77us, planning_time: 673.9us, planned_share: 100%, buffers_hit: 728, buffers_read: 0, wal_bytes: 388.4, wal_records: 1.261, full_page_images: 0.04348}
    select_projects: {calls: 35.73/s, rows: 1, execution_time: 23.21us, min_time: 11.83us, planning_time: 251.8us, planned_share: 100%, buffers_hit: 17.01, buffers_read: 0, wal_bytes: 4.93, wal_records: 0.0838, full_page_images: 0}
    select_sessions: {calls: 28.85/s, rows: 1, execution_time: 29.89us, min_time: 13.01us, planning_time: 70.21us, planned_share: 100%, buffers_hit: 3, buffers_read: 0, wal_bytes: 0}
    update_issues: {calls: 10.68/s, rows: 1, execution_time: 66.48us, min_time: 33.12us, planning_time: 52.44us, planned_share: 100%, buffers_hit: 7.308, buffers_read: 0, wal_bytes: 2879, wal_records: 1, full_page_images: 0.3692}
    update_issues_2: {calls: 9.982/s, rows: 1, execution_time: 41.11us, min_time: 23.22us, planning_time: 68.28us, planned_share: 100%, buffers_hit: 7.8, buffers_read: 0, wal_bytes: 91.73, wal_records: 1, full_page_images: 0}
    update_jobs: {calls: 19.96/s, rows: 1, execution_time: 51.26us, min_time: 25.57us, planning_time: 53.07us, planned_share: 100%, buffers_hit: 8.107, buffers_read: 0, wal_bytes: 172.3, wal_records: 2.11, full_page_images: 0.005}
    update_projects: {calls: 10.73/s, rows: 1, execution_time: 32.79us, min_time: 19.5us, planning_time: 53.71us, planned_share: 100%, buffers_hit: 6.419, buffers_read: 0, wal_bytes: 360, wal_records: 1.186, full_page_images: 0.03721}

imported: {server: []}

# Values that you did not give. Correct one where it is set, or delete its line to confirm it.
assumptions:
  - {code: grouping, key: workload.transactions, checksum: x17fbeb8f}
  - {code: mean-load, key: workload.clients.app.rate, value: 386.1/s}
  - {code: client-count, key: workload.clients.app.count, value: 16}
  - {code: statement-values, key: workload.transactions, checksum: x17fbeb8f}
  - {code: region, key: network.zones, value: {a: us-east-1, b: us-east-1, c: us-east-1}}
  - {code: hardware, key: hardware.db.disk, value: nvme}

# To see what a synchronous standby would cost, uncomment these lines.
# variants:
#   synchronous:
#     set:
#       servers.pg2: {standby_of: pg1, zone: b, hardware: db}
#       postgresql.synchronous_standby_names: pg2
