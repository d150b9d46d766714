/** One attempt to log in at one address, with or without TLS. `pg` is loaded on first use. */
import type { Client, ClientConfig } from 'pg';
import { guardLogin } from './authentication.ts';
import { ConnectError } from './errors.ts';
import { defaultSocketFolder, type Resolved, type Target } from './parameters.ts';
import { tlsOptions } from './tls.ts';
import { passwordFromFile } from './user-files.ts';

const CONNECT_TIMEOUT_SECONDS = 10;
const LONGEST_TIMER_MS = 2 ** 31 - 1;
const QUERY_TIMEOUT_MS = 40_000;
const CANNOT_CONNECT_NOW = '57P03';

export interface ConnectOptions {
  /** The `application_name`, unless the parameters give one. */
  readonly name: string;
  readonly pipeline?: boolean;
  /** Called on each attempt. */
  readonly beforeConnect?: (client: Client) => void;
}

export interface Login {
  readonly client: Client;
  /** The settings that the server reported, such as `in_hot_standby`. */
  readonly reported: ReadonlyMap<string, string>;
}

export interface Failure {
  readonly why: string;
  /** What libpq tries after this failure. */
  readonly next: 'address' | 'encryption' | 'nothing';
  /** Whether the server has no TLS, which is worth a mention only if nothing else is tried. */
  readonly lacksTls?: boolean;
}

/** The last step of the login that was completed. */
type Step = 'none' | 'connect' | 'sslconnect' | 'secureConnect' | 'authenticationOk';

/** `address` is one of the target's IP addresses, or its socket directory. */
export async function attempt(
  parameters: Resolved,
  target: Target & { readonly address: string },
  withTls: boolean,
  options: ConnectOptions,
): Promise<Login | Failure> {
  const { default: pg } = await import('pg');
  let ssl: ClientConfig['ssl'];
  try {
    ssl = withTls && tlsOptions(parameters, target.host);
  } catch (error) {
    if (error instanceof ConnectError) throw error;
    return { why: (error as Error).message, next: 'encryption' };
  }
  const client = new pg.Client({ ...configOf(parameters, target, withTls, options), ssl });
  // The driver would fill these from the environment, even if the string gives an empty value.
  const startup = { options: parameters.options, replication: undefined };
  Object.assign(Reflect.get(client, 'connectionParameters'), startup);
  // A lost connection also fails the query in progress, which reports it.
  client.on('error', () => {});
  const { connection } = client;
  const reported = new Map<string, string>();
  let step = 'none' as Step;
  const reach = (reached: Step) => () => {
    step = reached;
  };
  for (const each of ['connect', 'sslconnect', 'authenticationOk'] as const) {
    connection.once(each, reach(each));
  }
  connection.once('sslconnect', () =>
    connection.stream.once('secureConnect', reach('secureConnect')),
  );
  connection.on('parameterStatus', (status) =>
    reported.set(status.parameterName, status.parameterValue),
  );
  guardLogin(connection, parameters);
  options.beforeConnect?.(client);
  const seconds = Number(parameters.connect_timeout || CONNECT_TIMEOUT_SECONDS);
  const timeout = new Error(`no answer within ${seconds} s; check the host, port and firewall`);
  const expire = () => connection.stream.destroy(timeout);
  const timer = setTimeout(
    expire,
    seconds > 0 ? Math.min(1000 * seconds, LONGEST_TIMER_MS) : LONGEST_TIMER_MS,
  );
  try {
    await client.connect();
    return { client, reported };
  } catch (error) {
    connection.stream.destroy();
    if (error === timeout) return { why: timeout.message, next: 'address' };
    return failureOf(error as Error, step, withTls, error instanceof pg.DatabaseError);
  } finally {
    clearTimeout(timer);
  }
}

function configOf(
  parameters: Resolved,
  { host, address, port }: Target & { readonly address: string },
  withTls: boolean,
  { name, pipeline = false }: ConnectOptions,
) {
  const { user, dbname, password, passfile } = parameters;
  const listedAs = host === defaultSocketFolder() ? 'localhost' : host || address;
  const isDirect = withTls && parameters.sslnegotiation === 'direct';
  return {
    host: address,
    port,
    user,
    database: dbname,
    password: () => password || passwordFromFile(passfile, [listedAs, `${port}`, dbname, user]),
    application_name: parameters.application_name || parameters.fallback_application_name || name,
    sslnegotiation: isDirect ? ('direct' as const) : ('postgres' as const),
    enableChannelBinding: withTls && parameters.channel_binding !== 'disable',
    keepAlive: Number(parameters.keepalives || 1) !== 0,
    keepAliveInitialDelayMillis: 1000 * Math.max(0, Number(parameters.keepalives_idle || 0)),
    query_timeout: QUERY_TIMEOUT_MS,
    pipeline,
  };
}

const EXPLANATIONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused; check the host and port, and that the server is running',
  ENOTFOUND: 'the host name is unknown; check its spelling',
  EAI_AGAIN: 'the host name cannot be resolved; check its spelling and the network',
  ENOENT: 'no socket is there; check the directory and port, and that the server is running',
  '28P01': 'password authentication failed; give the password in the URL, PGPASSWORD or ~/.pgpass',
};

/** Returns the cause of an error of the network or the server, with the fix if one is known. */
export function explain({ code = '', message }: NodeJS.ErrnoException): string {
  return EXPLANATIONS[code] ?? (message || code);
}

function failureOf(
  error: NodeJS.ErrnoException,
  step: Step,
  withTls: boolean,
  isFromServer: boolean,
): Failure {
  const why = explain(error);
  if (step === 'none' || error.code === CANNOT_CONNECT_NOW) return { why, next: 'address' };
  if (step === 'connect' && withTls) {
    const advice = 'the server does not accept TLS; set ssl = on there, or lower sslmode';
    return { why: advice, next: 'encryption', lacksTls: true };
  }
  // In TLS 1.3, the server rejects a client certificate after the client's handshake has ended.
  if (step === 'sslconnect' || error.code?.startsWith('ERR_SSL_')) {
    if (error.code === undefined) return { why, next: 'encryption' };
    const cause = (error as { reason?: string }).reason ?? why;
    const next = step === 'sslconnect' ? 'encryption' : 'nothing';
    return { why: `TLS failed: ${cause}; check the ssl parameters`, next };
  }
  return { why, next: isFromServer && step !== 'authenticationOk' ? 'encryption' : 'nothing' };
}
