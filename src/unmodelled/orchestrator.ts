/**
 * The settings of detection and recovery in orchestrator.conf.json that the model does not read.
 *
 * Source: openark/orchestrator, go/config/config.go.
 */
import { harmless } from './effects.ts';
import { KeyTable, whenOn } from './key-table.ts';
import { FAILOVER, OF_MANAGER, PROMOTION_HOOK, unlessDefault } from './tool-rules.ts';

export const ORCHESTRATOR_KEYS = new KeyTable(OF_MANAGER, [
  [
    unlessDefault(FAILOVER, 'true'),
    'ApplyMySQLPromotionAfterMasterFailover DetachLostReplicasAfterMasterFailover',
  ],
  [
    whenOn(FAILOVER),
    `DelayMasterPromotionIfSQLThreadNotUpToDate FailMasterPromotionIfSQLThreadNotUpToDate
    FailMasterPromotionOnLagMinutes RecoveryIgnoreHostnameFilters OnFailureDetectionProcesses`,
  ],
  [
    PROMOTION_HOOK,
    `PreFailoverProcesses PostFailoverProcesses PostMasterFailoverProcesses
    PreGracefulTakeoverProcesses PostGracefulTakeoverProcesses`,
  ],
  [
    whenOn(OF_MANAGER),
    'EnforceExactSemiSyncReplicas RecoverLockedSemiSyncMaster ReplicationLagQuery',
  ],
  [unlessDefault(FAILOVER, 10), 'ReasonableReplicationLagSeconds'],
  [unlessDefault(FAILOVER, 2), 'MySQLConnectTimeoutSeconds'],
  [
    harmless('it only keeps one failure from being reported twice'),
    'FailureDetectionPeriodBlockMinutes',
  ],
]);
