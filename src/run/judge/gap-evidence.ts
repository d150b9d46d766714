/** Decides a scenario's gaps from what a run did: closes them, or bounds their effect. */

import { toSeconds } from '../../kernel/time.ts';
import type { Concern } from '../../measure/meaning.ts';
import { highestOf, type Metrics, read } from '../../measure/reading.ts';
import { type Gap, gapsWithoutFault } from '../../measure/uncertainty/gaps.ts';
import { busiestResource } from '../../measure/utilization/busiest.ts';
import type { Scenario } from '../../scenario/model.ts';
import { readScripts } from '../../scenario/scripts.ts';
import { machineOf } from '../../scenario/server-machine.ts';
import type { Quantity } from '../../unmodelled/effects.ts';
import { BUILTIN_STATEMENTS } from '../../workload/pgbench.ts';

/** A run, or a healthy run that stands for the load during a study's failures. */
export interface Witness {
  readonly scenario: Scenario;
  readonly metrics: Metrics;
  /** Set if the verdict is about failures that this run did not have. */
  readonly isOfFailures?: boolean;
}

/** Allows for the busiest second, since only the mean rate of transactions is known. */
const PEAK_TO_MEAN = 3;
/** An idle server writes less WAL than this in a run. */
const IDLE_WAL_BYTES = 8192;
/** A request that takes less is never stalled. */
const STALL_SECONDS = 1;
const SETS_TIMEOUT = /\b(?:statement|lock|transaction)_timeout\b/i;
/** A script without these words takes no lock that conflicts with reading or writing a table. */
const MAY_LOCK = /\b(?:ALTER|CLUSTER|CREATE|DROP|FULL|LOCK|REFRESH|REINDEX|REPACK|TRUNCATE)\b/i;

/** Returns the gaps that the run leaves open, with the factors that hold at its load. */
export function gapsLeftBy(gaps: readonly Gap[], witness: Witness): Gap[] {
  const open = (hasFailures(witness) ? gaps : gapsWithoutFault(gaps))
    .filter(({ when }) => !when || UPPER_BOUNDS[when.quantity](witness) > when.above)
    .filter(({ closedBy }) => !closedBy?.some((name) => read(witness.metrics).exceeds(name)));
  const perStatement = open.reduce((sum, gap) => sum + (gap.secondsPerStatement ?? 0), 0);
  return open.flatMap((gap) => withFailures(withQueueing(gap, perStatement, witness), witness));
}

function hasFailures({ scenario, metrics, isOfFailures }: Witness): boolean {
  if (isOfFailures || scenario.faults.length > 0) return true;
  const run = read(metrics);
  return run.total('servers.<server>.{oom_kills,panics}') > 0 || run.exceeds('promotions.count');
}

/** Each function returns an upper bound of its quantity. */
const UPPER_BOUNDS: Readonly<Record<Quantity, (witness: Witness) => number>> = {
  // A study injects one failure at a time.
  faults: (witness) => Math.max(witness.scenario.faults.length, Number(hasFailures(witness))),
  promotions: ({ metrics, isOfFailures }) => {
    const run = read(metrics);
    const refused = run.total('servers.<server>.patroni.refused.pre_promote');
    return isOfFailures ? Infinity : run.amount('promotions.count') + refused;
  },
  base_backups: ({ metrics, isOfFailures }) =>
    isOfFailures ? Infinity : read(metrics).total('servers.<server>.basebackup.count'),
  errors: ({ metrics, isOfFailures }) =>
    isOfFailures ? Infinity : read(metrics).amount('errors') + read(metrics).amount('retries'),
  writes: ({ metrics }) => {
    const run = read(metrics);
    // A transaction that rolls back has written too.
    const hasWal = run.total('servers.<server>.wal.bytes') > IDLE_WAL_BYTES;
    return run.amount('commits.acknowledged') + run.amount('commits.unknown') + Number(hasWal);
  },
  temporary_bytes: ({ metrics }) => read(metrics).total('servers.<server>.temporary.bytes'),
  wal_bytes: ({ metrics }) => read(metrics).total('servers.<server>.wal.bytes'),
  snapshot_seconds: ({ metrics, isOfFailures }) => {
    const ages = read(metrics).all('servers.<server>.xmin_horizon.age.max');
    return (isOfFailures ? null : highestOf(ages)) ?? Infinity;
  },
  table_locks: ({ scenario: { faults, workload } }) =>
    faults.length +
    [...workload.transactions.values()].filter(
      (spec) => spec.kind === 'script' && MAY_LOCK.test(spec.script),
    ).length,
  sessions: ({ scenario }) =>
    scenario.workload.clients.values().reduce((sum, { count }) => sum + count, 0),
  client_options: ({ scenario }) =>
    [...scenario.workload.clients.values()].filter(
      ({ settings, connect }) => settings && connect.kind !== 'server',
    ).length,
  connection_rate: (witness) => (hasFailures(witness) ? Infinity : connectionRateOf(witness)),
};

/** All sessions may connect in the same second, and some connect again after each transaction. */
function connectionRateOf({ scenario, metrics }: Witness): number {
  let rate = 0;
  for (const group of scenario.workload.clients.values()) {
    const own = read(metrics, `clients.${group.name}`);
    if (own.exceeds('errors') || own.exceeds('retries')) return Infinity;
    const isLasting = group.connection === 'session' && !group.transactionsPerConnection;
    rate += group.count + (isLasting ? 0 : PEAK_TO_MEAN * own.amount('throughput.tps'));
  }
  return rate;
}

/**
 * Raises a gap's factor by the queueing that its work would add at the busiest resource, as in an
 * M/M/1 queue. If that resource could be full, no factor bounds the error. `perStatement` is the
 * sum of the seconds that all gaps add to a statement.
 */
function withQueueing({ factor, ...gap }: Gap, perStatement: number, witness: Witness): Gap {
  if (factor === undefined) return gap;
  if (gap.kind === 'cost') return { ...gap, factor };
  const busy = busiestResource(witness.metrics)?.utilization ?? 0;
  const { secondsPerStatement: own } = gap;
  const total = own ? 1 + ((factor - 1) * perStatement) / own : factor;
  const added = own ? perStatement * statementRateOf(witness) : Infinity;
  const busier = Math.min(busy * total, busy + added);
  return busier < 1 ? { ...gap, factor: (total * (1 - busy)) / (1 - busier) } : gap;
}

/**
 * A factor bounds times and work, but not failed requests. Those appear, in any number, only if the
 * slowest request could reach a timeout. Otherwise clients with a rate also keep their throughput.
 */
function withFailures(gap: Gap, { scenario, metrics }: Witness): Gap[] {
  const { factor, ...unbounded } = gap;
  const slowest = read(metrics).value('latency.max');
  if (factor === undefined || slowest === null || !gap.concerns.includes('latency')) return [gap];
  const timeout = shortestTimeoutOf(scenario);
  const open: Concern[] = [];
  if (slowest * factor >= timeout) open.push('errors');
  if (slowest * factor >= Math.min(timeout, STALL_SECONDS)) open.push('availability');
  const isPaced = scenario.workload.clients.values().every(({ rate }) => rate !== null);
  const settled: Concern[] = ['availability', ...open];
  if (isPaced && open.length === 0) settled.push('throughput');
  const bounded = { ...gap, concerns: gap.concerns.filter((each) => !settled.includes(each)) };
  return open.length === 0 ? [bounded] : [bounded, { ...unbounded, concerns: open }];
}

/** Returns the seconds after which a client or a server may first give up a request. */
function shortestTimeoutOf({ workload, servers, pgbouncer }: Scenario): number {
  const groups = [...workload.clients.values()];
  // A script's own timeout is not known here, and any delay can exceed a limit on open requests.
  const setsOwn = workload.transactions
    .values()
    .some((spec) => spec.kind === 'script' && SETS_TIMEOUT.test(spec.script));
  if (setsOwn || groups.some(({ limits }) => Number.isFinite(limits?.inFlight))) return 0;
  const timeouts = [
    ...groups.flatMap(({ queryTimeout, socketTimeout, limits, settings, pool }) => [
      ...[queryTimeout, socketTimeout, limits?.deadline, limits?.queueWait],
      ...[settings?.statementTimeout, settings?.lockTimeout, pool?.connectionTimeout],
    ]),
    ...servers
      .values()
      .flatMap(({ settings }) => [
        settings.statement_timeout,
        settings.lock_timeout,
        settings.transaction_timeout,
      ]),
    ...pgbouncer
      .values()
      .flatMap(({ model }) => [model.waitTimeout, model.queryTimeout, model.transactionTimeout]),
  ];
  return Math.min(...timeouts.map((each) => toSeconds(each || Infinity)));
}

/** Returns the most statements per second that one core or one session can have run. */
function statementRateOf({ scenario, metrics }: Witness): number {
  const scripts = readScripts(scenario);
  const lengthOf = (transaction: string): number => {
    const spec = scenario.workload.transactions.get(transaction);
    if (spec?.kind === 'builtin') return BUILTIN_STATEMENTS[spec.builtin];
    const parsed = scripts.get(transaction);
    if (!parsed?.ok) return Infinity;
    const { commands } = parsed.program;
    const hasLoop = commands.some((each, at) => each.kind === 'jump' && each.to <= at);
    return hasLoop ? Infinity : commands.filter(({ kind }) => kind === 'statement').length;
  };
  const groups = [...scenario.workload.clients.values()];
  const rates = groups.map(({ name, run }) => {
    const rate = read(metrics, `clients.${name}`).amount('throughput.tps');
    return rate && rate * Math.max(...run.map(({ transaction }) => lengthOf(transaction)));
  });
  const cores = Math.min(...scenario.servers.keys().map((name) => machineOf(scenario, name).cores));
  const total = rates.reduce((sum, rate) => sum + rate, 0);
  return Math.max(total / cores, ...rates.map((rate, i) => rate / groups[i]!.count));
}
