/**
 * Runs a scenario and computes its verdict: first the simulator's consistency checks, then the
 * preconditions (`observe`), then the expectations.
 */
import { type Nanoseconds, type Note, SECOND, toSeconds } from '../kernel/index.ts';
import type { AlertRule } from '../measure/alerts.ts';
import { OperationHistory } from '../measure/history/history.ts';
import { Measures } from '../measure/measures.ts';
import { stillDownWarnings } from '../measure/outages/still-down.ts';
import type {
  ClaimResult,
  ComparisonResult,
  InvariantResult,
  PlainValue,
  RunEvent,
  RunResult,
  Verdict,
} from '../measure/result.ts';
import type { Precision } from '../measure/statistics/precision.ts';
import { type Comparison, evaluate, metricsOf } from '../scenario/checks/expression.ts';
import { billWarnings } from '../scenario/lint/load.ts';
import type { Alert, Scenario } from '../scenario/model.ts';
import { type Problem, problemText } from '../scenario/problem.ts';
import type { Run } from '../scenario/variants.ts';
import { unbuilt } from './build/unbuilt.ts';
import { buildWorld, type World } from './build/world.ts';
import { confidenceOf } from './confidence.ts';
import { Driver } from './driver.ts';
import { notSteady, StoppingRule } from './precision/stopping-rule.ts';
import { targetsOf } from './precision/targets.ts';
import { Transients } from './transients.ts';

export interface SimulateOptions {
  /** Defaults to the scenario's seed. */
  readonly seed?: number;
  /** Called periodically with the simulated time reached. */
  readonly onProgress?: (simulated: Nanoseconds) => void;
  /** Called with the simulated system before it runs, for callers that observe it. */
  readonly onBuilt?: (world: World) => void;
  /** Called between events whenever the series are sampled, about 200 times in a run. */
  readonly onSample?: () => void;
  /** Ends the run early, for digest checks. */
  readonly until?: Nanoseconds;
  /** Returns all reads and writes of the sessions in `result.history`. */
  readonly history?: boolean;
  /**
   * Ends a steady run once the 95% confidence intervals of its checked metrics are within this
   * fraction of their values, such as 0.02. The outcome is in `result.precision`.
   */
  readonly precision?: number | undefined;
}

/** Returned if the run needs a feature that is not simulated. */
export interface Refused {
  readonly refused: readonly Problem[];
}

/** The measured time for which a run that may end early is prepared. */
const LIKELY_WINDOW: Nanoseconds = 20 * SECOND;

/**
 * Simulates one run of a scenario: `simulate(loaded.runs[0])`, after `loadScenario`. Throws a
 * TypeError for any other argument, which can happen only in untyped JavaScript.
 */
export function simulate(run: Run, options: SimulateOptions = {}): RunResult | Refused {
  if (!run?.scenario || !run.locate) {
    throw new TypeError('simulate takes one run of a scenario: simulate(loaded.runs[0])');
  }
  const { scenario } = run;
  const findings = unbuilt(scenario);
  if (findings.length > 0) return { refused: findings.map((each) => run.locate(each)) };
  const seed = options.seed ?? scenario.seed;
  const { precision: target } = options;
  if (target !== undefined && !(target > 0 && target < 1))
    throw new RangeError('precision is a fraction between 0 and 1, such as 0.02 for 2%');
  const until = Math.min(options.until ?? scenario.duration, scenario.duration);
  const capped = { ...scenario, duration: until };
  const targets = target === undefined ? null : targetsOf(run);
  const mayStop = targets !== null && targets.obstacles.length === 0;
  const world = buildWorld(mayStop ? sizedForEarlyEnd(scenario) : scenario, seed);
  options.onBuilt?.(world);
  const { sim } = world;
  const observed = { ...world.observed }; // the stopping rule may move its warm-up
  const recorded = options.history || asksForAnomalies(run);
  const history = recorded ? new OperationHistory(observed) : null;
  const alerts = scenario.alerts.map(ruleOf);
  const measures = new Measures(observed, scenario.invariants, history, alerts);
  const rule = mayStop ? new StoppingRule(world, capped, targets, target!) : null;
  const driver = new Driver(sim, measures, options.onProgress);
  driver.onSample = options.onSample;
  const transients = rule
    ? driver.runByRule(rule, until, observed)
    : driver.runInSteps(new Transients(world, scenario), until);
  const measured = measures.finish();
  const { metrics } = measured;
  const observe = run.observe.map((each) => judge(each, metrics));
  const expect = run.expect.map((each) => judge(each, metrics));
  const record = recordOf(metrics);
  const stillDown = stillDownWarnings(record, measured.outages);
  const raised = stillDown.length > 0 ? measured.withUnfinished : new Map<string, number>();
  const slo = scenario.slo.map((each) => judge(each, metrics, raised));
  const writeBack = transients.writeBack();
  const confidence = confidenceOf(scenario, record);
  const precision = rule?.report(metrics) ?? (targets && notSteady(capped, target!, targets));
  precision?.notes.push(...closeCalls([...scenario.slo, ...run.expect], metrics, precision));
  const isChecked = slo.length + expect.length + measured.invariants.length > 0;
  return {
    variant: run.variant,
    title: run.title,
    set: run.set as Record<string, PlainValue>,
    seed,
    digest: sim.trace.digest,
    verdict: verdictOf(observe, measured.invariants, [...slo, ...expect]),
    metrics: record,
    ...(raised.size > 0 ? { withUnfinished: recordOf(raised) } : {}),
    observe,
    ...(slo.length > 0 ? { slo } : {}),
    expect,
    claims: claimsOf(scenario, run.variant, metrics, observe),
    invariants: measured.invariants,
    warnings: [
      ...run.warnings.map(problemText),
      ...stillDown,
      ...transients.warnings(),
      ...billWarnings(scenario, measured.bill),
      ...(isChecked ? [] : missedExpectations(run, metrics, history !== null)),
    ],
    ...(confidence.length > 0 ? { confidence } : {}),
    ...(writeBack.length > 0 ? { writeBack } : {}),
    ...(precision ? { precision } : {}),
    bill: measured.bill,
    series: measured.series,
    events: eventsOf(sim.trace.notes, measured.alerts),
    ...(measured.marks.length > 0 ? { marks: measured.marks } : {}),
    ...(measured.statements.length > 0 ? { statements: measured.statements } : {}),
    outages: measured.outages,
    losses: measured.losses,
    lawsBroken: measured.lawsBroken,
    ...(options.history && history ? { history } : {}),
    cost: {
      machineSeconds: 0,
      simulatedSeconds: toSeconds(sim.now),
      transactions: observed.workload.acknowledged.count,
    },
  };
}

/**
 * Returns the scenario with the duration that an early end is likely to give it. Building a world
 * uses the duration for the resolution of the series and for a steady start's checkpoint phase.
 */
function sizedForEarlyEnd(scenario: Scenario): Scenario {
  return { ...scenario, duration: Math.min(scenario.duration, scenario.warmup + LIKELY_WINDOW) };
}

/** Returns a note for each check whose outcome changes within a confidence interval. */
function closeCalls(
  checks: readonly Comparison[],
  metrics: ReadonlyMap<string, number | null>,
  { intervals }: Precision,
): string[] {
  const isClose = (check: Comparison) =>
    intervals.some(({ metric, low, high }) => {
      if (low === null || high === null) return false;
      const holdsAt = (value: number) => judge(check, metrics, new Map([[metric, value]])).holds;
      return holdsAt(low) !== holdsAt(high);
    });
  return checks
    .filter(isClose)
    .map(({ text }) => `${text} is too close to call: its limit lies within the interval`);
}

/** Like `Object.fromEntries`, but starts in V8's dictionary mode, which suits thousands of keys. */
function recordOf<T>(entries: ReadonlyMap<string, T>): Record<string, T> {
  const record: Record<string, T> = Object.create(null);
  for (const [name, value] of entries) record[name] = value;
  return Object.setPrototypeOf(record, Object.prototype);
}

/** Whether the run checks for anomalies, which requires recording the operation history. */
function asksForAnomalies({ observe, expect, scenario }: Run): boolean {
  const claimed = scenario.claims.flatMap((claim) => claim.expect);
  return [...observe, ...scenario.slo, ...expect, ...claimed].some(namesAnomalies);
}

function namesAnomalies(comparison: Comparison): boolean {
  return metricsOf(comparison).some(({ name }) => name.startsWith('anomalies.'));
}

/** Returns a warning for each of the base's expectations that an unchecked run would fail. */
function missedExpectations(
  { baseExpect = [] }: Run,
  metrics: ReadonlyMap<string, number | null>,
  hasHistory: boolean,
): string[] {
  return baseExpect
    .filter((each) => hasHistory || !namesAnomalies(each))
    .filter((each) => metricsOf(each).every(({ name }) => metrics.has(name)))
    .filter((each) => !judge(each, metrics).holds)
    .map(
      ({ text }) =>
        `not checked, but would fail the base's expectation ${text}; \`expect\` applies to the ` +
        'base only, so list it under `slo` to check every run',
    );
}

/** Converts an alert into the rule that the measurement layer evaluates. */
function ruleOf({ name, when, holdsFor, every }: Alert): AlertRule {
  const gauges = metricsOf(when).map((metric) => metric.name);
  return { name, gauges, for: holdsFor, every, holds: (shows) => evaluate(when, shows).holds };
}

/** Merges the run's one-off events with its alert events. */
function eventsOf(notes: readonly Note[], alerts: readonly RunEvent[]): RunEvent[] {
  const events = notes.map(({ at, kind, text }) => ({ t: toSeconds(at), kind, text }));
  return alerts.length === 0 ? events : [...events, ...alerts].sort((a, b) => a.t - b.t);
}

/** Evaluates a comparison, taking a metric's value from `raised` if it is there. */
export function judge(
  comparison: Comparison,
  metrics: ReadonlyMap<string, number | null>,
  raised?: ReadonlyMap<string, number>,
): ComparisonResult {
  const { text, left, right, holds, why } = evaluate(
    comparison,
    (name) => raised?.get(name) ?? metrics.get(name),
  );
  return { text, left, right, holds, ...(why === undefined ? {} : { reason: why }) };
}

export function verdictOf(
  observe: readonly ComparisonResult[],
  invariants: readonly InvariantResult[],
  expect: readonly ComparisonResult[],
): Verdict {
  if (!observe.every(({ holds }) => holds)) return 'inconclusive';
  if (invariants.some(({ verdict }) => verdict === 'broken')) return 'failed';
  if (invariants.some(({ verdict }) => verdict === 'not observed')) return 'inconclusive';
  return expect.every(({ holds }) => holds) ? 'held' : 'failed';
}

export function claimsOf(
  scenario: Scenario,
  variant: string,
  metrics: ReadonlyMap<string, number | null>,
  observe: readonly ComparisonResult[],
): ClaimResult[] {
  const happened = observe.every(({ holds }) => holds);
  return scenario.claims
    .filter((claim) => claim.command === undefined && claim.notSimulated === undefined)
    .filter((claim) => (claim.variant ?? 'base') === variant)
    .map(({ id, says, source, expect, byConstruction }): ClaimResult => {
      const results = expect.map((each) => judge(each, metrics));
      const measured = happened && results.every(({ reason }) => reason === undefined);
      const holds = results.every((result) => result.holds);
      const ifTrue = byConstruction === undefined ? 'holds' : 'by construction';
      const verdict = !measured ? 'not observed' : holds ? ifTrue : 'contradicted';
      const mark = byConstruction === undefined ? {} : { byConstruction };
      return { id, says, source, verdict, expect: results, ...mark };
    });
}
