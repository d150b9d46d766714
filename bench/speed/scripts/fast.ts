/**
 * `node bench/speed/scripts/fast.ts` times `--fast` and compares its figures with a full run.
 *
 *     no argument    times the estimate of the whole day
 *     2h             compares both on the first two hours, at the day's factor
 *     2h FILE        compares both on another pgbench scenario
 */
import { readFileSync } from 'node:fs';
import {
  formatProblem,
  loadScenario,
  type RunResult,
  simulate,
  simulateFast,
} from '../../../src/index.ts';

const [duration, given] = process.argv.slice(2);
const file = given ?? new URL('../../whole-day.yaml', import.meta.url);
const SHOWN = new RegExp(
  '^(commits.acknowledged|latency.(mean|p50|p99)|cost.monthly)$|' +
    '\\.(wal.(bytes|records|fpi|flushes|size.max)|disk.used.end|(cpu|disk).utilization|' +
    'checkpoints.(timed|requested|buffers)|dead_tuples.(mean|max)|bytes.end|vacuums)$',
);

function load(set: string[]) {
  const loaded = loadScenario(readFileSync(file, 'utf8'), { set });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  return loaded.runs[0]!;
}

function timed(label: string, action: () => ReturnType<typeof simulate>): RunResult {
  const [started, cpu] = [performance.now(), process.cpuUsage()];
  const result = action();
  if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
  const { user, system } = process.cpuUsage(cpu);
  const elapsed = (performance.now() - started) / 1000;
  const factor = result.estimated ? `, factor ${result.estimated.factor.toFixed(1)}` : '';
  console.log(
    `${label}: ${elapsed.toFixed(1)} s, ${((user + system) / 1e6).toFixed(1)} s of CPU${factor}`,
  );
  return result;
}

/** The factor that `--fast` chooses for the whole day. */
const DAY_FACTOR = 500 / 3;
const run = load(duration ? [`duration=${duration}`] : []);
const fast = timed('--fast', () =>
  simulateFast(run, duration && !given ? { factor: DAY_FACTOR } : {}),
);
const full = duration ? timed('full run', () => simulate(run)) : null;
for (const [name, value] of Object.entries(fast.metrics)) {
  if (!SHOWN.test(name) || value === null) continue;
  const real = full?.metrics[name];
  const error = real ? `${((value / real - 1) * 100).toFixed(1)}%` : '';
  const cells = [value.toPrecision(4), real?.toPrecision(4) ?? '', error];
  const origin = fast.estimated?.origins[name] ?? '';
  console.log(name.padEnd(54), origin.padEnd(12), ...cells.map((cell) => cell.padStart(10)));
}
