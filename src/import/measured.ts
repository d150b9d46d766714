/** Writes the counters of pg_stat_statements as the scenario's `measured` section. */
import { rounded, significant } from '../kernel/format.ts';
import { tableValues } from '../measure/tables/activity.ts';
import type { Measurements } from '../scenario/measured-model.ts';
import { measurementsOf } from '../scenario/resolve/measured.ts';
import { measured as measuredSchema } from '../scenario/schema/measured.ts';
import { writeRoughDuration, writeShare } from '../scenario/units.ts';
import { skipBlank } from '../sql/parse/psql-scan.ts';
import { LEAST_RATE } from '../studies/baseline/load.ts';
import type { DraftMap } from './draft.ts';
import type { Activity, StatementCounters } from './workload.ts';

/** The counters of one server. */
export interface ServerCounters {
  /** The standby's name; null for the primary. */
  readonly server: string | null;
  readonly seconds: number;
  /** The statements of the scenario, by name. */
  readonly named: ReadonlyMap<string, StatementCounters>;
  /** Everything that ran in the database, including those. */
  readonly all: readonly StatementCounters[];
  readonly otherDatabases: readonly StatementCounters[];
  /** The period's transactions, and how often they failed or waited. */
  readonly activity?: Pick<Activity, 'transactions' | 'conflicts' | 'writing' | 'tables'>;
}

const DIGITS = 4;
/** The mean of fewer calls is too uncertain to judge by. */
const LEAST_HELD_OUT = 20;
/** A smaller share of other databases is not worth a key. */
const LEAST_SHARE = 0.001;
/** The commands around the statements of a transaction. They have no measurements of their own. */
const CONTROL =
  /^(?:BEGIN|START|COMMIT|END|ROLLBACK|ABORT|SAVEPOINT|RELEASE|SET|RESET|DISCARD|DEALLOCATE)\b/i;

/** Returns `other_databases`, `totals`, `statements` and `tables`. */
export function measuredValues(servers: readonly ServerCounters[]): DraftMap {
  const perSecond = (of: (each: StatementCounters) => number | null) => {
    const all = servers.flatMap((own) =>
      wholeOf(own).map((each) => [of(each), own.seconds] as const),
    );
    const known = all.filter(([value]) => value !== null);
    return known.length > 0 ? known.reduce((sum, [value, time]) => sum + value! / time, 0) : null;
  };
  const control = new Set(
    servers.flatMap(wholeOf).filter(({ query }) => CONTROL.test(query.slice(skipBlank(query, 0)))),
  );
  const ofControl = (figure: 'calls' | 'time') =>
    perSecond((each) => (control.has(each) ? each[figure] : null));
  const time = perSecond((each) => each.time);
  const primary = servers.find(({ server }) => server === null) ?? servers[0]!;
  const others = timeOf(primary.otherDatabases) / (timeOf(wholeOf(primary)) || 1);
  const writing = primary.activity?.writing;
  const totals = present({
    calls: rate(perSecond(({ calls }) => calls)!),
    control_calls: amount(ofControl('calls') ?? 0),
    execution_time: duration(time),
    control_time: duration(ofControl('time')),
    planning_time: duration(perSecond((each) => each.planTime)),
    rows: amount(perSecond((each) => each.rows)),
    buffers: amount(perSecond((each) => each.buffers)),
    wal_bytes: amount(perSecond((each) => each.walBytes)),
    writing_commits: amount(writing ? writing.transactions / primary.seconds : null),
    ...conflictValues(primary),
  });
  const statements = servers.flatMap((own) =>
    [...own.named].map(([name, counters]) => [name, statementValues(counters, own)]),
  );
  return {
    ...(others >= LEAST_SHARE && { other_databases: writeShare(others) }),
    totals,
    statements: Object.fromEntries(statements),
    ...(primary.activity?.tables && { tables: tableValues(primary.activity.tables) }),
  };
}

/** Returns `held_out`. A rare statement needs all of its calls for the fit, so it has no entry. */
export function heldOutValues(servers: readonly ServerCounters[]): DraftMap {
  const entries = servers.flatMap((own) =>
    [...own.named].flatMap(([name, { calls, heldOut }]) => {
      if (!heldOut || heldOut.calls < LEAST_HELD_OUT || heldOut.calls > calls / 2) return [];
      const values = statementValues(heldOut, own);
      return [
        [name, present({ ...values, min_time: null, planning_time: null, planned_share: null })],
      ];
    }),
  );
  return entries.length > 0 ? { held_out: Object.fromEntries(entries) } : {};
}

/** Reads a `measured` section whose statements may have their text in place of a name. */
export function measurementsIn({ statements, ...totals }: DraftMap): Measurements {
  const entries = Object.entries(statements as object);
  const numbered = Object.fromEntries(entries.map(([, own], i) => [`s${i}`, own]));
  const read = measurementsOf(measuredSchema.parse({ ...totals, statements: numbered }));
  return {
    ...read,
    statements: new Map(entries.map(([key], i) => [key, read.statements.get(`s${i}`)!])),
  };
}

function conflictValues({ activity, seconds }: ServerCounters): DraftMap {
  if (!activity?.conflicts) return {};
  const { transactions } = activity;
  const { rollbacks, deadlocks, lockWaiters } = activity.conflicts;
  return {
    failed_share: rollbacks === null || !transactions ? null : share(rollbacks / transactions),
    deadlocks: amount(deadlocks && deadlocks / seconds),
    lock_waiters: amount(lockWaiters),
  };
}

function timeOf(statements: readonly StatementCounters[]): number {
  return statements.reduce((sum, { time }) => sum + (time ?? 0), 0);
}

function wholeOf({ all, otherDatabases }: ServerCounters): readonly StatementCounters[] {
  return [...all, ...otherDatabases];
}

function statementValues(own: StatementCounters, counters: ServerCounters): DraftMap {
  const { server, seconds, all } = counters;
  const { calls, buffers, reads, plans, planTime } = own;
  const mean = (total: number | null) => (total === null ? null : total / calls);
  // A statement without plans was prepared before the period, if the server counts plans at all.
  const arePlansCounted = all.some((each) => typeof each.plans === 'number');
  return present({
    server,
    calls: rate(calls / seconds),
    rows: amount(mean(own.rows)),
    execution_time: duration(mean(own.time)),
    min_time: duration(own.minTime),
    io_time: duration(mean(own.ioTime)),
    planning_time: duration(plans && planTime ? planTime / Math.min(plans, calls) : null),
    planned_share: arePlansCounted ? share((plans ?? 0) / calls) : null,
    buffers_hit: amount(mean(buffers && buffers - (reads ?? 0))),
    buffers_read: amount(mean(reads)),
    wal_bytes: amount(mean(own.walBytes)),
    wal_records: amount(mean(own.walRecords || null)),
    full_page_images: own.walBytes === 0 ? null : amount(mean(own.fullPageImages)),
  });
}

function present(values: DraftMap): DraftMap {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== null));
}

function rate(perSecond: number): string {
  return `${perSecond && significant(Math.min(Math.max(LEAST_RATE, perSecond), 1e7), DIGITS)}/s`;
}

function share(fraction: number): string {
  return writeShare(Math.min(1, Math.max(0, rounded(fraction, 5))));
}

function duration(milliseconds: number | null): string | null {
  return milliseconds === null ? null : writeRoughDuration(Math.max(0, milliseconds) / 1000);
}

function amount(value: number | null): number | null {
  return value === null ? null : significant(Math.max(0, value), DIGITS);
}
