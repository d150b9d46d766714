/** Compares a workload's predicted counts with the real ones. */
import type { Counts } from './records.ts';

/** A count of a statement matters if it is this share of the workload's, real or predicted. */
export const MATTERS = 0.05;
/** A count that matters is a miss if its error is larger than this. */
export const MISS = 0.3;
/** The error that each total of a workload should stay within. */
export const TARGETS = { buffers: 0.2, WAL: 0.2, network: 0.2, size: 0.2, CPU: 0.3 };

export type Total = keyof typeof TARGETS;
export const TOTALS = Object.keys(TARGETS) as Total[];

/** One figure of a statement, a table or a script. */
export interface Pair {
  readonly subject: string;
  readonly figure: Total | 'rows';
  readonly real: number;
  readonly predicted: number;
  /** The real calls of a statement, the weight of a script, or 1 for a table. */
  readonly weight: number;
}

export function errorOf({ real, predicted }: Pick<Pair, 'real' | 'predicted'>): number {
  return predicted === real ? 0 : predicted / real - 1;
}

export function isMiss(pair: Pair): boolean {
  return Math.abs(errorOf(pair)) > MISS;
}

/** Pairs every real figure with its prediction, which is 0 if the simulation lacks its subject. */
export function pairsOf(real: Counts, predicted: Counts): Pair[] {
  const column = (part: 'statements' | 'tables' | 'scripts', at: number, figure: Pair['figure']) =>
    Object.keys(real[part])
      .filter((subject) => predicted[part][subject]?.[at] !== null)
      .map((subject) => ({
        subject,
        figure,
        real: real[part][subject]![at]!,
        predicted: predicted[part][subject]?.[at] ?? 0,
        weight: part === 'tables' ? 1 : real[part][subject]![0],
      }));
  return [
    ...column('statements', 1, 'rows'),
    ...column('statements', 2, 'buffers'),
    ...column('statements', 3, 'WAL'),
    ...column('tables', 0, 'size'),
    ...column('scripts', 1, 'network'),
    ...column('scripts', 2, 'CPU'),
  ];
}

/** Returns the counts that matter. CPU time is no count, and is judged only in total. */
export function countsThatMatter(real: Counts, predicted: Counts): Pair[] {
  const pairs = pairsOf(real, predicted).filter(({ figure }) => figure !== 'CPU');
  const matters = (pair: Pair, side: Side): boolean =>
    (pair.weight * pair[side]) / sumOf(pairs, pair.figure, side) >= MATTERS;
  return pairs.filter((pair) => matters(pair, 'real') || matters(pair, 'predicted'));
}

/** Returns the signed error of each total. Both sides have the real calls of each statement. */
export function totalErrors(real: Counts, predicted: Counts): Record<Total, number> {
  const pairs = pairsOf(real, predicted);
  const total = (figure: Total, side: Side): number =>
    sumOf(pairs, figure, side) +
    (figure === 'WAL' ? real.transactions * otherWal({ real, predicted }[side]) : 0);
  const errors = TOTALS.map((figure) => [
    figure,
    errorOf({ real: total(figure, 'real'), predicted: total(figure, 'predicted') }),
  ]);
  return Object.fromEntries(errors);
}

/** Returns the WAL bytes per transaction that belong to no statement, as of commits and vacuums. */
export function otherWal({ walBytes, statements, transactions }: Counts): number {
  const own = Object.values(statements).reduce((sum, [calls, , , wal]) => sum + calls * wal, 0);
  return (walBytes - own) / transactions;
}

type Side = 'real' | 'predicted';

function sumOf(pairs: readonly Pair[], figure: Pair['figure'], side: Side): number {
  return pairs.reduce(
    (sum, each) => sum + (each.figure === figure ? each.weight * each[side] : 0),
    0,
  );
}
