/** The fields of DBInstance and DBCluster (Amazon RDS API Reference), and of their resources. */

import { harmless } from '../../../unmodelled/effects.ts';
import { ADDRESS, CREATION, LOGGING } from '../../../unmodelled/tool-rules.ts';
import {
  type FieldList,
  fieldTable,
  NOT_RUNNING,
  OTHER_ENGINE,
  PROVISIONING,
  REPORTS,
} from '../cloud-fields.ts';

const PENDING = `MultiAZ BackupRetentionPeriod DBInstanceClass AllocatedStorage StorageType Iops
  StorageThroughput EngineVersion DedicatedLogVolume`;

export const RDS_FIELDS: FieldList = {
  read: `Engine AllocatedStorage Iops StorageThroughput DBInstanceClass instance_class MultiAZ
    DBClusterInstanceClass AvailabilityZone AvailabilityZones SecondaryAvailabilityZone region
    DBClusterParameterGroup PromotionTier writer DBClusterMembers cluster_members replicas
    ReadReplicaSourceDBInstanceIdentifier ReadReplicaSourceDBClusterIdentifier replicate_source_db
    ReadReplicaDBInstanceIdentifiers ReadReplicaDBClusterIdentifiers ReadReplicaIdentifiers
    ReplicationSourceIdentifier ServerlessV2ScalingConfiguration ScalingConfigurationInfo
    scaling_configuration BackupRetentionPeriod DBInstanceAutomatedBackupsReplications
    MaxAllocatedStorage`,
  table: fieldTable(
    [
      harmless('it only says when the daily backup is taken'),
      'PreferredBackupWindow backup_window',
    ],
    [ADDRESS, 'HostedZoneId ListenerEndpoint InternetAccessGatewayEnabled'],
    [
      OTHER_ENGINE,
      `Timezone OptionGroupMemberships DBClusterOptionGroupMemberships ReplicaMode AutomationMode
      MultiTenant Backtrack* RdsCustomClusterConfiguration`,
    ],
    [LOGGING, 'ActivityStreamStatus ActivityStreamPolicyStatus PerformanceInsightsRetentionPeriod'],
    [
      REPORTS,
      `EngineMode Capacity GlobalWriteForwardingRequested ServerlessV2PlatformVersion
      PercentProgress StorageVolumeStatus StorageOperation* IsStorageConfigUpgradeAvailable`,
    ],
    [
      PROVISIONING,
      `apply_immediately skip_final_snapshot blue_green_update delete_automated_backups
      force_destroy EngineLifecycleSupport`,
    ],
    [CREATION, 'restore_to_point_in_time s3_import CrossAccountClone source_region'],
  ),
  warned: [
    {
      paths: 'DBInstanceStatus Status',
      usual: /^(?:available|backing-up|storage-optimization|configuring-.*)$/,
      says: NOT_RUNNING,
      kind: 'stopped',
    },
    {
      paths: 'StatusInfos.Normal',
      usual: /^true$/,
      says: 'shows that its replication does not work, but it is drilled as if it did',
      kind: 'hazard',
    },
    {
      paths: PENDING.replaceAll(/\w+/g, 'PendingModifiedValues.$&'),
      usual: /^$/,
      says: 'is a change that has not been applied; the scenario has the present value',
      kind: 'none',
    },
    {
      paths: `DBParameterGroups.ParameterApplyStatus
        DBClusterMembers.DBClusterParameterGroupStatus`,
      usual: /^in-sync$/,
      says: 'shows that the running settings differ from those of its parameter group',
      kind: 'hazard',
    },
    {
      paths: 'DedicatedLogVolume AdditionalStorageVolumes',
      says: 'is not simulated: the server has one volume',
      kind: 'none',
    },
    {
      paths: 'ProcessorFeatures',
      says: 'is not simulated: the server has the cores of its class',
      kind: 'tuning',
    },
    {
      paths: 'AwsBackupRecoveryPointArn',
      says: 'shows a plan of AWS Backup, which is not read; correct `backup` to match it',
      kind: 'dump',
    },
    {
      paths: 'BackupTarget',
      usual: /^region$/,
      says: 'keeps the backups beside the database, but the drill restores them after its loss',
      kind: 'backup',
    },
    {
      paths: `CustomEndpoints GlobalWriteForwardingStatus LocalWriteForwardingStatus
        enable_global_write_forwarding enable_local_write_forwarding`,
      says: "is not simulated: clients use the cluster's own endpoints",
      kind: 'none',
    },
    {
      paths: 'ServerlessV2ScalingConfiguration.SecondsUntilAutoPause',
      says: 'is not simulated: an idle server never pauses',
      kind: 'none',
    },
    {
      paths: 'ClusterScalabilityType LimitlessDatabase.Status',
      usual: /^(?:standard|disabled|not-in-use)$/,
      says: 'shows Aurora Limitless, whose shards are not simulated',
      kind: 'shards',
    },
  ],
};
