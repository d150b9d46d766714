monitor:
  agent: monitor
  set:
    agents: {monitor: {zone: c, starts_postgres: on, failover_time: 60s}}
    fencing: stonith
    stonith: {network: shared}
  mistakes:
    gives-up-fencing:
      agent: monitorThatGivesUp
      violates: noSplitBrain
      proof: [{at: 15s, partition: [[a], [b, c]], for: 300s}]
    does-not-fence-pg2:
      agent: monitorThatSparesPg2
      violates: noSplitBrain
      proof: [{at: 15s, power_off: pg1, for: 40s}, {at: 100s, partition: [[b], [a, c]], for: 60s}]
    fails-over-once:
      agent: monitorForOneFailover
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg1, for: 40s}, {at: 100s, power_off: pg2}]
    fails-over-twice:
      agent: monitorForTwoFailovers
      violates: eventuallyWritable
      proof:
        - {at: 15s, power_off: pg1, for: 40s}
        - {at: 100s, power_off: pg2, for: 40s}
        - {at: 190s, power_off: pg1}
    runs-on-pg2:
      set: {agents.monitor.host: pg2, agents.monitor.zone: b}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg1, for: 40s}, {at: 100s, power_off: pg2}]
    postgres-starts-at-boot:
      set: {agents.monitor.starts_postgres: off}
      violates: noSplitBrain
      proof: [{at: 15s, power_off: pg1, for: 60s}]

# A lease fences only while the agent runs.
governor:
  agent: governor
  set:
    agents.pg1-governor: {host: pg1, starts_postgres: on, failover_time: 60s}
    agents.pg2-governor: {host: pg2, starts_postgres: on, failover_time: 60s}
    agents.pg3-governor: {host: pg3, starts_postgres: on, failover_time: 60s}
    etcd: {members: [a, b, c]}
    hunt.faults: [partition, power_off]
  mistakes:
    pg1-never-steps-down:
      agent: governorThatKeepsPg1
      violates: noSplitBrain
      proof: [{at: 15s, partition: [[pg1], [pg2, pg3]], for: 90s}]
    pg3-never-steps-down:
      agent: governorThatKeepsPg3
      violates: noSplitBrain
      proof:
        - {at: 10s, partition: [[pg1], [pg2]], for: 15s}
        - {at: 20s, power_off: pg1, for: 60s}
        - {at: 120s, partition: [[pg3], [pg1, pg2]], for: 90s}
