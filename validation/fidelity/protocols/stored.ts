/** The form of the stored measurement. */
import { existsSync, readFileSync } from 'node:fs';
import type { Protocol } from './shapes.ts';

/** The times of one execution of a script, in microseconds. */
export interface Timing {
  /** The backend's CPU time. */
  readonly cpu: number;
  readonly elapsed: number;
}

/** Where a lone client runs, and how it connects. */
export const PLACEMENTS = ['same-core', 'same-core-tcp', 'other-core'] as const;
export type Placement = (typeof PLACEMENTS)[number];

export interface Measurement {
  readonly date: string;
  readonly version: number;
  readonly server: string;
  readonly processor: string;
  /** The backend's CPU microseconds for one execution in each round, by shape and protocol. */
  readonly shapes: Record<string, Record<Protocol, number[]>>;
  /** A prepared `SELECT 1`, and a prepared lookup by key, in each round. */
  readonly roundTrips: Record<Placement, Record<'empty' | 'lookup', Timing[]>>;
}

export const MEASUREMENT_FILE = new URL('measurement.json', import.meta.url);

export function storedMeasurements(): Measurement[] {
  return existsSync(MEASUREMENT_FILE) ? JSON.parse(readFileSync(MEASUREMENT_FILE, 'utf8')) : [];
}
