import { z } from 'zod';
import { HEALTH_CHECK_FACTS } from '../../ha/aws/settings.ts';
import {
  CLOUDNATIVE_PG_FACTS,
  CLOUDNATIVE_PG_UNUSED,
  CLUSTER_POSTGRESQL_UNUSED,
  HA_SLOTS_FACTS,
  ISOLATION_CHECK_FACTS,
  PRIMARY_LEASE_FACTS,
  PROBE_FACTS,
  REPLICATION_SLOTS_FACTS,
  SYNCHRONOUS_FACTS,
} from '../../ha/cloudnative-pg/settings.ts';
import { AUTO_FAILOVER_FACTS, AUTO_FAILOVER_UNUSED } from '../../ha/pg-auto-failover/settings.ts';
import { REPMGR_FACTS, REPMGR_UNUSED } from '../../ha/repmgr/settings.ts';
import {
  count,
  duration,
  flag,
  law,
  name,
  named,
  section,
  settingsShape,
  text,
  unused,
  word,
} from './values.ts';

/** Sections about who leads where it is not Patroni. */

export const onCall = section('on_call', {
  zone: name.optional(),
  interval: duration.optional(),
  for: duration.optional(),
  response: law.optional(),
}).describe(
  'manual failover by an on-call engineer: the monitoring interval, the delay before paging, ' +
    'and the response time until the first command',
);

const place = { zone: name.optional(), hardware: name.optional(), host: name.optional() };

export const autoFailover = section('pg_auto_failover', {
  monitor: section('the monitor', place).optional(),
  ...settingsShape(AUTO_FAILOVER_FACTS),
  ...unused(AUTO_FAILOVER_UNUSED),
  nodes: named(
    section('a node', {
      candidate_priority: count(0, 100).optional(),
      replication_quorum: flag.optional(),
    }),
  ).optional(),
}).describe(
  'pg_auto_failover: settings of the monitor (pgautofailover.*), the keepers and the nodes',
);

const isolationCheck = section('isolationCheck', settingsShape(ISOLATION_CHECK_FACTS));
const probe = settingsShape(PROBE_FACTS);
const probes = section('probes', {
  readiness: section('readiness', probe).optional(),
  liveness: section('liveness', { ...probe, isolationCheck: isolationCheck.optional() }).optional(),
});
/** What stands under `postgresql` in a Cluster's spec. */
const clusterPostgresql = section("the Cluster's postgresql", {
  synchronous: section('synchronous', settingsShape(SYNCHRONOUS_FACTS)).optional(),
  ...unused(CLUSTER_POSTGRESQL_UNUSED),
});

const replicationSlots = section('replicationSlots', {
  ...settingsShape(REPLICATION_SLOTS_FACTS),
  highAvailability: section('highAvailability', settingsShape(HA_SLOTS_FACTS)).optional(),
  synchronizeReplicas: z.unknown().optional(),
});

export const cloudNativePg = section('cloudnative_pg', {
  version: text.optional(),
  ...place,
  ...settingsShape(CLOUDNATIVE_PG_FACTS),
  probes: probes.optional(),
  primaryLease: section('primaryLease', settingsShape(PRIMARY_LEASE_FACTS)).optional(),
  postgresql: clusterPostgresql.optional(),
  replicationSlots: replicationSlots.optional(),
  ...unused(CLOUDNATIVE_PG_UNUSED),
}).describe(
  'CloudNativePG: the failover-related parts of the Cluster `spec`, and where the API server ' +
    'and the operator run; clients connect to cloudnative_pg.rw, .ro or .r',
);
export const repmgr = section('repmgr', {
  witness: section('the witness', place).optional(),
  ...settingsShape(REPMGR_FACTS),
  ...unused(REPMGR_UNUSED),
  nodes: named(
    section('a node', { priority: count(0).optional(), location: name.optional() }),
  ).optional(),
}).describe("repmgr: repmgrd's settings, and each node's priority and location");

const aws = settingsShape(HEALTH_CHECK_FACTS);

export const rds = section('rds', {
  deployment: word('instance', 'cluster').optional(),
  ...aws,
  attachment: law.optional(),
}).describe(
  'RDS Multi-AZ: either an instance with an unreadable standby on a replicated volume, or a ' +
    'cluster with two readers, one of which must confirm each commit',
);

export const aurora = section('aurora', {
  ...aws,
  tiers: named(count(0, 15)).optional(),
  restart: law.optional(),
  host_replacement: law.optional(),
}).describe("Aurora's failover behaviour: readers on a shared volume, with promotion tiers");
