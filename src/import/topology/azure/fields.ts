import { NAME } from '../../../unmodelled/tool-rules.ts';
import { type FieldList, fieldTable, NOT_RUNNING, REPORTS } from '../cloud-fields.ts';

export const AZURE_FIELDS: FieldList = {
  blocks: 'backup sku storage highAvailability',
  read: `properties sku location availabilityZone zone cluster replicationRole storage_mb
    storage_tier storage_iops storage_throughput backupRetentionDays geoRedundantBackup createMode
    geo_redundant_backup_enabled auto_grow_enabled tier storageSizeGb autoGrow iops throughput
    mode standbyAvailabilityZone`,
  table: fieldTable(
    [REPORTS, 'replicaCapacity systemData'],
    [NAME, 'resourceGroup private_dns_zone_id'],
  ),
  warned: [
    { paths: 'state', usual: /^Ready$/i, says: NOT_RUNNING, kind: 'stopped' },
    {
      paths: 'highAvailability.state',
      usual: /^(?:Healthy|NotEnabled)$/i,
      says: 'shows that the standby cannot take over now, but it is drilled as if it could',
      kind: 'damage',
    },
    {
      paths: 'replica.replicationState',
      usual: /^Active$/i,
      says: 'shows that its replication does not work, but it is drilled as if it did',
      kind: 'hazard',
    },
  ],
};
