/**
 * The settings of pg_auto_failover's monitor and keepers that the model does not read.
 *
 * Source: pg_auto_failover 2, docs/ref/configuration.rst.
 */
import { harmless } from './effects.ts';
import { KeyTable } from './key-table.ts';
import {
  ACCESS,
  ADDRESS,
  FAILOVER,
  FILE,
  NAME,
  OF_MANAGER,
  SLOW_REBUILD,
  unlessDefault,
} from './tool-rules.ts';

export const AUTO_FAILOVER_KEYS = new KeyTable(OF_MANAGER, [
  [NAME, 'formation group role slot citusrole'],
  [ADDRESS, 'hostname'],
  [FILE, 'backup_directory'],
  [ACCESS, 'ssl'],
  [SLOW_REBUILD, 'maximum_backup_rate'],
  [
    harmless('it only compares the versions of the monitor and its extension'),
    'enable_version_checks',
  ],
  [
    harmless('pg_auto_failover does not use it'),
    'prepare_promotion_catchup prepare_promotion_walreceiver',
  ],
  [unlessDefault(FAILOVER, 'true', 'on'), 'enable_health_checks'],
  [unlessDefault(FAILOVER, 20, '20s'), 'postgresql_restart_failure_timeout'],
  [unlessDefault(FAILOVER, 3), 'postgresql_restart_failure_max_retries'],
]);
