/**
 * The factors of a fit and a calibration's `planning_scale` multiply the default costs that they
 * were measured against. A file that refers to earlier defaults keeps those, and so its CPU times.
 */
import { MICROSECOND } from '../../kernel/index.ts';
import { type CostProfile, DEFAULT_COSTS } from '../../postgres/costs.ts';

/** The revision of today's default costs. A file that names none refers to the first. */
export const COST_MODEL = 2;

/** The terms that a calibration's `planning_scale` of the first revision already includes. */
const FIRST_TERMS = { workFactor: 1, joinedIndex: 0, writtenColumn: 0, rowLock: 0 };

const { statements, planning } = DEFAULT_COSTS;
const FIRST_STATEMENTS: CostProfile['statements'] = {
  ...statements,
  select: { ...statements.select, plan: 10 * MICROSECOND },
  update: { ...statements.update, plan: 6 * MICROSECOND },
  insert: { ...statements.insert, plan: 6 * MICROSECOND },
};

/** Each revision is null if the scenario has no such fit, or no calibrated `planning_scale`. */
export function defaultCostsFor(fitted: number | null, calibrated: number | null): CostProfile {
  return {
    ...DEFAULT_COSTS,
    ...(fitted === 1 && { statements: FIRST_STATEMENTS }),
    planning: {
      ...planning,
      ...((calibrated ?? fitted) === 1 && FIRST_TERMS),
      ...(fitted === 1 && { unnamed: 0, unnamedShare: 0 }),
    },
  };
}
