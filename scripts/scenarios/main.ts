/**
 * `npm run generate:scenarios`: runs every bundled scenario with all its variants and sweep points,
 * on all cores. It writes one row per scenario to reports/scenarios.md, the run times that `pgherd
 * list` shows, and the verdicts that `pgherd claims` shows. The files are rewritten after each
 * scenario, so it can be interrupted.
 *
 * `npm run generate:scenarios -- NAME ...` runs only these, and `npm run generate:scenarios --
 * --from NAME` resumes at that one. The rows, times and verdicts of the other scenarios are kept.
 */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundledScenarios, RUN_TIMES_FILE, runTimes } from '../../src/cli/bundled.ts';
import { hashOf, RECORD_FILE, readRecord, recordText } from '../../src/cli/claims/record.ts';
import { EXIT, statusOf } from '../../src/cli/exit.ts';
import { formatRoughSeconds } from '../../src/kernel/format.ts';
import type { RunResult } from '../../src/measure/result.ts';
import { type ListedClaim, listedClaims } from '../../src/report/claims.ts';
import { formatProblem } from '../../src/scenario/problem.ts';
import { judgeOutcomes } from '../../src/workers/referenced-tasks.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { threadExecutor } from '../../src/workers/threads.ts';
import { inParallel } from '../shared/in-parallel.ts';
import { HOST, provenance } from '../shared/provenance.ts';

const ROOT = new URL('../../', import.meta.url);
const FOLDER = fileURLToPath(new URL('scenarios', ROOT));
const REPORT = new URL('reports/scenarios.md', ROOT);

const HEAD = `# The bundled scenarios

${provenance()}

Written by \`npm run generate:scenarios\`, which runs each scenario's base, variants and sweep
points with
the seed in its file. Checks are the \`observe\` and \`expect\` comparisons and the invariants. The
run time is the sum over all runs, each on one core (${HOST}).
It includes compilation, so it says little about [the time per transaction](speed.md).
\`pgherd run NAME\` prints a scenario's figures.

| Scenario | Runs | Checks passed | Claims | Run time |
| --- | ---: | ---: | --- | ---: |`;

/** Shared by all scenarios, so that its threads are reused. */
const execute = threadExecutor(new URL('src/workers/worker.ts', ROOT));

interface Outcome {
  readonly runs: readonly RunResult[];
  /** Why runs were refused: they need a feature that is not implemented. */
  readonly refusals: readonly (readonly string[])[];
  readonly internalErrors: readonly string[];
  /** The hash of the text that was run. */
  readonly hash: string;
  /** Null if a run did not finish soundly, so that its verdicts must not be recorded. */
  readonly claims: ListedClaim[] | null;
}

async function runScenario(path: string, jobs: number): Promise<Outcome> {
  const file = path.slice(fileURLToPath(ROOT).length);
  const source = { file, text: readFileSync(path, 'utf8') };
  const loaded = await model.load(source, []);
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const tasks = loaded.scenario.runs.map((run, i) => ({ run: i, seed: run.seed }));
  const executed = await execute(
    { source, set: [], tasks, jobs },
    { onProgress: () => {}, onDone: () => {}, signal: new AbortController().signal },
  );
  const outcomes = judgeOutcomes(loaded.scenario.runs, tasks, executed, false);
  const runs = outcomes.flatMap((each) => ('result' in each ? [each.result] : []));
  const isSound = runs.length === tasks.length && runs.every((run) => run.lawsBroken.length === 0);
  const { claims } = loaded.scenario.runs[0]!.run!.scenario;
  return {
    runs,
    hash: hashOf(source.text),
    claims: isSound ? listedClaims(loaded.scenario.name, claims, runs) : null,
    refusals: outcomes.flatMap((each) =>
      'refused' in each ? [each.refused.map(formatProblem)] : [],
    ),
    internalErrors: outcomes.flatMap((each) => ('fault' in each ? [each.fault.message] : [])),
  };
}

/** The comparisons and invariants of a run. */
function checksOf({ variant, observe, slo = [], expect, invariants }: RunResult) {
  return [
    ...[...observe, ...slo, ...expect].map(({ text, left, holds }) => ({
      passed: holds,
      text: `${variant}: ${text} is false, with ${left ?? 'no value'}`,
    })),
    ...invariants.map(({ name, verdict }) => ({
      passed: verdict === 'held',
      text: `${variant}: ${name} was ${verdict}`,
    })),
  ];
}

function rowOf(name: string, { runs, refusals, internalErrors }: Outcome, seconds: number): string {
  const checks = runs.flatMap(checksOf);
  const passed = checks.filter((check) => check.passed).length;
  const errors = internalErrors.length + runs.filter((run) => run.lawsBroken.length > 0).length;
  const verdicts = runs.flatMap((run) => run.claims.map((claim) => claim.verdict));
  const count = (verdict: string) => verdicts.filter((each) => each === verdict).length;
  const counts = (...parts: [number, string][]) =>
    parts.flatMap(([n, what]) => (n === 0 ? [] : [`${n} ${what}`]));
  const cells = [
    name,
    [runs.length, ...counts([refusals.length, 'refused'], [errors, 'with internal errors'])],
    passed === checks.length ? `${passed} of ${passed}` : `**${passed} of ${checks.length}**`,
    counts(
      [count('holds'), 'confirmed'],
      [count('by construction'), 'by construction'],
      [count('contradicted'), 'contradicted'],
      [count('not observed'), 'not observed'],
    ),
    formatRoughSeconds(Math.ceil(seconds) || 1),
  ];
  return `| ${cells.map((cell) => [cell].flat().join(', ')).join(' | ')} |`;
}

/** Everything that went wrong, for the terminal. */
function problemsOf({ runs, refusals, internalErrors }: Outcome): string[] {
  return [
    ...runs.flatMap(checksOf).flatMap(({ passed, text }) => (passed ? [] : [text])),
    ...runs.flatMap(({ variant, lawsBroken }) => lawsBroken.map((each) => `${variant}: ${each}`)),
    ...internalErrors,
    ...refusals.flat().map((each) => `not run: ${each}`),
  ];
}

/** The rows of the existing report, by scenario. */
function writtenRows(): Map<string, string> {
  const text = existsSync(REPORT) ? readFileSync(REPORT, 'utf8') : '';
  const [, body = ''] = text.split(HEAD.slice(HEAD.indexOf('| Scenario')));
  return new Map([...body.matchAll(/^\| (\S+) .*$/gm)].map(([row, name]) => [name!, row]));
}

const bundled = bundledScenarios(FOLDER);
const all = [...bundled.keys()];
const words = process.argv.slice(2);
const resumes = words[0] === '--from' && words.length === 2;
const asked = resumes ? words.slice(1) : words;
const unknown = asked.filter((name) => !bundled.has(name));
if (unknown.length > 0) {
  process.stderr.write(
    `no such scenario: ${unknown.join(', ')}; \`pgherd list --all\` names them\n`,
  );
  process.exit(EXIT.badInput);
}
const selected = resumes ? all.slice(all.indexOf(asked[0]!)) : asked.length > 0 ? asked : all;

const rows = writtenRows();
const times = runTimes(FOLDER);
const record = readRecord(FOLDER);
let worst: number = EXIT.held;
mkdirSync(new URL('.', REPORT), { recursive: true });
// Scenarios run side by side, so that no core waits for a scenario's longest run.
const lanes = Math.min(availableParallelism(), selected.length);
const jobs = Math.floor(availableParallelism() / lanes);
await inParallel(
  lanes,
  selected.map((name) => async () => keep(name, await runScenario(bundled.get(name)!, jobs))),
);
process.exitCode = worst;

/** Prints a scenario's row, and rewrites the files with it. */
function keep(name: string, outcome: Outcome): void {
  const seconds = outcome.runs.reduce((sum, run) => sum + run.cost.machineSeconds, 0);
  rows.set(name, rowOf(name, outcome, seconds));
  times.set(name, Number(seconds.toFixed(1)));
  const problems = problemsOf(outcome).map((problem) => `    ${problem}\n`);
  process.stdout.write(`${rows.get(name)}\n${problems.join('')}`);
  writeFileSync(REPORT, `${[HEAD, ...all.flatMap((each) => rows.get(each) ?? [])].join('\n')}\n`);
  const known = all.filter((each) => times.has(each)).map((each) => [each, times.get(each)]);
  const json = JSON.stringify(Object.fromEntries(known), null, 2);
  writeFileSync(join(FOLDER, RUN_TIMES_FILE), `${json}\n`);
  if (outcome.claims === null) record.delete(name);
  else record.set(name, { name, hash: outcome.hash, claims: outcome.claims });
  writeFileSync(
    join(FOLDER, RECORD_FILE),
    recordText(all.flatMap((each) => record.get(each) ?? [])),
  );
  const hasErrors = outcome.internalErrors.length > 0;
  worst = Math.max(worst, hasErrors ? EXIT.programFault : statusOf(outcome.runs));
}
