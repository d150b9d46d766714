/** Prepares a search: its requirements, and the runs from which each candidate's runs derive. */

import { CannotWire } from '../../components/wiring/rules.ts';
import type { Values } from '../../components/wiring/values.ts';
import { SATURATED } from '../../measure/utilization/resources.ts';
import { scopeOf } from '../../run/check-scope.ts';
import { requirementsOf } from '../../run/requirements.ts';
import { overAllClients } from '../../scenario/checks/concerns.ts';
import type { Comparison } from '../../scenario/checks/expression.ts';
import { loadVaries, meanLoad, peakLoad, spansDay } from '../../scenario/offered-load.ts';
import type { SizeSection } from '../../scenario/schema/size.ts';
import { writeDuration } from '../../scenario/units.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Baseline } from '../baseline/baseline.ts';
import { calibratedBy, demandAt } from '../estimate/calibration.ts';
import type { Demand } from '../estimate/demand.ts';
import type { Estimate } from '../estimate/estimate.ts';
import { topologyFrom } from '../estimate/topology.ts';
import { deriveOrThrow, prepare } from '../experiments/executor.ts';
import { comparisonsOf, impliedChecks } from '../review/implied.ts';
import { costOfWhole, MOST_WHOLE_WORK } from '../review/jobs.ts';
import { type Margin, marginFor } from '../review/margin.ts';
import { sizeSectionOf } from '../review/size-section.ts';
import { hasScheduledEvents } from '../shortcuts/held-peak.ts';
import { spendCredits } from '../shortcuts/start.ts';
import type { Changes, Derived, Sample, Simulator } from '../simulator.ts';
import { edited, removing } from '../values.ts';
import type { Choice, SearchRequirement } from './choice.ts';
import { type Current, currentOf, hardwareFor } from './current.ts';
import { SUSTAINED, statedRequirements } from './implied.ts';

/** A run of the whole scenario is at least this many times as long as a screening run. */
const CONFIRMATION_FACTOR = 4;
/** A scenario with more transactions than this is not run whole at its own load. */
const MOST_TRANSACTIONS = 400_000;
/** The default latency limit, as a multiple of the p99 of the scenario as written. */
const LATENCY_FACTOR = 2;

/** One peak of the load, held constant. */
export interface PlannedPeak {
  /** The scenario as written at this load, and the same shortened for screening. */
  readonly frozen: Run;
  readonly screening: Run;
  /** The screening run of the scenario as written, with the checks that it has. */
  readonly baseline: Sample;
  /** The demand of this load, and the corrected estimate of `baseline`. */
  readonly demand: Demand;
  readonly estimate: Estimate;
  /** The transactions that a screening run is meant to measure. */
  readonly transactions: number;
  /** The checks that only this peak's screening runs evaluate. */
  readonly implied: readonly Comparison[];
}

export interface Plan {
  readonly simulator: Simulator;
  readonly seed: number;
  readonly baseline: Baseline;
  readonly section: SizeSection | null;
  /** Unless it is stated, it applies to a CPU at the bad end of the model's error. */
  readonly margin: Margin;
  readonly current: Current;
  readonly requirements: readonly SearchRequirement[];
  /** The stated requirements, which are the `slo` of all runs of candidates. */
  readonly slo: readonly Comparison[];
  /** The peak with the most transactions comes first. */
  readonly peaks: readonly PlannedPeak[];
  /** The whole scenario as written, lengthened if it is too short to confirm anything. */
  readonly whole: Run;
  /** Whether runs at the peaks cannot stand for `whole`, and whether it is too long to run. */
  readonly needsWhole: boolean;
  readonly isShortened: boolean;
  readonly hasFaults: boolean;
  readonly isVarying: boolean;
  /** Gives `values`, which have the hardware of `choice`, its topology. May throw `CannotWire`. */
  build(values: Values, choice: Choice): void;
}

/** Returns the plan for the scenario's own topology. Throws `CannotStudy`. */
export async function planSearch(baseline: Baseline, simulator: Simulator): Promise<Plan> {
  const derive = (from: Run, changes: Changes) => deriveOrThrow(simulator, from, changes);
  const { run, seed } = baseline;
  const { scenario, values } = run;
  const section = sizeSectionOf(values);
  const [first] = baseline.peaks;
  const own = scenario.slo;
  const stated = statedRequirements(
    scenario,
    baseline.peaks.map(({ result }) => result),
    LATENCY_FACTOR,
  );
  const slo = stated.map(({ text }) => text);
  const isFixed = scenario.faults.length > 0 || own.some((check) => scopeOf(check) === 'duration');
  const { count, work } = costOfWhole(baseline);
  const times = isFixed ? {} : lengthened(run, first!.run);
  const start = edited(run, spendCredits);
  const whole = await derive(run, { ...removing(run, ['size']), ...start, ...times, seed, slo });
  const withDefault = slo.length > own.length ? { slo } : {};
  const meanShare = meanShareOf(run);
  const peaks: PlannedPeak[] = [];
  for (const peak of baseline.peaks) {
    const demand = { ...(await demandAt(baseline, peak, simulator)), meanShare };
    peaks.push({
      frozen: await derive(peak.frozen, withDefault),
      screening: await derive(peak.run, withDefault),
      baseline: peak,
      demand,
      estimate: calibratedBy(peak, demand, topologyFrom(peak.run)),
      transactions: peak.length.transactions,
      implied: comparisonsOf(impliedChecks(own, peak.run.scenario, peak.result)),
    });
  }
  const implied = new Set(peaks.flatMap((peak) => peak.implied.map(({ text }) => text)));
  const listed = (origin: 'drill' | 'implied') => (text: string) => ({
    text,
    origin,
    isAboutFailure: false,
  });
  return {
    simulator,
    seed,
    baseline,
    peaks,
    whole,
    section,
    margin: marginFor(section, SATURATED),
    current: currentOf(baseline),
    requirements: [
      ...stated,
      ...requirementsOf({ ...scenario, slo: [] }).map(({ text }) => listed('drill')(text)),
      ...[...implied, SUSTAINED].map(listed('implied')),
    ],
    slo: whole.scenario.slo.map((check) => overAllClients(check, scenario.workload.clients)),
    needsWhole:
      isFixed ||
      hasScheduledEvents(scenario) ||
      loadVaries(scenario) ||
      startsCold(run) ||
      scenario.invariants.length > 0,
    isShortened: !isFixed && (count > MOST_TRANSACTIONS || work > MOST_WHOLE_WORK),
    hasFaults: scenario.faults.length > 0,
    isVarying: loadVaries(scenario),
    build: () => {},
  };
}

/**
 * Returns the times of the whole scenario at a constant load. A scenario without a warm-up, such as
 * an import, gets that of `window` unless it starts cold: a slow first second can decide its p99.
 */
function lengthened(run: Run, { scenario: window }: Run): Changes {
  const { scenario } = run;
  if (loadVaries(scenario)) return {};
  const warmup = scenario.warmup === 0 && !startsCold(run) ? window.warmup : scenario.warmup;
  const least = warmup + CONFIRMATION_FACTOR * (window.duration - window.warmup);
  return {
    ...(warmup !== scenario.warmup && { warmup: writeDuration(warmup) }),
    ...(scenario.duration < least && { duration: writeDuration(least) }),
  };
}

/** Returns the daily mean as a share of the peak; 1 if a short run or a closed loop hides it. */
export function meanShareOf({ scenario }: Run): number {
  if (!spansDay(scenario)) return 1;
  const { rate, sessions } = meanLoad(scenario);
  return sessions > 0 || !loadVaries(scenario) ? 1 : rate / peakLoad(scenario).rate || 1;
}

function startsCold({ scenario }: Run): boolean {
  return [...scenario.servers.values()].some(
    ({ start }) => start.buffers === 'cold' || start.osCache === 'cold',
  );
}

/** Applies a choice to one of the plan’s runs. It fails if the chosen hardware is not sold. */
export async function deriveChoice(plan: Plan, template: Run, choice: Choice): Promise<Derived> {
  const rejected = (why: string): Derived => ({
    ok: false,
    problems: [{ ...template.locate({ path: [], why }), what: '' }],
  });
  const derived = await prepare(plan.simulator, {
    run: template,
    hardware: hardwareFor(plan.current, choice),
    edit: (values) => plan.build(values, choice),
  }).catch((thrown: unknown) => {
    if (!(thrown instanceof CannotWire)) throw thrown;
    return rejected(thrown.message);
  });
  if (!derived.ok || (choice.instance === null && choice.disk === null)) return derived;
  const objection = derived.run.warnings.find(({ code }) => code === 'not-sold')?.objection;
  return objection === undefined ? derived : rejected(objection);
}
