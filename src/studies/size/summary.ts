/** Turns the state of a finished search into its result. */
import type { ComparisonResult } from '../../measure/result.ts';
import { errorOf } from '../../run/confidence.ts';
import { bottleneck } from '../utilization.ts';
import { type Candidate, machineOf, topologyOf } from './candidate.ts';
import { labelOf, shoppingList, winnerScenario } from './describe.ts';
import {
  confirmationResults,
  failureResults,
  impliedResults,
  loadFigures,
  screeningResults,
} from './judge.ts';
import { worstShortfall } from './requirements.ts';
import type { FailureFigures, SizedCandidate, Status, Winner } from './result.ts';
import type { Search } from './search.ts';
import { hasDisk, neededBytes } from './space.ts';

const RUNNERS_UP_PER_SIDE = 3;
/** Latencies and downtimes that differ by less than this factor count as equal on the frontier. */
const SAME = 1.1;

export function sizedCandidate(search: Search, candidate: Candidate): SizedCandidate {
  const { choice, screened, confirmed } = candidate;
  const result = confirmed?.result ?? screened;
  const status = statusOf(search, candidate);
  const reasons: Partial<Record<Status, string>> = {
    passed: 'meets the requirements, but is not cheaper',
    costlier: 'its fixed charges alone are at least the winner’s bill',
  };
  return {
    label: labelOf(choice, search.plan.current),
    choice,
    status,
    reason: reasons[status] ?? reasonOf(candidate),
    fixedMonthly: candidate.fixed,
    run: confirmed ? 'confirmation' : screened ? 'screening' : null,
    load: result ? loadFigures(result) : null,
    failure: failureOf(search, candidate),
    checks: checksOf(search, candidate),
  };
}

/** A near miss that was too expensive for a longer run counts as failed. */
function statusOf(search: Search, candidate: Candidate): Status {
  if (candidate === search.best) return 'winner';
  if (candidate.status !== null) return candidate.status;
  if (!candidate.screened) return 'costlier';
  candidate.missed = screeningResults(search.plan, candidate.screened).filter((c) => !c.holds);
  return candidate.missed.length > 0 ? 'failed' : 'passed';
}

function reasonOf({ reason, missed }: Candidate): string | null {
  if (missed.length === 0) return reason;
  return `${reason ?? 'misses'} ${missed.map(({ text }) => text).join(' and ')}`;
}

function checksOf({ plan }: Search, candidate: Candidate): ComparisonResult[] {
  const { screened, confirmed, failure, missed } = candidate;
  const all = [
    ...(screened ? screeningResults(plan, screened) : []),
    ...(confirmed ? confirmationResults(plan, confirmed.result) : []),
    ...(failure ? failureResults(plan, failure) : []),
    ...(screened ? impliedResults(plan, candidate.run!, screened) : []),
    ...missed,
  ];
  return [...new Map(all.map((check) => [check.text, check])).values()];
}

function failureOf({ pilots, plan }: Search, candidate: Candidate): FailureFigures | null {
  const shared = candidate.run ? pilots.get(topologyOf(candidate))?.failure : undefined;
  const metrics = (candidate.failure ?? shared)?.metrics;
  if (!metrics) return null;
  return {
    lostCommits: metrics['commits.lost'] ?? null,
    downtime: metrics[plan.current.writers.length > 0 ? 'outage.write' : 'outage.read'] ?? null,
    isShared: !candidate.failure,
  };
}

export function winnerOf(search: Search, best: Candidate, name: string): Winner {
  const { current } = search.plan;
  const { run, result } = best.confirmed!;
  const sized = sizedCandidate(search, best);
  // With faults or a varying load, the screening run at the peak is the busier one.
  const [busiest] = [bottleneck(run, result), bottleneck(best.run!, best.screened!)]
    .slice(0, search.plan.hasFaults || search.plan.isVarying ? 2 : 1)
    .flatMap((each) => each ?? [])
    .sort((a, b) => b.utilization - a.utilization);
  const machine = machineOf(run, current.primary.name);
  const { dataBytes: bytes, bytesPerDay } = current;
  const free = machine.disk.sizeBytes - neededBytes(current);
  const fills = hasDisk(best.choice.storage) && bytesPerDay > 0;
  return {
    ...sized,
    shoppingList: shoppingList(best.choice, run, current),
    bill: result.bill ?? [],
    busiest: busiest ? { resource: busiest.name, utilization: busiest.utilization } : null,
    data: { bytes, bytesPerDay, daysUntilFull: fills ? Math.floor(free / bytesPerDay) : null },
    cpuError: errorOf(machine),
    scenario: winnerScenario(run, result, name, sized.label),
  };
}

const costOf = ({ load, fixedMonthly }: SizedCandidate) =>
  load?.monthly ?? fixedMonthly ?? Number.MAX_VALUE;

/** Prefers fewer missed checks, then the smallest miss, then the lowest cost. */
export function nearestMissOf(all: readonly SizedCandidate[]): SizedCandidate | null {
  const missed = ({ checks }: SizedCandidate) => checks.filter(({ holds }) => !holds).length;
  const shortfall = ({ checks }: SizedCandidate) => Math.min(worstShortfall(checks), 1e300);
  const failed = all.filter(({ status }) => status === 'failed');
  const order = (a: SizedCandidate, b: SizedCandidate) =>
    missed(a) - missed(b) || shortfall(a) - shortfall(b) || costOf(a) - costOf(b);
  return failed.sort(order)[0] ?? null;
}

/** The losers nearest in cost on each side, and the cheapest that passed of each storage kind. */
export function runnersUpOf(all: readonly SizedCandidate[], center: SizedCandidate): number[] {
  const others = all
    .filter((each) => each !== center && ['passed', 'failed', 'pruned'].includes(each.status))
    .sort((a, b) => costOf(a) - costOf(b));
  const cheaper = others.filter(
    (each) => costOf(each) < costOf(center) && each.status !== 'passed',
  );
  const costlier = others.filter((each) => !cheaper.includes(each) && each.load !== null);
  const passed = others.filter(({ status }) => status === 'passed');
  const kinds = new Set(passed.map(({ choice }) => choice.storage));
  kinds.delete(center.choice.storage);
  const chosen = new Set([
    ...cheaper.slice(-RUNNERS_UP_PER_SIDE),
    ...costlier.slice(0, RUNNERS_UP_PER_SIDE),
    ...[...kinds].map((kind) => passed.find(({ choice }) => choice.storage === kind)!),
  ]);
  return others.filter((each) => chosen.has(each)).map((each) => all.indexOf(each));
}

/**
 * Returns the candidates that carry the load and are clearly better than every cheaper one in
 * latency, loss or downtime. The winner is always among them.
 */
export function frontierOf(all: readonly SizedCandidate[], implied: readonly string[]): number[] {
  const carries = ({ load, checks }: SizedCandidate) =>
    load?.monthly != null && checks.every(({ text, holds }) => holds || !implied.includes(text));
  const figures = ({ load, failure }: SizedCandidate) =>
    [load!.latencyP99, failure?.lostCommits, failure?.downtime].map((x) => x ?? Number.MAX_VALUE);
  const covers = (cheaper: SizedCandidate, each: SizedCandidate) =>
    figures(cheaper).every((value, index) => value <= SAME * figures(each)[index]!);
  const frontier: SizedCandidate[] = [];
  for (const each of all.filter(carries).sort((a, b) => costOf(a) - costOf(b))) {
    if (each.status === 'winner' || !frontier.some((cheaper) => covers(cheaper, each)))
      frontier.push(each);
  }
  return frontier.map((each) => all.indexOf(each));
}
