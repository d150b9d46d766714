/**
 * The dependency graph of a history of list operations (Adya, Liskov and O'Neil, "Generalized
 * Isolation Level Definitions", 2000), inferred as in Elle (Kingsbury and Alvaro, 2020).
 *
 * A list shows the order of its appends, so the longest list read from a row gives its version
 * order. A version's writer comes after the previous version's writer (ww) and readers (rw), and
 * before its own readers (wr). Appends that were never read come after all that were.
 */
import type { RowId } from '../../postgres/locking/row-locks.ts';
import type { ListRead, Operation } from './history.ts';

/** Edge types as bit flags: write-write, write-read and read-write (anti-dependency). */
export const WW = 1;
export const WR = 2;
export const RW = 4;

/** Maps each successor's operation index to the bit mask of its edge types. */
export type Successors = Map<number, number>;

/** What a history shows about one row. Operations are identified by index. */
export class ListedRow {
  /** The longest list read; `places` maps each of its values to its index. */
  longest: readonly number[] = [];
  readonly places = new Map<number, number>();
  readonly writers = new Map<number, number>();
  /** Readers, keyed by the newest value they saw (0 for an empty list). */
  readonly readers = new Map<number, number[]>();
  private readonly lengths = new Map<number, number>();
  /** Two lists were read of which neither is a prefix of the other. */
  isForked = false;

  /** Records a read. Lists with the same length and last value are assumed to be equal. */
  read(list: ListRead, reader: number): void {
    const others = this.readers.get(list.newest) ?? [];
    if (others.length === 0) this.readers.set(list.newest, others);
    others.push(reader);
    if (this.lengths.get(list.newest) === list.length) return;
    this.lengths.set(list.newest, list.length);
    this.compare(list.values);
  }

  /** A value's index in the version order; values that were never read come last. */
  placeOf(value: number): number {
    return this.places.get(value) ?? this.longest.length;
  }

  before(value: number): number {
    return this.longest[this.placeOf(value) - 1] ?? 0;
  }

  private compare(values: readonly number[]): void {
    const isLonger = values.length > this.longest.length;
    const [shorter, longer] = isLonger ? [this.longest, values] : [values, this.longest];
    if (!shorter.every((value, place) => value === longer[place])) this.isForked = true;
    if (!isLonger) return;
    for (let place = this.isForked ? 0 : shorter.length; place < longer.length; place++) {
      this.places.set(longer[place]!, place);
    }
    this.longest = longer;
  }
}

export class Dependencies {
  /** By operation, in the order in which they were given. */
  readonly successors: readonly Successors[];
  readonly rows: ReadonlyMap<RowId, ListedRow>;

  constructor(operations: readonly Operation[]) {
    const rows = new Map<RowId, ListedRow>();
    this.rows = rows;
    this.successors = operations.map(() => new Map());
    operations.forEach((operation, number) => {
      if (operation.outcome !== 'fail') collect(rows, operation, number);
    });
    for (const row of rows.values()) this.relate(row);
  }

  private relate(row: ListedRow): void {
    for (const [value, writer] of row.writers) {
      const before = row.before(value);
      this.add(row.writers.get(before), writer, WW);
      for (const reader of row.readers.get(before) ?? []) this.add(reader, writer, RW);
      for (const reader of row.readers.get(value) ?? []) this.add(writer, reader, WR);
    }
  }

  private add(from: number | undefined, to: number, why: number): void {
    if (from === undefined || from === to) return;
    const successors = this.successors[from]!;
    successors.set(to, (successors.get(to) ?? 0) | why);
  }
}

/** Records an operation's appends, and its reads if it is known to have succeeded. */
function collect(rows: Map<RowId, ListedRow>, { outcome, steps }: Operation, number: number): void {
  for (const step of steps) {
    const row = rows.get(step.row) ?? new ListedRow();
    rows.set(step.row, row);
    if (step.kind === 'append') row.writers.set(step.value, number);
    else if (outcome === 'ok') row.read(step, number);
  }
}
