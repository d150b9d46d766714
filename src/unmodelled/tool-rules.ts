/** The effects and rules that the tables of several tools share. */
import { type Effect, type GapEffect, type GapKind, gapWhen, harmless } from './effects.ts';
import { type KeyTable, type Rule, whenOn } from './key-table.ts';

/** The reach of an HA manager or its DCS: failover and lost commits, after a fault. */
export const OF_MANAGER: GapEffect = { gap: 'management' };
/** The reach of a proxy or a pooler: errors and waits. */
export const OF_PROXY: GapEffect = { gap: 'waits' };
/** The reach of a section that describes backups. */
export const OF_BACKUPS: GapEffect = { gap: 'restore' };
/** A compression with which the archiver can fall behind, once there are several WAL segments. */
export const SLOW_ARCHIVER: GapEffect = gapWhen('work', 'wal_bytes', 32 * 1024 * 1024);

export const FAILOVER: GapEffect = { gap: 'failover' };
/** A script that runs at a promotion. It can delay or refuse it, fence, or move an address. */
export const PROMOTION_HOOK: Rule = whenOn(gapWhen('management', 'promotions'));

export const NAME: Effect = harmless('it only gives a name or a label');
export const ADDRESS: Effect = harmless('it only gives an address');
export const FILE: Effect = harmless('it only names a file or a directory');
export const LOGGING: Effect = harmless('it only concerns logs and monitoring');
export const ACCESS: Effect = harmless('it only concerns credentials, encryption or access');
export const CREATION: Effect = harmless('it acts only when the cluster is created');
export const REBUILD: Effect = harmless('it does not slow the copy or the rewind of a server');
export const SLOW_REBUILD: GapEffect = gapWhen('rebuild', 'base_backups');

/** The options of pg_basebackup, of which some limit its rate or add work for each byte. */
export const BASE_BACKUP_OPTIONS: Rule = whenMatching(
  /max-rate|compress|gzip|manifest-checksums|[\s"]-[PRvwW]*[rzZ]/,
  SLOW_REBUILD,
  REBUILD,
);

/** Patroni's ways to create a replica. It tries them in order, and a run has only pg_basebackup. */
export const REPLICA_METHODS: Rule = (value) =>
  value !== undefined && ([value].flat()[0] ?? 'basebackup') === 'basebackup'
    ? REBUILD
    : SLOW_REBUILD;

const DEFAULT = harmless('it has its default value');

/** Returns the rule of a key that has an effect unless it has one of its `usual` values. */
export function unlessDefault(effect: Effect, ...usual: readonly (string | number)[]): Rule {
  return (value) =>
    usual.some((each) => String(each) === String(value).toLowerCase()) ? DEFAULT : effect;
}

/** Returns the rule of a limit or a timeout that has an effect only below its default. */
export function whenBelow(byDefault: number, effect: Effect): Rule {
  return (value) =>
    Number(value) >= byDefault ? harmless('it is no stricter than its default') : effect;
}

/** Returns the rule of a key that has an effect if its value, as JSON, matches `pattern`. */
export function whenMatching(pattern: RegExp, effect: Effect, otherwise: Effect): Rule {
  return (value) =>
    value === undefined || pattern.test(JSON.stringify(value)) ? effect : otherwise;
}

/** Returns the rule of a limit on connections per second, where 0 means no limit. */
export function connectionRateLimit(value: unknown): Effect {
  const limit = Number(/\d+$/.exec(String(value))?.[0]);
  return limit === 0
    ? harmless('it is turned off')
    : gapWhen('waits', 'connection_rate', limit || 0);
}

/** Returns the rule of a limit on connections at one time, where 0 means no limit. */
export function sessionLimit(gap: GapKind): Rule {
  return (value) =>
    Number(value) === 0
      ? harmless('it is turned off')
      : gapWhen(gap, 'sessions', Number(value) || 0);
}

/** Returns the rule of a key whose value is a map of the keys in `table`. */
export function ofParts(table: KeyTable): Rule {
  return (value) => {
    if (value === null) return harmless('it is empty');
    if (typeof value !== 'object') return table.unknown;
    return combined(Object.entries(value).map(([key, each]) => table.effectOf(key, each)));
  };
}

const OF_FAULTS: readonly Effect['gap'][] = ['delay', 'failover', 'durability', 'management'];

/** Returns an effect that reaches as far as all of `effects`. */
export function combined(effects: readonly Effect[]): Effect {
  const gaps = effects.filter(({ gap }) => gap !== 'none');
  if (new Set(gaps.map((each) => JSON.stringify(each))).size <= 1)
    return gaps[0] ?? effects[0] ?? harmless('it is empty');
  if (gaps.every(({ gap }) => gap === gaps[0]!.gap)) return { gap: gaps[0]!.gap } as GapEffect;
  return gaps.every(({ gap }) => OF_FAULTS.includes(gap)) ? OF_MANAGER : { gap: 'anything' };
}

/** Returns the names of a table without those that stand for many, as a schema lists them. */
export function plainNames(table: KeyTable): string[] {
  return table.names.filter((name) => !name.endsWith('*'));
}
