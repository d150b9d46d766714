/** The assumptions about the load, the data and the hardware. */
import { significant } from '../../../kernel/format.ts';
import { EVERYTHING, type Keyed, type Kind, kind, SIZING, tableOf } from './kind.ts';

/** Sums the percentages of a typical application's `read_` transactions. The shop has none. */
function readPercent({ value }: Keyed): string {
  const reads = Object.entries(value ?? {}).filter(([name]) => name.startsWith('read_'));
  return String(reads.reduce((sum, [, weight]) => sum + Number(weight), 0) || 80);
}

/** Growth gives a guessed rate more digits than it deserves. */
function roughRate({ value }: Keyed): string {
  return String(value).replace(/^\d+\.\d+/, (rate) => String(significant(Number(rate), 3)));
}

function hardwarePart({ key, value }: Keyed): string {
  const part = key.split('.').at(-1);
  if (part === 'cores') return value === 1 ? '1 core' : `${value} cores`;
  if (part === 'memory') return `${value} of memory`;
  if (part === 'instance') return `the instance type ${value}`;
  if (part === 'size') return 'a disk of the default size';
  if (part === 'hardware') return 'the default hardware';
  const disk = typeof value === 'object' ? (value as { kind?: unknown } | null)?.kind : value;
  if (disk === undefined) return 'the default disk of their instance type';
  if (disk === 'nvme' && typeof value === 'object' && value !== null && 'fsync' in value)
    return `a disk with an fsync of ${value.fsync}`;
  return disk === 'nvme' ? 'a local NVMe disk' : `a disk of type ${disk}`;
}

export const LOAD_KINDS = {
  'latency-limit': kind(
    SIZING,
    '`pgherd size` needs a requirement under load, and the scenario has none.',
    'The scenario requires nothing under load, so $ is assumed.',
  ),
  'placeholder-workload': kind(
    EVERYTHING,
    "Placeholders stand in for the application's transactions.",
    'The transactions are placeholders, not those of your application.',
  ),
  'request-weight': kind(
    SIZING,
    'The costs were fitted to a benchmark of a built-in workload.',
    'The benchmark measured only the machine, so the weight of a request is still assumed. Light ' +
      'requests take a quarter of the typical CPU time, and heavy ones four times as much.',
  ),
  'workload-kind': kind(
    EVERYTHING,
    "The kind of the typical application's workload was not given.",
    'The workload is assumed to be a web application with an ORM.',
  ),
  'derived-load': kind(
    EVERYTHING,
    "The arrival rate was derived from the CPU utilization of today's server.",
    'The load of $ holds only if your transactions are as heavy as the simulated ones.',
  ),
  load: kind(
    EVERYTHING,
    'The arrival rate was not measured.',
    'The load of $ is a guess.',
    roughRate,
  ),
  'mean-load': kind(
    EVERYTHING,
    'The arrival rate is the mean of the measured period.',
    'The load of $ is the mean of the measured period, not the peak.',
  ),
  rows: kind(
    EVERYTHING,
    'The row count of a table is unknown.',
    'The number of rows in $ is a guess.',
    tableOf,
  ),
  'data-size': kind(
    EVERYTHING,
    "The size of the typical application's data was not given.",
    'The tables and indexes are assumed to take 50GB.',
  ),
  'read-share': kind(
    SIZING,
    "The typical application's share of read-only transactions was not given.",
    'It is assumed that $% of the transactions only read.',
    readPercent,
  ),
  'no-growth': kind(
    SIZING,
    'The growth of the typical application was not given.',
    'The data and load are assumed not to grow, so old rows must expire.',
  ),
  'growth-period': kind(
    SIZING,
    'The time for which the typical application grows was not given.',
    'The hardware is sized for one year of growth.',
  ),
  'constant-peak': kind(
    ['cost'],
    'The mean load of the typical application was not given.',
    'The peak load is assumed to last all month.',
  ),
  'on-demand': kind(
    ['cost'],
    'No commitment to a term was given.',
    'The bill uses on-demand prices.',
  ),
  hardware: kind(
    SIZING,
    "The servers' instance type, cores, memory or disk is unknown.",
    'The servers are assumed to have $.',
    hardwarePart,
  ),
} as const satisfies Record<string, Kind>;
