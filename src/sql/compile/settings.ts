/** Converts a server's planner settings to SET syntax. */

import { KIB } from '../../hardware/sizes.ts';
import { findSetting, measureOf, type PostgresSettings } from '../../postgres/guc/settings.ts';
import { PLANNER_SETTINGS } from '../script/planner-settings.ts';

const VERSION_THAT_PLANS = 18;
/** PGlite is a 32-bit server, whose `work_mem` ends 1kB short of this many bytes. */
export const PLANNER_WORK_MEM_LIMIT = 2 * 1024 * 1024 * KIB;

/**
 * Returns each planner setting with its value. A feature that the simulated version lacks
 * (`enable_memoize` before 14) is switched off; other missing settings keep their defaults. Version
 * 18 features without a switch stay on, such as one index scan for `a = 1 OR a = 2`.
 */
export function plannerSettings(settings: PostgresSettings): (readonly [string, string])[] {
  return PLANNER_SETTINGS.flatMap((name) => {
    const fact = findSetting(name, VERSION_THAT_PLANS);
    const value = settings[name] ?? (fact?.type === 'bool' ? false : undefined);
    if (value === undefined || fact === undefined) return [];
    if (typeof value === 'boolean') return [[name, value ? 'on' : 'off'] as const];
    if (measureOf(fact) !== 'bytes') return [[name, String(value)] as const];
    const most = name === 'work_mem' ? PLANNER_WORK_MEM_LIMIT - KIB : Number.POSITIVE_INFINITY;
    return [[name, `${Math.round(Math.min(Number(value), most) / KIB)}kB`] as const];
  });
}
