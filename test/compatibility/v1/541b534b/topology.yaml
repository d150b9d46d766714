# Describe your sites, servers and load. Then run: pgherd compare FILE --as-written
network:
  zones: {a: main, b: spare}      # each zone and its site, or a region such as us-east-1
  rtt: {main~spare: 10ms}
hardware:                         # price is per month; or rent one: {instance: r7g.xlarge}
  db: {cores: 8, memory: 64GB, disk: {kind: nvme, size: 900GB}, price: 300}
postgresql: {shared_buffers: 16GB}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: a, hardware: db, standby_of: pg1}
  pg3: {zone: b, hardware: db, standby_of: pg1}
patroni: {synchronous_mode: on}   # automatic failover between pg1 and pg2
etcd: {members: [a, a, a]}
remote_replica: {servers: [pg3]}  # a person promotes it if the main site is lost
backup: {zone: b}
workload:
  clients:                        # builtin: web, shop, lookups, ingest or reporting
    app: {builtin: web, data: 200GB, rate: 200/s, zone: a}
    reports: {builtin: reports, covers: 50MB, rate: 0.5/s, zone: b, connect: pg3}
slo:
  - clients.app.latency.p99 < 50ms
  - clients.reports.latency.p99 < 2s
