/** The worst-case failover delays of HA managers other than Patroni. */
import type { HealthCheckSettings } from '../../ha/aws/settings.ts';
import type { AutoFailoverSettings } from '../../ha/pg-auto-failover/settings.ts';
import type { RepmgrSettings } from '../../ha/repmgr/settings.ts';
import { SECOND } from '../../kernel/index.ts';
import type { CloudNativePgSpec, HaManagerSpec, RdsSpec } from '../ha-manager-model.ts';
import { mostOf } from '../law.ts';
import type { Delay } from './recovery-bound.ts';

/** connect_timeout of repmgrd's connections. */
const ONE_TRY = 2 * SECOND;

/** Returns no delays for managers without a time bound, such as an on-call operator. */
export function haManagerDelays(brain: HaManagerSpec | null): readonly Delay[] {
  switch (brain?.kind) {
    case 'pg_auto_failover':
      return autoFailoverDelays(brain.settings);
    case 'repmgr':
      return repmgrDelays(brain.settings);
    case 'cloudnative_pg':
      return cloudNativePgDelays(brain);
    case 'rds':
      return [...healthCheckDelays(brain.health), attachment(brain)];
    case 'aurora':
      return [
        ...healthCheckDelays(brain.health),
        { what: 'a reader restarts as the writer (restart)', duration: mostOf(brain.restart) },
      ];
    default:
      return [];
  }
}

function autoFailoverDelays(settings: AutoFailoverSettings): readonly Delay[] {
  const { health_check_max_retries: retries, health_check_retry_delay: pause } = settings;
  const checks = settings.health_check_period + (retries + 1) * settings.health_check_timeout;
  return [
    {
      what: 'the monitor marks a node unhealthy (node_considered_unhealthy_timeout, health checks)',
      duration: settings.node_considered_unhealthy_timeout + checks + retries * pause,
    },
    {
      what: 'the old primary is given time to stop (primary_demote_timeout)',
      duration: settings.primary_demote_timeout,
    },
    {
      what: 'keepers reach their assigned states, and a standby catches up',
      duration: 10 * SECOND,
    },
  ];
}

function repmgrDelays(settings: RepmgrSettings): readonly Delay[] {
  const { reconnect_attempts: attempts, reconnect_interval: interval } = settings;
  return [
    {
      what: 'repmgrd gives up on the primary (reconnect_attempts, reconnect_interval)',
      duration: settings.monitor_interval_secs + attempts * (ONE_TRY + interval),
    },
    {
      what: 'standbys learn of the new primary (primary_notification_timeout)',
      duration: settings.primary_notification_timeout,
    },
  ];
}

function cloudNativePgDelays(spec: CloudNativePgSpec): readonly Delay[] {
  const { settings, readiness, primaryLease: lease } = spec;
  return [
    {
      what: 'Kubernetes marks the primary not ready (nodeMonitorGracePeriod, readiness probe)',
      duration:
        settings.nodeMonitorGracePeriod + readiness.failureThreshold * readiness.periodSeconds,
    },
    { what: 'the operator waits (failoverDelay)', duration: settings.failoverDelay },
    {
      what: 'the old primary waits for its sessions to end (smartShutdownTimeout)',
      duration: settings.smartShutdownTimeout,
    },
    {
      what: "the old primary's lease expires (leaseDurationSeconds, retryPeriodSeconds)",
      duration: lease === null ? 0 : lease.leaseDurationSeconds + 3 * lease.retryPeriodSeconds,
    },
    { what: 'containers start and pass their readiness probe', duration: 20 * SECOND },
  ];
}

function attachment(spec: RdsSpec): Delay {
  return {
    what: 'the volume is attached to the standby (attachment)',
    duration: mostOf(spec.attachment),
  };
}

function healthCheckDelays(health: HealthCheckSettings): readonly Delay[] {
  const { health_check_interval: interval, health_check_timeout: checkTimeout } = health;
  const duration = health.unresponsive_threshold * Math.max(interval, checkTimeout);
  return [{ what: 'the writer is declared failed (unresponsive_threshold)', duration }];
}
