import {
  CLOUDNATIVE_PG_FACTS,
  CLOUDNATIVE_PG_UNUSED,
  CLUSTER_POSTGRESQL_UNUSED,
  type CloudNativePgSettings,
  HA_SLOTS_FACTS,
  ISOLATION_CHECK_FACTS,
  type IsolationCheckSettings,
  PRIMARY_LEASE_FACTS,
  PROBE_FACTS,
  type PrimaryLeaseSettings,
  type ProbeSettings,
  REPLICATION_SLOTS_FACTS,
  type SlotSettings,
  SYNCHRONOUS_FACTS,
  type SynchronousSettings,
} from '../../ha/cloudnative-pg/settings.ts';
import type { CloudNativePgSpec } from '../brain-model.ts';
import { SERVERS_ELSEWHERE, versionText, warnUnused, withDefaults } from './availability.ts';
import type { Given, Ground } from './brains.ts';
import type { Context } from './context.ts';

const VERSION = '1.30';
/** The first with a lease that a primary has to hold. */
const LEASE_SINCE = 30;

export function resolveCloudNativePg(
  { context, hosts, servers }: Ground,
  given: Given<'cloudnative_pg'>,
): CloudNativePgSpec {
  const path = ['cloudnative_pg'];
  warnUnused(context, path, given, CLOUDNATIVE_PG_UNUSED);
  const { postgresql = {} } = given;
  const at = [...path, 'postgresql'];
  warnUnused(context, at, postgresql, CLUSTER_POSTGRESQL_UNUSED, SERVERS_ELSEWHERE);
  const settings = withDefaults<CloudNativePgSettings>(CLOUDNATIVE_PG_FACTS, given);
  const { readiness = {}, liveness = {} } = given.probes ?? {};
  const { isolationCheck = {} } = liveness;
  const { periodSeconds } = withDefaults<ProbeSettings>(PROBE_FACTS, liveness);
  const failureThreshold = Math.ceil(settings.livenessProbeTimeout / periodSeconds);
  return {
    kind: 'cloudnative_pg',
    switchesOver: true,
    host: hosts.place(path, given, 'kubernetes').name,
    settings,
    isolationCheck: withDefaults<IsolationCheckSettings>(ISOLATION_CHECK_FACTS, isolationCheck),
    readiness: withDefaults<ProbeSettings>(PROBE_FACTS, readiness),
    liveness: withDefaults<ProbeSettings>(PROBE_FACTS, liveness, { failureThreshold }),
    primaryLease: leaseOf(context, path, given),
    slots: slotsOf(given),
    synchronous: synchronousOf(context, path, given, servers.size - 1),
  };
}

/** Null: it has none. */
function slotsOf({ replicationSlots = {} }: Given<'cloudnative_pg'>): SlotSettings | null {
  const { highAvailability = {} } = replicationSlots;
  const facts = [...REPLICATION_SLOTS_FACTS, ...HA_SLOTS_FACTS];
  const slots = withDefaults<SlotSettings>(facts, { ...replicationSlots, ...highAvailability });
  return slots.enabled ? slots : null;
}

/** Null before it came. */
function leaseOf(
  context: Context,
  path: string[],
  given: Given<'cloudnative_pg'>,
): PrimaryLeaseSettings | null {
  const { findings } = context;
  const at = [...path, 'primaryLease'];
  const version = versionText(context, [...path, 'version'], given.version, VERSION);
  if (Number(version.split('.')[1] ?? LEASE_SINCE) < LEASE_SINCE) {
    if (given.primaryLease) findings.problem(at, `requires version ${VERSION}`, { atKey: true });
    return null;
  }
  const lease = withDefaults<PrimaryLeaseSettings>(PRIMARY_LEASE_FACTS, given.primaryLease ?? {});
  const { leaseDurationSeconds, renewDeadlineSeconds, retryPeriodSeconds } = lease;
  if (leaseDurationSeconds <= renewDeadlineSeconds) {
    findings.problem(at, 'leaseDurationSeconds must be greater than renewDeadlineSeconds');
  } else if (renewDeadlineSeconds <= 1.2 * retryPeriodSeconds) {
    findings.problem(at, 'renewDeadlineSeconds must be greater than 1.2 times retryPeriodSeconds');
  }
  return lease;
}

function synchronousOf(
  { findings }: Context,
  path: string[],
  { postgresql }: Given<'cloudnative_pg'>,
  standbys: number,
): SynchronousSettings | null {
  if (postgresql?.synchronous === undefined) return null;
  const settings = withDefaults<SynchronousSettings>(SYNCHRONOUS_FACTS, postgresql.synchronous);
  if (settings.number > standbys) {
    const at = [...path, 'postgresql', 'synchronous', 'number'];
    findings.problem(at, `exceeds the number of other instances (${standbys})`);
  }
  return settings;
}
