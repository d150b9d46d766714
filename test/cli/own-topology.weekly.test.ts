/** `pgherd compare FILE` against the review of that file, and the designs of its workload. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { model } from '../../src/workers/simulator-model.ts';
import type { Executor } from '../../src/workers/tasks.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { BUNDLED, executorInProcess, pgherdInProcess } from '../helpers/in-process.ts';

const folder = temporaryFolder();

function saved(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const WORKLOAD = `workload:
  pgbench: {scale: 1}
  clients: {app: {count: 4, rate: 20/s, run: simple-update}}
`;
const BARE = saved('bare.yaml', `servers: {pg1: {}}\n${WORKLOAD}`);
const PAIR = saved(
  'pair.yaml',
  `hardware: {db: {cores: 2, memory: 4GB, price: 4000}}
servers: {pg1: {hardware: db}, pg2: {hardware: db, standby_of: pg1}}
${WORKLOAD}`,
);
const ESTIMATE = ['--designs', 'rds,single', '--estimate'];

async function compare(...words: string[]) {
  const { status, out, err } = await pgherdInProcess(['compare', ...words, '--json', '-'], BUNDLED);
  expect([0, 1, 3], err).toContain(status);
  return { status, ...JSON.parse(out) };
}

const namesIn = ({ designs }: { designs: { name: string }[] }) => designs.map(({ name }) => name);

test('the file has the review of --as-written, and only designs decide the status', async () => {
  const limit = ['--slo', 'cost.monthly < 5000'];
  const both = await compare(PAIR, '--designs', 'single', ...limit);
  const alone = await compare(PAIR, '--as-written', ...limit);
  expect(both.asWritten).toEqual(alone.designs[0]);
  expect(both.asWritten.figures.review.length).toBeGreaterThan(0);
  expect([namesIn(both), both.status]).toEqual([['single'], 0]);
  expect([namesIn(alone), alone.status]).toEqual([['pair'], 1]);
});

test('the file is the first column in the terminal and on the page', async () => {
  const page = join(folder, 'beside.html');
  const words = ['compare', PAIR, ...ESTIMATE, '--html', page, '--bill'];
  const { out } = await pgherdInProcess(words, BUNDLED);
  const markup = readFileSync(page, 'utf8');
  for (const text of [out, markup.replace(/<[^>]*>/g, ' ')])
    expect(text.replace(/\s+/g, ' ')).toMatch(/ pair \? rds single .*monthly cost \$8,0\d\d \$/);
  expect(out).toMatch(/\$8,0\d\d\.\d\d$/m);
  expect(markup).toMatch(/<div class="topology-review">.*<svg.*pg2/s);
});

test.each(['--estimate', '--no-availability'])('%s runs no failure of the file', async (flag) => {
  const { asWritten } = await compare(PAIR, '--designs', 'single', flag, '--survive', 'host');
  expect(asWritten).toMatchObject({ status: 'undecided', figures: { review: [] } });
});

test('an estimate has the figures of the review, without its verdict', async () => {
  const { asWritten } = await compare(PAIR, ...ESTIMATE);
  const [{ status, figures }] = (await compare(PAIR, '--as-written', '--no-availability')).designs;
  expect([asWritten.status, status]).toEqual(['undecided', 'meets']);
  expect(Object.keys(asWritten.figures).sort()).toEqual(Object.keys(figures).sort());
  expect(asWritten.figures.monthly / figures.monthly).toBeCloseTo(1, 3);
  expect(asWritten.figures.writeLatency.p50 / figures.writeLatency.p50).toBeCloseTo(1, 1);
});

test.each([
  [['--load', '60/s'], 60],
  [['--growth', '2x/year'], 40],
])('with %j, the file has the load of the designs', async (options, expected) => {
  const { load, asWritten } = await compare(PAIR, ...ESTIMATE, ...options);
  expect(load).toBeCloseTo(expected, 0);
  expect(asWritten.figures.question.load).toBeCloseTo(expected, 0);
});

test.each([
  [[], false],
  [['postgresql.work_mem=8MB', 'backup={}'], false],
  [['hardware.db={cores: 2, memory: 4GB}'], true],
  [['design=rds'], true],
  [['patroni={}'], true],
])('a workload with %j has a column: %s', async (set, expected) => {
  const found = await compare(BARE, ...ESTIMATE, ...set.flatMap((each) => ['--set', each]));
  expect('asWritten' in found).toBe(expected);
});

test('a file that cannot be reviewed still gets its designs', async () => {
  // A machine that the user owns cannot be left open.
  const words = [PAIR, ...ESTIMATE, '--set', 'size.hardware=[db]'];
  const found = await compare(...words);
  expect([namesIn(found), found.status]).toEqual([['rds', 'single'], 0]);
  expect(found.asWritten).toMatchObject({ status: 'unavailable', figures: null });
  const { out } = await pgherdInProcess(['compare', ...words], BUNDLED);
  expect(out).toMatch(/`pair` cannot be reviewed: size.hardware/);
});

test('an error in a failure of the file is stated beside the designs', async () => {
  const fault = { message: 'planted', stack: '', simulatedSeconds: 0 };
  const execute: Executor = async (job, hooks) =>
    job.tasks.some(({ text = '' }) => text.includes('standby_of') && text.includes('"faults":[{'))
      ? job.tasks.map(() => ({ fault }))
      : executorInProcess(model)(job, hooks);
  const words = ['compare', PAIR, '--designs', 'single', '--json', '-'];
  const { status, out } = await pgherdInProcess(words, BUNDLED, { execute });
  const { designs, asWritten } = JSON.parse(out);
  expect([status, designs[0].status]).toEqual([0, 'meets']);
  expect(asWritten).toMatchObject({ figures: null, reason: expect.stringContaining('planted') });
});

test('a file with the name of a design stays apart from it', async () => {
  const found = await compare(PAIR, ...ESTIMATE, '--set', 'name=rds');
  expect([found.asWritten.name, ...namesIn(found)]).toEqual(['rds (file)', 'rds', 'single']);
});

test('an option of the review has two files reviewed, and without one they are run', async () => {
  const reviewed = await compare(PAIR, BARE, '--no-availability');
  expect(reviewed).toEqual(await compare(PAIR, BARE, '--no-availability', '--as-written'));
  expect(namesIn(reviewed)).toEqual(['pair', 'bare']);
  expect((await compare(PAIR, BARE, '--set', 'duration=3s')).runs).toHaveLength(10);
});
