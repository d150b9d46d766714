/** Tells how a run differs from Postgres when it ignores a value of a setting. */
import {
  defaultOf,
  findSetting,
  MODELLED,
  POSTGRES_VERSIONS,
  parseSetting,
} from '../../postgres/guc/settings.ts';
import { type Effect, harmless } from '../../unmodelled/effects.ts';
import { POSTGRES_SETTINGS } from '../../unmodelled/postgres.ts';
import { PLAN_CACHE_MODE, PLANNER_SETTINGS } from './planner-settings.ts';

const FOR_PLANS: ReadonlySet<string> = new Set([...PLANNER_SETTINGS, PLAN_CACHE_MODE]);

/** Whether the simulation or the query planner reads a server's setting. */
export function isModelledSetting(name: string): boolean {
  return Object.hasOwn(MODELLED, name) || FOR_PLANS.has(name);
}

/**
 * Returns the effect of ignoring a setting. `given` is its value as written, if that is known.
 * The default of a modelled setting is not harmless, since the server may have another value.
 */
export function effectOfSetting(
  written: string,
  given?: string | number | boolean,
  version = POSTGRES_VERSIONS.findLast((each) => findSetting(written, each)),
): Effect {
  const name = written.toLowerCase();
  const fact = version === undefined ? undefined : findSetting(name, version);
  if (fact === undefined) {
    // An extension's setting changes how statements run, and not the cluster.
    if (name.includes('.') && !POSTGRES_SETTINGS.has(name)) return { gap: 'plan' };
    return POSTGRES_SETTINGS.effectOf(name, given);
  }
  const parsed = given === undefined ? undefined : parseSetting(fact, given);
  if (!parsed?.ok) return POSTGRES_SETTINGS.effectOf(name);
  const usual = parseSetting(fact, defaultOf(fact, version!));
  if (usual.ok && usual.value === parsed.value && !isModelledSetting(fact.name))
    return harmless('it has its default value');
  return POSTGRES_SETTINGS.effectOf(name, parsed.value);
}

/** Like `effectOfSetting`, for SET, with which applications also keep their own variables. */
export function effectOfSet(name: string, given?: string): Effect {
  const isVariable = name.includes('.') && !POSTGRES_SETTINGS.has(name.toLowerCase());
  return effectOfSetting(isVariable ? 'app.variable' : name, given);
}
