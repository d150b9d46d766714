/** Connects to a real server as libpq would: each host, each address, with and without TLS. */
import { createHash, randomUUID } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import type { Client } from 'pg';
import { attempt, type ConnectOptions, explain, type Failure, type Login } from './attempt.ts';
import { allowedMethods } from './authentication.ts';
import { ServerUnavailable } from './errors.ts';
import { type Resolved, resolveParameters, type Target, targetsOf } from './parameters.ts';
import { checkTlsParameters, tlsAttempts } from './tls.ts';

/** Fixes the order of `load_balance_hosts`, so that one command's connections share a server. */
const SHUFFLE_SEED = randomUUID();

export interface Connected {
  readonly client: Client;
  /** `host:port/database`, for messages. */
  readonly label: string;
}

/** Throws `ConnectError` for bad parameters, and `ServerUnavailable` if no server will do. */
export async function connect(text: string, options: ConnectOptions): Promise<Connected> {
  const parameters = resolveParameters(text);
  checkTlsParameters(parameters);
  allowedMethods(parameters);
  const targets = inOrder(targetsOf(parameters), parameters);
  const { target_session_attrs: wanted = 'any', dbname } = parameters;
  const failures = new Map<string, string>();
  for (const kind of wanted === 'prefer-standby' ? ['standby', 'any'] : [wanted]) {
    for (const target of targets) {
      const label = `${target.hostaddr || target.host}:${target.port}/${dbname}`;
      const outcome = await tryTarget(parameters, target, kind, options);
      if ('client' in outcome) return { client: outcome.client, label };
      failures.set(label, outcome.why);
      if (outcome.next !== 'address') throw unavailable(failures);
    }
  }
  throw unavailable(failures);
}

function unavailable(failures: ReadonlyMap<string, string>): ServerUnavailable {
  const [first, ...others] = failures;
  const reasons = [first![1], ...others.map(([label, why]) => `${label}: ${why}`)];
  return new ServerUnavailable(first![0], `cannot connect: ${reasons.join('; then ')}`);
}

function inOrder<Item>(items: readonly Item[], parameters: Resolved): readonly Item[] {
  if (parameters.load_balance_hosts !== 'random') return items;
  const rank = (item: Item) =>
    createHash('sha256')
      .update(`${SHUFFLE_SEED}${JSON.stringify(item)}`)
      .digest();
  return [...items].sort((a, b) => rank(a).compare(rank(b)));
}

/** Tries each address of a host. `kind` is a value of `target_session_attrs`. */
async function tryTarget(
  parameters: Resolved,
  target: Target,
  kind: string,
  options: ConnectOptions,
): Promise<Login | Failure> {
  const name = target.hostaddr || target.host;
  let addresses = [{ address: name }];
  try {
    if (!name.startsWith('/')) addresses = await lookup(name, { all: true });
  } catch (error) {
    return { why: explain(error as Error), next: 'address' };
  }
  let why = '';
  for (const { address } of inOrder(addresses, parameters)) {
    const outcome = await tryAddress(parameters, { address, ...target }, options);
    if ('client' in outcome) {
      const mismatch = await mismatchOf(outcome, kind).catch(explain);
      if (mismatch === null) return outcome;
      await outcome.client.end().catch(() => {});
      why = mismatch;
    } else if (outcome.next === 'address') why = outcome.why;
    else return outcome;
  }
  return { why, next: 'address' };
}

/** Tries the kinds of encryption that `sslmode` allows. A Unix socket never uses TLS. */
async function tryAddress(
  parameters: Resolved,
  target: Target & { readonly address: string },
  options: ConnectOptions,
): Promise<Login | Failure> {
  const attempts = target.address.startsWith('/') ? [false] : tlsAttempts(parameters.sslmode);
  const reasons = new Set<string>();
  let next: Failure['next'] = 'nothing';
  for (const withTls of attempts) {
    const outcome = await attempt(parameters, target, withTls, options);
    if ('client' in outcome) return outcome;
    if (!outcome.lacksTls || attempts.length === 1) reasons.add(outcome.why);
    next = outcome.next;
    if (next !== 'encryption') break;
  }
  return { why: [...reasons].join('; then '), next };
}

/** Returns why the session is not of the given kind, or null. */
async function mismatchOf({ client, reported }: Login, kind: string): Promise<string | null> {
  if (kind === 'any') return null;
  let isStandby = reported.get('in_hot_standby') === 'on';
  let isReadOnly = isStandby || reported.get('default_transaction_read_only') === 'on';
  // Servers before 14, and some poolers, do not report these settings.
  if (!reported.has('in_hot_standby') || !reported.has('default_transaction_read_only')) {
    const { rows } = await client.query(`SELECT pg_catalog.pg_is_in_recovery() AS standby,
      pg_catalog.current_setting('transaction_read_only')::bool AS read_only`);
    ({ standby: isStandby, read_only: isReadOnly } = rows[0]);
  }
  const kinds = [isStandby ? 'standby' : 'primary', isReadOnly ? 'read-only' : 'read-write'];
  if (kinds.includes(kind)) return null;
  return `the server is a ${kinds[1]} ${kinds[0]}, but target_session_attrs asks for ${kind}`;
}
