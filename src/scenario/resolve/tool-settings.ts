/** Reads the settings of tools other than Postgres, such as an HA manager or a proxy. */

import type { Declared } from '../../measure/uncertainty/gaps.ts';
import { parseSetting, type SettingFact, type SettingValue } from '../../postgres/guc/settings.ts';
import { gapIn, listed, type SettingGaps } from '../problem.ts';
import type { Context } from './context.ts';
import { warnOfEach } from './ignored-settings.ts';
import { asEffect } from './unmodelled-settings.ts';

type Given = Readonly<Record<string, unknown>>;

/**
 * Merges a tool's given settings over its defaults. A setting with neither is null. The caller
 * supplies the `Settings` type that the facts describe.
 */
export function withDefaults<Settings>(
  facts: readonly SettingFact[],
  given: Given,
  defaults: Given = {},
): Settings {
  const settings: Record<string, unknown> = {};
  for (const fact of facts)
    settings[fact.name] = given[fact.name] ?? defaults[fact.name] ?? defaultOf(fact);
  return settings as Settings;
}

function defaultOf(fact: SettingFact): SettingValue | null {
  if (fact.default === '' && fact.type !== 'string') return null;
  const parsed = parseSetting(fact, fact.default);
  return parsed.ok ? parsed.value : null;
}

/** Warns about each given setting that is recognized but not modelled. */
export function warnUnused(
  context: Context,
  path: readonly string[],
  given: Given,
  unused: readonly string[],
  gaps: SettingGaps | 'none',
  elsewhere: Readonly<Record<string, string>> = {},
): void {
  const present = unused.filter((name) => given[name] !== undefined);
  const gapOf = (name: string): Declared =>
    gaps === 'none' ? gaps : gapIn(gaps, name, given[name]);
  for (const name of present.filter((each) => elsewhere[each] !== undefined))
    context.findings.omission('ignored-key', gapOf(name), [...path, name], elsewhere[name]!, {
      atKey: true,
    });
  const others = present.filter((name) => elsewhere[name] === undefined);
  warnOfEach(context, path, others, {
    many: (names) => `settings are recognized but not modelled: ${listed(names)}`,
    effectOf: (name) => asEffect(gapOf(name)),
  });
}

/** Returns the given version, or the default if it is missing or invalid. */
export function versionText(
  context: Context,
  path: string[],
  given: string | undefined,
  byDefault: string,
): string {
  if (given === undefined || /^v?\d+(\.\d+){0,2}$/.test(given)) return given ?? byDefault;
  context.findings.problem(path, 'is not a version number', { nearest: byDefault });
  return byDefault;
}
