/** Warns of transactions that may write only in the part of a routine that is not simulated. */
import { unsharded } from '../../caching/keys.ts';
import { trialStatements } from '../../workload/trial-statements.ts';
import type { Scenario } from '../model.ts';
import { type WarningFinding, withGap } from '../problem.ts';
import { buildScripts, readScripts } from '../scripts.ts';

const WHY =
  'is simulated as read-only, but calls a routine that is not wholly simulated; if that writes, ' +
  'its commits are not counted';

/** `warnings` are the scenario's others, among which are those about its routines. */
export function unseenWrites(
  scenario: Scenario,
  warnings: readonly WarningFinding[],
): WarningFinding[] {
  const skipsStatements = warnings.some(
    ({ gap, object }) => gap === 'work' && ['function', 'procedure'].includes(object?.kind ?? ''),
  );
  if (!skipsStatements || [...readScripts(scenario).values()].some(({ ok }) => !ok)) return [];
  const callers = [...buildScripts(scenario).values()].filter(
    (script) =>
      !script.writes &&
      [...trialStatements(script)].some(({ statement }) => unsharded(statement).details?.routines),
  );
  return withGap(
    'approximated-sql',
    'durability',
    callers.map(({ name }) => ({
      path: ['workload', 'transactions', name],
      why: WHY,
      atKey: true,
    })),
  );
}
