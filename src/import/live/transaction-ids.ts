/**
 * Counts a period's writing transactions from the transaction IDs that the server assigned. Each
 * such transaction waits for a WAL flush, and for a synchronous standby if there is one.
 */
import type { Activity, StatementCounters } from '../workload.ts';
import type { Entry } from './period.ts';

type Entries = ReadonlyMap<string, Entry>;
type Counted = Activity['writing'];

/** A statement with fewer WAL records in a call only prunes pages or sets hint bits. */
const LEAST_RECORDS = 0.5;
/** Savepoints and other databases take IDs too, and may account for this share of them. */
const MOST_FOREIGN_SHARE = 0.02;
/** Fewer IDs say too little about a longer period. */
const LEAST_IDS = 30;
/** A probe stands for the period if this share of their writes are the same statements. */
const LEAST_OVERLAP = 0.75;
const SAVEPOINT = /^\s*SAVEPOINT\b/i;
/** Version 12 does not count WAL, so the text must show a write. */
const WRITE = /\b(?:INSERT|UPDATE|DELETE|MERGE)\b/i;

function isWriter({ query, calls, walRecords }: StatementCounters): boolean {
  return walRecords === null ? WRITE.test(query) : walRecords >= LEAST_RECORDS * calls;
}

/** The calls of the top-level statements that write, by the key of their entry. */
export function writingCalls(entries: Entries): Map<string, number> {
  const writers = [...entries].filter(
    ([, { isNested, counters }]) => !isNested && counters.calls > 0 && isWriter(counters),
  );
  return new Map(writers.map(([key, { counters }]) => [key, counters.calls]));
}

/** Returns undefined if some of the period's `ids` are not those of this database's transactions. */
export function writingInSample(period: Entries, ids: number): Counted {
  const foreign = [...writingCalls(period)].filter(([key]) => !period.get(key)!.isHere);
  const savepoints = [...period.values()].filter(({ counters }) => SAVEPOINT.test(counters.query));
  const others =
    sum(foreign.map(([, calls]) => calls)) + sum(savepoints.map(({ counters }) => counters.calls));
  return others > MOST_FOREIGN_SHARE * ids ? undefined : { transactions: ids, error: 0 };
}

/**
 * Scales the `ids` of a short `probe` to the calls of a whole `period`, because Postgres does not
 * record the next ID at a reset. Returns undefined if the probe had few writes, or other ones.
 */
export function writingSinceReset(period: Entries, probe: Entries, ids: number): Counted {
  const whole = writingCalls(period);
  const seen = [...whole.keys()].map((key) => probe.get(key)?.counters.calls ?? 0);
  const [all, allSeen] = [sum([...whole.values()]), sum(seen)];
  const overlap = sum([...whole.values()].map((n, at) => Math.min(n / all, seen[at]! / allSeen)));
  if (ids < LEAST_IDS || !(overlap >= LEAST_OVERLAP)) return undefined;
  const scaled = writingInSample(period, (ids * all) / allSeen);
  // The writes of one transaction vary by about half their mean.
  return scaled && { ...scaled, error: 0.5 / Math.sqrt(ids) };
}

function sum(values: readonly number[]): number {
  return values.reduce((total, each) => total + each, 0);
}
