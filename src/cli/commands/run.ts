import { availableParallelism } from 'node:os';
import { performance } from 'node:perf_hooks';
import type { ExplainedPhases } from '../../components/outage-causes.ts';
import { counted } from '../../kernel/format.ts';
import type { RunResult } from '../../measure/result.ts';
import { summarize } from '../../measure/statistics/summary.ts';
import { reportAssets } from '../../platform/assets.ts';
import { interruptibly } from '../../platform/interrupt.ts';
import {
  obstacleTo,
  obstacleToReports,
  type ReportFile,
  writeReports,
} from '../../platform/output-files.ts';
import { conclude, withheld } from '../../report/answer/conclusion.ts';
import { withPriceWarning } from '../../report/bill.ts';
import { renderJson } from '../../report/json.ts';
import type { Report, StoppedVariant } from '../../report/report.ts';
import { renderWithTranscripts } from '../../report/transcript/text.ts';
import { firstOfEach } from '../../report/verdicts.ts';
import { earlyWarnings } from '../../report/warnings.ts';
import { locateRefusals, refuseSteps } from '../../run/steps/refusals.ts';
import { formatProblem, type Problem, problemText } from '../../scenario/problem.ts';
import { nearest } from '../../scenario/suggest.ts';
import { finishedRuns } from '../../workers/finished-runs.ts';
import type { LoadedScenario, Source } from '../../workers/model.ts';
import { judgeOutcomes, withReferencedTasks } from '../../workers/referenced-tasks.ts';
import type { InternalError, Task, TaskOutcome } from '../../workers/tasks.ts';
import { EXIT, type ExitStatus, refuse, statusOf } from '../exit.ts';
import {
  type ExportOptions,
  exportFiles,
  exportProblem,
  printedFormats,
  recordingFor,
  writeExports,
} from '../exports.ts';
import { openScenario } from '../files.ts';
import type { Io } from '../io.ts';
import { reportFiles } from '../options/report-files.ts';
import { MOST_RUNS } from '../options/values.ts';
import { pageCommand } from '../page-command.ts';
import { Progress } from '../progress.ts';
import { styleFor } from '../terminal.ts';
import { formatOf, historyFiles, writeHistories } from './histories.ts';
import { replayCommand } from './replay.ts';

export interface RunOptions extends ExportOptions {
  variant?: string[];
  baseOnly?: boolean;
  set?: string[];
  seed?: number;
  seeds?: number;
  jobs?: number;
  /** The relative half-width of the confidence intervals at which a run ends. */
  precision?: number;
  json?: string;
  html?: string;
  history?: string;
  force?: boolean;
  bill?: boolean;
  fast?: boolean;
  quiet?: boolean;
  verbose?: boolean;
  /** Set by a command that cannot use steps, to the words that name it in the error. */
  refusesSteps?: string;
}

const MANY_RUNS = 10_000;

/** `pgherd run FILE`: runs the scenario, prints the report and returns the exit status. */
export async function runCommand(file: string, options: RunOptions, io: Io): Promise<ExitStatus> {
  const began = performance.now();
  const plan = await prepare(file, options, io);
  if (!plan.ok) return refuse(plan.messages, io);
  const played = await play(plan, file, options, io);
  if ('status' in played) {
    await printFinished(plan, played.finished ?? [], options, io);
    return played.status;
  }
  const { runs, isPartial, internalErrors } = played;
  const unwritten = options.history ? writeHistories(options.history, runs, options) : null;
  if (unwritten !== null) return refuse([`pgherd: ${unwritten}`], io);
  const elapsedSeconds = (performance.now() - began) / 1000;
  const causes = options.html ? await causesOf(plan.scenario, runs) : {};
  const report = {
    ...(await reportOf(plan, runs, options, io)),
    internalErrors,
    causes,
    elapsedSeconds,
    command: pageCommand('run', [file], options),
    configurations: new Map(
      plan.scenario.runs.flatMap(({ variant, run }) => (run ? [[variant, run] as const] : [])),
    ),
  };
  const status = await publish(report, options, io, (run) =>
    replayCommand(file, run.variant, run.seed, options),
  );
  const refusals = runs.flatMap((each) =>
    locateRefusals(report.configurations.get(each.variant)!, each),
  );
  refuse([...new Set(refusals.map(formatProblem))], io);
  if (internalErrors.length > 0) return EXIT.programFault;
  return (isPartial || refusals.length > 0) && status !== EXIT.programFault
    ? EXIT.badInput
    : status;
}

/** Prints the variants that had finished before an interrupt. It writes no file. */
async function printFinished(
  plan: Plan,
  runs: RunResult[],
  options: RunOptions,
  io: Io,
): Promise<void> {
  if (runs.length === 0 || options.quiet || printedFormats(options).length > 0) return;
  const report = withPriceWarning(await reportOf(plan, runs, options, io));
  const all = counted(new Set(plan.tasks.map(({ run }) => run)).size, 'variant');
  const style = styleFor(io.stdout, io.env);
  const shown = { showsBill: options.bill ?? false, ...report };
  io.stdout.write(`Unfinished: interrupted after ${firstOfEach(runs).length} of ${all}.\n\n`);
  io.stdout.write(renderWithTranscripts(shown, style, options.verbose === true));
}

export interface Plan {
  source: Source;
  scenario: LoadedScenario;
  tasks: Task[];
}

/** Loads the scenario, validates the options and lists the tasks, without simulating. */
export async function prepare(
  file: string | Source,
  options: RunOptions,
  io: Io,
): Promise<
  ({ ok: true } & Plan) | { ok: false; messages: string[]; problems?: readonly Problem[] }
> {
  const wrong = (message: string) => ({ ok: false as const, messages: [`pgherd: ${message}`] });
  const found =
    typeof file === 'string'
      ? await openScenario(file, io.scenarios)
      : { ok: true as const, source: file };
  if (!found.ok) return wrong(found.message);
  const loaded = await io.model.load(found.source, options.set ?? []);
  if (!loaded.ok) {
    const { problems } = loaded;
    return { ok: false, messages: problems.map(formatProblem), problems };
  }
  const chosen = choose(loaded.scenario, options);
  if (!chosen.ok) return wrong(chosen.message);
  const user =
    options.refusesSteps ?? (options.fast ? '--fast' : options.precision && '--precision');
  const selected = chosen.runs.map((index) => loaded.scenario.runs[index]!.run);
  const unusable = user ? refuseSteps(selected, user) : [];
  if (unusable.length > 0) return { ok: false, messages: unusable.map(formatProblem) };
  const count = chosen.runs.length * (options.seeds ?? 1);
  if (count > MOST_RUNS) {
    return wrong(`${count} runs exceed the limit of ${MOST_RUNS}; use fewer seeds or variants`);
  }
  const problem = exportProblem(options, count);
  if (problem) return wrong(problem);
  if (count > MANY_RUNS && !options.quiet) {
    warn(io, `the results of all ${count} runs are kept in memory, which may need several GB`);
  }
  const tasks = tasksOf(loaded.scenario, chosen.runs, options);
  if (options.precision) for (const task of tasks) task.precision = options.precision;
  const record = recordingFor(options);
  if (record) for (const task of tasks) task.record = record;
  // With several runs, the name of --history is only the pattern of its files' names.
  const obstacle =
    (options.history ? obstacleTo(options.history) : null) ??
    obstacleToReports(outputsOf(loaded.scenario, tasks, options), options);
  if (obstacle) return wrong(obstacle);
  return { ok: true, source: found.source, scenario: loaded.scenario, tasks };
}

/** All files that the options ask for. */
function outputsOf(
  { runs }: LoadedScenario,
  tasks: readonly Task[],
  options: RunOptions,
): ReportFile[] {
  const { json, html, history } = options;
  const names = tasks.map(({ run, seed }) => ({ variant: runs[run]!.variant, seed }));
  const histories = new Set(history ? historyFiles(history, names) : []);
  return [
    ...reportFiles({ json, html }),
    ...exportFiles(options),
    ...[...histories].map((path) => ({ path, format: 'history' as const })),
  ];
}

/**
 * The results of a plan. `isPartial` means some runs were rejected, with an error printed.
 * `finished` has the variants that were complete at an interrupt.
 */
type Played =
  | { runs: RunResult[]; isPartial: boolean; internalErrors: StoppedVariant[] }
  | { status: ExitStatus; finished?: RunResult[] };

export async function play(plan: Plan, file: string, options: RunOptions, io: Io): Promise<Played> {
  const { scenario } = plan;
  const sharesSeed = options.seed !== undefined || options.seeds !== undefined;
  const tasks = withReferencedTasks(scenario.runs, plan.tasks, sharesSeed);
  if (!options.quiet)
    for (const each of warnedFirst(scenario, options)) warn(io, formatProblem(each));
  const done = new Map<Task, TaskOutcome>();
  const executed = await execute({ ...plan, tasks }, options, io, done);
  if (io.interrupted.aborted) {
    const finished = finishedRuns(scenario.runs, plan.tasks, done, sharesSeed);
    return { status: EXIT.interrupted, finished };
  }
  const stopped = new Map<string, StoppedVariant>();
  for (const [index, outcome] of executed.entries()) {
    const { run, seed } = tasks[index]!;
    const { variant } = scenario.runs[run]!;
    if (!('fault' in outcome) || stopped.has(variant)) continue;
    const { message, simulatedSeconds } = outcome.fault;
    stopped.set(variant, { variant, seed, simulatedSeconds, message });
    explainFault(outcome.fault, replayCommand(file, variant, seed, options), io);
  }
  const outcomes = judgeOutcomes(scenario.runs, tasks, executed, sharesSeed).slice(
    0,
    plan.tasks.length,
  );
  const refusals = outcomes.flatMap((outcome) => ('refused' in outcome ? outcome.refused : []));
  refuse([...new Set(refusals.map(formatProblem))], io);
  // The seeds that a stopped variant survived would be a biased sample.
  const runs = outcomes
    .flatMap((outcome) => ('result' in outcome ? [outcome.result] : []))
    .filter(({ variant }) => !stopped.has(variant));
  if (runs.length === 0) return { status: stopped.size > 0 ? EXIT.programFault : EXIT.badInput };
  return { runs, isPartial: refusals.length > 0, internalErrors: [...stopped.values()] };
}

/** Returns the warnings to print before the runs. The short report ranks and counts the others. */
export function warnedFirst(
  { warnings }: LoadedScenario,
  options: RunOptions,
): LoadedScenario['warnings'] {
  if (options.verbose || printedFormats(options).length > 0) return warnings;
  // The run decides whether an ignored key is a gap, and the report then describes it.
  return earlyWarnings(warnings.filter(({ code, gap }) => code !== 'ignored-key' || !gap));
}

type Choice = { ok: true; runs: number[] } | { ok: false; message: string };

/** Returns the indices of the runs that the options select. */
function choose(scenario: LoadedScenario, options: RunOptions): Choice {
  const names = scenario.runs.map((run) => run.variant);
  if (options.baseOnly) {
    const base = names.indexOf('base');
    return base < 0 ? { ok: true, runs: [0] } : { ok: true, runs: [base] };
  }
  if (!options.variant) return { ok: true, runs: names.map((_, index) => index) };
  const runs: number[] = [];
  for (const wanted of options.variant) {
    const chosen = chooseRun(scenario, wanted);
    if (!chosen.ok) return chosen;
    runs.push(chosen.run);
  }
  return { ok: true, runs };
}

function shownNames({ runs }: LoadedScenario): string[] {
  return runs.map(({ run, variant }) => run?.name ?? variant);
}

/** Returns the index of the named run, or an error message. */
export function chooseRun(
  scenario: LoadedScenario,
  wanted: string,
): { ok: true; run: number } | { ok: false; message: string } {
  const names = shownNames(scenario);
  const run = scenario.runs.findIndex(
    ({ variant, aliases }) => variant === wanted || aliases?.includes(wanted),
  );
  if (run >= 0) return { ok: true, run };
  const guess = nearest(wanted, names);
  const hint = guess ? `did you mean ${guess}?` : `available variants: ${names.join(', ')}`;
  return { ok: false, message: `--variant ${wanted}: the scenario has no such variant; ${hint}` };
}

/**
 * Returns one task per run and seed, in file order. A single run uses its variant's seed. With
 * `--seeds`, all variants use the same seeds so that they can be compared pairwise.
 */
function tasksOf(scenario: LoadedScenario, chosen: readonly number[], options: RunOptions): Task[] {
  return chosen.flatMap((run) => {
    const own = options.seeds === undefined ? scenario.runs[run]!.seed : scenario.seed;
    const first = options.seed ?? own;
    return Array.from({ length: options.seeds ?? 1 }, (_, index) => ({ run, seed: first + index }));
  });
}

/** Runs the tasks, and adds each outcome to `done` as it arrives. */
async function execute(
  plan: Plan,
  options: RunOptions,
  io: Io,
  done: Map<Task, TaskOutcome>,
): Promise<TaskOutcome[]> {
  const { source, scenario, tasks } = plan;
  const { runs } = scenario;
  const jobs = options.jobs ?? availableParallelism();
  const history = options.history === undefined ? null : formatOf(options.history);
  const set = options.set ?? [];
  const job = { source, set, runs, tasks, jobs, history, continuesAfterErrors: true };
  if (options.fast) return (await import('../fast.ts')).executeFast(job, options, io, done);
  const shown = shownNames(scenario);
  const names = tasks.map(({ run, seed }) => `${shown[run]}, seed ${seed}`);
  const quiet = options.quiet === true;
  const lengths = tasks.map(({ run }) => runs[run]!.durationSeconds);
  const progress = new Progress(io.stderr, names, lengths, quiet, options.precision !== undefined);
  const outcomes = await io.execute(job, {
    onProgress: (task, seconds) => progress.advance(task, seconds),
    onDone: (task, outcome) => {
      if (outcome) done.set(tasks[task]!, outcome);
      progress.complete(task);
    },
    signal: io.interrupted,
  });
  progress.clear();
  return outcomes;
}

async function reportOf(
  { scenario, source }: Plan,
  runs: RunResult[],
  options: RunOptions,
  io: Io,
): Promise<Report> {
  const { name, title, lesson, durationSeconds, warmupSeconds } = scenario;
  const hasSeeds = options.seeds !== undefined;
  const words = { ...(title === undefined ? {} : { title }), ...(lesson ? { lesson } : {}) };
  const report = {
    version: io.version,
    scenario: { name, ...words, durationSeconds, warmupSeconds },
    runs,
    baseName: scenario.runs[0]?.run?.name,
    warned: warnedFirst(scenario, options).map(problemText),
    ...(hasSeeds ? { summary: await interruptibly(() => summarize(runs)) } : {}),
  };
  const { conclusion } = scenario.runs[0]?.run?.scenario ?? {};
  if (conclusion === undefined) return report;
  const option = options.set?.length ? '--set' : source.agent ? '--agent' : null;
  if (option) return { ...report, conclusion: withheld(`${option} changes the scenario`) };
  if (options.fast) return { ...report, conclusion: withheld('it needs full runs') };
  return { ...report, conclusion: conclude(conclusion, report) };
}

/** Returns the causes of each variant's outages, for the HTML report. */
export async function causesOf({ runs: planned }: LoadedScenario, runs: readonly RunResult[]) {
  const causes: Record<string, readonly ExplainedPhases[]> = {};
  for (const { variant, outages } of firstOfEach(runs)) {
    const run = planned.find((each) => each.variant === variant);
    causes[variant] = (await run?.causes?.(outages)) ?? [];
  }
  return causes;
}

/** Writes the requested outputs and returns the exit status. */
export async function publish(
  given: Report,
  options: RunOptions,
  io: Io,
  replayOf: (run: RunResult) => Replay,
): Promise<ExitStatus> {
  const { json, html, quiet, bill: showsBill = false } = options;
  const report = { showsBill, ...withPriceWarning(given) };
  const jsonText = () => renderJson(report);
  if (json === '-') io.stdout.write(jsonText());
  const showsText = !quiet && printedFormats(options).length === 0;
  const style = styleFor(io.stdout, io.env);
  if (showsText) io.stdout.write(renderWithTranscripts(report, style, options.verbose === true));
  const failures = [
    json && json !== '-'
      ? writeReports([{ path: json, format: 'json', text: jsonText() }], options)
      : null,
    html ? writeReports([{ path: html, format: 'html', text: await page(report) }], options) : null,
    ...(await writeExports(report, options, io)),
  ].flatMap((failure) => (failure === null ? [] : [`pgherd: ${failure}`]));
  if (failures.length > 0) return refuse(failures, io);
  for (const run of report.runs) {
    const { lawsBroken, cost } = run;
    if (lawsBroken.length === 0) continue;
    const message = `consistency check failed: ${lawsBroken.join('; ')}`;
    const fault = { message, stack: '', simulatedSeconds: cost.simulatedSeconds };
    explainFault(fault, replayOf(run), io);
  }
  return statusOf(report.runs);
}

/** Renders the HTML report, importing the chart code only when it is needed. */
async function page(report: Report): Promise<string> {
  const { renderHtml } = await import('../../report/html/page.ts');
  return interruptibly(() => renderHtml(report, reportAssets()));
}

/** Prints an internal error with the command that reproduces it. */
export function explainFault(fault: InternalError, replay: Replay, io: Io): ExitStatus {
  io.stderr.write(
    `pgherd ${io.version}: internal error (a bug in pgherd, not in the scenario)\n  ` +
      `${fault.message}\n  variant ${replay.variant}, seed ${replay.seed}, simulated second ` +
      `${fault.simulatedSeconds}\n  to reproduce: ${replay.command}\n` +
      (fault.stack ? `${fault.stack}\n` : ''),
  );
  return EXIT.programFault;
}

export function warn(io: Io, message: string): void {
  io.stderr.write(`warning: ${message}\n`);
}

type Replay = ReturnType<typeof replayCommand>;
