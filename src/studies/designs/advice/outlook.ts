/** Estimates the bills of the leading designs at other loads, sizes and prices. */

import { ACTIVE_SHARE } from '../../../components/workloads/values.ts';
import { significant } from '../../../kernel/format.ts';
import { loadOf } from '../../estimate/demand.ts';
import { type Context, scalingOf } from '../choice/entries.ts';
import { billAfter, yearsOf } from '../choice/what-if.ts';
import type { ComparedDesign, Scaling, Sensitivity } from '../result.ts';
import type { Entry } from '../study/study.ts';
import { type Advised, leadersOf } from '../winners.ts';
import { contestsOf, sensitivityOf } from './sensitivity.ts';

/** Up to this many designs all get curves of cost against load; of more, only the leaders do. */
const MOST_CURVES = 4;
/** A design that costs more than this multiple of a leader's bill is taken to stay behind it. */
const FAR_BEHIND = 3;

export function varyAssumptions(
  entries: readonly Entry[],
  advised: Advised,
  { basis, wishes: { application } }: Context,
): Sensitivity[] {
  const contests = Object.values(contestsOf(advised));
  const isNear = (design: ComparedDesign, among: readonly ComparedDesign[]) =>
    among.includes(design) &&
    (among.indexOf(design) < MOST_CURVES || billIn(design) < FAR_BEHIND * billIn(among[0]));
  const bills = entries.flatMap(({ name, examined, result }) => {
    const isRival = contests.some((among) => isNear(result, among));
    if (!examined || !isRival || !Number.isFinite(billIn(result))) return [];
    return [[name, billAfter(examined.chosen, billIn(result), basis)] as const];
  });
  return sensitivityOf(advised, new Map(bills), {
    meanShare: significant(loadOf(basis.demands.mean) / loadOf(basis.demands.peaks[0]) || 1, 3),
    workingSet: application ? (application.workingSet ?? ACTIVE_SHARE) : null,
    commitmentYears: yearsOf(basis.run.scenario),
  });
}

export function varyLoad(
  entries: readonly Entry[],
  advised: Advised,
  context: Context,
): Promise<Scaling[]> {
  const leaders: ComparedDesign[] = leadersOf(advised);
  const shown = entries.flatMap(({ name, examined, result }) =>
    examined &&
    Number.isFinite(billIn(result)) &&
    (entries.length <= MOST_CURVES || leaders.includes(result))
      ? [[name, examined.chosen] as const]
      : [],
  );
  const hasShards = entries.some(({ parts, examined }) => examined && parts.design.shards);
  return scalingOf(shown, context, hasShards);
}

function billIn(design: ComparedDesign | undefined): number {
  return design?.figures?.monthly ?? Infinity;
}
