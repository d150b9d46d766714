# A Patroni pair in one zone. To compare it with ready-made designs, run:
# pgherd compare my-cluster.yaml --designs rds-multi-az,patroni-sync
network: { zones: { a: us-east-1 } }
hardware:
  db: { instance: m7g.xlarge, disk: { kind: gp3, size: 400GB } }
postgresql: { shared_buffers: 4GB }
servers:
  pg1: { zone: a, hardware: db }
  pg2: { zone: a, hardware: db, standby_of: pg1 }
patroni: {}
etcd: { members: [a, a, a] }
backup: { every: 24h, archive_timeout: 60s }
workload:
  clients:
    app: { builtin: web, data: 200GB, rate: 200/s, zone: a }
