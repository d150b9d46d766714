import type { SeriesPoints } from '../../measure/series/series.ts';

/** Sparklines use eight block heights, and a dot where there is no sample. */
const BLOCKS = '▁▂▃▄▅▆▇█';

/**
 * Renders a series as `columns` characters, scaled from 0 to `top`. A column shows its mean and is
 * never blank, unless it has points that are `down`: then it shows the lowest of those, so that a
 * short outage stays visible.
 */
export function sparkline(
  { v }: SeriesPoints,
  columns: number,
  top: number,
  down: readonly boolean[] = [],
): string {
  return Array.from({ length: columns }, (_, column) => {
    const from = Math.floor((column * v.length) / columns);
    const to = Math.max(from + 1, Math.floor(((column + 1) * v.length) / columns));
    const values = v.slice(from, to).filter((value) => value !== null);
    if (values.length === 0) return '·';
    const lows = v.slice(from, to).flatMap((value, i) => (down[from + i] ? (value ?? []) : []));
    if (lows.includes(0)) return ' ';
    const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
    return block(Math.min(mean, ...lows), top);
  }).join('');
}

/** Returns the largest value of a series, or 0 if it is empty. */
export function peak(points: SeriesPoints): number {
  return points.v.reduce<number>(
    (most, value) => (value !== null && value > most ? value : most),
    0,
  );
}

/**
 * Returns a shared scale. `top` is the peak, capped at twice the highest 90th percentile so that a
 * short spike does not flatten the plot.
 */
export function scale(all: readonly SeriesPoints[]): { top: number; peak: number } {
  const highest = Math.max(0, ...all.map(peak));
  const usual = Math.max(0, ...all.map((points) => quantile(points, 0.9)));
  return { top: usual > 0 ? Math.min(highest, 2 * usual) : highest, peak: highest };
}

function quantile(points: SeriesPoints, p: number): number {
  const values = points.v.filter((value) => value !== null).sort((a, b) => a - b);
  return values[Math.floor(p * (values.length - 1))] ?? 0;
}

/** Renders a line with a marker under each of the given times. */
export function marks(
  instants: readonly number[],
  durationSeconds: number,
  columns: number,
): string {
  const line = Array.from({ length: columns }, () => ' ');
  for (const instant of instants) {
    const column = Math.floor((instant / durationSeconds) * columns);
    if (column >= 0 && column < columns) line[column] = '▲';
  }
  return line.join('').trimEnd();
}

function block(value: number, top: number): string {
  if (value <= 0 || top <= 0) return BLOCKS[0]!;
  const level = Math.ceil((value / top) * BLOCKS.length) - 1;
  return BLOCKS[Math.min(BLOCKS.length - 1, level)]!;
}
