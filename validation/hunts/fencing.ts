/**
 * `npm run validate:hunts` tries up to 20,000 fault schedules on `hunted-cluster` for each kind of
 * fencing that guarantees a single primary, and records the progress in reports/hunts.md. The kinds
 * take turns and the table is written after each turn, so an interrupted hunt resumes from there.
 * `--goal=N` sets the schedules for each kind, `--batch=N` sets those per turn, and `--turns=N`
 * stops after N turns. With `--this-commit`, a hunt resumes only if it began at this commit and has
 * found nothing.
 */
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { built } from '../../scripts/shared/built.ts';
import { currentCommit } from '../../scripts/shared/provenance.ts';
import type { Hunt } from '../../src/testing/hunt.ts';
import { readReport, writeFencing } from './report.ts';
import { fingerprintOf, huntedTable, type Row, readRows } from './table.ts';

const { model }: typeof import('../../src/workers/simulator-model.ts') = await built(
  'workers/simulator-model.js',
);
const { TrialRunner }: typeof import('../../src/cli/trial-runner.ts') =
  await built('cli/trial-runner.js');
const { threadExecutor }: typeof import('../../src/workers/threads.ts') =
  await built('workers/threads.js');
const { conductWith }: typeof import('../../src/testing/investigation/site.ts') = await built(
  'testing/investigation/site.js',
);
const { finishLater }: typeof import('../../src/testing/investigation/work.ts') = await built(
  'testing/investigation/work.js',
);
const { explain }: typeof import('../../src/testing/replay.ts') = await built('testing/replay.js');

/** The variant of the scenario for each kind of fencing. */
const VARIANTS: Readonly<Record<string, string>> = {
  lease: 'base',
  watchdog: 'watchdog',
  stonith: 'stonith',
};

const path = (name: string) => fileURLToPath(new URL(`../../${name}`, import.meta.url));
const option = (name: string, usual: number) =>
  Number(new RegExp(`--${name}=(\\d+)`).exec(process.argv.join(' '))?.[1] ?? usual);
const GOAL = option('goal', 20_000);

const file = path('scenarios/failover/hunted-cluster.yaml');
const source = { file, text: readFileSync(file, 'utf8') };
const loaded = await model.load(source, []);
if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
const { runs, seed } = loaded.scenario;
const commit = currentCommit();
const io = {
  stderr: process.stderr,
  execute: threadExecutor(new URL('../../dist/workers/worker.js', import.meta.url)),
  interrupted: new AbortController().signal,
};

const runOf = (fencing: string) => runs.findIndex(({ variant }) => variant === VARIANTS[fencing]);
const huntOf = async (fencing: string) => (await runs[runOf(fencing)]!.hunt(seed)) as Hunt;

/** Resumes a hunt, or restarts it if the model or the scenario has changed. */
async function resumed(row: Row): Promise<Row> {
  const fingerprint = fingerprintOf(await huntOf(row.fencing));
  const isStale =
    process.argv.includes('--this-commit') &&
    (row.broken !== 'none' || row.commits.join() !== commit);
  if (isStale || fingerprint !== row.fingerprint) {
    return { ...row, fingerprint, schedules: 0, broken: 'none', commits: [commit] };
  }
  return { ...row, commits: [...new Set([...row.commits, commit])] };
}

async function huntBatch(row: Row, batch: number): Promise<Row> {
  const count = Math.min(batch, GOAL - row.schedules);
  if (count <= 0 || row.broken !== 'none') return row;
  const hunt = await huntOf(row.fencing);
  const ground = { source, set: [], jobs: availableParallelism(), run: runOf(row.fencing) };
  const searcher = new TrialRunner(ground, io, false);
  searcher.begin(row.fencing, count);
  const outcome = await finishLater(conductWith(searcher, hunt.explore(row.schedules, count)));
  if ('stopped' in outcome) throw new Error(JSON.stringify(outcome.stopped));
  const schedules = row.schedules + searcher.tried;
  if (!outcome.answer) return { ...row, schedules };
  const { invariant } = outcome.answer.violation;
  process.stdout.write(`${row.fencing} ${schedules - 1}: ${explain(outcome.answer, false)}\n`);
  return { ...row, schedules, broken: `${invariant} in ${schedules - 1}` };
}

const before = readRows(readReport().fencing, Object.keys(VARIANTS));
const rows = await Promise.all(before.map(resumed));
const isOpen = ({ schedules, broken }: Row) => schedules < GOAL && broken === 'none';
for (let turns = option('turns', GOAL); turns > 0 && rows.some(isOpen); turns--) {
  for (const [i, row] of rows.entries()) {
    rows[i] = await huntBatch(row, option('batch', 500));
    writeFencing(huntedTable(rows));
  }
}
process.exitCode = rows.some(({ broken }) => broken !== 'none') ? 1 : 0;
