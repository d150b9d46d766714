# Written by `pgherd size` for shop.
#   2 × m7g.large (2 vCPUs, 8GB) with 100GB gp3: pg1 in zone a, pg2 in zone b
#   self-managed PostgreSQL, 1 standby, asynchronous
#   shared_buffers = 2GB
name: shop-sized
title: m7g.large, gp3 100GB, 1 standby, async
seed: 7
duration: 121s
warmup: 1s
network:
  zones: {a: us-east-1, b: us-east-1}
hardware:
  db: {instance: m7g.large, disk: {kind: gp3, size: 100GB}}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: db, standby_of: pg1}
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: simple-update}, read: {builtin: select-only}}
  clients:
    app:
      zone: a
      count: 10
      rate: 100/s
      run: {write: 1, read: 3}
      connect: pg1
start:
  burst_credits: empty
postgresql:
  shared_buffers: 2GB
slo:
  - latency.p99 < 20ms
