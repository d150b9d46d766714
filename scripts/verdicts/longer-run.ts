/**
 * The law of the longer run. A run is cut at some moment after its last fault has begun. If the
 * whole run loses commits that were acknowledged before the cut, or exceeds a limit in an outage or
 * a stall that had begun by then, the cut run does not pass that check.
 */
import { SECOND } from '../../src/kernel/index.ts';
import { read } from '../../src/measure/reading.ts';
import { invariantOf, seconds, tried } from './trial.ts';

/** A shorter wait is no stall. */
const LONG = 2;
/**
 * A waiting request or commit is ordinary work in flight for this long. An outage after a fault
 * gets no such time.
 */
const IN_FLIGHT = 1;

const NO_FAILOVER = 'failover.count == 0';

const below = (name, value) => `${name} < ${(0.999 * value).toFixed(6)}`;

/** A harm forbids a check or an invariant to pass in a run that is cut between two seconds. */
const harm = (from, until, ...forbidden) => ({ from, until, forbidden });

function losses({ result }, end) {
  const ordered = result.losses.toSorted((a, b) => a.acknowledgedAt - b.acknowledgedAt);
  return [
    ...ordered
      .slice(0, 1)
      .map((each) => harm(each.acknowledgedAt, end, 'commits.lost == 0', 'noAcknowledgedLoss')),
    ...ordered
      .slice(-1)
      .map((each) => harm(each.acknowledgedAt, end, `commits.lost < ${ordered.length}`)),
  ];
}

function downtimes({ result, recording }) {
  const all = read(result.metrics);
  const gaps = [...all.all('outage.{read,write}'), ...all.all('clients.<g>.outage.{read,write}')];
  return gaps.flatMap(({ name, value, parts }) => {
    if (value < LONG) return [];
    const [operation, group] = parts.toReversed();
    const from = all.value(`${name}.start`);
    const failed = recording.requests.filter(
      (each) =>
        !each.isServed &&
        each.until <= from + value &&
        each.operation === operation &&
        each.group === (group ?? each.group),
    );
    const inGap = failed.filter(({ until }) => until > from);
    // A chance streak of the workload's own errors is no outage.
    if (inGap[0]?.isOwnError) return [];
    const prefix = group ? `clients.${group}.` : '';
    return harm(
      from + (recording.faultsBegan.length > 0 ? 0 : IN_FLIGHT),
      from + value,
      below(name, value),
      below(`outage.${operation}.worst_group`, value),
      ...(inGap.length > 0 ? [`${prefix}errors < ${failed.length}`] : []),
    );
  });
}

function slowRequests({ recording }, end) {
  const length = ({ from, until }) => Math.min(until, end) - from;
  const counted = recording.requests.filter((each) => each.isServed || each.until === Infinity);
  const slowest = counted.toSorted((a, b) => length(b) - length(a)).slice(0, 1);
  return slowest
    .filter((each) => length(each) >= LONG)
    .map((each) =>
      harm(
        each.from + IN_FLIGHT,
        Math.min(each.until, end),
        below('latency.max', length(each)),
        below(`clients.${each.group}.latency.${each.operation}.max`, length(each)),
      ),
    );
}

/** A lag at the end of the whole run is the age of the work at which the replica has stalled. */
function stalledReplicas({ result, recording }, end) {
  const delayOf = (subject) =>
    recording.observed.instances.find(({ server }) => server.name === subject)?.server.settings
      .recovery_min_apply_delay ?? 0;
  const all = read(result.metrics);
  const standbys = all.all('servers.<server>.replication.{flush,replay}_lag.end');
  return [...standbys, ...all.all('subscriptions.<subscription>.lag.end')]
    .filter(({ value }) => value >= LONG)
    .map(({ name, subject, value }) => {
      const dueAt = end - value + seconds(delayOf(subject));
      return harm(dueAt + IN_FLIGHT, end, below(name.replace(/end$/, 'max'), value));
    });
}

function failovers({ result }) {
  const [first] = result.outages.filter(({ kind }) => kind === 'failover');
  const isCounted = first && result.metrics['failover.count'] > 0;
  return isCounted ? [harm(first.at, first.at + LONG, NO_FAILOVER)] : [];
}

function brokenProgress({ result, recording }) {
  const bound = seconds(recording.observed.recoveryBound);
  const { at: unwritable } = invariantOf(result, 'eventuallyWritable');
  const { at: late } = invariantOf(result, 'boundedLag');
  return [
    ...(unwritable ? [harm(unwritable - bound, unwritable, 'eventuallyWritable')] : []),
    ...(late ? [harm(late - 10 + IN_FLIGHT, late, 'boundedLag')] : []),
  ];
}

const HARMS = [losses, downtimes, slowRequests, stalledReplicas, failovers, brokenProgress];

/** Cuts the run early in one harm and anywhere in another. Counts the checks in `tally`. */
export function longerRun(run, whole, choices, tally) {
  const end = seconds(run.scenario.duration);
  const lastFault = Math.max(0, ...whole.recording.faultsBegan);
  const harms = HARMS.flatMap((find) => find(whole, end))
    .map((each) => ({ ...each, from: Math.max(each.from, lastFault) }))
    .filter(({ from, until }) => from < until);
  if (harms.length === 0) return [];
  const cuts = [0.5, Infinity].map((longest) => {
    const { from, until } = harms[choices.integer(0, harms.length - 1)];
    return from + (Math.min(longest, until - from) * choices.integer(1, 999)) / 1000;
  });
  return cuts.flatMap((cut) => {
    const due = harms.filter(({ from, until }) => from < cut && cut < until);
    const forbidden = [...new Set(due.flatMap((each) => each.forbidden))];
    const checks = forbidden.filter((text) => text.includes(' '));
    const { result } = tried(run, { checks, until: cut });
    tally.cutChecks += forbidden.length;
    const passed = [
      ...(result.slo ?? []).filter(({ holds }) => holds).map(({ text }) => `slo ${text}`),
      // An expectation may say that there was no failover in a run that ends in an outage.
      ...result.expect
        .filter(({ holds, text }) => holds && text !== NO_FAILOVER)
        .map(({ text }) => `expect ${text}`),
      ...forbidden.filter((name) => invariantOf(result, name)?.verdict === 'held'),
    ];
    return passed.length > 0 ? `cut at ${cut} s, the run passes ${passed.join(', ')}` : [];
  });
}

/** The loss of a run does not depend on its warm-up. */
export function sameLoss(run, whole, choices) {
  const lost = whole.result.metrics['commits.lost'];
  if (lost === 0) return [];
  const warmup = choices.integer(1, seconds(run.scenario.duration) - 1) * SECOND;
  const { metrics } = tried({ ...run, scenario: { ...run.scenario, warmup } }).result;
  if (metrics['commits.lost'] === lost) return [];
  return [`${metrics['commits.lost']} of ${lost} commits are lost after a warm-up`];
}
