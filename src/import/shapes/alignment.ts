/** Merges sequences of statements and loops into a short one that contains each of them. */
import type { Step } from './examples.ts';
import type { Loop, Run } from './loops.ts';

/** A place in the merged sequence, and the steps that each sequence has there. */
interface Column<Key> {
  readonly symbol: string | Loop;
  readonly seen: Map<Key, readonly Step[]>;
}

type Sequence<Key> = readonly [Key, readonly Run[]];

/** Alternatives stand side by side in the result, each with the statements that depend on it. */
export function align<Key>(sequences: readonly Sequence<Key>[]): Column<Key>[] {
  const groups = alike(sequences);
  const symbols = groups.map(([first]) => first![1].map(symbolOf));
  const place = (paths: readonly Column<Key>[][]) => {
    for (const [at, path] of paths.entries()) {
      for (const [key, runs] of groups[at]!) {
        for (const [i, { steps }] of runs.entries()) path[i]!.seen.set(key, steps);
      }
    }
    return inOrder(paths);
  };
  // One column for the n-th occurrence of a symbol does not always agree with every order.
  return place(byOccurrence(symbols)) ?? place(bySubsequence(symbols))!;
}

export function isWithin<Key>(keys: Iterable<Key>, all: { has(key: Key): boolean }): boolean {
  for (const key of keys) if (!all.has(key)) return false;
  return true;
}

function symbolOf({ loop, steps }: Run): string | Loop {
  return loop ?? steps[0]!.sql;
}

/** Groups the sequences that have the same symbols, the most frequent first. */
function alike<Key>(sequences: readonly Sequence<Key>[]): Sequence<Key>[][] {
  const numbers = new Map<string | Loop, number>();
  const numberOf = (run: Run) =>
    numbers.get(symbolOf(run)) ?? numbers.set(symbolOf(run), numbers.size).size - 1;
  const groups = Map.groupBy(sequences, (sequence) => sequence[1].map(numberOf).join());
  return [...groups.values()].sort((a, b) => b.length - a.length);
}

function byOccurrence<Key>(sequences: readonly (string | Loop)[][]): Column<Key>[][] {
  const columns = new Map<string | Loop, Column<Key>[]>();
  return sequences.map((symbols) => {
    const counts = new Map<string | Loop, number>();
    return symbols.map((symbol) => {
      const [own, at] = [columns.get(symbol) ?? [], counts.get(symbol) ?? 0];
      own[at] ??= { symbol, seen: new Map() };
      columns.set(symbol, own);
      counts.set(symbol, at + 1);
      return own[at];
    });
  });
}

function bySubsequence<Key>(sequences: readonly (string | Loop)[][]): Column<Key>[][] {
  let columns: Column<Key>[] = [];
  return sequences.map((symbols) => {
    const { merged, own } = merge(columns, symbols);
    columns = merged;
    return own;
  });
}

/** Adds columns for the symbols outside of a longest common subsequence. `own` has one for each. */
function merge<Key>(columns: readonly Column<Key>[], symbols: readonly (string | Loop)[]) {
  const width = symbols.length + 1;
  const common = new Uint16Array((columns.length + 1) * width);
  for (let i = columns.length - 1; i >= 0; i--) {
    for (let j = symbols.length - 1; j >= 0; j--) {
      const at = i * width + j;
      const isSame = columns[i]!.symbol === symbols[j];
      common[at] = isSame
        ? common[at + width + 1]! + 1
        : Math.max(common[at + width]!, common[at + 1]!);
    }
  }
  const [merged, own]: [Column<Key>[], Column<Key>[]] = [[], []];
  for (let i = 0; i < columns.length || own.length < symbols.length;) {
    const [column, symbol, at] = [columns[i], symbols[own.length], i * width + own.length];
    const isSame = column?.symbol === symbol;
    const isOld = column !== undefined && (isSame || common[at + width] === common[at]);
    merged.push(isOld ? column : { symbol: symbol!, seen: new Map() });
    if (isOld) i++;
    if (isSame || !isOld) own.push(merged.at(-1)!);
  }
  return { merged, own };
}

/** Sorts the columns topologically. Returns null if the paths disagree about their order. */
function inOrder<Key>(paths: readonly Column<Key>[][]): Column<Key>[] | null {
  const facts = new Map<Column<Key>, { before: Set<Column<Key>>; sum: number; count: number }>();
  for (const path of paths) {
    for (const [at, column] of path.entries()) {
      const own = facts.get(column) ?? { before: new Set(), sum: 0, count: 0 };
      if (at > 0) own.before.add(path[at - 1]!);
      facts.set(column, { before: own.before, sum: own.sum + at, count: own.count + 1 });
    }
  }
  const meanIndex = (column: Column<Key>) => facts.get(column)!.sum / facts.get(column)!.count;
  const left = new Set([...facts.keys()].sort((a, b) => meanIndex(a) - meanIndex(b)));
  const done = new Set<Column<Key>>();
  /** The columns that have started a branch which may go on, the innermost last. */
  const open: Column<Key>[] = [];
  while (left.size > 0) {
    const ready = [...left].filter((column) => isWithin(facts.get(column)!.before, done));
    if (ready.length === 0) return null;
    const continues = ({ seen }: Column<Key>) => isWithin(seen.keys(), open.at(-1)!.seen);
    while (open.length > 0 && !ready.some(continues)) open.pop();
    const next = open.length > 0 ? ready.find(continues)! : ready[0]!;
    open.push(next);
    done.add(next);
    left.delete(next);
  }
  return [...done];
}
