import type { Nanoseconds } from '../../kernel/time.ts';
import { readFacts, type SettingFact } from '../../postgres/guc/settings.ts';

/**
 * Settings of orchestrator.conf.json, with Orchestrator's names and defaults.
 *
 * Source: openark/orchestrator, go/config/config.go.
 */
export interface OrchestratorSettings {
  readonly InstancePollSeconds: Nanoseconds;
  /** A server that takes longer than this to answer a poll counts as unreachable. */
  readonly ReasonableInstanceCheckSeconds: Nanoseconds;
  readonly RecoveryPeriodBlockSeconds: Nanoseconds;
  /** The most lag that the target of a graceful takeover may have. */
  readonly ReasonableMaintenanceReplicationLagSeconds: Nanoseconds;
  readonly PreventCrossDataCenterMasterFailover: boolean;
  readonly PreventCrossRegionMasterFailover: boolean;
}

/** Columns: name, type, default, unit, minimum and maximum. */
export const ORCHESTRATOR_FACTS: readonly SettingFact[] = readFacts(`
InstancePollSeconds|integer|5|s|1|86400
ReasonableInstanceCheckSeconds|integer|1|s|1|86400
RecoveryPeriodBlockSeconds|integer|3600|s|1|
ReasonableMaintenanceReplicationLagSeconds|integer|20|s|0|
PreventCrossDataCenterMasterFailover|bool|off
PreventCrossRegionMasterFailover|bool|off
`);
