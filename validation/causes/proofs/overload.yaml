# The requests use 75% of the CPU, and three attempts for each need 225%.
client-no-deadline:
  overload: &storm
    duration: 40s
    warmup: 2s
    invariants: []
    hardware.db.cores: 1
    servers: {pg1: {zone: a}}
    workload.transactions.read: "\\set aid random(1, 1)\n-- name: read\nSELECT abalance FROM pgbench_accounts WHERE aid = :aid;"
    workload.statements.read.startup_time: 25ms
    workload.clients.app: {count: 60, rate: 30/s, run: read, socket_timeout: 800ms, retry: {attempts: 2, on: timeout}}
  faults: &stall [{at: 6s, pause: pg1, for: 2s}]

client-no-shedding:
  overload: *storm
  set: &persistent {workload.clients.app.rate: 15/s, workload.clients.app.retry.attempts: 6}
  faults: &long [{at: 6s, pause: pg1, for: 4s}]

client-no-retry-budget: {overload: *storm, set: *persistent, faults: *long}

client-abandoned-statements:
  overload: *storm
  set: {workload.clients.app.count: 28, workload.clients.app.rate: 15/s, workload.clients.surge: {count: 60, run: read, starts: 6s, ends: 10s}}
  faults: []

client-no-backoff:
  overload: *storm
  set:
    workload.statements.read.startup_time: 20ms
    workload.clients.app: {count: 90, rate: 15/s, run: read, query_timeout: 200ms, retry: {attempts: 50, on: timeout, wait: 3s}}
  faults: *stall

cache-stampede:
  overload: *storm
  set:
    workload.statements.read.startup_time: 40ms
    workload.clients.app: {count: 30, rate: 200/s, run: read}
    cache.redis: {transactions: read, ttl: 6s}
  faults: []
