/** Describes the PostgreSQL settings, for the JSON Schema and the reference. */
import { SETTING_DESCRIPTIONS } from '../postgres/guc/setting-descriptions.ts';
import {
  defaultOf,
  findSetting,
  isSettable,
  POSTGRES_VERSIONS,
  SETTING_FACTS,
  type SettingFact,
} from '../postgres/guc/settings.ts';
import { isModelledSetting } from '../sql/script/ignored-settings.ts';
import { defaultText, settingDescription } from './schema/values.ts';

const [OLDEST, NEWEST] = [POSTGRES_VERSIONS[0], POSTGRES_VERSIONS.at(-1)];

/** A setting that a scenario can give, as the newest version that has it defines it. */
export interface DescribedSetting {
  readonly fact: SettingFact;
  readonly isModelled: boolean;
  /** What it does, its values and unit, the versions that have it, and its default. */
  readonly description: string;
}

/** Returns every PostgreSQL setting that a scenario can give. */
export function describedSettings(): DescribedSetting[] {
  const names = [...new Set(SETTING_FACTS.map((fact) => fact.name))];
  return names.flatMap((name) => {
    const versions = POSTGRES_VERSIONS.filter((version) => findSetting(name, version));
    const fact = versions.length === 0 ? undefined : findSetting(name, versions.at(-1)!);
    if (fact === undefined || !isSettable(fact)) return [];
    const isModelled = isModelledSetting(name);
    const what = [
      isModelled ? (SETTING_DESCRIPTIONS[name] ?? 'modelled') : 'accepted, but not modelled',
      ...(versions[0] === OLDEST ? [] : [`from version ${versions[0]}`]),
      ...(versions.at(-1) === NEWEST ? [] : [`until version ${versions.at(-1)}`]),
    ].join('; ');
    const description = settingDescription(what, fact, defaultsText(name, versions));
    return [{ fact, isModelled, description }];
  });
}

/** The newest default, followed by earlier ones: `0.9 (0.5 up to version 13)`. */
function defaultsText(name: string, versions: readonly number[]): string {
  const values = versions.map((version) => {
    const fact = findSetting(name, version)!;
    return defaultText(fact, defaultOf(fact, version));
  });
  const earlier = values.flatMap((value, i) =>
    value === (values[i + 1] ?? value) ? [] : [`${value} up to version ${versions[i]}`],
  );
  return earlier.length === 0 ? values.at(-1)! : `${values.at(-1)} (${earlier.join(', ')})`;
}
