/** The fields of Cloud SQL's and AlloyDB's resources, as their APIs and Terraform name them. */

import { harmless } from '../../../unmodelled/effects.ts';
import { ACCESS, CREATION } from '../../../unmodelled/tool-rules.ts';
import {
  ADD_ON,
  type FieldList,
  fieldTable,
  NOT_RUNNING,
  OTHER_ENGINE,
  PROVISIONING,
  REPORTS,
} from '../cloud-fields.ts';

export const CLOUD_SQL_FIELDS: FieldList = {
  blocks: 'settings settings.backupConfiguration',
  read: `region gceZone secondaryGceZone replicaNames nodeCount tier edition availabilityType
    locationPreference databaseFlags dataDiskSizeGb disk_size storageAutoResize disk_autoresize
    dataCacheConfig connectionPoolConfig enabled backupTier backupRetentionSettings location
    pointInTimeRecoveryEnabled transactionLogRetentionDays dataDiskProvisionedIops
    dataDiskProvisionedThroughput storageAutoResizeLimit disk_autoresize_limit`,
  table: fieldTable(
    [harmless('it only says how the service is billed'), 'pricingPlan'],
    [ACCESS, 'connectorEnforcement authorizedGaeApplications dataApiAccess'],
    [
      OTHER_ENGINE,
      `replicationType collation timeZone binaryLogEnabled crashSafeReplicationEnabled
      entraidConfig performanceCaptureConfig acceleratedReplicaMode`,
    ],
    [ADD_ON, 'geminiConfig enableDataplexIntegration enableGoogleMlIntegration databaseCenter*'],
    [
      REPORTS,
      `nodes availableMaintenanceVersions transactionalLogStorageState currentDiskSize maxDiskSize
      replicationLogArchivingEnabled satisfiesPzs satisfiesPzi deploymentInfo diskEncryptionStatus
      effective_availability_type`,
    ],
    [
      PROVISIONING,
      `retainBackupsOnDelete finalBackupConfig includeReplicasForMajorVersionUpgrade
      switchTransactionLogs*`,
    ],
    [CREATION, 'clone restore_backup_context'],
  ),
  warned: [
    { paths: 'state', usual: /^RUNNABLE$/, says: NOT_RUNNING, kind: 'stopped' },
    { paths: 'settings.activationPolicy', usual: /^ALWAYS$/, says: NOT_RUNNING, kind: 'stopped' },
    {
      paths: 'suspensionReason outOfDiskReport.sqlMinRecommendedIncreaseSizeGb',
      says: NOT_RUNNING,
      kind: 'stopped',
    },
    {
      paths: 'failoverReplica.available',
      usual: /^true$/,
      says: 'shows that the standby cannot take over now, but it is drilled as if it could',
      kind: 'damage',
    },
    {
      paths: 'settings.databaseReplicationEnabled',
      usual: /^true$/,
      says: 'shows that its replication is stopped, but it is drilled as if it ran',
      kind: 'hazard',
    },
    {
      paths: `replicationCluster.failoverDrReplicaName replicaConfiguration.failoverTarget
        settings.replicationLagMaxSeconds`,
      says: 'is not simulated: a read replica is never promoted or recreated',
      kind: 'none',
    },
    {
      paths: 'settings.advancedMachineFeatures settings.readPoolAutoScaleConfig.enabled',
      says: 'is not read; the servers keep their number, and the vCPUs of their tier',
      kind: 'tuning',
    },
    {
      paths: 'onPremisesConfiguration',
      says: 'names an external server, which is not imported',
      kind: 'none',
    },
  ],
};

export const ALLOYDB_FIELDS: FieldList = {
  blocks: 'machineConfig readPoolConfig continuousBackupConfig',
  read: `availabilityType gceZone writableNode nodes databaseFlags cluster location cpuCount
    nodeCount enabled recoveryWindowDays automatedBackupPolicy`,
  table: fieldTable(
    [REPORTS, 'reconciling satisfiesPzs continuousBackupInfo trialMetadata backupdrInfo'],
    [ACCESS, 'clientConnectionConfig dataApiAccess'],
    [ADD_ON, 'geminiConfig dataplexConfig'],
    [
      CREATION,
      `initialUser backupSource migrationSource restore_backup_source cloudsqlBackupRunSource
      restore_continuous_backup_source backupdrBackupSource`,
    ],
    [PROVISIONING, 'skip_await_major_version_upgrade'],
  ),
  warned: [
    { paths: 'state', usual: /^READY$/, says: NOT_RUNNING, kind: 'stopped' },
    {
      paths: 'activationPolicy',
      usual: /^(?:ALWAYS|.*UNSPECIFIED)$/,
      says: NOT_RUNNING,
      kind: 'stopped',
    },
    {
      paths: 'connectionPoolConfig.enabled',
      says: 'is on, but clients connect without the pooler',
      kind: 'route',
    },
    {
      paths: 'primaryConfig.secondaryClusterNames secondaryConfig',
      says: 'shows replication between regions, which is not imported',
      kind: 'none',
    },
  ],
};
