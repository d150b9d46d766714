/** Resolves an application's connection pool, with the defaults and limits of its library. */
import { MILLISECOND, MINUTE, type Nanoseconds, SECOND, toSeconds } from '../../../kernel/time.ts';
import type { PoolOptions } from '../../../workload/pool.ts';
import type { SharedPoolOptions } from '../../../workload/shared-pool.ts';
import type { Path } from '../../problem.ts';
import type { ScenarioFile } from '../../schema/root.ts';
import type { Context } from '../context.ts';

type ClientsFile = NonNullable<ScenarioFile['workload']['clients']>[string];
type PoolFile = NonNullable<ClientsFile['pool']>;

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

const [HIKARI, SQLALCHEMY, ENTRY] = [['hikaricp'], ['sqlalchemy'], ['hikaricp', undefined]];

/** The presets under which each key is valid. */
const PRESETS_OF_KEYS: Readonly<Record<string, readonly (string | undefined)[]>> = {
  instances: [...HIKARI, ...SQLALCHEMY],
  ...{ maximumPoolSize: HIKARI, minimumIdle: HIKARI, idleTimeout: HIKARI },
  ...Object.fromEntries(Object.keys(DEFAULTS).map((key) => [key, ENTRY])),
  ...{ pool_size: SQLALCHEMY, max_overflow: SQLALCHEMY, pool_timeout: SQLALCHEMY },
  ...{ pool_recycle: SQLALCHEMY, pool_pre_ping: SQLALCHEMY, pool_use_lifo: SQLALCHEMY },
};

/** HikariCP takes a connectionTimeout of 0 as Integer.MAX_VALUE milliseconds. */
const LONGEST_TIMEOUT = 0x7fff_ffff * MILLISECOND;
const IDLE_TIMEOUT = 10 * MINUTE;

/** Reports that HikariCP does not use a key's value. Does nothing if the file lacks the key. */
type Adjusted = (key: keyof PoolFile, why: string) => void;

/** Returns the idleTimeout that validateNumerics leaves a pool that can shrink; 0 for none. */
function idleTimeoutOf(given: PoolFile, adjusted: Adjusted): Nanoseconds {
  const { idleTimeout = IDLE_TIMEOUT, maxLifetime = DEFAULTS.maxLifetime } = given;
  if (idleTimeout === 0) return 0;
  if (maxLifetime > 0 && idleTimeout + SECOND > maxLifetime) {
    adjusted('idleTimeout', 'is not at least 1 s below maxLifetime, so HikariCP turns it off');
    return 0;
  }
  if (idleTimeout >= 10 * SECOND) return idleTimeout;
  adjusted('idleTimeout', 'is below 10 s, so HikariCP uses its default of 10 min');
  return IDLE_TIMEOUT;
}

function hikariSharing(given: PoolFile, adjusted: Adjusted): SharedPoolOptions {
  const { instances = 1, maximumPoolSize: limit = 10, minimumIdle = limit } = given;
  const kept = Math.min(minimumIdle, limit);
  if (minimumIdle > limit)
    adjusted('minimumIdle', `exceeds maximumPoolSize, so HikariCP uses ${limit}`);
  if (kept === limit && given.idleTimeout !== 0 && given.idleTimeout !== IDLE_TIMEOUT)
    adjusted('idleTimeout', 'has no effect unless minimumIdle is below maximumPoolSize');
  const idleTimeout = kept < limit ? idleTimeoutOf(given, adjusted) : 0;
  return {
    preset: 'hikaricp',
    instances,
    limit,
    kept,
    idleTimeout,
    isLifo: true,
    pingsFirst: false,
  };
}

/** The defaults are those of QueuePool.__init__ in SQLAlchemy's pool/impl.py. */
function queuePoolOf(given: PoolFile): PoolOptions {
  const { pool_size: size = 5, max_overflow: overflow = 10, pool_recycle: recycle = -1 } = given;
  const kept = size === 0 ? Number.MAX_SAFE_INTEGER : size;
  return {
    ...DEFAULTS,
    maxLifetime: recycle < 0 ? 0 : Math.max(1, recycle),
    keepaliveTime: 0,
    connectionTimeout: given.pool_timeout ?? 30 * SECOND,
    shared: {
      preset: 'sqlalchemy',
      instances: given.instances ?? 1,
      limit: size === 0 || overflow < 0 ? Number.MAX_SAFE_INTEGER : size + overflow,
      kept,
      isLifo: given.pool_use_lifo ?? false,
      pingsFirst: given.pool_pre_ping ?? false,
      idleTimeout: 0,
    },
  };
}

/** Returns the group's pool options, or null if it has no pool. */
export function poolOf(
  { findings }: Context,
  path: Path,
  { pool: given, connection }: ClientsFile,
  count: number,
): PoolOptions | null {
  if (given === undefined) return null;
  const at = [...path, 'pool'];
  if (connection === 'per-transaction')
    findings.problem(at, 'cannot be combined with per-transaction connections');
  for (const [key, presets] of Object.entries(PRESETS_OF_KEYS)) {
    if (given[key as keyof PoolFile] === undefined || presets.includes(given.preset)) continue;
    const why = `needs \`preset: ${presets[0]}\`; set that or remove this key`;
    findings.problem([...at, key], why);
  }
  const { instances = 1, preset } = given;
  if (instances > count) {
    const why = `exceeds \`count\` (${count}); set that to the threads of all instances`;
    findings.problem([...at, 'instances'], why);
  }
  if (preset === 'sqlalchemy') return queuePoolOf(given);
  for (const [name, least] of LEAST) {
    const time: Nanoseconds = given[name] ?? least;
    if (time >= least || (time === 0 && name !== 'validationTimeout')) continue;
    const why = `is below HikariCP's minimum of ${toSeconds(least)} s`;
    findings.problem([...at, name], why);
  }
  const defined = Object.entries(given).filter(
    ([key, value]) => key in DEFAULTS && value !== undefined,
  );
  const adjusted: Adjusted = (key, why) => {
    if (given[key] !== undefined) findings.warning('adjusted-value', [...at, key], why);
  };
  const shared = preset && { shared: hikariSharing(given, adjusted) };
  const pool: PoolOptions = { ...DEFAULTS, ...Object.fromEntries(defined), ...shared };
  const { keepaliveTime, maxLifetime } = pool;
  const isTooLate = maxLifetime > 0 && keepaliveTime >= maxLifetime;
  if (isTooLate) adjusted('keepaliveTime', 'is not below maxLifetime, so HikariCP turns it off');
  return {
    ...pool,
    keepaliveTime: isTooLate ? 0 : keepaliveTime,
    connectionTimeout: pool.connectionTimeout || LONGEST_TIMEOUT,
  };
}
