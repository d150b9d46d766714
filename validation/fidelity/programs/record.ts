/** Runs the steps for all programs, and stores the measurements and results beside the code. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inParallel } from '../../../scripts/shared/in-parallel.ts';
import { refuseDuringRelease } from '../../../scripts/shared/measuring.ts';
import { currentCommit, VERSION } from '../../../scripts/shared/provenance.ts';
import { storeMeasurement, withStored } from '../stored.ts';
import { readRecord, writeRecord } from '../twin/records.ts';
import { onClientCore } from './command.ts';
import type { ProgramsOptions } from './options.ts';
import { predict } from './predict.ts';
import { installedVersion, prepare } from './prepare.ts';
import { programNames, readProgram } from './program.ts';
import { IMPORTS, type Import, type Outcome, type Result, type Sample } from './records.ts';
import { sampleProgram } from './sample.ts';
import { programsSection } from './section.ts';
import { measureTruth } from './truth.ts';

const HERE = fileURLToPath(new URL('.', import.meta.url));
/** The entries of a program's folder from which its result follows without a server. */
const MEASUREMENT = ['sample.json', ...IMPORTS];

type Log = (line: string) => void;

/** Returns the report's section for the stored results. */
export function recordedPrograms(): string {
  const fileOf = (name: string) => join(HERE, 'results', `${name}.json`);
  return programsSection(programNames().flatMap((name) => readRecord<Result>(fileOf(name)) ?? []));
}

/** Recomputes the result of each measurement that is stored in `home`. It starts no server. */
export function predictStoredPrograms(jobs: number, log: Log, home = HERE): Promise<void> {
  return withStored(join(home, 'measurements'), (copy, names) =>
    predictAll(names, copy, jobs, log, home),
  );
}

/** Runs the chosen steps. Returns whether a stored result changed, and the number of failures. */
export async function recordPrograms(
  options: ProgramsOptions,
  log: Log,
): Promise<{ hasChanged: boolean; failures: number }> {
  refuseDuringRelease();
  const { steps, jobs } = options;
  const parent = options.directory ?? mkdtempSync(join(tmpdir(), 'pgherd-programs-'));
  try {
    let names = options.programs;
    if (steps.includes('install') || steps.includes('sample')) await installAll(names, log);
    if (steps.includes('sample')) names = await sampleAll(names, parent, jobs, log);
    if (steps.includes('sample') || steps.includes('prediction')) {
      for (const name of names)
        storeMeasurement(join(parent, name), MEASUREMENT, join(HERE, 'measurements', name));
    }
    if (steps.includes('prediction')) await predictAll(names, parent, jobs, log, HERE);
    const hasChanged = steps.includes('prediction') && names.length > 0;
    return { hasChanged, failures: options.programs.length - names.length };
  } finally {
    if (options.directory === null) rmSync(parent, { recursive: true, force: true });
  }
}

async function installAll(names: readonly string[], log: Log): Promise<void> {
  for (const name of names) {
    const program = await readProgram(name);
    if (installedVersion(name) === null) {
      log(`${name}: install`);
      await prepare(name, program);
    }
  }
}

/** Returns the programs that were sampled. One that fails does not cost the others' results. */
async function sampleAll(
  names: readonly string[],
  parent: string,
  jobs: number,
  log: Log,
): Promise<string[]> {
  const samples = new Map<string, Sample>();
  const pending: (() => Promise<void>)[] = [];
  await onClientCore(async () => {
    for (const name of names) {
      log(`${name}: sample`);
      const program = await readProgram(name);
      mkdirSync(join(parent, name), { recursive: true });
      try {
        const { sample, finishers } = await sampleProgram(name, program, join(parent, name));
        pending.push(...finishers);
        samples.set(name, { ...sample, truth: await measureTruth(name, program) });
      } catch (error) {
        log(`${name} was not sampled: ${(error as Error).message}`);
      }
    }
  });
  log('The host need not be idle any longer.');
  await inParallel(jobs, pending);
  for (const [name, sample] of samples) writeRecord(join(parent, name, 'sample.json'), sample);
  return [...samples.keys()];
}

async function predictAll(
  names: readonly string[],
  parent: string,
  jobs: number,
  log: Log,
  home: string,
): Promise<void> {
  const results = join(home, 'results');
  mkdirSync(results, { recursive: true });
  const commit = currentCommit();
  const tasks = names.flatMap((name) => {
    const sample = readRecord<Sample>(join(parent, name, 'sample.json'))!;
    const small = sample.truth?.smallSharedBuffers ?? null;
    const done = new Map<Import, Outcome>();
    return IMPORTS.map((which) => async () => {
      const outcome = await predict(join(parent, name, which), sample.requestsPerSecond, small);
      const said = [outcome.match?.verdict ?? 'no verdict', ...(outcome.match?.reasons ?? [])];
      log(`${name} ${which}: ${[...said, ...outcome.failures].join('; ')}`);
      if (done.set(which, outcome).size < IMPORTS.length) return;
      const outcomes = Object.fromEntries(IMPORTS.map((each) => [each, done.get(each)]));
      writeRecord(join(results, `${name}.json`), { version: VERSION, commit, sample, outcomes });
    });
  });
  await inParallel(jobs, tasks);
}
