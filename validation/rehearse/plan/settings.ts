/** Writes resolved settings as the real programs read them. */
import type { SettingFact } from '../../../src/postgres/guc/settings.ts';
import { SIZE_UNITS, TIME_UNITS } from '../../../src/scenario/units.ts';

export type Settings = Record<string, string | number | boolean>;

const UNITS: Readonly<Record<string, number>> = { '': 1, ...TIME_UNITS, ...SIZE_UNITS };

/** Returns the settings that `facts` describe, each in its program's own unit. */
export function inOwnUnits(facts: readonly SettingFact[], resolved: object): Settings {
  const settings: Settings = {};
  for (const { name, unit } of facts) {
    const value = (resolved as Partial<Settings>)[name];
    const size = UNITS[unit];
    if (size === undefined) throw new Error(`${name} has the unknown unit ${unit}`);
    if (value === undefined || value === null) continue;
    settings[name] = typeof value === 'number' && value > 0 ? value / size : value;
  }
  return settings;
}

/** Returns lines for postgresql.conf or repmgr.conf. */
export function confLines(settings: Settings): string[] {
  const quoted = (text: string) => `'${text.replace(/['\\]/g, '$&$&').replace(/\s/g, ' ')}'`;
  return Object.entries(settings).map(([name, value]) => `${name} = ${quoted(String(value))}`);
}
