/**
 * The factors of a fit and a calibration's `planning_scale` multiply the default costs that they
 * were measured against. A file that refers to earlier defaults keeps those, and so its CPU times.
 */
import { MICROSECOND } from '../../kernel/index.ts';
import { type CostProfile, DEFAULT_COSTS } from '../../postgres/costs.ts';

/** The revision of today's default costs. A file that names none refers to the first. */
export const COST_MODEL = 2;

const { statements, planning } = DEFAULT_COSTS;
const FIRST_JOINS = { workFactor: 1, joinedIndex: 0 };

/** The defaults for a profile whose `planning_scale` was calibrated against the first revision. */
export const FIRST_CALIBRATED: CostProfile = {
  ...DEFAULT_COSTS,
  planning: { ...planning, ...FIRST_JOINS },
};

/** The defaults for a scenario that was fitted against the first revision. */
export const FIRST_FITTED: CostProfile = {
  ...DEFAULT_COSTS,
  statements: {
    ...statements,
    select: { ...statements.select, plan: 10 * MICROSECOND },
    update: { ...statements.update, plan: 6 * MICROSECOND },
    insert: { ...statements.insert, plan: 6 * MICROSECOND },
  },
  planning: { ...FIRST_JOINS, writtenColumn: 0, unnamed: 0, unnamedShare: 0 },
};
