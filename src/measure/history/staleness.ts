import type { Nanoseconds } from '../../kernel/time.ts';
import type { RowId } from '../../postgres/locking/row-locks.ts';
import type { Anomaly, AnomalyKind } from './anomalies.ts';
import type { ListedRow } from './dependencies.ts';
import type { Operation } from './history.ts';

/** Finds reads that miss an earlier acknowledged write, or a version their process had seen. */
export function readsOutOfTime(
  operations: readonly Operation[],
  rows: ReadonlyMap<RowId, ListedRow>,
): Anomaly[] {
  const acknowledged = new Map(
    [...rows].map(([id, row]) => [id, acknowledgements(row, operations)]),
  );
  const known = new Map<string, Knowledge>();
  const found: Anomaly[] = [];
  const inOrder = [...operations].sort((a, b) => a.invokedAt - b.invokedAt);
  for (const operation of inOrder) {
    if (operation.outcome !== 'ok') continue;
    for (const step of operation.steps) {
      const row = rows.get(step.row)!;
      const key = `${operation.process} ${step.row}`;
      const own = known.get(key) ?? { seen: 0, written: 0 };
      known.set(key, own);
      if (step.kind === 'append') {
        own.written = own.seen = row.placeOf(step.value) + 1;
        continue;
      }
      const { length } = step;
      const isStale = acknowledged.get(step.row)![length]! < operation.invokedAt;
      const kind = kindOf(length, own, isStale);
      if (kind !== null) found.push({ kind, operations: [operation], row: step.row });
      own.seen = Math.max(own.seen, length);
    }
  }
  return found;
}

/** How many versions of a row a process has seen, and how many up to its own last write. */
interface Knowledge {
  seen: number;
  written: number;
}

function kindOf(length: number, own: Knowledge, isStale: boolean): AnomalyKind | null {
  if (length < own.written) return 'own write unseen';
  if (length < own.seen) return 'went back';
  return isStale ? 'stale read' : null;
}

/**
 * For each list length, the earliest acknowledgement of a write missing from a list that long.
 * Writes that were never read count as the last.
 */
function acknowledgements(row: ListedRow, operations: readonly Operation[]): Nanoseconds[] {
  const earliest = new Array<Nanoseconds>(row.longest.length + 2).fill(Number.POSITIVE_INFINITY);
  for (const [value, writer] of row.writers) {
    const { outcome, endedAt } = operations[writer]!;
    const place = row.placeOf(value);
    if (outcome === 'ok') earliest[place] = Math.min(earliest[place]!, endedAt);
  }
  for (let place = row.longest.length; place >= 0; place--) {
    earliest[place] = Math.min(earliest[place]!, earliest[place + 1]!);
  }
  return earliest;
}
