/** Turns the state of a finished search into its result. */

import { serverConfidence } from '../../run/confidence.ts';
import { requirementOf, requirementsOf } from '../../run/requirements.ts';
import { type Candidate, setupOf } from '../choose/candidate.ts';
import type { Objection, SearchRequirement, Status } from '../choose/choice.ts';
import { byCost } from '../choose/costs.ts';
import { SUSTAINED } from '../choose/implied.ts';
import { labelOf } from '../choose/labels.ts';
import { nearestOf } from '../choose/next.ts';
import type { Plan } from '../choose/plan.ts';
import type { Reviews } from '../choose/reviews.ts';
import { isListed, outcomeOf, type Search, trialsOf } from '../choose/standing.ts';
import { daysUntilFull } from '../choose/volumes.ts';
import { sumOf } from '../estimate/demand.ts';
import { p99Of } from '../review/latency.ts';
import { judgeLoad } from '../review/load.ts';
import { isAboutFailure, isSteady, missedOf } from '../verdicts/judge.ts';
import { bottleneck, withWriteBack } from '../verdicts/utilization.ts';
import { shoppingList, winnerScenario } from './describe.ts';
import { confirmationOf, loadFigures, longestIn } from './figures.ts';
import { frontierOf, p99Noise } from './frontier.ts';
import { rangesOf } from './ranges.ts';
import type { Advice } from './recommend.ts';
import type { FailureFigures, Recommendation, SizedCandidate, Winner } from './result.ts';

const RUNNERS_UP_PER_SIDE = 3;

const REASONS: Partial<Record<Status, string>> = {
  passed: 'meets the requirements, but is not cheaper',
  costlier:
    'its fixed charges alone are at least the whole bill of the cheapest candidate that passes',
};

export function requirementsIn({ slo, whole, defaultLimit, known }: Plan): SearchRequirement[] {
  const implied = new Set(known.implied.flatMap(({ checks }) => checks.map(({ text }) => text)));
  const listed = (origin: 'drill' | 'implied') => (text: string) => ({
    text,
    origin,
    isAboutFailure: false,
  });
  return [
    ...slo.map((check): SearchRequirement => {
      const origin = check.text === defaultLimit ? 'default' : 'slo';
      return { text: check.text, origin, isAboutFailure: isAboutFailure(check) };
    }),
    ...requirementsOf({ ...whole.scenario, slo: [] }).map(({ text }) => listed('drill')(text)),
    ...[...implied, SUSTAINED].map(listed('implied')),
  ];
}

export function sizedCandidate(
  search: Search,
  candidate: Candidate,
  isCheapest = false,
  objection: Objection | null = null,
): SizedCandidate {
  const { today } = search;
  const reviewed = today.done.get(candidate);
  const outcome = outcomeOf(search, candidate);
  const own = reviewed?.checks ?? [];
  const unmet = outcome?.unmet ?? missedOf(own);
  const missed = missedOf(unmet).map(({ text }) => text);
  // A near miss that was too expensive for a confirmation counts as failed.
  const open = missed.length > 0 ? 'failed' : reviewed ? 'passed' : 'costlier';
  const status = isCheapest ? 'winner' : (outcome?.status ?? open);
  const reason = outcome?.reason ?? null;
  const relatives = today.relativesOf(candidate).map(([, each]) => each);
  const availability = relatives.find(({ runs }) => runs.drilled)?.review.recovery.availability;
  return {
    label: labelOf(candidate.choice, today.plan.current),
    choice: candidate.choice,
    status,
    reason:
      REASONS[status] ??
      (missed.length > 0 ? `${reason ?? 'misses'} ${missed.join(' and ')}` : reason),
    objection: status === 'failed' || status === 'pruned' ? null : objection,
    fixedMonthly: candidate.fixed,
    run: reviewed ? (reviewed.runs.depth === 'confirm' ? 'confirmation' : 'screening') : null,
    load: reviewed ? loadFigures(reviewed) : null,
    failure: candidate.setup && failureOf(today, candidate),
    ...(availability && candidate.setup && { availability }),
    checks: [...own, ...unmet.filter(({ text }) => own.every((each) => each.text !== text))],
  };
}

function failureOf(today: Reviews, candidate: Candidate): FailureFigures | null {
  const own = today.done.get(candidate)?.runs.faults;
  const shared = today.relativesOf(candidate).findLast(([, { runs }]) => runs.faults)?.[1];
  const metrics = (own ?? shared?.runs.faults)?.samples[0]?.result.metrics;
  if (!metrics) return null;
  return {
    lostCommits: metrics['commits.lost'] ?? null,
    downtime: metrics['outage.write'] ?? metrics['outage.read'] ?? null,
    isShared: !own,
  };
}

/** Describes a confirmed candidate in full. `name` is that of the scenario. */
export function winnerOf(
  { plan: { current }, done }: Reviews,
  candidate: Candidate,
  sized: SizedCandidate,
  name: string,
): Winner {
  const reviewed = done.get(candidate)!;
  const { run, review, runs } = reviewed;
  const [busiest] = runs.loaded
    .flatMap((each) => bottleneck(each.run, each.result) ?? [])
    .sort((a, b) => b.utilization - a.utilization);
  const { dataBytes: bytes, bytesPerDay, primary } = current;
  const lasts = daysUntilFull(current, candidate.choice, setupOf(candidate).machine);
  return {
    ...sized,
    shoppingList: shoppingList(candidate.choice, run, current),
    bill: review.bill,
    busiest: busiest ? { resource: busiest.name, utilization: busiest.utilization } : null,
    data: { bytes, bytesPerDay, daysUntilFull: lasts },
    cpuError: runs.windows
      .map(({ result }) =>
        serverConfidence(run.scenario, primary.name, withWriteBack(result), 'cpu'),
      )
      .map(({ error }) => error)
      .reduce((worst, each) => (each.high > worst.high ? each : worst)),
    ranges: rangesOf(reviewed),
    confirmation: confirmationOf(reviewed),
    scenario: winnerScenario(run, longestIn(reviewed).result, name, sized.label),
  };
}

/** Adds the evidence of its margin to the description of the advised candidate. */
export function recommendationOf(
  { candidates }: Search,
  { later, days }: Advice,
  candidate: Candidate,
  described: Winner,
): Recommendation {
  const reviewed = later.done.get(candidate)!;
  const credits = setupOf(candidate).machine.instance?.cpuCredits;
  const reason = isListed(later.plan, candidate) ? 'listed' : 'under-baseline';
  return {
    ...described,
    index: candidates.indexOf(candidate),
    margin: {
      cpuSlowdown: 1,
      growthDays: days,
      addedBytes: Math.round(sumOf(later.grown, ({ addedBytes }) => addedBytes)),
      load: loadFigures(reviewed),
      checks: [...reviewed.checks.filter(({ holds }) => holds), ...reviewed.marginChecks],
    },
    burstable: credits ? { reason, baseline: credits.baseline } : null,
  };
}

/** Returns the checks that some candidates pass without the faults, and none passes with them. */
export function blockedByFaults({ plan, done }: Reviews): string[] {
  return plan.slo.filter(isSteady).flatMap((check) => {
    const results = [...done.values()].flatMap(({ runs }) => {
      const faulted = runs.faults?.checks.find(({ text }) => text === check.text);
      return faulted ? { faulted, calm: judgeLoad(requirementOf(check), runs) } : [];
    });
    const isCause = results.some(({ calm, faulted }) => calm.holds && missedOf([faulted])[0]);
    return isCause && results.every(({ faulted }) => !faulted.holds) ? check.text : [];
  });
}

const costOf = ({ load, fixedMonthly }: SizedCandidate) =>
  load?.monthly ?? fixedMonthly ?? Number.MAX_VALUE;

/**
 * Returns the failed candidate that comes nearest to passing. The size of a miss does not count
 * for the checks that the faults decide.
 */
export function nearestMissOf(search: Search): Candidate | undefined {
  const blocked = blockedByFaults(search.today);
  const failed = trialsOf(search, null).filter(
    ({ candidate }) => sizedCandidate(search, candidate).status === 'failed',
  );
  const levelled = failed.map((trial) => {
    const isBlocked = (text: string) => trial.depth === 'confirm' && blocked.includes(text);
    const missed = trial.missed.map((each) =>
      isBlocked(each.text) ? { ...each, left: 1, right: 1 } : each,
    );
    return { ...trial, missed };
  });
  return nearestOf((some) => byCost(search.today, some), levelled, true);
}

/** The losers nearest in cost on each side, and the cheapest that passed of each storage kind. */
export function runnersUpOf(all: readonly SizedCandidate[], center: SizedCandidate): number[] {
  const others = all
    .filter((each) => each !== center && each.status !== 'winner')
    .filter(({ status, objection }) => objection || ['passed', 'failed', 'pruned'].includes(status))
    .sort((a, b) => costOf(a) - costOf(b));
  const cheaper = others.filter(
    (each) => costOf(each) < costOf(center) && (each.status !== 'passed' || each.objection),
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
  // If no loser was simulated, the next in cost still shows what an upgrade would be.
  const next = all.findIndex(({ status }) => status === 'costlier');
  if (chosen.size === 0 && next >= 0) return [next];
  return others.filter((each) => chosen.has(each)).map((each) => all.indexOf(each));
}

/** Returns the frontier among the candidates that carry the load. Those in `kept` are on it. */
export function frontierIndexes(
  { today, candidates }: Search,
  all: readonly SizedCandidate[],
  kept: readonly (Candidate | undefined)[],
): number[] {
  const points = all.flatMap((sized, index) => {
    const candidate = candidates[index]!;
    const { review, runs } = today.done.get(candidate) ?? {};
    if (!review || !runs || review.monthly === null) return [];
    const isOverloaded = missedOf(sized.checks).some(({ text }) => text === SUSTAINED);
    if (isOverloaded || missedOf(review.implied).length > 0) return [];
    const { peaks } = runs.everyJob.baseline;
    const isKept = kept.includes(candidate);
    return [{ sized, screenedP99: p99Of(peaks), noise: p99Noise(peaks), isKept }];
  });
  return frontierOf(points).map(({ sized }) => all.indexOf(sized));
}
