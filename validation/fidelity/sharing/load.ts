/** The loads under which sessions share one core, and the form of their stored measurement. */
import { existsSync, readFileSync } from 'node:fs';

export const ROWS = 50_000;
export const REGIONS = 20;
export const SCHEMA = 'CREATE TABLE sales (id bigint PRIMARY KEY, region int, total numeric);';
export const SHORT = `\\set id random(1, ${ROWS})\nSELECT total FROM sales WHERE id = :id;`;
export const SCAN = 'SELECT region, sum(total) FROM sales GROUP BY region;';

/** The number of sessions that repeat each statement without a pause. */
export interface Sessions {
  readonly short: number;
  readonly scan: number;
}

export const LOADS: readonly Sessions[] = [
  ...[1, 4, 16, 32, 64].map((short) => ({ short, scan: 0 })),
  ...[1, 4, 16, 32, 64].map((scan) => ({ short: 0, scan })),
  ...[1, 4, 16, 32].map((half) => ({ short: half, scan: half })),
];

/** The figures of the sessions that run one statement. CPU time and switches are per query. */
export interface Usage {
  readonly perSecond: number;
  readonly cpuMicroseconds: number;
  readonly switches: number;
}

export interface Point {
  readonly sessions: Sessions;
  readonly short: Usage | null;
  readonly scan: Usage | null;
  /** The shares of the server's core that were idle, and that other programs or guests took. */
  readonly idle: number;
  readonly foreign: number;
}

export interface Measurement {
  readonly date: string;
  readonly server: string;
  readonly kernel: string;
  readonly processor: string;
  /** The host's load average at the start. */
  readonly loadAverage: number;
  readonly points: readonly Point[];
}

export const MEASUREMENT_FILE = new URL('measurement.json', import.meta.url);

export function storedMeasurements(): Measurement[] {
  return existsSync(MEASUREMENT_FILE) ? JSON.parse(readFileSync(MEASUREMENT_FILE, 'utf8')) : [];
}
