/** Measures applications, predicts from their measurements, and stores both beside the code. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inParallel } from '../../../scripts/shared/in-parallel.ts';
import { refuseDuringRelease } from '../../../scripts/shared/measuring.ts';
import { currentCommit, VERSION } from '../../../scripts/shared/provenance.ts';
import { storeMeasurement, withStored } from '../stored.ts';
import { type Application, applicationNames, readApplication } from './application.ts';
import { measureBase, measureTruth } from './measure.ts';
import type { TwinOptions } from './options.ts';
import { fromBuild, importCluster, type Pgherd, predict } from './predict.ts';
import {
  type Base,
  type Imported,
  type Prediction,
  QUESTIONS,
  type Question,
  type Result,
  readRecord,
  type Truth,
  writeRecord,
} from './records.ts';
import { comparison, twinSection } from './section.ts';
import { createCluster } from './server.ts';

/** The length of the measurement that is imported, as a multiple of the other measurements. */
const BASE_LENGTH = 10;

const HERE = fileURLToPath(new URL('.', import.meta.url));
/** The entries of an application's folder from which its result follows without a server. */
const MEASUREMENT = ['base.json', 'import.json', 'imported', 'truth.json'];
const SCENARIO = 'scenario.yaml';

type Log = (text: string) => void;

/** Returns the report's section for the stored results. */
export function recordedTwin(): string {
  return twinSection(
    applicationNames().flatMap((name) => {
      const result = readRecord<Result>(join(HERE, 'results', `${name}.json`));
      return result ? [[readApplication(name), result] as const] : [];
    }),
  );
}

/** Runs the chosen steps; returns the applications whose stored result changed. */
export async function recordTwin(options: TwinOptions, log: Log): Promise<string[]> {
  refuseDuringRelease();
  const parent = options.directory ?? mkdtempSync(join(tmpdir(), 'pgherd-twin-'));
  const measured: string[] = [];
  try {
    for (const name of options.applications) {
      const [application, folder] = [readApplication(name), join(parent, name)];
      await runSteps(application, folder, options, log);
      const result = resultIn(application, folder, log);
      const isMeasured = MEASUREMENT.every((each) => existsSync(join(folder, each)));
      if (!isMeasured || options.questions.length < QUESTIONS.length) continue;
      storeMeasurement(folder, MEASUREMENT, join(HERE, 'measurements', name));
      if (result === null) continue;
      storeResult(HERE, name, folder, result);
      measured.push(name);
    }
  } finally {
    if (options.directory === null) rmSync(parent, { recursive: true, force: true });
  }
  return measured;
}

/** Recomputes the result of each measurement that is stored in `home`. It starts no server. */
export function predictStoredTwin(
  jobs: number,
  log: Log,
  home = HERE,
  pgherd = fromBuild,
): Promise<void> {
  return withStored(join(home, 'measurements'), (copy, names) => {
    const tasks = names.map((name) => async () => {
      const [application, folder] = [readApplication(name), join(copy, name)];
      await predictIn(application, folder, QUESTIONS, log, pgherd);
      storeResult(home, name, folder, resultIn(application, folder, log)!);
    });
    return inParallel(jobs, tasks);
  });
}

/** Returns the path of an application's stored fit. Its other files are those of the import. */
export function fittedFile(name: string, home = HERE): string {
  return join(home, 'results', `${name}.yaml`);
}

function storeResult(home: string, name: string, folder: string, result: Result): void {
  mkdirSync(join(home, 'results'), { recursive: true });
  writeRecord(join(home, 'results', `${name}.json`), result);
  cpSync(join(folder, 'fitted', SCENARIO), fittedFile(name, home));
}

async function runSteps(
  application: Application,
  folder: string,
  options: TwinOptions,
  log: Log,
): Promise<void> {
  const { steps, questions, seconds } = options;
  const at = (name: string) => join(folder, name);
  const cluster = at('data');
  mkdirSync(folder, { recursive: true });
  if (steps.includes('base')) {
    log(`${application.name}: base\n`);
    await createCluster(application, cluster);
    writeRecord(at('base.json'), await measureBase(application, cluster, BASE_LENGTH * seconds));
  }
  const base = readRecord<Base>(at('base.json'))!;
  if (steps.includes('import') || steps.includes('prediction')) {
    log(`${application.name}: import\n`);
    mkdirSync(at('imported'), { recursive: true });
    const taken = await importCluster(application, cluster, base, at(`imported/${SCENARIO}`));
    writeRecord(at('import.json'), { version: VERSION, seconds: taken } satisfies Imported);
  }
  if (steps.includes('prediction')) await predictIn(application, folder, questions, log, fromBuild);
  if (steps.includes('truth')) {
    log(`${application.name}: truth\n`);
    const fresh = await measureTruth(application, cluster, base, options);
    const readings = { ...readRecord<Truth>(at('truth.json'))?.readings, ...fresh.readings };
    writeRecord(at('truth.json'), { ...fresh, readings });
  }
}

/** Fits a copy of the import in `folder`, and writes the record of its prediction there. */
async function predictIn(
  application: Application,
  folder: string,
  questions: readonly Question[],
  log: Log,
  pgherd: Pgherd,
): Promise<void> {
  log(`${application.name}: prediction\n`);
  const base = readRecord<Base>(join(folder, 'base.json'))!;
  const { seconds } = readRecord<Imported>(join(folder, 'import.json'))!;
  cpSync(join(folder, 'imported'), join(folder, 'fitted'), { recursive: true });
  const scenario = join(folder, 'fitted', SCENARIO);
  const { fitSeconds, ...answers } = await predict(application, base, scenario, questions, pgherd);
  for (const failure of answers.failures) log(`${failure}\n`);
  const prediction = { commit: currentCommit(), ...answers, importSeconds: seconds + fitSeconds };
  writeRecord(join(folder, 'prediction.json'), prediction satisfies Prediction);
}

/** Prints the comparison. Returns null unless `folder` has the records of all steps. */
function resultIn(application: Application, folder: string, log: Log): Result | null {
  const read = <T>(name: string) => readRecord<T>(join(folder, `${name}.json`));
  const [base, imported] = [read<Base>('base')!, read<Imported>('import')];
  const [prediction, truth] = [read<Prediction>('prediction'), read<Truth>('truth')];
  if (prediction) log(`\n${comparison(application, prediction, truth && { base, truth })}\n`);
  if (!imported || !prediction || !truth) return null;
  const { statements: _, ...totals } = base;
  return { version: VERSION, importedBy: imported.version, base: totals, prediction, truth };
}
