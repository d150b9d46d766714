name: whole-day
title: A day at a mean of 1,000 transactions per second
duration: 24h
hardware:
  db: {instance: m6i.2xlarge, disk: {kind: gp3, size: 500GB, iops: 12000, throughput: 500MB/s}}
servers:
  pg1:
    hardware: db
    postgresql: {shared_buffers: 8GB, max_wal_size: 16GB}
workload:
  pgbench: {scale: 500}
  time_of_day: "09:00"
  clients:
    app:
      count: 32
      run: tpcb-like
      connect: pg1
      rate: {daily: {"03:00": 400/s, "15:00": 1600/s}}
slo:
  - latency.p99 < 50ms
