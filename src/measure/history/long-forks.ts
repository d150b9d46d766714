import type { RowId } from '../../postgres/locking/row-locks.ts';
import type { Operation } from './history.ts';

/** A transaction that read two rows, and how many versions it saw of each. */
interface Sight {
  readonly reader: Operation;
  readonly first: number;
  readonly second: number;
}

/** Two readers that disagree about which of two rows changed first. */
export interface LongFork {
  readonly readers: readonly [Operation, Operation];
  readonly rows: readonly [RowId, RowId];
}

/**
 * Finds Long Fork anomalies (Adya's "missed effects" among readers; jepsen.tests.long-fork): one
 * reader sees a change to x but not one to y, and another sees the opposite. Each such reader is
 * reported once, paired with one reader that it disagrees with.
 */
export function longForks(operations: readonly Operation[]): LongFork[] {
  const pairs = new Map<string, Sight[]>();
  for (const operation of operations) {
    if (operation.outcome === 'ok') collectPairs(operation, pairs);
  }
  const found = new Map<Operation, LongFork>();
  for (const [pair, sights] of pairs) {
    const rows = pair.split(' ').map(Number) as [RowId, RowId];
    for (const [sight, other] of disagreements(sights)) {
      const { reader } = sight;
      if (!found.has(reader)) found.set(reader, { readers: [reader, other.reader], rows });
    }
  }
  return [...found.values()];
}

/** Records each pair of rows that an operation read and did not write. */
function collectPairs(reader: Operation, pairs: Map<string, Sight[]>): void {
  const lengths = new Map<RowId, number>();
  for (const step of reader.steps) {
    if (step.kind === 'read' && !lengths.has(step.row)) lengths.set(step.row, step.length);
  }
  for (const { kind, row } of reader.steps) if (kind === 'append') lengths.delete(row);
  const rows = [...lengths.keys()].sort((a, b) => a - b);
  rows.forEach((x, place) => {
    for (const y of rows.slice(place + 1)) {
      const sights = pairs.get(`${x} ${y}`) ?? [];
      pairs.set(`${x} ${y}`, sights);
      sights.push({ reader, first: lengths.get(x)!, second: lengths.get(y)! });
    }
  });
}

/** Pairs each reader with one that saw more versions of one row and fewer of the other. */
function disagreements(sights: readonly Sight[]): [Sight, Sight][] {
  const sorted = [...sights].sort((a, b) => a.first - b.first);
  return [...withEarlier(sorted, 1), ...withEarlier(sorted.reverse(), -1)];
}

/**
 * Pairs each reader with an earlier one in `sorted` that saw fewer versions of the first row and
 * more of the second. A `sign` of -1 reverses both comparisons.
 */
function withEarlier(sorted: readonly Sight[], sign: 1 | -1): [Sight, Sight][] {
  const found: [Sight, Sight][] = [];
  let most: Sight | null = null;
  let candidate: Sight | null = null;
  for (const sight of sorted) {
    if (candidate !== null && candidate.first !== sight.first) {
      if (most === null || sign * candidate.second > sign * most.second) most = candidate;
      candidate = null;
    }
    if (most !== null && sign * most.second > sign * sight.second) found.push([sight, most]);
    if (candidate === null || sign * sight.second > sign * candidate.second) candidate = sight;
  }
  return found;
}
