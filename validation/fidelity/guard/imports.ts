/**
 * Compares the stored imports of `../twin` with their servers' counters. A whole fit takes minutes,
 * so `parameters.json` keeps the fitted values that describe each application's parameters. The
 * corrections of buffers, WAL and time are left out, since they would hide the model's errors.
 */
import { fileURLToPath } from 'node:url';
import { loadScenarioFile } from '../../../src/plans.ts';
import { simulate } from '../../../src/run/simulate.ts';
import { formatProblem } from '../../../src/scenario/problem.ts';
import type { Run } from '../../../src/scenario/variants.ts';
import { meanOf, samplesOf } from '../../../src/studies/fit/samples.ts';
import type { Changes } from '../../../src/studies/simulator.ts';
import { readApplication } from '../twin/application.ts';
import { type Base, readRecord, type Truth } from '../twin/records.ts';
import { realAnswer } from '../twin/spread.ts';
import type { Errors } from './limits.ts';

export const PARAMETERS: string = fileURLToPath(new URL('parameters.json', import.meta.url));

/** The warm-up fills the small cache, which is cheaper than the pilots of a warm start. */
const RUN: Changes = { duration: '6s', warmup: '1500ms', 'start.buffers': 'cold' };

/**
 * One report has over half of the buffer accesses of `parcels`, and its work depends on the
 * merchant that it draws. The run would have about five calls of it. So the report gets a paced
 * session at its measured rate, which continues alone until it has made about 80 calls.
 */
const RARE_REPORTS: Readonly<Record<string, Changes>> = {
  parcels: {
    duration: '66s',
    'workload.clients.app.ends': RUN['duration'],
    'workload.clients.app.run.select_shipments_3': null,
    'workload.clients.report': {
      count: 1,
      every: '808ms',
      run: 'select_shipments_3',
      protocol: 'prepared',
      connect: 'pg1',
    },
  },
};

export interface GuardedImport {
  /** The import's key in `errors.json`. */
  readonly name: string;
  readonly application: string;
}

/** Returns the imports that have fitted parameters. */
export function guardedImports(): GuardedImport[] {
  return Object.keys(readRecord<Changes>(PARAMETERS)!).map((application) => ({
    name: `imports: ${application}`,
    application,
  }));
}

/** Returns the path of a file in an application's stored measurement. */
export function storedFile(application: string, file: string): string {
  return fileURLToPath(new URL(`../twin/measurements/${application}/${file}`, import.meta.url));
}

/** Plans an import, and returns the function that simulates a trial. Trials count from 0. */
export async function importTrials({
  application,
}: GuardedImport): Promise<(trial: number) => Errors> {
  const run = await loadImport(application);
  const base = readRecord<Base>(storedFile(application, 'base.json'))!;
  const truth = readRecord<Truth>(storedFile(application, 'truth.json'))!;
  const reads = base.tps * realAnswer('smallBuffers', { base, truth })!.median;
  return (trial) => errorsOf(run, 1 + trial, reads);
}

async function loadImport(application: string): Promise<Run> {
  const changes = {
    ...RUN,
    ...RARE_REPORTS[application],
    'postgresql.shared_buffers': readApplication(application).smallSharedBuffers,
    'workload.statements': readRecord<Changes>(PARAMETERS)![application],
  };
  const set = Object.entries(changes).map(([path, to]) => `${path}=${JSON.stringify(to)}`);
  const loaded = await loadScenarioFile(storedFile(application, 'imported/scenario.yaml'), { set });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  return loaded.runs[0]!;
}

/** Compares a run with the counters, and with the server's `reads` per second in a small cache. */
function errorsOf(run: Run, seed: number, reads: number): Errors {
  const result = simulate(run, { seed });
  if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
  const samples = samplesOf(result.statements);
  const pairs = [...run.scenario.measured!.statements].flatMap(([key, server]) => {
    const sample = samples.get(key);
    return sample ? [{ server, model: meanOf(sample) }] : [];
  });
  // The server's calls are the weights, so that the mix of a short run does not count.
  const rateOf = (of: (pair: (typeof pairs)[number]) => number | null): number =>
    pairs.reduce((sum, pair) => sum + pair.server.rate * (of(pair) || 0), 0);
  const errorOf = (figure: 'buffers' | 'rows' | 'walBytes' | 'walRecords'): number =>
    rateOf(({ model }) => model[figure]) / rateOf(({ server }) => server[figure]) - 1;
  return {
    rows: errorOf('rows'),
    buffers: errorOf('buffers'),
    // A few reports have most of the buffers, and would hide an error in every lookup.
    buffers_of_a_call:
      rateOf(
        ({ server, model }) => server.buffers && Math.abs(model.buffers / server.buffers - 1),
      ) / rateOf(() => 1),
    wal_bytes: errorOf('walBytes'),
    wal_records: errorOf('walRecords'),
    small_cache_reads: rateOf(({ model }) => model.reads) / reads - 1,
  };
}
