agents-postgres-at-boot: {like: monitor/postgres-starts-at-boot}

auto-failover-asynchronous:
  like: auto-failover-pair
  set: {pg_auto_failover.nodes: {pg2: {replication_quorum: off}}}
  faults: [{at: 25s, partition: [[pg1], [pg2]], for: 10s}, {at: 32s, power_off: pg1}]
  violates: noAcknowledgedLoss
  drill: 'host:pg1'

auto-failover-demote-timeout: {like: auto-failover-pair, lengthens: promotion}

auto-failover-detection: {like: auto-failover-pair, lengthens: detection}

auto-failover-guard:
  like: auto-failover
  faults: [{at: 15s, power_off: [pg1, pg2], for: 150s}]
  lengthens: race

auto-failover-monitor-zone:
  like: auto-failover-pair
  set: {pg_auto_failover.monitor.zone: a}
  faults: [{at: 15s, zone_outage: a}]
  violates: eventuallyWritable
  drill: 'zone:a'

auto-failover-only-standby:
  like: auto-failover-pair
  faults: [{at: 15s, partition: [[pg1], [pg2]]}]
  violates: eventuallyWritable
  advice: ['servers.pg3={zone: c, standby_of: pg1}']

auto-failover-partition-timeout:
  like: auto-failover-pair
  set: {pg_auto_failover.network_partition_timeout: 120s}
  faults: [{at: 15s, partition: [[a], [b, c]], for: 150s}]
  violates: noSplitBrain

auto-failover-priority: {like: auto-failover-pair/pg2-priority-zero, drill: 'host:pg1'}

auto-failover-quorum-zone:
  like: auto-failover
  set: {servers.pg4: {zone: a, standby_of: pg1}}
  faults: [{at: 15s, zone_outage: a}]
  violates: eventuallyWritable

auto-failover-stopped-keeper:
  like: auto-failover-pair
  faults: [{at: 15s, pause: a, for: 150s}]
  violates: noSplitBrain
  advice: ['invariants=[noAcknowledgedLoss]']

auto-failover-sync-standbys:
  like: auto-failover
  faults: [{at: 15s, power_off: [pg2, pg3]}]
  violates: eventuallyWritable

# The monitor must not learn that pg2 is ahead.
auto-failover-unguarded:
  like: auto-failover
  set: {pg_auto_failover.guard_data_loss: off}
  faults:
    - {at: 13s, partition: [[b], [c]], for: 10s}
    - {at: 15s, partition: [[pg3], [pg1]], for: 10s}
    - {at: 22s, power_off: [pg1, pg2], for: 150s}
  violates: noAcknowledgedLoss

fencing-by-hand:
  like: on-call
  faults: [{at: 15s, partition: [[a], [b, c]], for: 150s}]
  violates: noSplitBrain
  advice: [on_call=null, 'patroni={}', 'etcd.members=[a, b, c]']

fencing-host-map: {like: stonith/pg1-mapped-to-pg2, drill: 'hang:pg1.patroni'}

fencing-none: {like: repmgr-fenced/no-fencing, drill: 'partition'}

fencing-reboot:
  like: repmgr
  faults: [{at: 15s, partition: [[a], [b, c]], for: 150s}]
  violates: noSplitBrain

fencing-shared-network:
  like: stonith
  set: {stonith.network: shared}
  faults: [{at: 15s, partition: [[a], [b, c]]}]
  violates: eventuallyWritable

fencing-shared-power: {like: stonith/shared-power, drill: 'host:pg1'}

fencing-silent-controller: {like: stonith/wrong-password, drill: 'host:pg1'}

on-call-alert-delay: {like: on-call, lengthens: detection}

on-call-response: {like: on-call, set: {on_call.response: 2min}, lengthens: race}

orchestrator-must-not:
  like: orchestrator
  set: {orchestrator.promotion_rules: {pg2: must_not, pg3: must_not}}
  violates: eventuallyWritable
  drill: 'host:pg1'

orchestrator-no-fencing:
  like: orchestrator
  faults: [{at: 15s, partition: [[a], [b, c]], for: 150s}]
  violates: noSplitBrain
  advice: ['postgresql.synchronous_standby_names=ANY 1 (*)', 'invariants=[noAcknowledgedLoss]']

orchestrator-no-recovery:
  like: orchestrator
  set: {orchestrator.RecoverMasterClusterFilters: null}
  violates: eventuallyWritable
  drill: 'host:pg1'

orchestrator-poll: {like: orchestrator, faults: [{at: 16s, crash: pg1}], lengthens: detection}

orchestrator-receiver-timeout: {like: orchestrator, lengthens: detection}

orchestrator-recovery-block:
  like: orchestrator
  set: {orchestrator.RecoveryPeriodBlockSeconds: 3600, orchestrator.promotion_rules: {pg2: prefer}}
  faults: [{at: 15s, crash: pg1}, {at: 90s, power_off: pg2}]
  violates: eventuallyWritable

orchestrator-same-region:
  like: orchestrator
  set: {orchestrator.PreventCrossRegionMasterFailover: on, network.zones.a: us-west-2}
  violates: eventuallyWritable
  drill: 'host:pg1'

orchestrator-same-zone: {like: orchestrator/same-zone-only, drill: 'host:pg1'}

orchestrator-zones:
  like: orchestrator
  set: {orchestrator.nodes: [a]}
  faults: [{at: 15s, zone_outage: a}]
  violates: eventuallyWritable
  drill: 'zone:a'

repmgr-blind-rejoin:
  like: repmgr-fenced
  set: {repmgr.rejoin_on_start: on}
  faults: [{at: 15s, power_off: pg1, for: 120s}, {at: 130s, partition: [[a], [b, c]], for: 60s}]
  violates: noSplitBrain

repmgr-blocked-check:
  like: repmgr
  set: {repmgr.connection_check_type: query}
  lengthens: detection

repmgr-late-self-fencing:
  set: {repmgr: {failover: automatic, child_nodes_disconnect_command: stop}}
  faults: [{at: 15s, partition: [[pg1], [pg2, pg3]], for: 150s}]
  violates: noSplitBrain

repmgr-location: {like: repmgr/pg2-in-another-location}

repmgr-manual:
  like: repmgr
  set: {repmgr.failover: manual}
  violates: eventuallyWritable
  drill: 'host:pg1'

repmgr-no-consensus:
  set: {repmgr: {failover: automatic, witness: {zone: c}}, servers.pg3: null}
  faults: [{at: 15s, partition: [[pg1], [pg2]], for: 150s}]
  violates: noSplitBrain

repmgr-no-rejoin:
  set: {repmgr: {failover: automatic}}
  faults: [{at: 15s, power_off: pg1, for: 150s}]
  violates: noSplitBrain

repmgr-no-witness:
  set: {repmgr: {failover: automatic}, servers.pg3: null}
  faults: [{at: 15s, partition: [[b], [a, c]], for: 150s}]
  violates: noSplitBrain

repmgr-priority: {like: repmgr/pg2-priority-zero, drill: 'host:pg1'}

repmgr-reconnects: {like: repmgr, lengthens: detection}

repmgr-witness-zone:
  set: {repmgr: {failover: automatic, witness: {zone: a}}, servers.pg3: null}
  faults: [{at: 15s, zone_outage: a}]
  violates: eventuallyWritable
  drill: 'zone:a'

service-former-primary:
  like: azure
  faults: [{at: 15s, pause: a, for: 200s}]
  violates: noSplitBrain
  advice: ['invariants=[noAcknowledgedLoss]']

majority-in-one-zone:
  like: auto-failover
  set: {servers.pg3.zone: a}
  faults: [{at: 15s, zone_outage: a}]
  violates: eventuallyWritable
