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
import { AUTO_FAILOVER, AWS, CLOUDNATIVE_PG, HA_SLOTS, REPMGR } from './ha-descriptions.ts';
import {
  count,
  duration,
  flag,
  law,
  name,
  named,
  optional,
  section,
  settingsShape,
  text,
  unused,
  word,
} from './values.ts';

/** The sections for HA managers other than Patroni. */

export const onCall = section('on_call', {
  zone: optional(
    name,
    'the zone of the monitoring system and the engineer; default the first zone',
  ),
  interval: optional(duration, 'how often the monitoring system checks the primary; default 15s'),
  for: optional(duration, 'how long checks must fail before the engineer is paged; default 1min'),
  response: optional(
    law,
    "the time from the page to the engineer's first command; default {min: 10min, max: " + '30min}',
  ),
});

const place = {
  zone: optional(name, 'the zone that it runs in; default the first zone'),
  hardware: optional(name, 'an entry of `hardware` for its host; default as for a server'),
  host: optional(name, 'an entry of `hosts` to run on; default a host of its own'),
};

export const autoFailover = section('pg_auto_failover', {
  monitor: optional(section('the monitor', place), 'where the monitor runs'),
  ...settingsShape(AUTO_FAILOVER_FACTS, AUTO_FAILOVER),
  ...unused(AUTO_FAILOVER_UNUSED),
  nodes: optional(
    named(
      section('a node', {
        candidate_priority: optional(
          count(0, 100),
          'preference for promotion, from 0 (never) to 100; default 50',
        ),
        replication_quorum: optional(
          flag,
          'whether the node takes part in synchronous replication; default on',
        ),
      }),
    ),
    'settings of single servers, by name',
  ),
});

const isolationCheck = section(
  'isolationCheck',
  settingsShape(ISOLATION_CHECK_FACTS, CLOUDNATIVE_PG),
);
const probe = settingsShape(PROBE_FACTS, CLOUDNATIVE_PG);
const probes = section('probes', {
  readiness: optional(section('readiness', probe), "the kubelet's readiness probe"),
  liveness: optional(
    section('liveness', {
      ...probe,
      isolationCheck: optional(
        isolationCheck,
        'makes the probe fail on a primary that can reach neither the API server nor its ' +
          'peers',
      ),
    }),
    "the kubelet's liveness probe",
  ),
});
/** The keys under `postgresql` in a Cluster's spec. */
const clusterPostgresql = section("the Cluster's postgresql", {
  synchronous: optional(
    section('synchronous', settingsShape(SYNCHRONOUS_FACTS, CLOUDNATIVE_PG)),
    'synchronous replication; default none',
  ),
  ...unused(CLUSTER_POSTGRESQL_UNUSED),
});

const replicationSlots = section('replicationSlots', {
  ...settingsShape(REPLICATION_SLOTS_FACTS, CLOUDNATIVE_PG),
  highAvailability: optional(
    section('highAvailability', settingsShape(HA_SLOTS_FACTS, HA_SLOTS)),
    'the replication slots that the operator keeps for standbys',
  ),
  ...unused(['synchronizeReplicas']),
});

export const cloudNativePg = section('cloudnative_pg', {
  version: optional(text, 'the CloudNativePG release whose behaviour is simulated; default 1.30'),
  ...place,
  ...settingsShape(CLOUDNATIVE_PG_FACTS, CLOUDNATIVE_PG),
  probes: optional(probes, "the kubelet's probes of each pod"),
  primaryLease: optional(
    section('primaryLease', settingsShape(PRIMARY_LEASE_FACTS, CLOUDNATIVE_PG)),
    'the lease that an instance must hold before it promotes (1.30 and later)',
  ),
  postgresql: optional(clusterPostgresql, 'the `postgresql` section of the Cluster `spec`'),
  replicationSlots: optional(replicationSlots, 'replication slots that survive a failover'),
  ...unused(CLOUDNATIVE_PG_UNUSED),
});
export const repmgr = section('repmgr', {
  witness: optional(
    section('the witness', place),
    'adds a witness node and says where it runs; default no witness',
  ),
  ...settingsShape(REPMGR_FACTS, REPMGR),
  ...unused(REPMGR_UNUSED),
  nodes: optional(
    named(
      section('a node', {
        priority: optional(
          count(0),
          'preference for promotion among equally advanced standbys, where 0 means never; ' +
            'default 100',
        ),
        location: optional(
          name,
          "the node's data centre; a standby promotes only if it sees a node in the primary's " +
            'location; default `default`',
        ),
      }),
    ),
    'settings of single servers, or of `witness`, by name',
  ),
});

const aws = settingsShape(HEALTH_CHECK_FACTS, AWS);

export const rds = section('rds', {
  deployment: optional(
    word('instance', 'cluster'),
    '`instance`: one unreadable standby on a replicated volume. `cluster`: two readers, ' +
      'one of which must confirm each commit; default instance',
  ),
  ...aws,
  attachment: optional(
    law,
    'for `instance`: the time from the start of a failover until Postgres starts on the ' +
      "standby's volume; default {min: 14s, max: 30s}",
  ),
});

export const aurora = section('aurora', {
  ...aws,
  tiers: optional(
    named(count(0, 15)),
    'the promotion tier of each server, from 0 (first) to 15; default 1',
  ),
  restart: optional(
    law,
    'the time that a reader takes to restart as the writer; default {min: 7s, max: 12s}',
  ),
  host_replacement: optional(
    law,
    'the time to replace a failed host; default {min: 5min, max: 10min}',
  ),
});
