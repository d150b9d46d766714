/** The workloads that are compared with real servers, and the conditions that both sides share. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse } from 'yaml';
import { mapAt, remove, type Values } from '../../../src/components/wiring/values.ts';
import { WORKLOADS, type WorkloadName } from '../../../src/components/workloads/catalog.ts';
import { cpuSecondsAt } from '../../../src/components/workloads/weight.ts';
import type { Weight } from '../../../src/components/workloads/workload.ts';
import { applicationScenario } from '../../../src/studies/designs/application.ts';

export const FOLDER: string = fileURLToPath(new URL('.', import.meta.url));
const SCENARIOS = join(FOLDER, 'scenarios');

export type Settings = Readonly<Record<string, string>>;

/** The load starts at a checkpoint, and lasts for a whole cycle and a third of the next. */
export const SECONDS = 40;
/** The scale factors are a tenth of the defaults, so that vacuums begin in so short a run. */
export const SETTINGS: Settings = {
  shared_buffers: '128MB',
  checkpoint_timeout: '30s',
  autovacuum_naptime: '5s',
  autovacuum_vacuum_scale_factor: '0.02',
  autovacuum_vacuum_insert_scale_factor: '0.02',
  random_page_cost: '1.1',
  max_parallel_workers_per_gather: '0',
};
/** While a script runs alone, its backend does only the work of the statements. */
export const ALONE: Settings = {
  autovacuum: 'off',
  full_page_writes: 'off',
  synchronous_commit: 'off',
};

export interface Workload {
  readonly name: string;
  /** The scenario's path, beside which the files that it names are found. */
  readonly file: string;
  /** The path of its measurements. */
  readonly stored: string;
  /** The scenario's `workload` section. */
  readonly section: Values;
}

/** Thrown for a workload that cannot be found, loaded or compared. */
export class BadWorkload extends Error {}

const BUILT_IN_BYTES = 30 * 2 ** 20;
const BUILT_IN: Readonly<Record<string, readonly [WorkloadName, Weight, rate: number]>> = {
  lookups: ['lookups', 'typical', 100],
  ingest: ['ingest', 'typical', 25],
  shop: ['shop', 'typical', 40],
  'web-light': ['web', 'light', 15],
  web: ['web', 'typical', 8],
  'web-heavy': ['web', 'heavy', 3],
  'reporting-light': ['reporting', 'light', 15],
  reporting: ['reporting', 'typical', 8],
  'reporting-heavy': ['reporting', 'heavy', 4],
};

export function workloadNames(): string[] {
  const written = readdirSync(SCENARIOS).map((file) => file.replace('.yaml', ''));
  return [...written.sort(), ...Object.keys(BUILT_IN)];
}

/** Returns a workload of the catalog by its name, or any other by the path of its scenario. */
export function workloadOf(name: string): Workload {
  const isListed = workloadNames().includes(name);
  const file = isListed ? join(SCENARIOS, `${name}.yaml`) : resolve(name);
  const stored = isListed ? join(FOLDER, 'measurements', `${name}.json`) : `${file}.measured.json`;
  if (Object.hasOwn(BUILT_IN, name))
    return { name, file, stored, section: builtIn(...BUILT_IN[name]!) };
  if (!existsSync(file)) {
    const fix = `name a scenario file, or one of ${workloadNames().join(', ')}`;
    throw new BadWorkload(`there is no such workload; ${fix}`);
  }
  return { name, file, stored, section: mapAt(parse(readFileSync(file, 'utf8')), 'workload') };
}

function builtIn(workload: WorkloadName, weight: Weight, load: number): Values {
  const mix = { workload, reads: WORKLOADS[workload].reads };
  const size = { load, dataBytes: BUILT_IN_BYTES, workingSet: 1, region: 'us-east-1' };
  const values = applicationScenario({ cpuSeconds: cpuSecondsAt(mix, weight), ...mix, ...size });
  const clients = mapAt(values, 'workload', 'clients', 'app');
  remove(clients, 'zone');
  clients['count'] = 2;
  // Dashboards take so long that the usual mix would leave too few orders for a mean.
  if (workload === 'reporting') clients['run'] = { read_dashboard: 1, write_order: 24 };
  return mapAt(values, 'workload');
}
