/** The keys of `pg_autoctl.cfg` that the import does not read (docs/ref/configuration.rst). */
import { type Effect, harmless } from '../../../unmodelled/effects.ts';
import { KeyTable } from '../../../unmodelled/key-table.ts';
import { AUTO_FAILOVER_KEYS } from '../../../unmodelled/pg-auto-failover.ts';
import {
  ACCESS,
  ADDRESS,
  FILE,
  OF_MANAGER,
  unlessDefault,
} from '../../../unmodelled/tool-rules.ts';
import { group } from '../unread-keys.ts';

/** The keys that a scenario's section does not have, by their section and name. */
const OF_FILE = new KeyTable(OF_MANAGER, [
  group(FILE, 'postgresql: pgdata pg_ctl'),
  group(ADDRESS, 'postgresql: host port proxyport listen_addresses dbname'),
  group(
    ACCESS,
    `postgresql: username auth_method hba_level
    ssl: active sslmode ca_file crl_file cert_file key_file
    replication.password`,
  ),
  [harmless('it applies only to Citus'), 'citus.role citus.cluster_name timeout.citus_*'],
  [harmless('it only bounds the wait of a command'), 'timeout.listen_notifications_timeout'],
  [unlessDefault(OF_MANAGER, 'standalone'), 'pg_autoctl.nodekind'],
]);

/** `key` is a section and a name, such as `ssl.active`. */
export function effectOfAutoctlKey(key: string, value: string): Effect {
  if (OF_FILE.has(key)) return OF_FILE.effectOf(key, value);
  return AUTO_FAILOVER_KEYS.effectOf(key.replace(/^\w*\./, ''), value);
}
