/** The loads that measure what many sessions cost on one core, and their stored results. */
import { existsSync, readFileSync } from 'node:fs';

export const MEASUREMENT_FILE = new URL('measurement.json', import.meta.url);

export const SCALE = 10;
export const POOL_SIZE = 8;
export const REFERENCE_SESSIONS = 8;
export const SESSIONS = [4, 8, 16, 25, 50, 100, 200, 400];

/** Nothing waits for the disk, and nothing runs in the background. */
export const SETTINGS = {
  shared_buffers: '512MB',
  max_connections: '420',
  max_wal_size: '8GB',
  synchronous_commit: 'off',
  full_page_writes: 'off',
  checkpoint_timeout: '1h',
  autovacuum: 'off',
  jit: 'off',
};

/** `SELECT 1` touches no table, so it shows what the switches cost by themselves. */
export type Script = 'select-1' | 'select-only' | 'simple-update';

export interface Load {
  readonly script: Script;
  readonly busy: number;
  /** Sessions that only hold an entry of the ProcArray. */
  readonly idle: number;
  /** Whether the sessions go through PgBouncer on the server's core. */
  readonly pooled: boolean;
}

const TABLE_SCRIPTS: readonly Script[] = ['select-only', 'simple-update'];

export const LOADS: readonly Load[] = [
  ...[25, 100, 400].map((busy): Load => ({ script: 'select-1', busy, idle: 0, pooled: false })),
  ...TABLE_SCRIPTS.flatMap((script) => [
    ...SESSIONS.flatMap((busy) =>
      [false, true].map((pooled) => ({ script, busy, idle: 0, pooled })),
    ),
    { script, busy: 8, idle: 392, pooled: false },
  ]),
];

export interface Point extends Load {
  readonly tps: number;
  /** Microseconds per transaction: of the backends, of PgBouncer and of pgbench. */
  readonly backendCpu: number;
  readonly poolerCpu: number;
  readonly clientCpu: number;
  /** How often a backend got the core, per transaction. */
  readonly switches: number;
  /** The same figures of the eight direct sessions that took turns with this load. */
  readonly referenceTps: number;
  readonly referenceCpu: number;
}

/** One round of all loads on one version of PostgreSQL. */
export interface Measurement {
  readonly date: string;
  readonly server: string;
  readonly pooler: string;
  readonly kernel: string;
  readonly processor: string;
  readonly points: readonly Point[];
}

export function storedMeasurements(): Measurement[] {
  return existsSync(MEASUREMENT_FILE) ? JSON.parse(readFileSync(MEASUREMENT_FILE, 'utf8')) : [];
}
