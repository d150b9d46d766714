/** Rules out candidates by their disk, their type and their fixed charges. */

import { formatBytes } from '../../kernel/format.ts';
import { judgeFigures } from '../../run/judge/judge.ts';
import { metricsOf } from '../../scenario/checks/expression.ts';
import { type Candidate, decide, setupOf } from './candidate.ts';
import type { Objection } from './choice.ts';
import { unsuitability } from './common/suitability.ts';
import { hasDisk, hostingFor } from './current.ts';
import type { Evaluator } from './evaluator.ts';
import type { Plan } from './plan.ts';
import { daysUntilFull, neededBytes } from './volumes.ts';

/** Prunes the candidates whose disk is too small, or whose fixed charges exceed a budget. */
export function pruneUnfit(evaluator: Evaluator): void {
  for (const candidate of evaluator.open) {
    const objection = staticObjection(evaluator.plan, candidate);
    if (objection !== null) decide(candidate, 'pruned', objection);
  }
}

/** Returns why the candidate's disk is too small or its price too high, or null. */
function staticObjection(plan: Plan, candidate: Candidate): string | null {
  const { choice, fixed } = candidate;
  const { current } = plan;
  const days = plan.section?.growth_days ?? 0;
  const { machine } = setupOf(candidate);
  const needed = neededBytes(current, machine) + days * current.bytesPerDay;
  const { sizeBytes } = machine.disk;
  if (hasDisk(choice.storage) && sizeBytes < needed) {
    const when = days > 0 ? ` after ${days} days` : '';
    const need = `data and WAL need ${formatBytes(needed)}${when}`;
    return `${need}, but the disk has ${formatBytes(sizeBytes)}`;
  }
  const budget = current.run.scenario.slo.find(
    (check) =>
      check.operator.startsWith('<') &&
      check.left.kind === 'metric' &&
      metricsOf(check).every(({ name }) => name === 'cost.monthly') &&
      check.right.kind === 'number' &&
      !judgeFigures(check, { 'cost.monthly': fixed }).holds,
  );
  return budget ? `its fixed charges alone miss ${budget.text}` : null;
}

/** Returns what speaks against recommending a candidate, whatever its runs show; or null. */
export function findUnfitness(
  plan: Plan,
  candidate: Candidate,
  growthDays: number,
): Objection | null {
  const { current, margin, section } = plan;
  const days = diskDays(plan, candidate);
  if (days < growthDays)
    return { kind: 'disk', text: `its disk is full in about ${days} days`, missed: [] };
  if (!margin.isStated || !candidate.choice.instance || section?.instances) return null;
  const hosting = hostingFor(current, candidate.choice);
  const text = unsuitability({ ...current, hosting }, setupOf(candidate).machine);
  return text === null ? null : { kind: 'margin', text, missed: [] };
}

/** Returns the days for which a candidate's disk lasts. */
export function diskDays({ current }: Plan, candidate: Candidate): number {
  return daysUntilFull(current, candidate.choice, setupOf(candidate).machine) ?? Infinity;
}
