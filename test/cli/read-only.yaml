name: read-only
title: Clients that never write
duration: 1s
hardware:
  db: {cores: 2, memory: 4GB, disk: nvme}
servers:
  pg1: {hardware: db}
workload:
  pgbench: {scale: 1}
  transactions:
    lookup: {builtin: select-only}
  clients:
    app: {count: 2, rate: 50/s, run: lookup}
