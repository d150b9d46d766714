/** Finds the designs whose figures are closer than the model can tell apart. */
import { significant } from '../kernel/format.ts';
import { PUBLISHED_ERRORS } from './published-errors.ts';
import type { Change } from './regimes.ts';
import type { RangeBasis, RunResult } from './result.ts';
import { areSessionsBusy } from './utilization/limit.ts';

/** A design with the figure by which it is compared. */
export interface Design {
  readonly name: string;
  readonly value: number;
  readonly basis: Pick<RangeBasis, 'regime' | 'hardware' | 'isMeasured'>;
}

/** Two designs whose order in `figure` may be the reverse on real servers. */
export interface CloseCall {
  readonly designs: readonly [string, string];
  readonly figure: 'throughput' | 'capacity' | 'cpu' | 'p99';
  readonly change: Change;
  /** The larger figure divided by the smaller one. */
  readonly factor: number;
  /** The factor from which the order is reliable; null if no measurement gives it. */
  readonly margin: number | null;
}

/** Returns the close call between two designs; null if the model can tell them apart. */
export function closeCall(figure: CloseCall['figure'], a: Design, b: Design): CloseCall | null {
  if (!(a.value > 0 && b.value > 0)) return null;
  const change = changeOf(a.basis, b.basis);
  const margins = [a, b].map(({ basis }) =>
    basis.isMeasured ? PUBLISHED_ERRORS.margins[basis.regime][change] : null,
  );
  if (figure === 'p99') margins.push(PUBLISHED_ERRORS.tailMargin);
  const margin = margins.includes(null) ? null : Math.max(...(margins as number[]));
  const factor = Math.max(a.value / b.value, b.value / a.value);
  // Without a measurement, only a gap beyond every measured margin is taken to be real.
  if (factor >= (margin ?? widestMargin())) return null;
  return { designs: [a.name, b.name], figure, change, factor: significant(factor, 4), margin };
}

/** Compares each design with the first one and with the best one. */
export function closeCallsAmong(
  figure: CloseCall['figure'],
  designs: readonly Design[],
): CloseCall[] {
  const sign = figure === 'cpu' || figure === 'p99' ? 1 : -1;
  const [first] = designs;
  const [best] = [...designs].sort((a, b) => sign * (a.value - b.value));
  const others = designs.slice(1);
  const rivals = best === first ? [] : others.filter((each) => each !== best);
  return [
    ...others.flatMap((each) => closeCall(figure, first!, each) ?? []),
    ...rivals.flatMap((each) => closeCall(figure, best!, each) ?? []),
  ];
}

/**
 * Compares the variants of `runs` that have ranges, by their means over the seeds. Variants that
 * keep up with their clients are compared by CPU utilization and p99 instead of throughput.
 */
export function closeCallsOfRuns(runs: readonly RunResult[]): CloseCall[] {
  const designsBy = (isCompared: (metric: string, server: string) => boolean): Design[] => {
    const found = new Map<string, { basis: RangeBasis; values: number[] }>();
    for (const { variant, ranges } of runs) {
      const figure = ranges?.figures.find(({ metric }) => isCompared(metric, ranges.server));
      if (!figure) continue;
      if (!found.has(variant)) found.set(variant, { basis: ranges!, values: [] });
      found.get(variant)!.values.push(figure.value);
    }
    return [...found].map(([name, { basis, values }]) => {
      return { name, basis, value: values.reduce((sum, each) => sum + each) / values.length };
    });
  };
  const throughputs = designsBy((metric) => metric === 'throughput.tps');
  const paced = new Set(
    runs.filter(({ metrics }) => !areSessionsBusy(metrics)).map(({ variant }) => variant),
  );
  const cpus = designsBy((metric, server) => metric === `servers.${server}.cpu.utilization`);
  const tails = designsBy((metric) => metric === 'latency.p99');
  return [
    ...closeCallsAmong(
      'throughput',
      throughputs.filter(({ name }) => !paced.has(name)),
    ),
    ...closeCallsAmong(
      'cpu',
      cpus.filter(({ name }) => paced.has(name)),
    ),
    ...closeCallsAmong(
      'p99',
      tails.filter(({ name }) => paced.has(name)),
    ),
  ];
}

function changeOf(a: Design['basis'], b: Design['basis']): Change {
  if (a.regime !== b.regime) return 'regime';
  return a.hardware === b.hardware ? 'setting' : 'hardware';
}

function widestMargin(): number {
  const all = Object.values(PUBLISHED_ERRORS.margins).flatMap((each) => Object.values(each));
  const known = all.filter((margin) => margin !== null);
  return known.length > 0 ? Math.max(...known) : Number.POSITIVE_INFINITY;
}
