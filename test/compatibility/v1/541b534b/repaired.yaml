# Repaired by `pgherd hunt`.
# Changed: servers.pg1.postgresql.fsync=on
# Changed: servers.pg2.postgresql.fsync=on
# Changed: postgresql.synchronous_commit=on
# Checksum, by which pgherd notices edits and does not overwrite them: d22103f9f34482a2
duration: 5s
servers: {pg1: {postgresql: {fsync: on}}, pg2: {standby_of: pg1, postgresql: {fsync: on}}}
postgresql: {synchronous_commit: on, fsync: off}
workload:
  pgbench: {scale: 1}
  clients: {app: {count: 1, rate: 10/s, run: simple-update, connect: pg1}}
invariants: [noAcknowledgedLoss]
slo: [outage.write < 1s]
hunt:
  faults: [power_off]
  at_most: 1
  duration: 20s
  permanent_losses: off
  accept: [{cause: outage.write<1s-after-host-loss, downtime: 7s}]
