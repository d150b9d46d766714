/** The ceiling on the work of each benchmark command, and the comparison with today's work. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { formatCount } from '../../src/kernel/format.ts';
import { BENCHMARKS, type Benchmark, FINISHED, inWorkspace } from './catalog.ts';
import { COUNTERS, type Work } from './counters.ts';

const FILE = new URL('budgets.json', import.meta.url);
const MAIN = fileURLToPath(new URL('counting-main.ts', import.meta.url));

/** Any change of the model draws other random numbers, which moves a count by up to this factor. */
const NOISE = 1.02;
/** Below this share of its record, a budget would no longer notice a slowdown. */
const LEAST = 0.6;

export function readBudgets(): Record<string, Work | undefined> {
  return JSON.parse(readFileSync(FILE, 'utf8'));
}

/** Runs the command with one thread and empty caches, and returns its work. */
export function countWork({ line }: Pick<Benchmark, 'line'>): Promise<Work> {
  return inWorkspace(async (workspace) => {
    const words = [MAIN, ...line.split(' ')];
    const { status, stderr, output } = spawnSync(process.execPath, words, {
      ...workspace,
      encoding: 'utf8',
      stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
    });
    if (FINISHED.includes(status) && output[3]) return JSON.parse(output[3]);
    throw new Error(`pgherd ${line} exited with ${status}:\n${stderr}`);
  });
}

/** Returns a message for each count that is outside its budget. */
export function deviations(work: Work, recorded: Work): string[] {
  return COUNTERS.flatMap((name) => {
    const [count, budget] = [work[name], recorded[name]].map((each) => formatCount(each));
    if (work[name] > NOISE * recorded[name])
      return `${name}: ${count} exceeds the budget of ${budget}; save that work elsewhere`;
    if (work[name] < LEAST * recorded[name])
      return `${name}: ${count} is far below the budget of ${budget}; lower the budget`;
    return [];
  });
}

/** Returns the lower of each count and its budget. A new command's budget is its work. */
export function lowered(work: Work, recorded: Work = work): Work {
  const counts = COUNTERS.map((name) => [name, Math.min(work[name], recorded[name])]);
  return Object.fromEntries(counts) as Work;
}

/**
 * `npm run bench -- budgets`: counts the commands' work, and lowers each budget to it. Throws at
 * the end if a command exceeds its budget.
 */
export async function lowerBudgets(benchmarks: readonly Benchmark[]): Promise<void> {
  const excesses: string[] = [];
  for (const benchmark of benchmarks) {
    const work = await countWork(benchmark);
    const budget = lowered(work, readBudgets()[benchmark.name]);
    const known = { ...readBudgets(), [benchmark.name]: budget };
    const budgets = Object.fromEntries(BENCHMARKS.map(({ name }) => [name, known[name]]));
    writeFileSync(FILE, `${JSON.stringify(budgets, null, 2)}\n`);
    process.stdout.write(`${benchmark.name}: ${JSON.stringify(work)}\n`);
    excesses.push(...deviations(work, budget).map((text) => `${benchmark.name}, ${text}`));
  }
  if (excesses.length > 0) throw new Error(excesses.join('\n'));
}
