rds:
  set:
    servers.pg3: null
    rds: {deployment: instance}
    dns: {endpoint: {ttl: 5s}}
    workload.clients.app.connect: dns.endpoint
    invariants: [noSplitBrain, eventuallyWritable, noAcknowledgedLoss]
  mistakes:
    client-names-a-host:
      set: {workload.clients.app.connect: pg1}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg1}]

# An isolated writer keeps running, but its commits wait for a reader. As on Aurora, it returns as a
# reader, which clients must reject.
rds-cluster:
  like: rds
  set:
    servers.pg3: {zone: c, standby_of: pg1}
    rds.deployment: cluster
    workload.clients.app.connect: {hosts: [dns.endpoint], target_session_attrs: read-write}
    invariants: [eventuallyWritable, noAcknowledgedLoss]
  mistakes:
    pg2-commits-locally:
      set: {servers.pg2.postgresql: {synchronous_commit: local}}
      violates: noAcknowledgedLoss
      proof:
        - {at: 15s, switchover: pg2}
        - {at: 90s, partition: [[pg2], [pg1, pg3]], for: 30s}
        - {at: 100s, power_off: pg2, for: 90s}

# The former writer returns as a reader while the endpoint's old address may still be cached
# (repost.aws/knowledge-center/aurora-mysql-redirected-endpoint-writer), so clients must reject it.
aurora:
  like: rds
  set:
    rds: null
    aurora: {}
    workload.clients.app.connect: {hosts: [dns.endpoint], target_session_attrs: read-write}
  mistakes:
    client-names-an-instance:
      set: {workload.clients.app.connect: pg1}
      violates: eventuallyWritable
      proof: [{at: 15s, switchover: pg2}]

cloud-sql:
  like: rds
  set:
    rds: null
    cloud_sql: {}

# A paused host resumes as a primary, but the regional log rejects its commits.
alloydb:
  like: rds
  set:
    rds: null
    alloydb: {}
    invariants: [eventuallyWritable, noAcknowledgedLoss]

# An isolated primary keeps running, but its commits wait for the standby.
azure:
  like: rds
  set:
    rds: null
    azure_flexible: {}
    invariants: [eventuallyWritable, noAcknowledgedLoss]
