/** The steps of a comparison for a design on the user's own hardware. */

import { cpuSecondsAt, cpuSecondsOf } from '../../../components/workloads/weight.ts';
import { listed } from '../../../scenario/problem.ts';
import { writeSize } from '../../../scenario/units.ts';
import { findFirstLimit } from '../../review/limits/first-limit.ts';
import { ROUNDING } from '../../review/margin.ts';
import type { Purchase, Renting } from '../../review/purchase-result.ts';
import type { Sample, Simulator } from '../../simulator.ts';
import type { Parts } from '../candidates.ts';
import type { Priced } from '../choice/appraisal.ts';
import { confirmOffer } from '../choice/confirm.ts';
import { type Context, estimateDesign, refusalOf } from '../choice/entries.ts';
import type { Confirmed } from '../choice/trial.ts';
import { hasMargin } from '../choice/trial.ts';
import { usageOf } from '../choice/usage.ts';
import type { ComparedDesign } from '../result.ts';
import { periodOf } from './period.ts';
import { estimateRenting } from './renting.ts';
import {
  appraiseOn,
  chooseServer,
  holdsData,
  placeOnLargest,
  type Specified,
  serverMaker,
  specifyServer,
} from './server.ts';
import { describeDrives, listServerLines } from './server-lines.ts';
import { listSupportLines } from './support-lines.ts';
import { listWear } from './wear.ts';

export interface Plan {
  /** The server that the estimator has chosen from the list, before it was specified. */
  readonly first: Priced;
  readonly specified: Specified;
  /** The estimate on the user's machine; null without a quote. */
  readonly quoted: Priced | null;
  readonly renting: Renting | null;
  /** The run of the specified server, if it has had one. */
  readonly run: Confirmed | null;
  /** The windows of the quote, or else of the specified server, once that has run. */
  readonly windows?: readonly Sample[];
}

/**
 * Specifies the hardware of a design. `chosen` is the design on the user's quote if there is one,
 * or the reason why that cannot be built. Throws `CannotWire` and `CannotStudy`.
 */
export async function planPurchase(
  parts: Parts,
  context: Context,
): Promise<{ chosen: Priced | string; plan: Plan }> {
  const given = hasQuote(context) ? await estimateDesign(parts, context).catch(refusalOf) : null;
  const built = typeof given === 'string' ? null : given;
  const { need } = built ?? (await estimateDesign(placeOnLargest(parts), context));
  const first = await chooseServer(need, context);
  const chosen = await serverMaker(context).build(first);
  const specified = { server: specifyServer(first, periodOf(context).days), chosen };
  const quoted =
    given === null ? null : (built ?? (await appraiseOn(parts.design.hosting, need, context)));
  const renting = await estimateRenting(quoted ?? chosen, context);
  return { chosen: given ?? chosen, plan: { first, specified, quoted, renting, run: null } };
}

function hasQuote({ wishes, basis }: Context): boolean {
  const machines = [...basis.run.scenario.hardware.values()];
  // The small hosts of a saved specification have a price of 0.
  const isPriced =
    basis.current.machine.ownPrice !== null || machines.some((each) => each.ownPrice);
  return wishes.machine !== undefined || isPriced;
}

/** Runs the quote, and the specified server unless the quote passes. */
export async function confirmPlan(
  plan: Plan,
  context: Context,
  simulator: Simulator,
): Promise<{ found: Confirmed; plan: Plan }> {
  const { basis } = context;
  const ofQuote = plan.quoted && (await confirmOffer(plan.quoted, basis, simulator));
  const checked = {
    ...plan,
    quoted: ofQuote?.corrected ?? null,
    windows: ofQuote?.runs.windows ?? [],
  };
  if (ofQuote && describePurchase(checked, context).quotePasses)
    return { found: ofQuote, plan: checked };
  const run = await confirmOffer(plan.first, basis, simulator, serverMaker(context));
  const specified = {
    server: specifyServer(run.candidate, periodOf(context).days),
    chosen: run.corrected,
  };
  const found = ofQuote ?? run;
  return { found, plan: { ...checked, specified, run, windows: found.runs.windows } };
}

/** Adds the specification to a design's result. A quote that fails a line fails the design. */
export function withPurchase(
  design: ComparedDesign,
  plan: Plan | undefined,
  context: Context,
): ComparedDesign {
  if (plan === undefined) return design;
  const purchase = describePurchase(plan, context);
  const failed = purchase.lines.filter(({ quote }) => quote?.passes === false);
  if (plan.quoted === null && design.figures !== null) {
    const { cores, memoryBytes, drives } = plan.specified.server;
    const machine = `${cores} cores, ${writeSize(memoryBytes)}`;
    const coordinator = design.figures.coordinator && machine;
    const figures = { ...design.figures, machine, coordinator, disk: describeDrives(drives) };
    return { ...design, figures, options: [], purchase };
  }
  if (failed.length === 0 || design.figures === null) return { ...design, purchase };
  const isOpen = design.status === 'meets' || design.status === 'undecided';
  const items = listed(failed.map(({ item }) => item));
  return {
    ...design,
    status: isOpen ? 'misses' : design.status,
    reason: (!isOpen && design.reason) || `misses the specification for ${items}`,
    figures: { ...design.figures, hasMargin: false },
    purchase,
  };
}

function describePurchase(plan: Plan, context: Context): Purchase {
  const { specified, quoted, renting, run, windows = [] } = plan;
  const { server, chosen } = specified;
  const { wishes, basis } = context;
  const period = periodOf(context);
  const { days } = period;
  const lines = [
    ...listServerLines(specified, quoted && { found: quoted, stated: wishes.quote }, days),
    ...listSupportLines(chosen, days),
  ];
  const carriesLoad = run ? hasMargin(run) : chosen.shortfall === null;
  const { dwpd } = server.drives;
  const usage = usageOf(quoted ?? chosen, windows, period);
  const wear = listWear(quoted ?? chosen, period, quoted ? (wishes.quote?.dwpd ?? null) : dwpd);
  const limit = findFirstLimit({ ...usage, stocks: [...usage.stocks, ...wear] }, period);
  return {
    days,
    isPeriodAssumed: wishes.period === undefined,
    hasGrowth: wishes.growth !== undefined || basis.current.bytesPerDay > 0,
    server: carriesLoad && holdsData(server, chosen, days) ? server : null,
    shortfall: carriesLoad ? null : (chosen.shortfall?.text ?? null),
    isConfirmed: run !== null && carriesLoad,
    coresByWeight: scaleCores(chosen, context),
    lines,
    quotePasses: quoted && lines.every(({ quote }) => quote?.passes !== false),
    ...(limit && {
      firstLimit: { ...limit, daysOfMargin: limit.margin.days, daysUntilFull: limit.days },
    }),
    renting,
  };
}

function scaleCores(
  { machine, busiest }: Priced,
  { wishes, margin }: Context,
): Purchase['coresByWeight'] {
  const { application, today } = wishes;
  if (!application || application.cpuSeconds !== undefined || today) return null;
  const perCpuSecond =
    (machine.cores * busiest.cpu) / (margin.cpu + ROUNDING) / cpuSecondsOf(application);
  return {
    light: Math.ceil(perCpuSecond * cpuSecondsAt(application, 'light')),
    heavy: Math.ceil(perCpuSecond * cpuSecondsAt(application, 'heavy')),
  };
}
