/**
 * `npm run validate:fidelity -- --workloads`: measures workloads, or predicts their measurements
 * again.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import { refuseDuringRelease, today } from '../../../scripts/shared/measuring.ts';
import { currentCommit, VERSION } from '../../../scripts/shared/provenance.ts';
import { PostgresMissing, type RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { kitOf } from '../../../src/benchmark/kit/kit.ts';
import type { Outputs } from '../main.ts';
import { BadWorkload, FOLDER, workloadNames, workloadOf } from './catalog.ts';
import { recordErrors } from './guard.ts';
import { installedVersion, measure, withServers } from './measure.ts';
import { predictorOf } from './predict.ts';
import { measurementsOf, writeEntries } from './records.ts';
import { type Comparison, detailsOf, reportOf } from './report.ts';

export const WORKLOADS_USAGE: string =
  'npm run validate:fidelity -- --workloads [NAME|FILE]... [--jobs N] [--plans DIR]\n' +
  'npm run validate:fidelity -- --workloads --predict [NAME|FILE]...\n';

const REPORT = join(FOLDER, '../../../reports/workloads.md');

export interface WorkloadsOptions {
  /** Names or paths of scenarios; empty for the whole catalog. */
  readonly workloads: readonly string[];
  readonly onlyPredicts: boolean;
  /** The number of servers that are measured at once. */
  readonly jobs: number;
  /** The folder for the real plans, if they are wanted. */
  readonly plans: string | undefined;
}

/** Runs the step of one workload, and reports its failure without ending the others. */
type Attempt = (name: string, step: () => Promise<void>) => Promise<void>;

/** Returns the options, or a message if they are wrong. */
export function workloadsOptions(given: readonly string[]): WorkloadsOptions | string {
  try {
    const { values, positionals } = parseArgs({
      args: [...given],
      allowPositionals: true,
      options: {
        workloads: { type: 'boolean' },
        predict: { type: 'boolean' },
        jobs: { type: 'string' },
        plans: { type: 'string' },
      },
    });
    const jobs = Number(values.jobs ?? 4);
    if (!Number.isInteger(jobs) || jobs < 1) return '--jobs takes a whole number from 1';
    return { workloads: positionals, onlyPredicts: !!values.predict, jobs, plans: values.plans };
  } catch (error) {
    return (error as Error).message;
  }
}

/** Returns the exit status: 1 if a workload failed, and 2 for bad input. */
export async function compareWorkloads(
  options: WorkloadsOptions,
  { out, err }: Outputs,
): Promise<number> {
  let status = 0;
  const attempt: Attempt = (name, step) =>
    step().catch((error: Error) => {
      err.write(`${name}: ${error.message}\n`);
      status = error instanceof BadWorkload || error instanceof PostgresMissing ? 2 : 1;
    });
  const all: Comparison[] = [];
  const show = (comparison: Comparison): void => {
    all.push(comparison);
    out.write(detailsOf(comparison));
  };
  const isWhole = options.workloads.length === 0;
  const workloads = isWhole ? workloadNames() : options.workloads;
  if (!options.onlyPredicts) {
    refuseDuringRelease();
    await attempt('PostgreSQL', () => measureAll({ ...options, workloads }, attempt, show));
    return status;
  }
  for (const name of workloads) await attempt(name, () => predictAgain(name, show));
  if (!isWhole || status !== 0) return status;
  writeFileSync(REPORT, reportOf(all));
  out.write(`${REPORT}\n`);
  for (const message of recordErrors(all)) err.write(`${message}\n`);
  return 0;
}

async function predictAgain(name: string, show: (each: Comparison) => void): Promise<void> {
  const workload = workloadOf(name);
  const stored = Object.entries(measurementsOf(workload)).reverse();
  if (stored.length === 0) throw new BadWorkload('it has no measurement; leave out --predict');
  for (const [major, measured] of stored) {
    const version = Number(major);
    const { predict } = await predictorOf(workload, version);
    show({ name, version, present: predict(0), ...measured });
  }
}

/** Makes all predictions before any server starts. A workload keeps its first prediction. */
async function measureAll(
  { workloads, jobs, plans }: WorkloadsOptions,
  attempt: Attempt,
  show: (each: Comparison) => void,
): Promise<void> {
  const postgres = installedVersion();
  const version = Number.parseInt(postgres, 10);
  const predictor = `${VERSION}, ${currentCommit()}`;
  const tasks: ((server: RealPostgres) => Promise<void>)[] = [];
  for (const name of workloads) {
    await attempt(name, async () => {
      const workload = workloadOf(name);
      const { run, predict } = await predictorOf(workload, version);
      const kit = await kitOf(run);
      const present = predict(0);
      const record = async (server: RealPostgres): Promise<void> => {
        const file = plans && join(plans, `${basename(name)}.${version}.txt`);
        const real = await measure(kit, present, server, file);
        const stored = measurementsOf(workload);
        const { first, firstBy } = stored[version] ?? { first: present, firstBy: predictor };
        const measured = { measuredOn: today(), postgres, real, firstBy, first };
        writeEntries(workload.stored, { ...stored, [version]: measured });
        show({ name, version, present, ...measured });
      };
      tasks.push((server) => attempt(name, () => record(server)));
    });
  }
  if (plans) mkdirSync(plans, { recursive: true });
  await withServers(tasks, jobs);
}
