name: claims
duration: 1s
warmup: 0s
servers: {pg1: {}}
workload:
  pgbench: {scale: 1}
  transactions: {read: {builtin: select-only}}
  clients: {app: {rate: 50/s, run: read}}
claims:
  - {id: measured, says: A read takes under 50 ms, source: common advice, expect: [latency.p50 < 50ms]}
  - {id: unmeasured, says: A write takes under 50 ms, source: common advice, expect: [latency.write.p50 < 50ms]}
  - {id: shown, says: A server lists its standbys, source: common advice, command: pgherd at claims.yaml 1s pg_stat_replication}
  - id: outside
    says: Postgres is written in Java
    source: common advice
    not_simulated: The model has no source code.
    fact: Postgres is written in C.
    fact_source: its source tree
