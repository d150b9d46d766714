/** Makes a run's result from the parts of its estimate, and judges its checks. */

import { type Nanoseconds, toSeconds } from '../../kernel/time.ts';
import { scalingOf } from '../../measure/catalog.ts';
import type { EstimationWindow } from '../../measure/estimation.ts';
import { read } from '../../measure/reading.ts';
import { resolveMetric } from '../../measure/resolve.ts';
import type { InvariantResult, RunResult } from '../../measure/result.ts';
import { unaccepted } from '../../measure/uncertainty/gaps.ts';
import { busiestResource } from '../../measure/utilization/busiest.ts';
import { warningFields } from '../../measure/warnings.ts';
import { lowUsageGaps } from '../../run/billing/fault-warnings.ts';
import { groupingField } from '../../run/judge/guessed-grouping.ts';
import { judgeCheck, judgeFigures } from '../../run/judge/judge.ts';
import { gapsArisenIn, gapsOfRun } from '../../run/judge/run-gaps.ts';
import { judgeRun } from '../../run/judge/verdict.ts';
import { isIdle } from '../../run/judge/work.ts';
import { matchField, matchWarnings } from '../../run/match-warnings.ts';
import { rangesField } from '../../run/ranges.ts';
import type { SharesByMetric } from '../../run/time-shares.ts';
import { type Comparison, metricsOf } from '../../scenario/checks/expression.ts';
import { billWarnings } from '../../scenario/lint/load.ts';
import { gapNamesField } from '../../scenario/lint/warning-names.ts';
import { resultWarning } from '../../scenario/problem.ts';
import type { Run } from '../../scenario/variants.ts';
import { mapValues } from '../baseline/scenario-copies.ts';
import { combinedBill, leastUsageShare } from './bill.ts';
import { caveats } from './caveats.ts';
import { combinedMetrics, combinedSeries, type Parts } from './combine.ts';
import type { Exhaustion } from './credits.ts';
import { lastingLatenciesOf } from './first-cycle.ts';
import { boundedGaps } from './gaps.ts';
import { mayHideFailure } from './hidden-stalls.ts';
import { lastingStalls, unseenDelays } from './open-work.ts';
import { requestFigures, restsOnServed, UNSERVED_UNKNOWN } from './requests.ts';
import { isWithinSamplingError, TOO_FEW_STALLED } from './sampling-error.ts';
import { stallsOf } from './stalls.ts';
import { whyBurstsMayBreak } from './tail-latency.ts';
import { whyTooClose } from './window-error.ts';
import type { Window } from './windows.ts';

export function resultOf(run: Run, parts: Parts, drained: readonly Exhaustion[]): RunResult {
  const { scenario } = run;
  const { twin, small, windows } = parts;
  const results = [small, ...windows.map(({ result }) => result)];
  const bill = combinedBill(scenario, windows);
  const usual = combinedMetrics(parts, bill);
  const stalls = stallsOf(parts, usual);
  const figures = new Map([...usual, ...stalls.figures]);
  const series = combinedSeries(parts, stalls.seconds > 0);
  const metrics = mapValues(figures, ({ value }) => value);
  const origins = Object.fromEntries(mapValues(figures, ({ origin }) => origin));
  const invariants = invariantsOf(windows);
  const { confidence } = windows[0]!.result;
  const idle = [...scenario.workload.clients.keys()].filter((group) =>
    windows.every(({ result }) => isIdle(group, result.metrics)),
  );
  const lasting = lastingStalls(parts);
  const unfinished = [...lasting, ...unseenDelays(scenario, parts, stalls.seconds > 0)];
  const isAvailable = (name: string): boolean => {
    const origin = origins[name] ?? (scalingOf(name) ? 'windows' : 'unavailable');
    const isOfIdle = idle.some((group) => resolveMetric(name)?.prefix === `clients.${group}.`);
    return origin !== 'unavailable' && !(origin === 'windows' && isOfIdle);
  };
  const withoutStalls = Object.fromEntries(mapValues(usual, ({ value }) => value));
  const estimated = {
    metrics: Object.fromEntries(metrics),
    requests: requestFigures(parts),
    ...groupingField(scenario),
    ...(stalls.raised.size > 0 && { withUnfinished: Object.fromEntries(stalls.raised) }),
  };
  const lastingLatencies = lastingLatenciesOf(windows);
  const warnings = [
    ...caveats(scenario, parts, drained, stalls.seconds),
    ...billWarnings(scenario, bill),
  ];
  const gaps = [
    ...gapsOfRun(scenario, warnings, estimated.metrics),
    ...gapsArisenIn(windows.map(({ result }) => result)),
    ...lowUsageGaps(scenario, leastUsageShare(windows)),
    ...unaccepted(boundedGaps(parts), scenario.acceptedGaps),
  ];
  const doubt = (check: Comparison): string | null => {
    const missing = metricsOf(check).find(({ name }) => !isAvailable(name));
    if (missing) return `${missing.name} cannot be estimated; run without --fast`;
    const section = scenario.slo.includes(check) ? 'slo' : 'plain';
    const judged = judgeCheck(check, section, { run: estimated, slo: scenario.slo });
    if (judged.holds) {
      if (mayHideFailure(scenario, parts, check, metrics)) return TOO_FEW_STALLED;
      if (section === 'slo' && restsOnServed(parts, check)) return UNSERVED_UNKNOWN;
      const ofBursts = whyBurstsMayBreak(scenario, parts, check, metrics);
      if (ofBursts !== null) return ofBursts;
    }
    const restsOnTwin = stalls.seconds > 0 && judgeFigures(check, withoutStalls).holds;
    if (restsOnTwin && isWithinSamplingError(parts, check)) return TOO_FEW_STALLED;
    return whyTooClose(check, judged);
  };
  return {
    variant: run.variant,
    title: run.title,
    ...(run.scenario.figures && { figures: run.scenario.figures }),
    set: small.set,
    seed: small.seed,
    digest: small.digest,
    ...estimated,
    ...(gaps.length > 0 && { gaps }),
    ...(lasting.length > 0 && { unfinished: lasting }),
    ...judgeRun(run, invariants, {
      run: { unfinished, gaps, ...estimated },
      doubt,
      lastingLatency: (name) => lastingLatencies[name],
    }),
    ...(Object.keys(lastingLatencies).length > 0 && { lastingLatencies }),
    invariants,
    ...gapNamesField(run.warnings),
    ...warningFields([...matchWarnings(scenario), ...run.warnings.map(resultWarning), ...warnings]),
    ...matchField(scenario),
    ...(confidence && { confidence }),
    // The ranges describe the error of the hardware's speed, which does not decide a stall.
    ...(stalls.seconds === 0 &&
      rangesField(scenario, Object.fromEntries(metrics), slowestShares(windows))),
    bill,
    series: Object.fromEntries(mapValues(series, ({ value }) => value)),
    events: [],
    outages: [],
    losses: [],
    lawsBroken: results.flatMap(({ lawsBroken }) => lawsBroken),
    estimated: {
      factor: twin.factor,
      windows: windows.map((each) => described(each, scenario.duration - scenario.warmup)),
      origins,
      seriesOrigins: Object.fromEntries(mapValues(series, ({ origin }) => origin)),
    },
    cost: {
      ...small.cost,
      transactions: results.reduce((sum, { cost }) => sum + cost.transactions, 0),
    },
  };
}

/** Returns the division of each latency in the window in which it was highest. */
function slowestShares(windows: Parts['windows']): SharesByMetric {
  const all = windows.flatMap(({ result: { metrics, timeShares = {} } }) =>
    Object.entries(timeShares).map((entry) => ({ entry, value: metrics[entry[0]]! })),
  );
  return Object.fromEntries(all.sort((a, b) => a.value - b.value).map(({ entry }) => entry));
}

/** A window can break an invariant, but cannot show that it holds throughout the run. */
function invariantsOf(windows: readonly Window[]): InvariantResult[] {
  return windows[0]!.result.invariants.map(({ name }, i) => {
    const window = windows.find(({ result }) => result.invariants[i]!.verdict === 'broken');
    if (!window) return { name, verdict: 'not observed' };
    return { ...window.result.invariants[i]!, at: toSeconds(window.level.at) };
  });
}

export function described(window: Window, measured: Nanoseconds): EstimationWindow {
  const { level, seconds, standsFor, withoutCredits, withoutCheckpoint, result } = window;
  return {
    at: toSeconds(level.at),
    label: level.job ? `job ${level.job.name}` : level.isPeak ? 'peak' : 'load',
    seconds,
    weight: standsFor / toSeconds(measured),
    withoutCredits,
    ...(withoutCheckpoint && { withoutCheckpoint }),
    tps: read(result.metrics).amount('throughput.tps'),
    latencyP99: result.metrics['latency.p99'] ?? null,
    busiest: busiestResource(result.metrics),
  };
}
