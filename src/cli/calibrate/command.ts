import { createInterface } from 'node:readline';
import { type Calibration, calibrate, type Plan } from '../../calibrate/calibrate.ts';
import { inspect, isExplicitUrl } from '../../calibrate/inspect.ts';
import { renderPlan, renderProfile, renderReport } from '../../calibrate/render.ts';
import { scratchName } from '../../calibrate/scratch.ts';
import { CalibrationError } from '../../calibrate/session.ts';
import { isServerUrl } from '../../import/live/connection.ts';
import { printable } from '../../import/secrets.ts';
import { read } from '../../measure/reading.ts';
import { extendGrace } from '../../platform/interrupt.ts';
import { isDevice, obstacleTo, writeWhole } from '../../platform/output-files.ts';
import { isFile } from '../../platform/paths.ts';
import { formatProblem } from '../../scenario/problem.ts';
import type { Model } from '../../workers/model.ts';
import type { CalibrateOptions } from '../commands/calibrate.ts';
import { EXIT, type ExitStatus } from '../exit.ts';
import type { Io } from '../io.ts';

const DEFAULT_SECONDS = 60;
/** The time for the statement in progress, a new connection and the DROP SCHEMA to time out. */
const CLEANUP_MILLISECONDS = 90_000;
const STOP_SIGNALS = ['SIGTERM', 'SIGHUP'] as const;

/** `pgherd calibrate URL [-o FILE]`: measures a server and writes its hardware profile. */
export async function calibrateCommand(
  url: string,
  options: CalibrateOptions,
  io: Io,
): Promise<ExitStatus> {
  try {
    await runCalibration(url, options, io);
    return EXIT.held;
  } catch (error) {
    if ((error as Error).name === 'AbortError') return EXIT.interrupted;
    if (!(error instanceof CalibrationError)) throw error;
    io.stderr.write(`pgherd: ${printable(error.message)}\n`);
    return io.interrupted.aborted ? EXIT.interrupted : EXIT.badInput;
  }
}

async function runCalibration(url: string, options: CalibrateOptions, io: Io): Promise<void> {
  const { force = false, yes = false, dryRun = false, cores = null } = options;
  const output = options.output === undefined || options.output === '-' ? null : options.output;
  if (!isExplicitUrl(url)) {
    throw new CalibrationError(
      'the URL must name a host and a database, as in postgres://USER@HOST:PORT/DATABASE; ' +
        'percent-encode @ / ? # in a password',
    );
  }
  const obstacle = output === null ? null : outputObstacle(output, force);
  if (obstacle !== null) throw new CalibrationError(obstacle);
  if (!yes && !dryRun && !(process.stdin.isTTY && io.stderr.isTTY)) {
    throw new CalibrationError(
      'calibrate puts load on the server, and there is no terminal to ask on; see the plan ' +
        'with --dry-run, then confirm with --yes',
    );
  }
  const seconds = options.duration ?? DEFAULT_SECONDS;
  const plan: Plan = { url, server: await inspect(url), schema: scratchName(), seconds, cores };
  (dryRun ? io.stdout : io.stderr).write(renderPlan(plan, output));
  if (dryRun) return;
  if (!yes && !(await confirm(io))) throw new CalibrationError('cancelled; nothing was changed');
  const calibration = await calibrateWithCleanup(plan, io);
  io.interrupted.throwIfAborted();
  const profile = renderProfile(calibration, new Date().toISOString().slice(0, 10));
  (output === null ? io.stderr : io.stdout).write(renderReport(calibration));
  if (output === null) {
    io.stdout.write(profile);
    return;
  }
  const failure = outputObstacle(output, force) ?? writeWhole(output, profile);
  if (failure !== null) {
    io.stdout.write(profile);
    throw new CalibrationError(`${failure}; the profile is on standard output instead`);
  }
  const { cores: usable } = calibration;
  const usage = `hardware: { db: { cores: ${usable}, profile: ${JSON.stringify(output)} } }`;
  io.stdout.write(`Wrote ${printable(output)}; use it in a scenario as\n  ${printable(usage)}\n`);
}

/** Returns why the profile cannot be written to `path`, or null. */
function outputObstacle(path: string, force: boolean): string | null {
  if (path === '' || isServerUrl(path)) return '--output: expected the name of a file';
  const exists = !force && isFile(path) && !isDevice(path);
  return obstacleTo(path) ?? (exists ? `${path}: exists; use --force to replace it` : null);
}

/** Asks on the terminal. Anything but y or yes declines, and so does the end of input. */
async function confirm(io: Io): Promise<boolean> {
  io.stderr.write('Continue? [y/N] ');
  const reader = createInterface({ input: process.stdin, terminal: false, signal: io.interrupted });
  const answer = await new Promise<string>((resolve) => {
    reader.once('line', resolve).once('close', () => resolve(''));
  });
  reader.close();
  io.interrupted.throwIfAborted();
  return /^y(?:es)?$/i.test(answer.trim());
}

/** Calibrates, and keeps a signal from ending the process before the schema is dropped. */
async function calibrateWithCleanup(plan: Plan, io: Io): Promise<Calibration> {
  const controller = new AbortController();
  const stop = () => {
    controller.abort();
    io.stderr.write(`Stopping; removing the schema ${plan.schema}...\n`);
  };
  const restoreGrace = extendGrace(CLEANUP_MILLISECONDS);
  io.interrupted.throwIfAborted();
  io.interrupted.addEventListener('abort', stop);
  for (const signal of STOP_SIGNALS) process.on(signal, stop);
  try {
    const calibration = await calibrate(plan, {
      interrupted: controller.signal,
      progress: (step) => io.stderr.write(`${step}...\n`),
      predict: (scenario) => predict(io.model, scenario),
    });
    controller.signal.throwIfAborted();
    return calibration;
  } finally {
    for (const signal of STOP_SIGNALS) process.off(signal, stop);
    io.interrupted.removeEventListener('abort', stop);
    restoreGrace();
  }
}

async function predict(model: Model, text: string): Promise<number> {
  const loaded = await model.load({ file: 'check.yaml', text }, []);
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const [run] = loaded.scenario.runs;
  const result = await run!.simulate(run!.seed, () => {});
  if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
  return read(result.metrics).amount('throughput.tps');
}
