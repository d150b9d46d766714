/** Explains the length of an outage under HA managers other than Patroni. */
import { MINUTE, type Nanoseconds, SECOND } from '../kernel/time.ts';
import type {
  AuroraSpec,
  AutoFailoverSpec,
  CloudNativePgSpec,
  HaManagerSpec,
  OnCallSpec,
  RdsSpec,
  RepmgrSpec,
} from './ha-manager-model.ts';
import { mostOf } from './law.ts';
import type { Cause, Causes } from './outage-causes.ts';

type Kind = HaManagerSpec['kind'];

const CAUSES: { readonly [K in Kind]: (spec: Extract<HaManagerSpec, { kind: K }>) => Causes } = {
  on_call: onCallCauses,
  pg_auto_failover: autoFailoverCauses,
  repmgr: repmgrCauses,
  cloudnative_pg: cloudNativePgCauses,
  rds: rdsCauses,
  aurora: (spec) => ({ detection: healthChecks(spec), promotion: restartOf(spec) }),
};

export function haManagerCauses(brain: HaManagerSpec | null): Causes {
  return brain === null ? {} : (CAUSES[brain.kind] as (spec: HaManagerSpec) => Causes)(brain);
}

const STOPS =
  'the old primary shuts down cleanly: it ends its sessions and sends all WAL to its standbys';

/** Explains the phases of a switchover. `brain` is null under Patroni. */
export function handOverCauses(brain: HaManagerSpec | null): Causes {
  const stops = { why: STOPS, instead: [] };
  const promotion = { why: 'the new primary starts a new timeline', instead: [] };
  switch (brain?.kind) {
    case undefined: {
      const why =
        'the candidate is notified as soon as the leader key is released, and acquires it';
      return { expiry: stops, race: { why, instead: [] }, promotion };
    }
    case 'rds':
      return { race: stops, promotion: rdsCauses(brain).promotion! };
    case 'aurora':
      return { race: stops, promotion: restartOf(brain) };
    case 'pg_auto_failover': {
      const why = 'the new primary accepts writes as soon as the old one has stopped';
      return { race: stops, promotion: { why, instead: [] } };
    }
    case 'repmgr':
      return { race: { why: `${STOPS}; repmgr polls once per second`, instead: [] }, promotion };
    case 'cloudnative_pg':
      return { promotion: stops };
    default:
      return { race: stops, promotion };
  }
}

/** An isolated primary must stop before another takes writes, so shorten both timeouts. */
const STOPS_SOONER = [
  'pg_auto_failover.network_partition_timeout=10s',
  'postgresql.wal_sender_timeout=10s',
];

function autoFailoverCauses({ settings }: AutoFailoverSpec): Causes {
  const { node_considered_unhealthy_timeout: silence, primary_demote_timeout: demote } = settings;
  const checks = settings.health_check_max_retries + 1;
  return {
    detection: {
      why:
        'the monitor marks a node unhealthy after node_considered_unhealthy_timeout ' +
        `(${seconds(silence)}) without a report and ${checks} failed health checks, each ` +
        `taking up to health_check_timeout (${seconds(settings.health_check_timeout)})`,
      instead: [
        [
          'pg_auto_failover.node_considered_unhealthy_timeout=10s',
          'pg_auto_failover.health_check_timeout=1s',
          ...STOPS_SOONER,
        ],
      ],
    },
    race: {
      why:
        "the monitor collects the standbys' LSNs, and promotes none while an unreachable " +
        'standby may have commits that the others lack (guard_data_loss)',
      instead: settings.guard_data_loss ? [['pg_auto_failover.guard_data_loss=false']] : [],
    },
    promotion: {
      why:
        'the new primary stays read-only until the old one has stopped or ' +
        `primary_demote_timeout (${seconds(demote)}) has expired`,
      instead: [['pg_auto_failover.primary_demote_timeout=15s', ...STOPS_SOONER]],
    },
  };
}

function repmgrCauses({ settings }: RepmgrSpec): Causes {
  const { reconnect_attempts: attempts, reconnect_interval: interval } = settings;
  return {
    detection: {
      why:
        `repmgrd makes reconnect_attempts (${attempts}) attempts to reach the primary, ` +
        `reconnect_interval (${seconds(interval)}) apart`,
      instead: [['repmgr.reconnect_attempts=3', 'repmgr.reconnect_interval=5s']],
    },
    race: {
      why:
        'before promoting, repmgrd checks for another primary and waits 2s for each ' +
        'unreachable node',
      instead: [],
    },
  };
}

function onCallCauses({ interval, holdsFor, response }: OnCallSpec): Causes {
  return {
    detection: {
      why:
        `monitoring polls every interval (${seconds(interval)}) and pages the on-call ` +
        'engineer once there has been no primary for the time set by `for` ' +
        `(${seconds(holdsFor)})`,
      instead: holdsFor > 0 ? [['on_call.for=0s']] : [],
    },
    race: {
      why: 'the on-call engineer responds to the page and diagnoses the problem (response)',
      instead: mostOf(response) > MINUTE ? [['on_call.response=1min']] : [],
    },
  };
}

/** The lease must outlast the renewal deadline, which must allow for several retries. */
const SHORT_LEASE = [
  'cloudnative_pg.primaryLease.leaseDurationSeconds=5',
  'cloudnative_pg.primaryLease.renewDeadlineSeconds=3',
  'cloudnative_pg.primaryLease.retryPeriodSeconds=1',
];

function cloudNativePgCauses({ settings, primaryLease: lease }: CloudNativePgSpec): Causes {
  const { nodeMonitorGracePeriod: silence, smartShutdownTimeout: smartTimeout } = settings;
  const hurry = smartTimeout > 0 ? [['cloudnative_pg.smartShutdownTimeout=0']] : [];
  return {
    detection: {
      why:
        'Kubernetes marks the pods of an unreachable node as not ready after ' +
        `nodeMonitorGracePeriod (${seconds(silence)}); on a reachable node, the readiness ` +
        'probe reports the failure',
      instead: [['cloudnative_pg.nodeMonitorGracePeriod=20s']],
    },
    promotion: {
      why:
        lease === null
          ? 'the new primary replays the WAL that it has received'
          : 'an unreleased lease lasts another leaseDurationSeconds ' +
            `(${seconds(lease.leaseDurationSeconds)}), and an old primary that is shutting ` +
            'down holds it until its last session ends or smartShutdownTimeout ' +
            `(${seconds(smartTimeout)}) expires`,
      instead:
        lease === null
          ? []
          : [...(lease.leaseDurationSeconds > 5 * SECOND ? [SHORT_LEASE] : []), ...hurry],
    },
  };
}

function rdsCauses(spec: RdsSpec): Causes {
  const detection = healthChecks(spec);
  if (spec.deployment === 'cluster') {
    const why = 'the reader replays the WAL that it has received';
    return { detection, promotion: { why, instead: [] } };
  }
  const why =
    'the replicated volume is attached to the standby (attachment), and Postgres runs crash ' +
    'recovery';
  const instead = mostOf(spec.attachment) > SECOND ? [['rds.attachment=1s']] : [];
  return { detection, promotion: { why, instead } };
}

function restartOf({ restart }: AuroraSpec): Cause {
  const instead = mostOf(restart) > SECOND ? [['aurora.restart=1s']] : [];
  return { why: 'a reader restarts to become the writer (restart)', instead };
}

function healthChecks({ kind, health }: RdsSpec | AuroraSpec): Cause {
  const { health_check_interval: interval, unreachable_threshold: checks } = health;
  const { unresponsive_threshold: silences } = health;
  return {
    why:
      `the control plane polls every health_check_interval (${seconds(interval)}); it fails ` +
      `over after unreachable_threshold (${checks}) failed checks if the host is unreachable, ` +
      `or unresponsive_threshold (${silences}) if only Postgres is unresponsive`,
    instead: interval > SECOND ? [[`${kind}.health_check_interval=1s`]] : [],
  };
}

const seconds = (time: Nanoseconds) => `${time / SECOND}s`;
