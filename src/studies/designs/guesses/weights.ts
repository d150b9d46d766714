/** Prices the answer for lighter and heavier requests, without loading its scenario again. */

import { pooler } from '../../../components/wiring/pooler.ts';
import { kindOf } from '../../../components/workloads/catalog.ts';
import { cpuSecondsAt, cpuSecondsOf, WEIGHTS } from '../../../components/workloads/weight.ts';
import { significant } from '../../../kernel/format.ts';
import { atLoad, type Demand } from '../../estimate/demand.ts';
import { UNCORRECTED } from '../../estimate/estimate.ts';
import type { Application } from '../application.ts';
import type { Basis, Demands } from '../basis/basis.ts';
import { builtInRequirements } from '../basis/built-in.ts';
import type { Parts } from '../candidates.ts';
import type { Priced } from '../choice/appraisal.ts';
import { appraise, priced } from '../choice/appraisal.ts';
import { replicasOf } from '../choice/entries.ts';
import { offerName } from '../choice/neighbours.ts';
import type { Preferences } from '../recommendation.ts';
import type { WeightHardware, WeightOption } from '../result.ts';
import type { Choice, Entry, Study } from '../study/study.ts';
import { applicationDemand } from '../workloads/demand.ts';
import { findWinner } from './rivals.ts';

/** Returns the answer at each weight of a request, unless the user's own weight is known. */
export async function listWeights(
  study: Study,
  entries: readonly Entry[],
  best: Entry,
  preferences: Preferences,
): Promise<WeightOption[]> {
  const { application } = study.wishes;
  const { parts, examined, result } = best;
  if (!examined || !application || application.cpuSeconds !== undefined) return [];
  const bill = { ...examined.chosen.bill, monthly: result.figures?.monthly ?? null };
  const typical = cpuSecondsAt(application, 'typical');
  const rented = entries.filter(({ plan }) => !plan);

  // Like the other weights, the reference has no correction by a run.
  const { need, offer } = examined.chosen;
  const estimated = examined.confirmed
    ? priced(appraise({ ...need, correction: UNCORRECTED }, offer)).bill.monthly
    : null;
  const describe = (choice: Choice) =>
    scaleBill(describeHardware(choice.chosen, choice.parts), estimated, bill.monthly);

  const chooseAt = async (cpuSeconds: number) => {
    if (cpuSeconds === typical) return describeHardware({ ...examined.chosen, bill }, parts);
    const other = study.restate(reweighBasis(study.basis, application, cpuSeconds));
    const own = describe(await other.choose(best));
    const choices = new Map<string, Choice>();
    const isHeavier = cpuSeconds > typical;
    const winner = await findWinner({
      designs: rented.map((each) => each.result),
      winner: result,
      preferences,
      isHeavier,
      estimate: async (design, billToBeat) => {
        const entry = rented.find((each) => each.result === design)!;
        // Heavier requests still need the remote copy that typical ones need.
        const choice = await other.choose(isHeavier ? entry : entry.asked, billToBeat);
        choices.set(choice.name, choice);
        return other.judge(choice);
      },
    });
    if (!winner?.figures.hasMargin || winner.name === best.name) return own;
    return { ...own, instead: { design: winner.name, ...describe(choices.get(winner.name)!) } };
  };

  const rows: WeightOption[] = [];
  const known = new Map<number, Awaited<ReturnType<typeof chooseAt>>>();
  for (const weight of WEIGHTS) {
    const cpuSeconds = cpuSecondsAt(application, weight);
    const hardware = known.get(cpuSeconds) ?? (await chooseAt(cpuSeconds));
    known.set(cpuSeconds, hardware);
    const example = kindOf(application).examples?.[weight] ?? '';
    rows.push({ weight, cpuSeconds: significant(cpuSeconds, 6), example, ...hardware });
  }
  return rows.some(({ machine }) => machine !== null) ? rows : [];
}

/** Returns the basis of `application` with requests that take `cpuSeconds`. */
function reweighBasis(basis: Basis, application: Application, cpuSeconds: number): Basis {
  const other = { ...application, cpuSeconds };
  const reweigh = ({ peaks: [first, ...rest], grown, mean }: Demands, isSharded: boolean) => {
    const { transactions, sessions } = applicationDemand(other, isSharded);
    const change = (demand: Demand): Demand => ({
      ...demand,
      sessions,
      transactions: demand.transactions.map((each) => {
        const { cpu, tailRatio } = transactions.find((t) => t.writes === each.writes)!;
        return { ...each, cpu, tailRatio };
      }),
    });
    const peaks = [change(first), ...rest.map(change)] as const;
    return { peaks, grown: grown && change(grown), mean: mean === first ? peaks[0] : change(mean) };
  };
  // The default latency limit follows the weight. A lower load keeps the scenario's server ample.
  const share = Math.min(1, cpuSecondsOf(application) / cpuSeconds);
  return {
    ...basis,
    ...builtInRequirements(basis.run, atLoad(applicationDemand(other), share)),
    demands: reweigh(basis.demands, false),
    shardedDemands: async (shard) => reweigh(await basis.shardedDemands(shard), true),
  };
}

/** Scales an estimated bill as a run changed the typical one, so that the weights compare. */
export function scaleBill(
  hardware: WeightHardware,
  estimated: number | null,
  reported: number | null,
): WeightHardware {
  if (hardware.monthly === null || !estimated || reported === null) return hardware;
  return { ...hardware, monthly: reported * (hardware.monthly / estimated) };
}

/** Returns what a design of the `given` parts buys. A text says why it cannot be built. */
function describeHardware(chosen: Priced | string, given: Parts): WeightHardware {
  const hasMargin =
    typeof chosen !== 'string' && (!chosen.shortfall || chosen.shortfall.kind === 'latency');
  const found = hasMargin ? chosen : null;
  const parts = found?.need.outline.parts ?? given;
  return {
    machine: found && offerName(found),
    vcpus: found?.machine.cores ?? null,
    monthly: found?.bill.monthly ?? null,
    replicas: replicasOf(parts),
    workers: parts.design.shards ?? 0,
    hasPooler: parts.additions.includes(pooler),
  };
}
