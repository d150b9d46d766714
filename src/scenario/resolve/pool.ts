/** Resolves an application's connection pool, with HikariCP's defaults and limits. */
import { MINUTE, type Nanoseconds, SECOND, toSeconds } from '../../kernel/time.ts';
import type { PoolOptions } from '../../workload/pool.ts';
import type { Path } from '../problem.ts';
import type { ScenarioFile } from '../schema/root.ts';
import type { Context } from './context.ts';

type ClientsFile = NonNullable<ScenarioFile['workload']['clients']>[string];

/** HikariConfig.java: DEFAULT_KEEPALIVE_TIME and its neighbours. */
const DEFAULTS: PoolOptions = {
  maxLifetime: 30 * MINUTE,
  lifeTimeVarianceFactor: 4,
  keepaliveTime: 2 * MINUTE,
  validationTimeout: 5 * SECOND,
  connectionTimeout: 30 * SECOND,
};

/** HikariConfig.java: validateNumerics resets shorter values to their defaults. */
const LEAST = [
  ['maxLifetime', 30 * SECOND],
  ['keepaliveTime', 30 * SECOND],
  ['validationTimeout', SECOND / 4],
  ['connectionTimeout', SECOND / 4],
] as const;

/** Returns the group's pool options, or null if it has no pool. */
export function poolOf(
  { findings }: Context,
  path: Path,
  { pool: given, connection, connect }: ClientsFile,
): PoolOptions | null {
  if (given === undefined) return null;
  const at = [...path, 'pool'];
  if (connection === 'per-transaction')
    findings.problem(at, 'cannot be combined with per-transaction connections');
  if (typeof connect === 'string' && connect.startsWith('routing.'))
    findings.problem(at, 'cannot be combined with a route: a pool connects to a single target');
  for (const [name, least] of LEAST) {
    const time: Nanoseconds = given[name] ?? least;
    if (time >= least || (time === 0 && name !== 'connectionTimeout')) continue;
    const why = `is below HikariCP's minimum of ${toSeconds(least)} s`;
    findings.problem([...at, name], why);
  }
  const defined = Object.entries(given).filter(([, value]) => value !== undefined);
  const pool: PoolOptions = { ...DEFAULTS, ...Object.fromEntries(defined) };
  const { keepaliveTime, maxLifetime } = pool;
  const isTooLate = maxLifetime > 0 && keepaliveTime >= maxLifetime;
  return isTooLate ? { ...pool, keepaliveTime: 0 } : pool;
}
