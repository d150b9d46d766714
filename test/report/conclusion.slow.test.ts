/** A scenario's own figures and conclusion, through the command. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { formatProblem, loadScenario } from '../../src/run/index.ts';
import { formatValue } from '../../src/scenario/checks/display.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { pgherdInProcess } from '../helpers/in-process.ts';

const SCENARIO = `
duration: 1s
servers: {pg1: {}, pg2: {standby_of: pg1}}
workload:
  clients:
    app: {rate: 20/s, run: simple-update}
base: {name: slow}
variants:
  busy: {set: {workload.clients.app.rate: 80/s}}
  other: {set: {seed: 5}}
`;
const FIGURES = `
figures:
  - {label: WAL per commit, metric: servers.pg1.wal.bytes / commits.acknowledged}
  - {metric: commits.acknowledged}
`;
const conclusion = (guard, says = 'It rises to {variants.busy.commits.acknowledged} commits.') =>
  `conclusion: {says: "${says}", expect: [${guard}]}\n`;
const CRASH = 'faults: [{at: 500ms, power_off: pg1}]\n';
const TRUE = 'variants.busy.commits.acknowledged > base.commits.acknowledged';

async function report(keys, ...options) {
  const folder = temporaryFolder(onTestFinished);
  const [file, result] = [join(folder, 'own.yaml'), join(folder, 'result.json')];
  writeFileSync(file, SCENARIO + keys);
  const { status, out } = await pgherdInProcess(['run', file, '--json', result, ...options]);
  const json = JSON.parse(readFileSync(result, 'utf8'));
  return { status, text: out.replace(/\s+/g, ' '), json };
}

test('the terminal and the JSON have the filled conclusion and the figures', async () => {
  const { text, json } = await report(FIGURES + conclusion(TRUE));
  const { metrics } = json.runs[1];
  const sentence = `It rises to ${metrics['commits.acknowledged']} commits.`;
  const ratio = metrics['servers.pg1.wal.bytes'] / metrics['commits.acknowledged'];

  expect(json.conclusion).toEqual({ text: sentence, withheld: null });
  expect(json.figures[0].values[1]).toEqual({ variant: 'busy', value: ratio });
  expect(text).toContain(`each ${sentence}`);
  expect(text).toMatch(new RegExp(`WAL per commit \\S+ k?B ${formatValue(ratio, 'bytes')} `));
  expect(text).not.toContain('latency');
});

test('with seeds, an expression is the mean of its values, and a placeholder a mean', async () => {
  const { json } = await report(FIGURES + conclusion(TRUE), '--seeds', '2');
  const runs = json.runs.filter(({ variant }) => variant === 'busy');
  const [a, b] = runs.map(
    ({ metrics: m }) => m['servers.pg1.wal.bytes'] / m['commits.acknowledged'],
  );
  expect(json.figures[0].values[1].value).toBeCloseTo((a + b) / 2, 9);
  expect(json.conclusion.text).toMatch(/^It rises to [\d.]+ ± [\d.]+ commits\.$/);
});

describe('the conclusion is withheld, and the figures stay,', () => {
  test.each([
    ['for a false guard', conclusion('commits.lost > 0'), [], '`commits.lost > 0` is not true', 0],
    [
      'for a limit on an outage that has not ended',
      `${conclusion('outage.write < 5s')}${CRASH}`,
      [],
      'is not true',
      0,
    ],
    ['for a failed check', `${conclusion(TRUE)}slo: [errors > 0]`, [], 'a check fails', 1],
    ['if inconclusive', `${conclusion(TRUE)}observe: [errors > 0]`, [], 'inconclusive', 3],
    ['with --base-only', conclusion(TRUE), ['--base-only'], 'it needs the run `busy`', 0],
    ['without the base', conclusion(TRUE), ['--variant', 'busy'], 'it needs the run `slow`', 0],
    ['with --set', conclusion(TRUE), ['--set', 'seed=2'], '--set changes the scenario', 0],
    ['for a removed variant', conclusion('variants.gone.errors == 0'), [], 'the run `gone`', 0],
    ['for a removed server', conclusion(TRUE, '{base.servers.pg9.wal.bytes}'), [], 'no value', 0],
  ])('%s', async (_, keys, options, why, exit) => {
    const { status, text, json } = await report(FIGURES + keys, ...options);
    expect(json.conclusion).toEqual({ text: null, withheld: expect.stringContaining(why) });
    expect(text).toContain(`conclusion is not shown, because ${json.conclusion.withheld}.`);
    expect(text).not.toContain('It rises');
    expect(text).toContain('WAL per commit');
    expect(status).toBe(exit);
  });

  test('if a guard is false with a later seed only', async () => {
    const { json: plain } = await report('', '--seeds', '2', '--base-only');
    const [first, second] = plain.runs.map(({ metrics }) => metrics['servers.pg1.wal.bytes']);
    expect(first).not.toBe(second);
    const guard = conclusion(`servers.pg1.wal.bytes == ${first}`);
    expect((await report(guard, '--seeds', '2')).json.conclusion.withheld).toContain('with seed 2');
  });
});

test('the named runs suffice, and the row of a removed server is left out', async () => {
  const keys = `${FIGURES}  - {label: gone, metric: servers.pg9.wal.bytes}\n${conclusion(TRUE)}`;
  const { text } = await report(keys, '--variant', 'slow', '--variant', 'busy');
  expect(text).toContain('It rises to');
  expect(text).not.toMatch(/\bgone\b/);
  expect(text).toContain('servers.pg9.wal.bytes has no row');
});

test.each([
  ['figures: [{metric: comits.lost}]', 'commits.lost'],
  ['figures: [{metric: errors / retries}]', 'needs a label'],
  ['figures: [{metric: base.errors}]', 'names a run'],
  ['figures: [{label: x, metric: errors >}]', 'expected one of'],
  [conclusion(TRUE, '{commits.lost}'), 'is not a placeholder'],
  [conclusion(TRUE, '{base.comits.lost}'), 'base.commits.lost'],
  [conclusion(TRUE, 'in {base.errors'), 'brace'],
  [conclusion('variants.busy.comits.lost > 0'), 'variants.busy.commits.lost'],
  [conclusion(''), 'needs at least'],
  ['conclusion: {says: Nothing guards this.}', 'expect'],
])('%s is refused with its place', (keys, why) => {
  const { problems } = loadScenario(SCENARIO + keys);
  expect(problems.map(formatProblem)).toEqual([expect.stringMatching(/^scenario.yaml:11:\d+/)]);
  expect(formatProblem(problems[0])).toContain(why);
});

test('steps without a workload have no use for either key, and say so', () => {
  const steps = 'servers: {pg1: {}}\nsteps: [{crash: pg1}]\n';
  const { warnings } = loadScenario(steps + FIGURES + conclusion('errors == 0', 'Done.'));
  const ignored = warnings.filter(({ code }) => code === 'ignored-key').map(({ what }) => what);
  expect(ignored).toEqual(['figures', 'conclusion']);
});

test('an expression has the unit of its quotient, and the bound of its metrics', async () => {
  const rows = ['outage.write * 2', '1s / outage.write', 'latency.write.min / 1ms', 'errors / 2s'];
  const figures = rows.map((metric, i) => ({ label: `row${i}`, metric }));
  const { text } = await report(
    `${CRASH}figures: ${JSON.stringify(figures)}`,
    '--base-only',
    '--set',
    'duration=8s',
  );
  expect(text).toMatch(/row0 ≥ [\d.]+ m?s row1 ≤ [\d.]+ row2 [\d.]+ row3 [\d.]+\/s /);
});

test('a comparison gives one file’s figures to both, beside the fixed rows', async () => {
  const folder = temporaryFolder(onTestFinished);
  const files = [FIGURES, 'warmup: 200ms'].map((keys, i) => {
    writeFileSync(join(folder, `s${i}.yaml`), SCENARIO + keys);
    return join(folder, `s${i}.yaml`);
  });
  const { out } = await pgherdInProcess(['compare', ...files, '--seeds', '2']);
  expect(out).toMatch(/WAL per commit .*B ± .*B .*B ± .*B/);
  expect(out).toContain('write latency, p99');
});

test('a misspelled server or variant gets a warning with the nearest name', () => {
  const figures = 'figures: [{metric: clients.ap.errors}]\n';
  const keys = figures + conclusion('variants.bussy.errors == 0');
  const hints = loadScenario(SCENARIO + keys).warnings.map(formatProblem);
  expect(hints).toEqual([expect.stringMatching(/\bapp\b/), expect.stringContaining('busy.errors')]);
});
