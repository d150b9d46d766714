/**
 * Runs a scenario and computes its verdict: first the simulator's consistency checks, then the
 * preconditions (`observe`), then the expectations.
 */

import { withAgentCode } from '../components/managers/catalog.ts';
import type { AgentScripts } from '../ha/agents/agent.ts';
import { type Nanoseconds, type Note, toSeconds } from '../kernel/index.ts';
import type { AlertRule } from '../measure/alerts.ts';
import { OperationHistory } from '../measure/history/history.ts';
import { untestedWarnings } from '../measure/invariants/untested.ts';
import { type Measured, Measures } from '../measure/measures.ts';
import { downtimesOf } from '../measure/outages/downtime.ts';
import { type Metrics, metricsFrom } from '../measure/reading.ts';
import { resolveMetric } from '../measure/resolve.ts';
import type { PlainValue, RunEvent, RunResult } from '../measure/result.ts';
import {
  missedFaultWarnings,
  stillDownWarnings,
  unservedWarnings,
} from '../measure/unfinished/warnings.ts';
import { serversOfGroups } from '../measure/utilization/servers-of-groups.ts';
import { type Warning, warningFields } from '../measure/warnings.ts';
import { type Comparison, evaluate, metricsOf } from '../scenario/checks/expression.ts';
import { billWarnings } from '../scenario/lint/load.ts';
import { gapNamesField } from '../scenario/lint/warning-names.ts';
import type { Alert, Scenario } from '../scenario/model.ts';
import { resultWarning } from '../scenario/problem.ts';
import type { Run } from '../scenario/variants.ts';
import { faultBillWarnings, lowUsageGaps } from './billing/fault-warnings.ts';
import { accountForJobs } from './billing/jobs.ts';
import { regionWarnings } from './billing/region-warnings.ts';
import { commitmentWarnings, unusedPriceWarnings } from './billing/tariff.ts';
import { countPilots } from './build/pilot-work.ts';
import { refusalsOf } from './build/refusals.ts';
import { workOf } from './build/work.ts';
import { buildWorld, type World } from './build/world.ts';
import { confidenceOf, storageField } from './confidence.ts';
import { deadConnectionWarnings } from './dead-connections.ts';
import { sharedHostWarnings } from './diagnosis/failures/shared-hosts.ts';
import { explainOngoing } from './diagnosis/failures/unserved.ts';
import { diagnosedFields } from './diagnosis/result.ts';
import { RunLog } from './diagnosis/run-log.ts';
import { Driver } from './driver.ts';
import type { ExperimentOptions } from './experiment/options.ts';
import { watchExperiment } from './experiment/watch.ts';
import { asksForAnomalies, namesAnomalies } from './judge/anomalies.ts';
import { invariantsWithGaps } from './judge/gaps.ts';
import { groupingField } from './judge/guessed-grouping.ts';
import { judgeFigures } from './judge/judge.ts';
import { judgeReferences, type Refused } from './judge/references.ts';
import { gapsOfRun } from './judge/run-gaps.ts';
import { judgeRun } from './judge/verdict.ts';
import { limitWarnings } from './limits.ts';
import { luckWarnings } from './luck/warnings.ts';
import { matchField, matchWarnings, readWarnings } from './match-warnings.ts';
import { observeOutage } from './observe-outage.ts';
import { closeCalls } from './precision/close-checks.ts';
import { LIKELY_WINDOW } from './precision/slow-cycles.ts';
import { notSteady, StoppingRule } from './precision/stopping-rule.ts';
import { targetsOf } from './precision/targets.ts';
import { rangesField } from './ranges.ts';
import { steadyStartWarnings } from './steady-warnings.ts';
import { startSteps } from './steps/start.ts';
import { timeSharesOf } from './time-shares.ts';
import { Transients } from './transients.ts';
import { workingSharesField } from './working-shares.ts';

export type { Refused };

export interface SimulateOptions extends ExperimentOptions {
  /** Defaults to the scenario's seed. */
  readonly seed?: number;
  /** The code of the scenario's `agents`. A mistake in it throws an `AgentError`. */
  readonly agents?: AgentScripts | undefined;
  /** Called periodically with the simulated time reached. */
  readonly onProgress?: (simulated: Nanoseconds) => void;
  /** Called with the simulated system before it runs, for callers that observe it. */
  readonly onBuilt?: (world: World) => void;
  /** Called between events whenever the series are sampled, about 200 times in a run. */
  readonly onSample?: () => void;
  /** Ends the run early, for digest checks. */
  readonly until?: Nanoseconds;
  /** Ends a run without `precision` at the first sample at which it returns true. */
  readonly endsWhen?: () => boolean;
  /** Leaves out what only reports read: series, marks, states, periods, ranges and diagnoses. */
  readonly isBrief?: boolean | undefined;
  /** Samples the clients' waits, without which `diagnoses` does not cover slowness. */
  readonly samplesWaits?: boolean | undefined;
  /** Returns all reads and writes of the sessions in `result.history`. */
  readonly history?: boolean;
  /**
   * Ends a steady run once the 95% confidence intervals of its checked metrics are within this
   * fraction of their values, such as 0.02. The outcome is in `result.precision`.
   */
  readonly precision?: number | undefined;
  /**
   * Results of the scenario's other runs, made with the same options. A run that the checks name is
   * simulated too, unless a result with its variant and seed is here.
   */
  readonly results?: readonly RunResult[];
}

/**
 * Simulates one run of a scenario: `simulate(loaded.runs[0])`, after `loadScenario`. Throws a
 * TypeError for any other argument, which can happen only in untyped JavaScript.
 */
export function simulate(run: Run, options: SimulateOptions = {}): RunResult | Refused {
  if (!run?.scenario || !run.locate) {
    throw new TypeError('simulate takes one run of a scenario: simulate(loaded.runs[0])');
  }
  const { until, precision, agents } = options;
  return withReferences(run, simulateAlone(run, options), options, (other, seed) =>
    simulateAlone(other, { seed, precision, agents, ...(until !== undefined && { until }) }),
  );
}

/** Completes a run's outcome, calling `simulateOther` for each run that `options` lacks. */
export function withReferences(
  run: Run,
  outcome: RunResult | Refused,
  options: Pick<SimulateOptions, 'seed' | 'results'>,
  simulateOther: (other: Run, seed: number) => RunResult | Refused,
): RunResult | Refused {
  if ('refused' in outcome) return outcome;
  return judgeReferences(run, outcome, (other) => {
    const { seed = other.scenario.seed, results = [] } = options;
    const known = results.find((each) => each.variant === other.variant && each.seed === seed);
    return known ?? simulateOther(other, seed);
  });
}

/** Like `simulate`, but leaves the checks that name a run undecided, for `judgeReferences`. */
export function simulateAlone(run: Run, options: SimulateOptions = {}): RunResult | Refused {
  return simulateAlike([run], options)[0];
}

/** Simulates once for runs that differ only in their checks. `precision` needs a single run. */
export function simulateAlike(
  runs: readonly [Run, ...Run[]],
  options: SimulateOptions,
): [RunResult | Refused, ...RunResult[]] {
  const [first, ...alike] = runs;
  const scenario = options.agents ? withAgentCode(first.scenario, options.agents) : first.scenario;
  const findings = refusalsOf(scenario);
  if (findings.length > 0) return [{ refused: findings.map((each) => first.locate(each)) }];
  const seed = options.seed ?? scenario.seed;
  if (options.observes)
    return [
      observeOutage({ ...first, scenario }, seed, options.observes, options.onProgress, options),
    ];
  const { precision: target, isBrief = false } = options;
  if (target !== undefined && !(target > 0 && target < 1))
    throw new RangeError('precision is a fraction between 0 and 1, such as 0.02 for 2%');
  const until = Math.min(options.until ?? scenario.duration, scenario.duration);
  const capped = { ...scenario, duration: until };
  const targets = target === undefined || scenario.steps ? null : targetsOf(first);
  const mayStop = targets !== null && targets.obstacles.length === 0;
  const built = mayStop ? sizedForEarlyEnd(scenario) : scenario;
  const { result: world, pilots } = countPilots(options, () =>
    buildWorld(built, seed, undefined, built, options.pilotSeed),
  );
  options.onBuilt?.(world);
  const { sim } = world;
  const observed = { ...world.observed }; // the stopping rule may move its warm-up
  const recorded = options.history || asksForAnomalies(first);
  const history = recorded ? new OperationHistory(observed) : null;
  const alerts = scenario.alerts.map(ruleOf);
  const measures = new Measures(observed, scenario.invariants, history, alerts, !isBrief);
  const aroundOutage = isBrief ? null : measures.measurePeriods();
  const log = new RunLog(scenario, world);
  if (options.samplesWaits) log.waits.start();
  const rule = mayStop ? new StoppingRule(world, capped, targets, target!) : null;
  const driver = new Driver(sim, measures, options.onProgress);
  driver.onSample = options.onSample;
  const experiment = watchExperiment(world, scenario, options, pilots);
  const isOfStudy = isBrief || options.workLimit !== undefined;
  const steps = startSteps(world, scenario);
  const endsWhen = (): boolean =>
    steps?.state === 'refused' || experiment.pause() || options.endsWhen?.() === true;
  const transients = rule
    ? driver.runByRule(rule, until, observed)
    : driver.runInSteps(new Transients(world, scenario), until, endsWhen);
  if (steps) driver.runWhile(() => steps.state === 'running' && !endsWhen(), options.until);
  const measured = measures.finish();
  const { metrics } = measured;
  const record = metricsFrom(metrics);
  const periods = aroundOutage?.periods(
    downtimesOf({ metrics: record, outages: measured.outages }),
  );
  const evidence = { scenario, world, metrics: record, measured, periods, log };
  const stillDown = stillDownWarnings(measured, record, (group, operation) =>
    explainOngoing(evidence, group, operation),
  );
  const waiting = [...stillDown, ...unservedWarnings(measured.unserved, stillDown)];
  const raised = countedUnfinished(scenario, record, measured, waiting.length > 0);
  const seconds = toSeconds(sim.now - observed.warmup);
  const ofLimits = steps?.fields.hasOnlySteps
    ? []
    : [
        ...limitWarnings(first, record),
        ...steadyStartWarnings(scenario, world, seconds),
        ...transients.warnings(),
        ...billWarnings(scenario, measured.bill),
      ];
  const { jobUsage, ofJobs } = accountForJobs(scenario, world.groups, observed, measured, record);
  const gaps = [
    ...gapsOfRun(scenario, [...ofLimits, ...ofJobs], record),
    ...lowUsageGaps(scenario, jobUsage?.leastShare ?? 1),
  ];
  const invariants = invariantsWithGaps(measured.invariants, gaps);
  const figures = {
    metrics: record,
    requests: measured.requests,
    ...steps?.fields,
    ...groupingField(scenario),
    ...(raised.size > 0 && { withUnfinished: Object.fromEntries(raised) }),
    ...(measured.unfinished.length > 0 && { unfinished: measured.unfinished }),
    ...(gaps.length > 0 && { gaps }),
  };
  const lastingLatencies = transients.unseenStalls(record, measured.bands, seconds).latencies();
  const writeBack = transients.writeBack();
  const confidence = confidenceOf(scenario, record);
  const timeShares = timeSharesOf(scenario, observed, record, measured.bands);
  const precision = rule?.report(metrics) ?? (targets && notSteady(capped, target!, targets));
  precision?.notes.push(
    ...closeCalls(
      [...scenario.slo, ...first.expect],
      (name) => metrics.get(name),
      precision.intervals,
    ),
  );
  const sampled = { seconds, series: measured.series, outages: measured.outages, ...figures };
  const resultOf = (run: Run): RunResult => {
    const judged = judgeRun(run, invariants, {
      run: figures,
      lastingLatency: (name) => lastingLatencies[name],
    });
    const { slo = [], expect } = judged;
    const isChecked = slo.length + expect.length + measured.invariants.length > 0;
    return {
      variant: run.variant,
      title: run.title,
      ...(run.scenario.figures && { figures: run.scenario.figures }),
      set: run.set as Record<string, PlainValue>,
      seed,
      digest: sim.trace.digest,
      ...figures,
      ...judged,
      ...(scenario.acceptedGaps.length > 0 && { acceptedGaps: scenario.acceptedGaps }),
      invariants,
      ...gapNamesField(run.warnings),
      ...warningFields(
        figures.hasOnlySteps
          ? run.warnings.map(resultWarning)
          : [
              ...matchWarnings(scenario),
              ...readWarnings(run.scenario, record),
              ...run.warnings.map(resultWarning),
              ...waiting,
              ...(isOfStudy ? [] : luckWarnings(scenario, sampled, slo)),
              ...missedFaultWarnings(measured.unfinished),
              ...sharedHostWarnings(evidence),
              ...deadConnectionWarnings(scenario, world, record, measured.outages),
              ...(isBrief || scenario.faults.length > 0 ? [] : untestedWarnings(invariants)),
              ...ofLimits,
              ...(isOfStudy ? [] : ofJobs),
              ...faultBillWarnings(record, measured.billedWithFault),
              ...regionWarnings(world.observed.charges),
              ...unusedPriceWarnings(scenario, world.observed.charges),
              ...commitmentWarnings(scenario, world.observed.charges),
              ...(isChecked ? [] : missedExpectations(run, record, history !== null)),
            ],
      ),
      ...matchField(scenario),
      ...(confidence.length > 0 ? { confidence } : {}),
      ...(isBrief ? {} : rangesField(scenario, record, timeShares)),
      ...storageField(scenario, record),
      ...workingSharesField(observed),
      serversOfGroups: serversOfGroups(observed),
      timeShares,
      ...(writeBack.length > 0 ? { writeBack } : {}),
      ...(Object.keys(lastingLatencies).length > 0 && { lastingLatencies }),
      ...experiment.fields(),
      ...(isOfStudy && Object.keys(pilots).length > 0 && { pilots }),
      work: workOf(world, scenario),
      ...(precision ? { precision } : {}),
      bill: measured.bill,
      ...(jobUsage && { jobUsage }),
      series: measured.series,
      events: eventsOf(sim.trace.notes, measured.alerts),
      ...(measured.marks.length > 0 ? { marks: measured.marks } : {}),
      ...(measured.states.length > 0 ? { states: measured.states } : {}),
      ...(measured.statements.length > 0 ? { statements: measured.statements } : {}),
      outages: measured.outages,
      ...(measured.partialOutages.length > 0 ? { partialOutages: measured.partialOutages } : {}),
      ...(periods ? { periods } : {}),
      ...(isBrief ? {} : diagnosedFields({ checks: [...slo, ...expect], ...evidence })),
      losses: measured.losses,
      lawsBroken: measured.lawsBroken,
      ...(options.history && history ? { history } : {}),
      cost: {
        machineSeconds: 0,
        simulatedSeconds: toSeconds(sim.now),
        transactions: observed.workload.acknowledged.count,
      },
    };
  };
  return [resultOf(first), ...alike.map(resultOf)];
}

/**
 * Returns the scenario with the duration that an early end is likely to give it. Building a world
 * uses the duration for the resolution of the series and for a steady start's checkpoint phase.
 */
function sizedForEarlyEnd(scenario: Scenario): Scenario {
  return { ...scenario, duration: Math.min(scenario.duration, scenario.warmup + LIKELY_WINDOW) };
}

/**
 * Returns the figures that include the unfinished work. A long transaction that is merely open
 * at the end is left out, unless it has already broken a requirement.
 */
function countedUnfinished(
  { slo }: Scenario,
  metrics: Metrics,
  { withUnfinished }: Measured,
  areClientsWaiting: boolean,
): ReadonlyMap<string, number> {
  if (withUnfinished.size === 0) return withUnfinished;
  const raised = { ...metrics, ...Object.fromEntries(withUnfinished) };
  const isBroken = (check: Comparison) =>
    judgeFigures(check, metrics).holds && !judgeFigures(check, raised).holds;
  if (areClientsWaiting || slo.some(isBroken)) return withUnfinished;
  return new Map([...withUnfinished].filter(([name]) => isOfReplicaOrShard(name)));
}

function isOfReplicaOrShard(name: string): boolean {
  const concern = resolveMetric(name)?.concern;
  return concern === 'lag' || concern === 'downtime';
}

/** Returns a warning for each of the base's expectations that an unchecked run would fail. */
function missedExpectations(
  { baseExpect = [] }: Run,
  metrics: Metrics,
  hasHistory: boolean,
): Warning[] {
  return baseExpect
    .filter((each) => hasHistory || !namesAnomalies(each))
    .filter((each) => metricsOf(each).every(({ name }) => name in metrics))
    .filter((each) => !judgeFigures(each, metrics).holds)
    .map(({ text }) => ({
      code: 'missed-expectation',
      check: text,
      text:
        `not checked, but would fail the base's expectation ${text}; \`expect\` applies to the ` +
        'base only, so list it under `slo` to check every run',
    }));
}

/** Converts an alert into the rule that the measurement layer evaluates. */
function ruleOf({ name, when, holdsFor, every }: Alert): AlertRule {
  const gauges = metricsOf(when).map((metric) => metric.name);
  return { name, gauges, for: holdsFor, every, holds: (shows) => evaluate(when, shows).holds };
}

/** Merges the run's one-off events with its alert events. */
export function eventsOf(notes: readonly Note[], alerts: readonly RunEvent[]): RunEvent[] {
  const events = notes.map(({ at, kind, text }) => ({ t: toSeconds(at), kind, text }));
  return alerts.length === 0 ? events : [...events, ...alerts].sort((a, b) => a.t - b.t);
}
