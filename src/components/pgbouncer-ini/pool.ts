/** Derives the settings of one pool from `pgbouncer.ini` (PgBouncer's doc/config.md). */
import { OF_EVERY_FILE, PGBOUNCER_KEYS } from '../../unmodelled/pgbouncer.ts';
import type { IniSetting, IniSettings, IniText, PgbouncerIni } from './syntax.ts';

/** The names in `[databases]` and `[users]` of settings that `[pgbouncer]` calls otherwise. */
const GLOBAL_NAMES = new Map([
  ['pool_size', 'default_pool_size'],
  ['reserve_pool', 'reserve_pool_size'],
]);

export interface IniPool<Source> {
  /** The settings that the model has, by their name in `[pgbouncer]`. */
  readonly settings: IniSettings<Source>;
  /** The settings that may matter, but that the model lacks. */
  readonly unmodelled: readonly IniSetting<Source>[];
  /** The values of all settings that the model lacks, by name. */
  readonly others: ReadonlyMap<string, string>;
}

/** The first entry of `[databases]` that is not named like a replica or a maintenance database. */
export function usualDatabase(names: readonly string[]): string | undefined {
  const isSecondary =
    /replica|standby|(?:^|[_-])(?:ro|read(?:_?only)?)$|^(?:postgres|template\d|\*)$/i;
  return names.find((name) => !isSecondary.test(name)) ?? names[0];
}

/** The user that the database's entry forces, else the only entry of `[users]`, if there is one. */
export function usualUser<Source extends IniText>(
  { databases, users }: PgbouncerIni<Source>,
  database: string | undefined,
): string | undefined {
  const forced = databases.get(database ?? '')?.get('user')?.value;
  return forced ?? (users.size === 1 ? [...users.keys()][0] : undefined);
}

/** A user's settings override the database's, which override those of `[pgbouncer]`. */
export function poolOf<Source extends IniText>(
  ini: PgbouncerIni<Source>,
  database: string | undefined,
  user: string | undefined,
  isModelled: (name: string) => boolean,
): IniPool<Source> {
  const merged: IniSettings<Source> = new Map();
  for (const level of [
    ini.settings,
    ini.databases.get(database ?? ''),
    ini.users.get(user ?? ''),
  ]) {
    for (const setting of level?.values() ?? []) {
      const name = GLOBAL_NAMES.get(setting.name) ?? setting.name;
      const value = setting.value.replace(/\s[#;].*/, '').trimEnd();
      merged.set(name, {
        ...setting,
        name,
        value: name.endsWith('_query') ? setting.value : value,
      });
    }
  }
  const others = [...merged.values()].filter(({ name }) => !isModelled(name));
  return {
    settings: new Map([...merged].filter(([name]) => isModelled(name))),
    unmodelled: others.filter(
      ({ name, value }) => !OF_EVERY_FILE.includes(PGBOUNCER_KEYS.effectOf(name, value)),
    ),
    others: new Map(others.map(({ name, value }) => [name, value])),
  };
}

/** A number as a number, so that it reads like a hand-written scenario. */
export function plainValue(text: string): string | number {
  return /^\d{1,15}(?:\.\d+)?$/.test(text) ? Number(text) : text;
}
