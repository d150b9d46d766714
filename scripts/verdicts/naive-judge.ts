/**
 * The law of the naive judge, which reads only a log of each request's arrival, end and result. It
 * must agree with every decided check on latency, availability and downtime.
 */
import { judged, seconds } from './trial.ts';

/** Drawn transactions take milliseconds, so a request that takes this long is stalled. */
const STALL = 1;
/** Service must return for this long to end a downtime. */
const RECOVERY = 2;
/** Limits lie this share from the naive figure, which covers the rounding of histograms. */
const MARGIN = 0.02;

const isOpen = ({ until }) => until === Infinity;
const hasFailed = (request) => !request.isServed && !isOpen(request);
const timeOf = ({ from, until }, end) => Math.min(until, end) - from;

function availability(requests, end) {
  const good = requests.filter((each) => each.isServed && timeOf(each, end) < STALL);
  return good.length / requests.length;
}

function percentile(requests, end, share) {
  const times = requests.map((each) => (hasFailed(each) ? Infinity : timeOf(each, end)));
  return times.sort((a, b) => a - b)[Math.ceil(share * times.length - 1e-9) - 1];
}

/** Between each two successes, looks for the first and the last moment with an unserved request. */
function downtime(requests, end) {
  const successes = requests.filter(({ isServed }) => isServed).map(({ until }) => until);
  const bounds = [0, ...successes.sort((a, b) => a - b), end];
  const spans = [];
  for (let i = 1; i < bounds.length; i++) {
    const [start, stop] = [bounds[i - 1], bounds[i]];
    if (stop - start < STALL) continue;
    const within = requests.filter(({ from, until }) => from < stop && until > start);
    const lastFailure = Math.max(start, ...within.filter(hasFailed).map(({ until }) => until));
    const firstOf = (some) => Math.max(start, Math.min(stop, ...some.map(({ from }) => from)));
    const waitingFrom = firstOf(within.filter((each) => !hasFailed(each)));
    const until = waitingFrom <= lastFailure ? stop : lastFailure;
    spans.push([firstOf(within), until], [waitingFrom, stop]);
  }
  const joined = [];
  for (const [from, until] of spans.filter(([from, until]) => until - from >= STALL)) {
    if (joined.length > 0 && from - joined.at(-1).until < RECOVERY) joined.at(-1).until = until;
    else joined.push({ from, until });
  }
  return Math.max(0, ...joined.map(({ from, until }) => until - from));
}

/** Returns the longest time over which failures keep outnumbering successes, in the end by ten. */
function brownout(requests) {
  const ended = requests.filter((each) => !isOpen(each)).sort((a, b) => a.until - b.until);
  let longest = 0;
  for (let first = 0, next = 1; first < ended.length; first = Math.max(next, first + 1)) {
    let [excess, peak, failedAt] = [0, 0, ended[first].until];
    for (next = first; next < ended.length && (excess > 0 || next === first); next++) {
      const { until, isServed } = ended[next];
      if (until - failedAt >= RECOVERY) break;
      excess += isServed ? -1 : 1;
      if (!isServed) failedAt = until;
      if (excess > Math.max(peak, 9)) longest = Math.max(longest, until - ended[first].until);
      peak = Math.max(peak, excess);
    }
  }
  return longest;
}

function worstDowntime(requests, end) {
  const keys = [({ group }) => group, ({ group, transaction }) => `${group}/${transaction}`];
  const parts = keys.flatMap((keyOf) =>
    [...new Set(requests.map(keyOf))].map((key) => requests.filter((each) => keyOf(each) === key)),
  );
  return Math.max(...parts.map((each) => downtime(each, end)), ...parts.map(brownout));
}

/** Returns checks just inside and just outside each naive figure, each with its naive verdict. */
function naiveVerdicts(prefix, operation, all, end) {
  const requests = all.filter((each) => !isOpen(each) || timeOf(each, end) >= STALL);
  const around = (name, value) =>
    value === Infinity
      ? [[`${name} < 1000000`, false]]
      : [
          [`${name} < ${(value * (1 - MARGIN)).toFixed(9)}`, false],
          [`${name} < ${(value * (1 + MARGIN)).toFixed(9)}`, true],
        ];
  // An open request has taken its age so far, and may take any longer time.
  const ofPercentile = (statistic, share) => {
    const name = `${prefix}latency.${operation}.${statistic}`;
    const [failing] = around(name, percentile(requests, end, share));
    return [failing, ...around(name, percentile(requests, Infinity, share)).slice(1)];
  };
  const share = availability(requests, end);
  const down = worstDowntime(all, end);
  const outage = `${prefix}outage.${operation}`;
  return [
    [`${prefix}availability.${operation} > ${(share + 0.001).toFixed(6)}`, false],
    [`${prefix}availability.${operation} > ${(share - 0.001).toFixed(6)}`, true],
    ...ofPercentile('p50', 0.5),
    ...ofPercentile('p99', 0.99),
    ...(down >= STALL ? around(outage, down) : [[`${outage} < ${STALL}`, true]]),
  ];
}

export function naiveJudge({ scenario }, { result, recording }, tally) {
  const end = seconds(scenario.duration);
  const { clients } = scenario.workload;
  const log = [...recording.requests, ...recording.queues.flat()];
  return [null, ...clients.keys()].flatMap((group) =>
    ['read', 'write'].flatMap((operation) => {
      const own = log.filter(
        (each) => each.operation === operation && each.group === (group ?? each.group),
      );
      if (own.length < 2 || own.some(({ isOwnError }) => isOwnError)) return [];
      // The log lacks what a closed loop did not send, and which shard a request needed.
      const isComplete =
        !recording.observed.sharded &&
        [...clients.values()].every(({ name, rate }) => name !== (group ?? name) || rate !== null);
      const prefix = group === null ? '' : `clients.${group}.`;
      return naiveVerdicts(prefix, operation, own, end).flatMap(([text, holds]) => {
        const verdict = judged(text, result);
        // The log also ends with the run, so it does not show a harm that would go on.
        const isOfFuture = verdict.basis === 'ongoing-outage' || verdict.basis === 'lasting-harm';
        if (verdict.undecided || (holds && (!isComplete || isOfFuture))) return [];
        tally.naiveChecks++;
        if (verdict.holds === holds) return [];
        return `the naive judge finds ${text} ${holds}, but the figure is ${verdict.left}`;
      });
    }),
  );
}
