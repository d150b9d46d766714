# A hardware profile from `pgherd calibrate`. Use it in a scenario as
#   hardware: { db: { cores: 2, profile: FILE } }
# Measured
#   SELECT by key               48.8 us prepared, 149.8 us simple
#   UPDATE by key               40.9 us prepared, 163.1 us simple
#   INSERT                      16.6 us prepared, 34.9 us simple
#   commit flush (median)       3.44 ms
#   login                       10.14 ms
#   network round trip          30.5 us
#   usable cores                2 (--cores)
# Checked against runs that were not fitted
#   tpcb-like, 4 clients        measured 249/s, simulated 304/s, error +22%
#   table scans, 4 clients      measured 46/s, simulated 35/s, error -24%
calibration:
  date: 2026-12-26
  server_version: "15.18"
  cores: 2
  check_error: 0.24
costs:
  message: 10.16us
  statements:
    begin:
      execute: 2.04us
    select:
      plan: 101us
      execute: 40.68us
    update:
      plan: 122.25us
      execute: 32.7us
    insert:
      plan: 18.33us
      execute: 8.4us
    commit:
      execute: 2.04us
    rollback:
      execute: 2.04us
  commit: 22.02us
  fork: 2853us
  backend_start: 7132us
  first_query: 692us
  backend_exit: 8558us
disk:
  fsync:
    samples:
      - 430us
      - 620us
      - 814us
      - 896us
      - 951us
      - 1079us
      - 1216us
      - 1349us
      - 1466us
      - 1570us
      - 1671us
      - 1765us
      - 1930us
      - 2011us
      - 2107us
      - 2322us
      - 2466us
      - 2558us
      - 2675us
      - 2744us
      - 2844us
      - 2964us
      - 3083us
      - 3204us
      - 3351us
      - 3506us
      - 3711us
      - 3797us
      - 3869us
      - 3911us
      - 3929us
      - 3941us
      - 3955us
      - 3965us
      - 3976us
      - 3992us
      - 4008us
      - 4028us
      - 4046us
      - 4077us
      - 4151us
      - 4378us
      - 4695us
      - 5013us
      - 5312us
      - 5568us
      - 5794us
      - 6045us
      - 6505us
      - 7627us
