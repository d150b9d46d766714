/**
 * Finds anomalies in a history: dependency cycles (`cycles.ts`), aborted and intermediate reads,
 * lost updates and stale reads. It follows Adya's definitions and Elle's rules for lists (see
 * `dependencies.ts`).
 */
import type { RowId } from '../../postgres/locking/row-locks.ts';
import { CYCLE_KINDS, findEntanglements } from './cycles.ts';
import { Dependencies, type ListedRow } from './dependencies.ts';
import type { Operation } from './history.ts';
import { longForks } from './long-forks.ts';
import { readsOutOfTime } from './staleness.ts';

/**
 * The cycle kinds, plus:
 * - `long fork`: two readers saw two rows change in opposite orders;
 * - `G1a`: a read of a rolled-back write;
 * - `G1b`: a read of a write that the same transaction later overwrote;
 * - `incompatible order`: two lists of a row, neither a prefix of the other (split brain);
 * - `lost update`: two transactions read the same version and both changed the row;
 * - `own write unseen`: a process misses its own acknowledged write;
 * - `went back`: a process reads an older version than it read before;
 * - `stale read`: a read misses a write acknowledged before the read began.
 */
export const ANOMALY_KINDS = [
  ...CYCLE_KINDS,
  'long fork',
  'G1a',
  'G1b',
  'incompatible order',
  'lost update',
  'own write unseen',
  'went back',
  'stale read',
] as const;
export type AnomalyKind = (typeof ANOMALY_KINDS)[number];

type Rows = ReadonlyMap<RowId, ListedRow>;

export interface Anomaly {
  readonly kind: AnomalyKind;
  /** The operations involved: the whole component for a cycle, otherwise the reader first. */
  readonly operations: readonly Operation[];
  /** The row involved (the first, if there are two); null for a cycle. */
  readonly row: RowId | null;
}

/** All anomalies in a history. Each strongly connected component reports its worst cycle. */
export function anomaliesIn(operations: readonly Operation[]): Anomaly[] {
  const { successors, rows } = new Dependencies(operations);
  const cycles = findEntanglements(successors).map(({ kind, operations: numbers }): Anomaly => {
    return { kind, operations: numbers.map((number) => operations[number]!), row: null };
  });
  const forked = [...rows].filter(([, { isForked }]) => isForked);
  return [
    ...cycles,
    ...longForks(operations).map(({ readers, rows: [row] }): Anomaly => {
      return { kind: 'long fork', operations: readers, row };
    }),
    ...unsettledReads(operations, rows),
    ...forked.map(([row]): Anomaly => ({ kind: 'incompatible order', operations: [], row })),
    ...lostUpdates(operations),
    ...readsOutOfTime(operations, rows),
  ];
}

/** Finds aborted reads (G1a) and intermediate reads (G1b). */
function unsettledReads(operations: readonly Operation[], rows: Rows): Anomaly[] {
  const found: Anomaly[] = [];
  const report = (kind: AnomalyKind, row: RowId, writer: Operation, value: number) => {
    for (const reader of rows.get(row)?.readers.get(value) ?? []) {
      const operation = operations[reader]!;
      if (operation !== writer) found.push({ kind, operations: [operation, writer], row });
    }
  };
  for (const writer of operations) {
    const last = new Map<RowId, number>();
    for (const step of writer.steps) {
      if (step.kind !== 'append') continue;
      const { row, value } = step;
      if (writer.outcome === 'fail') report('G1a', row, writer, value);
      const before = last.get(row);
      if (before !== undefined) report('G1b', row, writer, before);
      last.set(row, value);
    }
  }
  return found;
}

function lostUpdates(operations: readonly Operation[]): Anomaly[] {
  const updates = new Map<string, Operation[]>();
  for (const operation of operations) {
    if (operation.outcome !== 'ok') continue;
    const seen = new Map<RowId, string>();
    for (const step of operation.steps) {
      if (step.kind === 'read') {
        if (!seen.has(step.row)) seen.set(step.row, `${step.row} ${step.newest}`);
        continue;
      }
      const basis = seen.get(step.row);
      if (basis !== undefined && !updates.get(basis)?.includes(operation)) {
        updates.set(basis, [...(updates.get(basis) ?? []), operation]);
      }
      if (basis === undefined) seen.set(step.row, `${step.row} own ${step.value}`);
    }
  }
  return [...updates].flatMap(([basis, operations]): Anomaly[] => {
    const row = Number(basis.split(' ')[0]);
    return operations.length > 1 ? [{ kind: 'lost update', operations, row }] : [];
  });
}
