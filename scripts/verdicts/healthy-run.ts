/** The law of the healthy run: if a run has no fault or has fully recovered, it is decided. */
import { definitionOf } from '../../src/components/faults/catalog.ts';
import { read } from '../../src/measure/reading.ts';
import { whyInvariantOpen } from '../../src/run/judge/gaps.ts';
import { generousLimits, invariantOf, judged, seconds } from './trial.ts';

/** A run has recovered if nothing was amiss for this many seconds at its end. */
const QUIET = 15;
const PROMPT = 0.5;
const WORK = { commits: 'commits.acknowledged', transactions: 'latency.count' };

function hasRecovered({ scenario }, { result, recording }) {
  const { requests, faultsBegan, faultsEnded, failedConnections, observed } = recording;
  const end = seconds(scenario.duration);
  const isRecent = (at) => at > end - QUIET;
  const lasting = scenario.faults.filter((fault) => !definitionOf(fault).isMomentary);
  const recent = requests.filter(({ until }) => isRecent(until));
  const kinds = (some) => new Set(some.map(({ group, operation }) => group + operation)).size;
  // A closed loop sends no request while it waits for its connection, so the log does not show it.
  const isStuck = ({ group, from }) =>
    end - from >= PROMPT && !recent.some((each) => each.group === group);
  const running = recording.running();
  const primaries = running.filter(({ state }) => state === 'primary');
  const lags = ['servers.<server>.replication.replay_lag.end', 'subscriptions.<name>.lag.end'];
  return (
    faultsEnded.length >= lasting.length &&
    ![...faultsBegan, ...faultsEnded, ...failedConnections].some(isRecent) &&
    recent.every(({ isServed, from, until }) =>
      until === Infinity ? end - from < PROMPT : isServed && until - from < PROMPT,
    ) &&
    kinds(recent.filter(({ isServed }) => isServed)) === kinds(requests) &&
    ![...recording.connecting.values()].some(isStuck) &&
    !read(result.metrics).exceeds('multi_primary.errors') &&
    // A cache that writes behind may have lost its server for good.
    !read(result.metrics).exceeds('cache.unflushed', QUIET) &&
    running.length >= recording.runningAtFirst &&
    primaries.length === new Set(observed.clusterOf).size &&
    lags.every((pattern) =>
      read(result.metrics)
        .all(pattern)
        .every(({ value }) => value < PROMPT),
    )
  );
}

export function healthyRun(run, whole, tally) {
  const { result } = whole;
  if (!hasRecovered(run, whole) || result.metrics['commits.acknowledged'] === 0) return [];
  // A group that only reads, for example, does not exercise a check on its commits.
  // Nor is a subscription exercised that is cut over before it has applied a transaction.
  const isExercised = ({ needs, prefix, name }) =>
    (needs === null || result.metrics[prefix + WORK[needs]] !== 0) &&
    result.metrics[`${/^subscriptions\.[^.]+/.exec(name)?.[0]}.delay.count`] !== 0;
  const limits = generousLimits(result).filter(({ metric }) => isExercised(metric));
  tally.healthyRuns++;
  const hasFailures = whole.recording.requests.some(
    (each) => !each.isServed && each.until < Infinity,
  );
  // Recovery does not serve the requests that have failed, which the naive judge counts.
  const isOfFailures = ({ basis }) =>
    hasFailures && ['unserved-requests', 'abandoned-requests'].includes(basis);
  // A gap rightly leaves a check undecided, however healthy the run is.
  const withoutGaps = { ...result, gaps: [] };
  const undecided = [
    ...limits
      .map(({ text }) => judged(text, withoutGaps))
      .filter((each) => !each.holds && !isOfFailures(each)),
    ...['noAcknowledgedLoss', 'noSplitBrain', 'eventuallyWritable']
      .filter((name) => whyInvariantOpen(name, result.gaps ?? []) === null)
      .map((name) => ({ ...invariantOf(result, name), text: name }))
      .filter(({ verdict }) => verdict === 'not observed'),
  ];
  return undecided.slice(0, 1).map(({ text, reason }) => `a healthy run leaves ${text}: ${reason}`);
}
