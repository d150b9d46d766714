/**
 * `npm run validate:fidelity`: simulates each measured experiment, with the calibrated profile and
 * with default settings, replays published cloud results, and writes the summary to
 * reports/fidelity.md. `--cloud` runs only the cloud results and rewrites only their section;
 * `--storage` and `--citus` do the same for the storage architectures and for Citus.
 *
 * `--imported` (see twin/README.md) and `--programs` (see programs/README.md) measure real
 * servers. `--predict imported` and `--predict programs` recompute the predictions from the stored
 * measurements. Each of these rewrites its section, and a whole run copies the stored results.
 * `--workloads` measures real servers too, and has a report of its own (see workloads/README.md).
 *
 * `--only NAMES`, `--data DIR` (measurements laid out as in validation/fidelity/data) and
 * `--defaults` (default settings instead of the profile) print the detailed report instead. `--json
 * FILE` also writes the rows: the calibrated ones, unless `--defaults` is given. Simulations run on
 * all cores, or on `--jobs N`. The exit status is 0 whether or not targets are met, 1 if a
 * simulation threw, and 2 for bad input.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { PostgresMissing } from '../../scripts/shared/real-postgres.ts';
import { formatProblem } from '../../src/scenario/problem.ts';
import { CITUS_HEADING, planCitus } from './citus/section.ts';
import { planCloud } from './cloud/plan.ts';
import { writeErrorRanges } from './cloud/record.ts';
import { CLOUD_HEADING } from './cloud/section.ts';
import { type Fidelity, planFidelity } from './harness.ts';
import type { Planned } from './jobs/job.ts';
import { runJobs } from './jobs/run.ts';
import { idOf, labelOf } from './labels.ts';
import { BadMeasurements } from './measurements.ts';
import { PROGRAMS_USAGE, type ProgramsOptions, programsOptions } from './programs/options.ts';
import { NotInstalled } from './programs/packages.ts';
import { predictStoredPrograms, recordedPrograms, recordPrograms } from './programs/record.ts';
import { reportOf } from './report.ts';
import { STORAGE_EXPERIMENTS } from './storage/catalog.ts';
import { planStorage, STORAGE_HEADING } from './storage/section.ts';
import { summaryOf, WITH_DEFAULTS } from './summary.ts';
import { TWIN_USAGE, type TwinOptions, twinOptions } from './twin/options.ts';
import { predictStoredTwin, recordedTwin, recordTwin } from './twin/record.ts';
import { withTwin } from './twin/section.ts';
import {
  compareWorkloads,
  WORKLOADS_USAGE,
  type WorkloadsOptions,
  workloadsOptions,
} from './workloads/command.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const DATA = resolve(ROOT, 'validation/fidelity/data');
const REPORT = resolve(ROOT, 'reports/fidelity.md');
const USAGE =
  'npm run validate:fidelity -- [--data DIR] [--only NAMES] [--defaults] ' +
  '[--json FILE] [--no-ablations]\n' +
  '                    [--jobs N]\n' +
  'npm run validate:fidelity -- --predict imported|programs\n' +
  'npm run validate:fidelity -- --cloud\n' +
  'npm run validate:fidelity -- --citus\n' +
  'npm run validate:fidelity -- --storage [--only NAMES]\n' +
  WORKLOADS_USAGE +
  PROGRAMS_USAGE +
  TWIN_USAGE;

interface Arguments {
  readonly folder: string;
  readonly only: readonly string[] | null;
  readonly json: string | undefined;
  readonly ablations: boolean;
  readonly defaults: boolean;
  readonly cloud: boolean;
  readonly citus: boolean;
  readonly storage: boolean;
  /** The stored measurements whose predictions are recomputed instead, if any. */
  readonly predict: 'imported' | 'programs' | undefined;
  readonly threads: number;
}

function argumentsOf(given: readonly string[]): Arguments | string {
  try {
    const {
      values: { jobs, ...values },
    } = parseArgs({
      args: [...given],
      options: {
        data: { type: 'string' },
        only: { type: 'string' },
        json: { type: 'string' },
        defaults: { type: 'boolean' },
        cloud: { type: 'boolean' },
        citus: { type: 'boolean' },
        storage: { type: 'boolean' },
        'no-ablations': { type: 'boolean' },
        predict: { type: 'string' },
        jobs: { type: 'string' },
      },
    });
    const threads = Number(jobs ?? availableParallelism());
    if (!Number.isInteger(threads) || threads < 1) return '--jobs takes a whole number from 1';
    if (values.cloud && Object.keys(values).length > 1) return '--cloud takes only --jobs';
    if (values.citus && Object.keys(values).length > 1) return '--citus takes only --jobs';
    const { predict } = values;
    if (predict !== undefined && predict !== 'imported' && predict !== 'programs')
      return '--predict takes imported or programs';
    if (predict && Object.keys(values).length > 1) return '--predict takes only --jobs';
    const only = values.only?.split(',').map((each) => idOf(each.trim())) ?? null;
    if (values.storage) {
      if (Object.keys(values).length > (only ? 2 : 1))
        return '--storage takes only --only and --jobs';
      const ids = STORAGE_EXPERIMENTS.map(({ id }) => id);
      const unknown = only?.find((id) => !ids.includes(id));
      if (unknown !== undefined)
        return `unknown experiment ${unknown}; use ${ids.map(labelOf).join(', ')}`;
    }
    return {
      storage: values.storage ?? false,
      cloud: values.cloud ?? false,
      citus: values.citus ?? false,
      folder: resolve(values.data ?? DATA),
      only,
      json: values.json,
      ablations: !values['no-ablations'],
      defaults: values.defaults ?? false,
      predict,
      threads,
    };
  } catch (error) {
    return (error as Error).message;
  }
}

function optionsOf(
  given: readonly string[],
): Arguments | TwinOptions | ProgramsOptions | WorkloadsOptions | string {
  if (given.includes('--workloads')) return workloadsOptions(given);
  if (given.includes('--programs')) return programsOptions(given);
  return given.includes('--imported') ? twinOptions(given) : argumentsOf(given);
}

/** Where results and messages go. */
export interface Outputs {
  readonly out: { write(text: string): unknown };
  readonly err: { write(text: string): unknown };
}

/** Runs the harness with the arguments of a command line; returns the exit status. */
export async function main(
  given: readonly string[],
  outputs: Outputs,
  run = runJobs,
): Promise<number> {
  const { out, err } = outputs;
  const options = optionsOf(given);
  if (typeof options === 'string') {
    err.write(`${options}\n${USAGE}\n`);
    return 2;
  }
  if ('applications' in options) return (await twin(options, outputs)) ? 0 : 2;
  if ('workloads' in options) return compareWorkloads(options, outputs);
  if ('programs' in options) return programs(options, outputs);
  if (options.predict) return predictStored(options, outputs);
  try {
    const plan = planOf(options, out);
    const log = (line: string) => err.write(`${line}\n`);
    const { outcomeOf, errors } = await run(plan.jobs, options.threads, log);
    plan.finish(outcomeOf);
    for (const error of errors) log(`failed: ${error}`);
    return errors.length > 0 ? 1 : 0;
  } catch (error) {
    if (!(error instanceof BadMeasurements)) throw error;
    err.write(`${error.problems.map(formatProblem).join('\n')}\n`);
    return 2;
  }
}

/** Plans the simulations that the arguments ask for. Finishing writes their output. */
function planOf(options: Arguments, out: Outputs['out']): Planned<unknown> {
  const { only, folder, defaults, json } = options;
  const rewrite = (section: Planned<string>, change: typeof withCitus) =>
    followedBy(section, (text) => writeReport(change(readFileSync(REPORT, 'utf8'), text), out));
  if (options.citus) return rewrite(planCitus(), withCitus);
  if (options.cloud) return rewrite(planCloud(), withCloud);
  if (options.storage && only) return followedBy(planStorage(only), (text) => out.write(text));
  if (options.storage) return rewrite(planStorage(null), withStorage);
  if (isSummary(options)) return planSummary(options, out);
  return followedBy(planFidelity(options), (fidelity) => {
    if (json !== '-') out.write(reportOf(fidelity, folder === DATA && !defaults, defaults));
    writeRows(fidelity, json, out);
  });
}

function followedBy<Result>(
  plan: Planned<Result>,
  action: (result: Result) => unknown,
): Planned<unknown> {
  return { jobs: plan.jobs, finish: (outcomeOf) => action(plan.finish(outcomeOf)) };
}

function planSummary({ folder, json }: Arguments, out: Outputs['out']): Planned<void> {
  const calibrated = planFidelity({ folder, only: null, ablations: false, defaults: false });
  const plain = planFidelity({ folder, only: WITH_DEFAULTS, ablations: false, defaults: true });
  const sections = [planCitus(), planStorage(null), planCloud()];
  return {
    jobs: [calibrated, plain, ...sections].flatMap(({ jobs }) => jobs),
    finish(outcomeOf) {
      const fidelity = calibrated.finish(outcomeOf);
      const summary = summaryOf(fidelity.results, plain.finish(outcomeOf).results);
      const rest = sections.map((section) => section.finish(outcomeOf));
      writeReport([summary, recordedImports(), ...rest].join('\n'), json === '-' ? null : out);
      writeRows(fidelity, json, out);
    },
  };
}

/** Writes the report, then the error ranges, and prints its path. */
function writeReport(text: string, out: Outputs['out'] | null): void {
  writeFileSync(REPORT, text);
  writeErrorRanges();
  out?.write(`${REPORT}\n`);
}

/**
 * Measures imported applications, and rewrites their section if there is a new result. Returns
 * false if PostgreSQL is missing.
 */
async function twin(options: TwinOptions, { out, err }: Outputs): Promise<boolean> {
  try {
    const measured = await recordTwin(options, (text) => out.write(text));
    if (measured.length > 0) rewriteImports(out);
    return true;
  } catch (error) {
    if (!(error instanceof PostgresMissing)) throw error;
    err.write(`The imported applications were not measured. ${error.message}\n`);
    return false;
  }
}

/** Measures real programs, and rewrites their section after new results. Returns the status. */
async function programs(options: ProgramsOptions, { out, err }: Outputs): Promise<number> {
  try {
    const { hasChanged, failures } = await recordPrograms(options, (line) =>
      err.write(`${line}\n`),
    );
    if (hasChanged) rewriteImports(out);
    return failures > 0 ? 1 : 0;
  } catch (error) {
    if (!(error instanceof NotInstalled || error instanceof PostgresMissing)) throw error;
    err.write(`The real programs were not measured. ${error.message}\n`);
    return 2;
  }
}

/** Recomputes the predictions for stored measurements, and rewrites their section. */
async function predictStored({ predict, threads }: Arguments, { out, err }: Outputs): Promise<0> {
  if (predict === 'imported') await predictStoredTwin(threads, (text) => err.write(text));
  else await predictStoredPrograms(threads, (line) => err.write(`${line}\n`));
  rewriteImports(out);
  return 0;
}

/** The sections on imported applications and on real programs, from their stored results. */
function recordedImports(): string {
  return `${recordedTwin()}\n${recordedPrograms()}`;
}

function rewriteImports(out: Outputs['out']): void {
  writeReport(withTwin(readFileSync(REPORT, 'utf8'), recordedImports(), CITUS_HEADING), out);
}

/** Whether the arguments ask for the whole of reports/fidelity.md. */
function isSummary({ folder, only, defaults, cloud, citus, storage }: Arguments): boolean {
  return folder === DATA && only === null && !(defaults || cloud || citus || storage);
}

/** Returns `report` with `section` as its Citus section, before the storage and cloud sections. */
export function withCitus(report: string, section: string): string {
  const starts = [STORAGE_HEADING, CLOUD_HEADING].map((heading) => report.indexOf(`\n${heading}`));
  const end = starts.find((start) => start >= 0) ?? report.length;
  const [before] = report.slice(0, end).split(`\n${CITUS_HEADING}`);
  return `${before}\n${section}${report.slice(end)}`;
}

function withStorage(report: string, section: string): string {
  const [head, tail] = report.split(`\n${CLOUD_HEADING}`);
  const [before] = head!.split(`\n${STORAGE_HEADING}`);
  return `${before}\n${section}\n${CLOUD_HEADING}${tail}`;
}

function withCloud(report: string, section: string): string {
  return `${report.split(`\n${CLOUD_HEADING}`)[0]}\n${section}`;
}

function writeRows(fidelity: Fidelity, json: string | undefined, out: Outputs['out']): void {
  if (json === undefined) return;
  const rows = `${JSON.stringify(
    fidelity.results.flatMap((result) => result.rows),
    null,
    1,
  )}\n`;
  if (json === '-') out.write(rows);
  else writeFileSync(json, rows);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  process.exitCode = await main(process.argv.slice(2), {
    out: process.stdout,
    err: process.stderr,
  });
}
