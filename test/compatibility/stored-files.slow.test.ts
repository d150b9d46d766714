/** Stored files open whole: each kind of file that format version 1 read or wrote still works. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { PGHERD } from '../../scripts/shared/program.ts';
import { loadScenario, renderJson, simulate, summarize } from '../../src/index.ts';
import { plansFor } from '../../src/plans.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const FOLDER = fileURLToPath(new URL('v1/', import.meta.url));
const read = (name) => readFileSync(FOLDER + name, 'utf8');
const cache = temporaryFolder();

function pgherd(...words) {
  const env = { ...process.env, XDG_CACHE_HOME: cache };
  const options = { cwd: FOLDER, env, encoding: 'utf8', maxBuffer: 2 ** 26 } as const;
  return spawnSync(process.execPath, [PGHERD, ...words], options);
}

/** The path and type of every field. Null counts as a number without observations. */
function fieldsOf(value, path = '') {
  if (Array.isArray(value)) return value.flatMap((item) => fieldsOf(item, `${path}[]`));
  if (value === null) return [`${path}: number`];
  if (typeof value !== 'object') return [`${path}: ${typeof value}`];
  return Object.entries(value).flatMap(([key, item]) => fieldsOf(item, `${path}/${key}`));
}

describe('format version 1', () => {
  test('a scenario runs, and its JSON result has every field and metric that it had', () => {
    const { status, stdout } = pgherd('run', 'scenario.yaml', '--seeds', '2', '--json', '-');
    expect(status).toBe(0);
    const [stored, result] = [read('result.json'), stdout].map((text) => JSON.parse(text));
    const fields = new Set(fieldsOf(result));
    expect(fieldsOf(stored).filter((field) => !fields.has(field))).toEqual([]);
    const words = ({ runs: [run] }) => [
      run.variant,
      run.verdict,
      run.claims[0].verdict,
      run.invariants[0].verdict,
      run.outages[0].kind,
      run.outages[0].phases[0].name,
    ];
    expect(words(result)).toEqual(words(stored));
  });

  test('a hardware profile sets the speed of the disk', () => {
    const options = ['--base-only', '--set', 'faults=[]', '--set', 'duration=20s', '--json', '-'];
    const [run] = JSON.parse(pgherd('run', 'scenario.yaml', ...options).stdout).runs;
    // A write waits for one fsync, whose median is 3 ms in the profile; a read waits for none.
    const difference = (quantile) =>
      run.metrics[`latency.write.${quantile}`] - run.metrics[`latency.read.${quantile}`];
    const roundTrips = 4 * 0.001;
    expect(difference('p50') - roundTrips).toBeGreaterThan(0.0025);
    expect(difference('p50') - roundTrips).toBeLessThan(0.0045);
  });

  test('a counterexample from a hunt still breaks its invariant', () => {
    const { status, stdout } = pgherd('run', 'counterexample.yaml', '--json', '-');
    expect(JSON.parse(stdout).runs[0].invariants).toMatchObject([
      { name: 'noAcknowledgedLoss', verdict: 'broken' },
    ]);
    expect(status).toBe(1);
  });

  test('a stored JSON result goes through the library without losing anything', () => {
    const stored = JSON.parse(read('result.json'));
    const runs = stored.runs.map((run) => ({ lawsBroken: [], ...run }));
    const scenario = { name: stored.scenario, durationSeconds: 45, warmupSeconds: 1 };
    const report = { version: stored.pgherd, scenario, runs, summary: stored.summary };
    expect(JSON.parse(renderJson(report))).toMatchObject(stored);
    const tps = runs[0].metrics['throughput.tps'];
    expect(summarize(runs)[0].metrics['throughput.tps'].mean).toBe(tps);
  });

  test('a program plans and runs a scenario with a schema', async () => {
    const text = read('tables.yaml');
    const loaded = loadScenario(text, { file: 'tables.yaml', plans: await plansFor(text) });
    const results = loaded.runs.map((run) => simulate(run, { seed: 1 }));
    expect(results.map(({ verdict }) => verdict)).toEqual(['held', 'held', 'held']);
    expect(results[0].expect.map(({ holds }) => holds)).toEqual([true, true]);
  });

  test('a saved design runs, and its variant is down until the host returns', async () => {
    const text = read('d17f8eee/single.yaml');
    const { runs } = loadScenario(text, { file: 'single.yaml', plans: await plansFor(text) });
    const [base, failure] = runs.map((run) => simulate(run).metrics);
    expect(base['throughput.tps'] / 20).toBeCloseTo(1, 0);
    expect(base['cost.monthly']).toBeGreaterThan(0);
    expect(failure['outage.write']).toBeGreaterThan(300);
    expect(failure['outage.write.ongoing']).toBe(0);
  });

  test.each([
    [1, ['--set', 'expect=[throughput.tps < 0]', '--set', 'observe=[]']],
    [2, ['--set', 'duration=soon']],
    [3, ['--set', 'expect=[]']],
  ])('exit status %i keeps its meaning', (status, options) => {
    const short = ['--base-only', '--quiet', '--set', 'faults=[]', '--set', 'duration=2s'];
    expect(pgherd('run', 'scenario.yaml', ...short, ...options).status).toBe(status);
  });
});
