/** Maps a setting's new value to its effect on the model, for SET, RESET and set_config. */

import { SESSION_SETTINGS, type SessionValues } from '../../../postgres/guc/session-settings.ts';
import {
  findSetting,
  POSTGRES_VERSIONS,
  parseSetting,
  type SettingFact,
  settingNames,
} from '../../../postgres/guc/settings.ts';
import type { Isolation } from '../../../postgres/procarray/entry.ts';
import type { TransactionSettings } from '../../../postgres/protocol/statement.ts';
import type { Effect } from '../../../unmodelled/effects.ts';
import { effectOfSet } from '../ignored-settings.ts';
import type { Token, Tokens } from '../lexer.ts';
import type { Expression, Names } from '../pgbench/expression.ts';
import type { Environment } from '../pgbench/functions.ts';
import { PLAN_CACHE_MODE, PLANNER_SETTINGS } from '../planner-settings.ts';
import { Refusal } from '../problem.ts';
import { hasParameter } from './computed-values.ts';

/** A change of settings; a function where it depends on variables, undefined for a bad value. */
export type SettingChange =
  TransactionSettings | ((environment: Environment) => TransactionSettings | undefined);

/** Settings that pg_settings does not list. */
const HIDDEN = ['role', 'session_authorization', 'seed', 'is_superuser'];
const OF_PLANS: readonly string[] = [...PLANNER_SETTINGS, PLAN_CACHE_MODE];
const NEWEST_FIRST = POSTGRES_VERSIONS.toReversed();
export const OF_TRANSACTION: readonly string[] = ['transaction_isolation', 'transaction_read_only'];

/** Whether a session may set a name that pg_settings does not list. */
export function isUnlisted(name: string): boolean {
  return name.includes('.') || HIDDEN.includes(name);
}

/** Returns the change that a parsed value makes. The settings in `OF_TRANSACTION` have no `key`. */
export function assignSetting(
  key: keyof SessionValues | undefined,
  value: unknown,
  isForSession: boolean,
): TransactionSettings {
  const given = value === 'read uncommitted' ? 'read committed' : value;
  if (key !== undefined) return { ...(isForSession && { isForSession }), [key]: given };
  return typeof given === 'boolean' ? { readOnly: given } : { isolation: given as Isolation };
}

/** The definition of a setting; null for one of an extension or an application. */
export function settingNamed(name: Token): SettingFact | null {
  if (isUnlisted(name.value)) return null;
  for (const version of NEWEST_FIRST) {
    const fact = findSetting(name.value, version);
    if (fact !== undefined) return fact;
  }
  throw new Refusal(name, 'is not a setting of PostgreSQL', settingNames(NEWEST_FIRST[0]!));
}

/**
 * The change that a value makes; `value` is null for DEFAULT. Returns null, with a warning, where
 * the model ignores the change.
 */
export function settingChange(
  tokens: Tokens,
  names: Names,
  name: Token,
  value: readonly Token[] | null,
  isForSession: boolean,
): SettingChange | null {
  const fact = settingNamed(name);
  const variables = value?.filter(({ kind }) => kind === 'variable').map((v) => names.variable(v));
  const key = SESSION_SETTINGS.get(fact?.name ?? '');
  const isOfTransaction = OF_TRANSACTION.includes(name.value);
  if (fact === null || (key === undefined && !isOfTransaction)) {
    if (value === null) return null;
    const isLiteral = !hasParameter(value) && variables?.length === 0;
    const text = isLiteral ? value.map((each) => each.value).join('') : undefined;
    const effect = effectOfSet(name.value, text);
    tokens.warn(name, ignoredBecause(name.value, effect), effect);
    return null;
  }
  const scope = isForSession && !isOfTransaction ? { isForSession } : {};
  if (value === null) return key === undefined ? null : { ...scope, resets: [key] };
  if (value.length !== 1 || hasParameter(value)) {
    tokens.warn(
      name,
      'keeps its value, because the new one is not known; write a literal value',
      effectOfSet(name.value),
    );
    return null;
  }
  if (key === 'workMemory') {
    tokens.warn(
      name,
      "sorts and hashes use this value, but queries are planned with the server's",
      'none',
    );
  }
  const read = (text: string) => {
    const parsed = parseSetting(fact, text);
    return parsed.ok ? assignSetting(key, parsed.value, isForSession) : parsed;
  };
  const variable: Expression | undefined = variables?.[0];
  if (variable !== undefined) {
    return (environment) => {
      const settings = read(String(variable.value(environment)));
      return 'why' in settings ? undefined : settings;
    };
  }
  const settings = read(value[0]!.value);
  if (!('why' in settings)) return settings;
  const why = `is not a valid value for ${fact.name}: ${settings.why}`;
  throw new Refusal(value[0]!, why, settings.candidates);
}

function ignoredBecause(name: string, { gap }: Effect): string {
  if (OF_PLANS.includes(name)) {
    return "is ignored: plans use the server's value; set it under postgresql to change them";
  }
  if (name === 'search_path') return 'is ignored: names are resolved as in a new session';
  if (name === 'role' || name === 'session_authorization') {
    return 'is ignored: privileges and row-level security are not simulated';
  }
  if (gap !== 'none') return 'is not modelled, although it affects the real system';
  return 'has no effect in the model; the statement only costs a round trip';
}
