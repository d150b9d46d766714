/** The stored figures of a workload, which have one form for a server and a simulation. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Figures } from '../../../src/benchmark/figures.ts';
import { significant } from '../../../src/kernel/format.ts';
import type { Workload } from './catalog.ts';

type ByName<Value> = Readonly<Record<string, Value>>;

export interface Counts {
  readonly transactions: number;
  /** The WAL of the load, with that of commits and vacuums. */
  readonly walBytes: number;
  /** The further WAL of the system catalogs, as from ANALYZE. Only a real server has it. */
  readonly catalogWalBytes?: number;
  readonly vacuums: number;
  /** The calls, and the means of one call. The rows are null if the model does not know them. */
  readonly statements: ByName<
    readonly [calls: number, rows: number | null, buffers: number, wal: number, images: number]
  >;
  /** The bytes before the load. The total includes the TOAST table. */
  readonly tables: ByName<readonly [total: number, heap: number, indexes: number]>;
  /** Each script alone: its bytes in both directions, and its CPU time in select-onlys. */
  readonly scripts: ByName<readonly [weight: number, network: number, cpu: number]>;
}

export interface Measured {
  readonly measuredOn: string;
  /** The server's full version. */
  readonly postgres: string;
  readonly real: Counts;
  /** The version and commit of pgherd that predicted `first`, before any measurement. */
  readonly firstBy: string;
  readonly first: Counts;
}

/** Returns a workload's measurements by the major version of PostgreSQL. */
export function measurementsOf({ stored }: Workload): Record<string, Measured> {
  return readEntries(stored);
}

/** Reads a JSON object, which is empty if the file is missing. */
export function readEntries<Value>(path: string): Record<string, Value> {
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
}

/** Writes a JSON object with fractions of four digits, and each innermost value on one line. */
export function writeEntries(path: string, entries: object): void {
  const shortened = (_: string, value: unknown): unknown =>
    typeof value === 'number' && !Number.isInteger(value) ? significant(value, 4) : value;
  const text = JSON.stringify(entries, shortened, 1).replace(/[[{]\n[^[\]{}]*[\]}]/g, (inner) =>
    inner.replace(/\n */g, ' '),
  );
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${text}\n`);
}

/** Returns the counts that `pgherd benchmark` has too. */
export function countsOf(figures: Figures): Pick<Counts, 'transactions' | 'statements' | 'tables'> {
  const statements = Object.entries(figures.statements)
    .filter(([, { buffers }]) => buffers > 0)
    .map(([key, { calls, rows, buffers, walBytes, fullPageImages }]) => [
      key.replace(/\s+/g, ' '),
      [calls, rows, buffers, walBytes, fullPageImages],
    ]);
  const tables = Object.entries(figures.tables).map(([name, { bytes, heapBytes, indexBytes }]) => [
    name,
    [bytes, heapBytes, indexBytes],
  ]);
  return {
    transactions: Math.round(figures.throughput * figures.seconds),
    statements: Object.fromEntries(statements.sort()),
    tables: Object.fromEntries(tables),
  };
}
