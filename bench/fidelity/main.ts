/**
 * `npm run fidelity`: simulates each measured experiment, with the calibrated profile and with
 * default settings, replays published cloud results, and writes the summary to
 * reports/fidelity.md. `--cloud` runs only the cloud results and rewrites only their section;
 * `--storage` and `--citus` do the same for the storage architectures and for Citus, and `--twin`
 * for the imported applications, which need real servers (see twin/README.md).
 *
 * `--only V1,V5`, `--data DIR` (measurements laid out as in bench/fidelity/data) and `--defaults`
 * (default settings instead of the profile) print the detailed report instead. `--json FILE` also
 * writes the rows: the calibrated ones, unless `--defaults` is given. The exit status is 0 whether
 * or not targets are met, and 2 for bad input.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { formatProblem } from '../../src/scenario/problem.ts';
import { PostgresMissing } from '../../test/helpers/real-postgres.ts';
import { CITUS_HEADING, citusSection } from './citus/section.ts';
import { recordCloud } from './cloud/record.ts';
import { CLOUD_HEADING } from './cloud/section.ts';
import { type Fidelity, measureFidelity } from './harness.ts';
import { BadMeasurements } from './measurements.ts';
import { reportOf } from './report.ts';
import { STORAGE_EXPERIMENTS } from './storage/catalog.ts';
import { STORAGE_HEADING, storageSection } from './storage/section.ts';
import { summaryOf } from './summary.ts';
import { TWIN_USAGE, twinOptions } from './twin/options.ts';
import { recordedTwin, recordTwin } from './twin/record.ts';
import { withTwin } from './twin/section.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const DATA = resolve(ROOT, 'bench/fidelity/data');
const REPORT = resolve(ROOT, 'reports/fidelity.md');
const USAGE =
  'npm run fidelity -- [--data DIR] [--only V1,V5] [--defaults] [--json FILE] [--no-ablations]\n' +
  'npm run fidelity -- --cloud\n' +
  'npm run fidelity -- --citus\n' +
  'npm run fidelity -- --storage [--only P1.1,P1.3]\n' +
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
}

function argumentsOf(given: readonly string[]): Arguments | string {
  try {
    const { values } = parseArgs({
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
      },
    });
    if (values.cloud && Object.keys(values).length > 1) return '--cloud takes no other option';
    if (values.citus && Object.keys(values).length > 1) return '--citus takes no other option';
    const only = values.only?.split(',').map((each) => each.trim()) ?? null;
    if (values.storage) {
      if (Object.keys(values).length > (only ? 2 : 1)) return '--storage takes only --only';
      const ids = STORAGE_EXPERIMENTS.map(({ id }) => id);
      const unknown = only?.find((id) => !ids.includes(id));
      if (unknown !== undefined) return `unknown experiment ${unknown}; use ${ids.join(', ')}`;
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
    };
  } catch (error) {
    return (error as Error).message;
  }
}

/** Where results and messages go. */
export interface Outputs {
  readonly out: { write(text: string): unknown };
  readonly err: { write(text: string): unknown; readonly isTTY?: boolean };
}

const CLEAR = '\r\x1b[2K';

/** Runs the harness with the arguments of a command line; returns the exit status. */
export function main(given: readonly string[], { out, err }: Outputs): number | Promise<number> {
  if (given.includes('--twin')) return twin(given, { out, err });
  const options = argumentsOf(given);
  if (typeof options === 'string') {
    err.write(`${options}\n${USAGE}\n`);
    return 2;
  }
  try {
    const onProgress = (what: string, done: number, of: number) => {
      if (err.isTTY) err.write(`${CLEAR}${done}/${of} ${what.slice(0, 90)}`);
    };
    const measure = (changes: Partial<Arguments> = {}) => {
      const fidelity = measureFidelity({ ...options, ...changes, onProgress });
      if (err.isTTY) err.write(CLEAR);
      return fidelity;
    };
    const cloud = () => {
      const section = recordCloud(onProgress);
      if (err.isTTY) err.write(CLEAR);
      return section;
    };
    const storage = () => {
      const section = storageSection(options.only, onProgress);
      if (err.isTTY) err.write(CLEAR);
      return section;
    };
    const citus = () => {
      const section = citusSection(onProgress);
      if (err.isTTY) err.write(CLEAR);
      return section;
    };
    if (options.citus) {
      writeFileSync(REPORT, withCitus(readFileSync(REPORT, 'utf8'), citus()));
      out.write(`${REPORT}\n`);
    } else if (options.storage && options.only) out.write(storage());
    else if (options.storage) {
      const [head, tail] = readFileSync(REPORT, 'utf8').split(`\n${CLOUD_HEADING}`);
      const [before] = head!.split(`\n${STORAGE_HEADING}`);
      writeFileSync(REPORT, `${before}\n${storage()}\n${CLOUD_HEADING}${tail}`);
      out.write(`${REPORT}\n`);
    } else if (options.cloud) {
      const [before] = readFileSync(REPORT, 'utf8').split(`\n${CLOUD_HEADING}`);
      writeFileSync(REPORT, `${before}\n${cloud()}`);
      out.write(`${REPORT}\n`);
    } else {
      const sections = () => [recordedTwin(), citus(), storage(), cloud()].join('\n');
      publish(measure, sections, options, out);
      if (isSummary(options)) return twin([], { out: err, err });
    }
    return 0;
  } catch (error) {
    if (!(error instanceof BadMeasurements)) throw error;
    err.write(`${error.problems.map(formatProblem).join('\n')}\n`);
    return 2;
  }
}

/** Measures the imported applications, and rewrites their section if there is a new result. */
async function twin(given: readonly string[], { out, err }: Outputs): Promise<number> {
  const options = twinOptions(given);
  if (typeof options === 'string') {
    err.write(`${options}\n${USAGE}\n`);
    return 2;
  }
  try {
    if (!(await recordTwin(options, (text) => out.write(text)))) return 0;
  } catch (error) {
    if (!(error instanceof PostgresMissing)) throw error;
    err.write(`The imported applications were not measured. ${error.message}\n`);
    return 2;
  }
  writeFileSync(REPORT, withTwin(readFileSync(REPORT, 'utf8'), recordedTwin(), CITUS_HEADING));
  out.write(`${REPORT}\n`);
  return 0;
}

/** Whether the arguments ask for the whole of reports/fidelity.md. */
function isSummary({ folder, only, defaults }: Arguments): boolean {
  return folder === DATA && only === null && !defaults;
}

/** Returns `report` with `section` as its Citus section, before the storage and cloud sections. */
export function withCitus(report: string, section: string): string {
  const starts = [STORAGE_HEADING, CLOUD_HEADING].map((heading) => report.indexOf(`\n${heading}`));
  const end = starts.find((start) => start >= 0) ?? report.length;
  const [before] = report.slice(0, end).split(`\n${CITUS_HEADING}`);
  return `${before}\n${section}${report.slice(end)}`;
}

function publish(
  measure: (changes?: Partial<Arguments>) => Fidelity,
  publishedResults: () => string,
  options: Arguments,
  out: Outputs['out'],
): void {
  const { folder, json, defaults } = options;
  const isBundled = folder === DATA;
  const fidelity = measure(isSummary(options) ? { ablations: false } : {});
  if (isSummary(options)) {
    const summary = summaryOf(fidelity.results, measure({ defaults: true }).results);
    writeFileSync(REPORT, `${summary}\n${publishedResults()}`);
    if (json !== '-') out.write(`${REPORT}\n`);
  } else if (json !== '-') out.write(reportOf(fidelity, isBundled && !defaults, defaults));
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
