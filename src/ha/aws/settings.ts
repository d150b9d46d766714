import type { Nanoseconds } from '../../kernel/time.ts';
import { readFacts, type SettingFact } from '../../postgres/guc/settings.ts';

/**
 * The control plane's health checks. Amazon publishes only total failover times, so these values
 * are chosen to detect a dead host after 12 to 17 s, or after 47 to 52 s for a Multi-AZ instance,
 * which has a different unreachable_threshold (components/managers/rds.ts).
 */
export interface HealthCheckSettings {
  readonly health_check_interval: Nanoseconds;
  readonly health_check_timeout: Nanoseconds;
  /** Consecutive checks with an unreachable host that trigger a failover. */
  readonly unreachable_threshold: number;
  /** The same for an unresponsive Postgres, which its host first tries to restart. */
  readonly unresponsive_threshold: number;
}

/** Columns: name, type, default, then unit and minimum. */
export const HEALTH_CHECK_FACTS: readonly SettingFact[] = readFacts(`
health_check_interval|integer|5|s|1|
health_check_timeout|integer|2|s|1|
unreachable_threshold|integer|3||1|
unresponsive_threshold|integer|12||1|
`);
