# A hardware profile from `pgherd calibrate`. Use it in a scenario as
#   hardware: { db: { cores: 2, profile: FILE } }
# Measured
#   SELECT by key               40.8 µs prepared, 86.4 µs simple
#   UPDATE by key               44.3 µs prepared, 98.0 µs simple
#   INSERT                      22.7 µs prepared, 47.8 µs simple
#   scan of 1,000 rows          115 µs
#   planning a join of 3 tables 249 µs
#   commit flush (median)       247 µs
#   login                       4.40 ms
#   network round trip          2.34 µs
#   usable cores                2 (measured speedup 2.0)
# Checked against runs that were not fitted
#   tpcb-like, 4 clients        measured 1,201/s, simulated 1,416/s, error +18%
#   table scans, 4 clients      measured 83/s, simulated 63/s, error -24%
calibration:
  date: 2026-12-27
  server_version: "17.10"
  cores: 2
  check_error: 0.24
costs:
  message: 13.21us
  statements:
    begin:
      execute: 2.8us
    select:
      plan: 45.54us
      execute: 29.62us
    update:
      plan: 53.74us
      execute: 33.1us
    insert:
      plan: 25.08us
      execute: 11.48us
    commit:
      execute: 2.8us
    rollback:
      execute: 2.8us
  row_scale: 2.55
  planning_scale: 3.91
  commit: 7.77us
  fork: 1228us
  backend_start: 3070us
  first_query: 434us
  backend_exit: 3684us
disk:
  fsync:
    samples:
      - 136us
      - 148us
      - 155us
      - 161us
      - 166us
      - 170us
      - 173us
      - 177us
      - 180us
      - 182us
      - 185us
      - 189us
      - 192us
      - 195us
      - 198us
      - 201us
      - 203us
      - 206us
      - 209us
      - 212us
      - 216us
      - 220us
      - 224us
      - 228us
      - 232us
      - 236us
      - 241us
      - 246us
      - 251us
      - 256us
      - 261us
      - 266us
      - 271us
      - 276us
      - 281us
      - 285us
      - 291us
      - 298us
      - 304us
      - 311us
      - 319us
      - 327us
      - 337us
      - 352us
      - 369us
      - 393us
      - 427us
      - 479us
      - 598us
      - 1344us
