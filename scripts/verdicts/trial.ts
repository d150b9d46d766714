/** Runs drawn scenarios for the laws of verdicts, and records what their clients experienced. */
import { SECOND } from '../../src/kernel/index.ts';
import { INVARIANTS } from '../../src/measure/invariants/catalog.ts';
import { groupsOfSessions } from '../../src/measure/observed.ts';
import { observeFailures } from '../../src/measure/outages/failure-signs.ts';
import { resolveMetric } from '../../src/measure/resolve.ts';
import { judgeCheck } from '../../src/run/judge/judge.ts';
import { reschedule } from '../../src/run/reschedule.ts';
import { simulateAlone } from '../../src/run/simulate.ts';
import { parseComparison } from '../../src/scenario/checks/expression.ts';

/** Every invariant but those that need the history of operations, which slows a run. */
const PROMISED = INVARIANTS.filter(
  ({ name }) => !/^(readYourWrites|monotonicReads)$/.test(name),
).map(({ name, limit }) => ({ name, limit: limit?.default ?? 0 }));

export const seconds = (nanoseconds) => nanoseconds / SECOND;

export function parsed(text) {
  const result = parseComparison(text);
  if (!result.ok) throw new Error(`${text} is not a check`);
  return result.comparison;
}

/** Returns the run with other faults and a duration in seconds, or null if they are not valid. */
export function withFaults(run, faults, duration) {
  const read = reschedule(run.scenario, faults, duration * SECOND);
  return read.ok ? { ...run, scenario: { ...read.scenario, warmup: 0 } } : null;
}

/**
 * Simulates a run with the invariants, and with `checks` under both `slo` and `expect`. It ends at
 * the second `until`. Returns null if the run is refused.
 */
export function tried(run, { checks = [], until = undefined } = {}) {
  const slo = checks.map(parsed);
  const scenario = { ...run.scenario, slo, invariants: PROMISED };
  let recording!: Recording;
  const result = simulateAlone(
    { ...run, scenario, expect: slo },
    {
      ...(until !== undefined && { until: Math.round(until * SECOND) }),
      isBrief: true,
      onBuilt: (world) => {
        recording = new Recording(world.observed);
      },
    },
  );
  return 'refused' in result ? null : { result, recording };
}

/** Judges a further requirement on a finished run. */
export function judged(text, result) {
  return judgeCheck(parsed(text), 'slo', { run: result });
}

export const invariantOf = ({ invariants }, name) => invariants.find((each) => each.name === name);

/** Whether a metric, or its definition, is a latency, a lag, a downtime, a loss or errors. */
export function measuresHarm({ concern, better }, unit) {
  const isWait = concern === 'waits' && unit === 'seconds';
  const concerns = ['latency', 'lag', 'downtime', 'availability', 'loss', 'errors'];
  return better !== null && (isWait || concerns.includes(concern));
}

/** Returns a limit for each measured metric of harm, so generous that no healthy run reaches it. */
export function generousLimits({ metrics }) {
  return Object.entries(metrics).flatMap(([name, value]) => {
    const metric = value === null ? null : resolveMetric(name);
    if (!metric || !measuresHarm(metric, metric.definition.unit)) return [];
    // No further sample can raise a minimum, and a value at the end is final.
    if (metric.statistic === 'min' || metric.statistic === 'end') return [];
    const limit = metric.better === 'lower' ? `< ${Math.ceil(10 * value + 1e6)}` : '> 0.0001';
    return { metric, text: `${name} ${limit}` };
  });
}

/** The requests, errors and faults of one run, from its events alone. Times are in seconds. */
class Recording {
  /** `until` is Infinity while a request is open. `isOwnError` marks an error of the workload. */
  readonly requests = [];
  /** By group, the arrivals that no session has taken. */
  readonly queues;
  readonly failedConnections = [];
  /** By session, the group and the start of a connection attempt that has not ended. */
  readonly connecting = new Map();
  /** By server, the time of its last commit. */
  readonly committedAt = new Map();
  readonly faultsBegan = [];
  readonly faultsEnded = [];
  readonly observed;
  readonly runningAtFirst;

  constructor(observed) {
    const { workload, faults, groups, transactions } = observed;
    this.observed = observed;
    this.runningAtFirst = this.running().length;
    const groupOf = groupsOfSessions(groups);
    const open = new Map();
    this.queues = groups.map(() => []);
    const requestOf = (from, group, transaction) => ({
      group: groups[group].options.name,
      transaction,
      operation: transactions[transaction].writes ? 'write' : 'read',
      from: seconds(from),
      until: Infinity,
      isServed: false,
    });
    const begin = (session, request) => {
      open.set(session, request);
      this.requests.push(request);
    };
    const end = (isServed) => (at, session) =>
      Object.assign(open.get(session), { until: seconds(at), isServed });
    workload.invoked.observe((at, session, type) => {
      if (session >= 0) begin(session, requestOf(at, groupOf[session], type));
      else this.queues[-1 - session].push(requestOf(at, -1 - session, type));
    });
    workload.began.observe((_, session) => begin(session, this.queues[groupOf[session]].shift()));
    workload.acknowledged.observe(end(true));
    workload.failed.observe(end(false));
    workload.unknown.observe(end(false));
    observeFailures(workload, (_at, session, _type, sign) => {
      open.get(session).isOwnError = sign === 'answered';
    });
    workload.connecting.observe((session) => {
      const group = groups[groupOf[session]].options.name;
      this.connecting.set(session, { group, from: seconds(observed.clock.now) });
    });
    workload.connected.observe((_, session) => this.connecting.delete(session));
    workload.connectionFailed.observe((at, session) => {
      this.connecting.delete(session);
      this.failedConnections.push(seconds(at));
    });
    observed.postgres.committed.observe((at, server) => {
      this.committedAt.set(observed.instances[server].server.name, seconds(at));
    });
    faults.began.observe((at) => this.faultsBegan.push(seconds(at)));
    faults.ended.observe((at) => this.faultsEnded.push(seconds(at)));
  }

  /** Returns the servers that are running now. */
  running() {
    return this.observed.instances
      .map(({ server }) => server)
      .filter(({ state, group }) => ['primary', 'hot standby'].includes(state) && !group.frozen);
  }
}
