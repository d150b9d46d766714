name: aurora
title: An Aurora writer and a reader, under zone partitions and outages
duration: 30s
network:
  zones: {a: us-east-1, b: us-east-1, c: us-east-1}
servers:
  pg1: {zone: a}
  pg2: {zone: b, standby_of: pg1}
aurora: {health_check_interval: 1s, health_check_timeout: 1s, restart: 1s}
workload:
  pgbench: {scale: 1}
  transactions:
    write: {builtin: simple-update}
  clients:
    app:
      zone: a
      count: 2
      rate: 10/s
      run: write
      connect: {hosts: all, target_session_attrs: read-write, connect_timeout: 2s, tcp_user_timeout: 5s}
faults: []
invariants: [noAcknowledgedLoss]
hunt: {faults: [partition, zone_outage], at_most: 2}
