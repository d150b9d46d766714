/** Whether the default schedules reach a cause, without the faults or `hunt` keys of its proof. */
import type { diagnoseViolation } from '../../src/testing/causes/diagnose.ts';
import type { Hunt } from '../../src/testing/hunt.ts';
import type { scenarioUnderTest } from '../../src/testing/promises.ts';
import type { Proposal, Trial } from '../../src/testing/trial.ts';
import { BASE } from '../mistakes/catalog.ts';
import { PROOFS, type Proof } from './proofs.ts';

/** The functions of either the source or the built package. */
export interface Program {
  readonly scenarioUnderTest: typeof scenarioUnderTest;
  readonly diagnoseViolation: typeof diagnoseViolation;
}

export interface Reach {
  /** The number of the first schedule that shows the cause; null if none does. */
  readonly schedule: number | null;
  /** How many of the schedules that were tried violate the invariant. */
  readonly violations: number;
  /** A cause that the hunt tries earlier, and whose edit cures that schedule too. */
  readonly rival?: string;
}

export const SCHEDULES = 100;

/** The proof of this cause measures a phase of its outage, but that outage never ends either. */
const UNENDING = 'patroni-failsafe-list';

export const HUNTED: readonly Proof[] = PROOFS.filter(
  ({ name, violates }) => violates || name === UNENDING,
);

/** The causes that the schedules do not reach. reports/hunts.md says why. */
export const MISSED: readonly string[] = [
  'auto-failover-sync-standbys',
  'no-automatic-failover',
  'patroni-not-strict',
  'patroni-safety-margin',
];

/** Stops at the first violation whose diagnosis names the cause, and which its edit cures. */
export function reach(program: Program, { name, options }: Proof): Reach {
  const load = (edit: readonly string[]): Hunt =>
    program.scenarioUnderTest(BASE, { ...options, set: [...options.set, 'hunt={}', ...edit] });
  const hunt = load([]);

  function cures({ set }: Proposal, trial: Trial): boolean {
    if (set.length === 0) return false;
    const edited = load(set);
    const duration = Math.max(trial.duration, edited.with(trial.faults).duration);
    const full = { ...trial, duration, mayEndEarly: false };
    if (!edited.subject.read(full).ok) return false;
    const { violation, undecided = [] } = edited.subject.attempt(full);
    return violation === null && undecided.length === 0;
  }

  let violations = 0;
  for (let schedule = 0; schedule < SCHEDULES; schedule++) {
    const { violation, drawn } = hunt.subject.attempt(hunt.plan(schedule));
    if (!violation || !drawn) continue;
    violations++;

    const proposals = program.diagnoseViolation(hunt.subject, drawn, violation)?.proposals ?? [];
    const own = proposals.find((each) => each.name === name);
    if (!own || (own.set.length > 0 && !cures(own, drawn))) continue;

    const rank = (each: Proposal): number =>
      proposals.indexOf(each) + (each.dropsGuard ? proposals.length : 0);
    const isEarlier = (each: Proposal): boolean => own.set.length === 0 || rank(each) < rank(own);
    const rival = proposals.find((each) => isEarlier(each) && cures(each, drawn))?.name;
    return { schedule, violations, ...(rival && { rival }) };
  }
  return { schedule: null, violations };
}
