import type { SeriesPoints } from '../../measure/series/series.ts';

/** Sparklines use eight block heights, and a dot where there is no sample. */
const BLOCKS = '▁▂▃▄▅▆▇█';

/** Renders a series as `columns` characters, scaled from 0 to `top`. */
export function sparkline(points: SeriesPoints, columns: number, top: number): string {
  return resample(points.v, columns)
    .map((value) => (value === null ? '·' : block(value, top)))
    .join('');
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
  if (value <= 0 || top <= 0) return ' ';
  const level = Math.ceil((value / top) * BLOCKS.length) - 1;
  return BLOCKS[Math.min(BLOCKS.length - 1, level)]!;
}

/** Resamples to one value per column, taking the minimum so that short outages stay visible. */
function resample(values: readonly (number | null)[], columns: number): (number | null)[] {
  const result: (number | null)[] = [];
  for (let column = 0; column < columns; column++) {
    const from = Math.floor((column * values.length) / columns);
    const to = Math.max(from + 1, Math.floor(((column + 1) * values.length) / columns));
    let least: number | null = null;
    for (const value of values.slice(from, to)) {
      if (value !== null && (least === null || value < least)) least = value;
    }
    result.push(least);
  }
  return result;
}
