/** Simulates the points at fixed rates, and stores the range that each run states. */
import { fileURLToPath } from 'node:url';
import { rounded, significant } from '../../../src/kernel/format.ts';
import { read } from '../../../src/measure/reading.ts';
import { readRecord, writeRecord } from '../twin/records.ts';
import { applicationPoints } from './applications.ts';
import type { RatePoint, Stated } from './point.ts';
import { PUBLISHED_POINTS } from './published.ts';

const RECORD = fileURLToPath(new URL('simulated.json', import.meta.url));

export type Scored = RatePoint & Stated;

export const RATE_POINTS: readonly RatePoint[] = [...PUBLISHED_POINTS, ...applicationPoints()];

/** Simulates a point, and returns the range that its result states. */
export async function statedFor({ name, metric, simulate }: RatePoint): Promise<Stated> {
  // A result has the range of each latency that `slo` names.
  const { ranges, metrics } = await simulate([`slo=[${metric} < 1h]`]);
  const figure = ranges?.figures.find((each) => each.metric === metric);
  if (!figure || figure.low === null) throw new Error(`${name} has no range of ${metric}`);

  const ms = (seconds: number): number => significant(1000 * seconds, 3);
  return {
    ms: ms(figure.value),
    lowMs: ms(figure.low),
    highMs: figure.high && ms(figure.high),
    cpu: rounded(read(metrics).amount('servers.pg1.cpu.utilization'), 2),
  };
}

/** Simulates the points of these sources, and keeps the records of the others. */
export async function recordSources(sources: readonly string[]): Promise<void> {
  const old = readRecord<Record<string, Stated>>(RECORD);
  const records: Record<string, Stated | undefined> = {};
  for (const point of RATE_POINTS) {
    const { name, source } = point;
    records[name] = sources.includes(source) ? await statedFor(point) : old?.[name];
  }
  writeRecord(RECORD, records);
}

/** Returns the points that have a record. */
export function scoredPoints(): Scored[] {
  const records = readRecord<Record<string, Stated>>(RECORD);
  return RATE_POINTS.flatMap((point) => {
    const stated = records?.[point.name];
    return stated ? [{ ...point, ...stated }] : [];
  });
}
