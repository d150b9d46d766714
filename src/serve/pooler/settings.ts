/** The configuration of a real PgBouncer, and where it differs from the scenario's. */
import {
  PGBOUNCER_FACTS,
  PGBOUNCER_INTRODUCED,
  type Pooler,
  UNLIMITED_POOLS_SINCE,
} from '../../components/catalog.ts';
import { toSeconds } from '../../kernel/time.ts';
import { LOOPBACK } from '../clients/port.ts';
import { USER } from '../real/sandbox.ts';

type IniValues = Readonly<Record<string, string | number>>;

export interface PoolerConfiguration {
  /** The scenario's settings, in the units of `pgbouncer.ini`. */
  readonly settings: IniValues;
  /** Those that belong in its entry of `[databases]`. */
  readonly database: IniValues;
  /** Clauses that say which of them the real PgBouncer does not get. */
  readonly notes: readonly string[];
  /** Whether only the scenario's PgBouncer would keep track of prepared statements. */
  readonly lacksPreparedStatements: boolean;
}

/** The release 1.N that introduced a setting, including those that the simulation ignores. */
const SINCE: Readonly<Record<string, number>> = {
  ...PGBOUNCER_INTRODUCED,
  cancel_wait_timeout: 19,
  track_extra_parameters: 20,
  max_db_client_connections: 24,
  max_user_client_connections: 24,
  query_wait_notify: 25,
};

/** TCP's timers act on the simulated connections, and one process has no peers. */
const NOT_PASSED_ON = /^(?:tcp_|so_reuseport$|peer_id$)/;
/** The methods that need not ask for a password from `auth_file`. */
const WITHOUT_PASSWORD = ['trust', 'any', 'cert', 'hba', 'pam', 'ldap'];

/** Of the settings that the simulation lacks, only these two lists are passed on. */
const OF_DATABASE = ['client_encoding', 'datestyle', 'timezone', 'connect_query'];
const OF_PROCESS = [
  ...['ignore_startup_parameters', 'track_extra_parameters', 'application_name_add_host'],
  ...['max_db_client_connections', 'max_user_client_connections', 'max_packet_size'],
  ...['server_check_query', 'autodb_idle_timeout', 'suspend_timeout', 'sbuf_loopcnt'],
];
/** Addresses, files, logs, authentication, TLS and TCP are pgherd's own, and need no note. */
const OWN =
  /^(?:host|port|dbname|user|resolv_conf)$|^(?:listen|unix|auth|tcp)_|^log|_tls_|file$|_users$/;

/**
 * Returns the configuration for the installed version 1.`release`. `given` is the pooler's section
 * of the scenario, and `unsimulated` has the other settings of its `pgbouncer.ini`.
 */
export function configurePooler(
  { name, settings: wanted, model, processes }: Pooler,
  given: Readonly<Record<string, unknown>>,
  release: number,
  unsimulated: ReadonlyMap<string, string> = new Map(),
): PoolerConfiguration {
  const settings: Record<string, string | number> = {};
  const database: Record<string, string | number> = {};
  const notes: string[] = [];
  const leaveOut = (key: string): void => {
    const why = lacks(key)
      ? `it needs PgBouncer 1.${SINCE[key]} and 1.${release} is installed`
      : 'pgherd cannot pass it on';
    notes.push(`the setting pgbouncer.${name}.${key} was left out, because ${why}`);
  };
  const lacks = (key: string): boolean => release < (SINCE[key] ?? 0);
  const lacksPreparedStatements = model.maxPrepared > 0 && lacks('max_prepared_statements');

  for (const { name: key, unit } of PGBOUNCER_FACTS) {
    const value = wanted[key] ?? '';
    if (NOT_PASSED_ON.test(key)) continue;
    const isMissed = key === 'max_prepared_statements' ? lacksPreparedStatements : key in given;
    if (!lacks(key)) settings[key] = unit === 's' ? toSeconds(Number(value)) : iniValueOf(value);
    else if (isMissed) leaveOut(key);
  }

  // JDBC's driver sends it, so nearly every installation ignores it.
  settings['ignore_startup_parameters'] = 'extra_float_digits';
  for (const [key, value] of unsimulated) {
    if (OF_DATABASE.includes(key)) database[key] = iniValueOf(value);
    else if (OF_PROCESS.includes(key) && !lacks(key)) settings[key] = iniValueOf(value);
    else if (!OWN.test(key)) leaveOut(key);
  }

  // No pool needs more connections than there are clients.
  if (model.poolSize > 0 && wanted['default_pool_size'] === 0 && release < UNLIMITED_POOLS_SINCE)
    settings['default_pool_size'] = model.maxClients;

  const replace = (key: string, value: string, why: string): void => {
    if (key in given && settings[key] !== value)
      notes.push(`pgbouncer.${name}.${key} was ${value}, because ${why}`);
    settings[key] = value;
  };
  replace('client_tls_sslmode', 'disable', 'there is no TLS');
  replace('server_tls_sslmode', 'disable', 'there is no TLS');
  if (WITHOUT_PASSWORD.includes(String(wanted['auth_type'])))
    replace('auth_type', 'scram-sha-256', 'other users of this host must not get in');
  if (processes > 1) notes.push(`only one of the ${processes} processes of pgbouncer.${name} ran`);
  return { settings, database, notes, lacksPreparedStatements };
}

/** A line break would begin another setting, and a NUL would end the file. */
function iniValueOf(value: string | number | boolean): string | number {
  return typeof value === 'string' ? value.replace(/[\r\n\0]+/g, ' ') : Number(value);
}

export interface PoolerPlace {
  readonly port: number;
  readonly serverPort: number;
  readonly authFile: string;
}

/** Returns `pgbouncer.ini` for all databases and users of the server. */
export function iniText(
  { settings, database }: PoolerConfiguration,
  { port, serverPort, authFile }: PoolerPlace,
): string {
  const own = {
    listen_addr: LOOPBACK,
    listen_port: port,
    unix_socket_dir: '',
    auth_file: authFile,
    auth_user: USER,
    admin_users: USER,
  };
  const lines = Object.entries({ ...settings, ...own }).map((pair) => pair.join(' = '));
  const parameters = Object.entries(database)
    .filter(([, value]) => value !== '')
    .map(([key, value]) => ` ${key}='${String(value).replaceAll("'", "''")}'`);
  const entry = `* = host=${LOOPBACK} port=${serverPort}${parameters.join('')}`;
  return ['[databases]', entry, '[pgbouncer]', ...lines, ''].join('\n');
}
