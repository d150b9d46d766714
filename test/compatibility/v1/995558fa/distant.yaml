network:
  zones: {a: main, b: spare}
  rtt: {a~b: 10ms}
  bandwidth: {a~b: 100Mbit}
servers:
  pg1: {zone: a}
  late: {zone: a, standby_of: pg1, recovery_min_apply_delay: 20min}
backup: {zone: b}
workload:
  pgbench: {scale: 10}
  clients:
    app: {count: 2, rate: 20/s, run: simple-update, zone: a}
