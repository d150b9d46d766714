network:
  zones: {a: us-east-1, b: us-west-2}
servers:
  pg1: {zone: a}
postgresql: {archive_timeout: 0}
backup: {copy_to: us-west-2}
workload:
  pgbench: {scale: 1}
  clients:
    app: {count: 2, rate: 20/s, run: simple-update, zone: a}
