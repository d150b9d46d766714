import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { PGHERD } from '../../scripts/shared/program.ts';
import { compareDesigns, loadScenario, localSimulator, simulate } from '../../src/index.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const folder = temporaryFolder();

const env = { ...process.env, XDG_CACHE_HOME: folder };
const pgherd = (...words) =>
  spawnSync(process.execPath, [PGHERD, ...words], { cwd: folder, env, encoding: 'utf8' });

const SHOP = `
duration: 5s
servers: {main: {}}
workload:
  pgbench: {scale: 2}
  clients:
    app: {count: 8, rate: 100/s, run: {select-only: 1, simple-update: 1}}
slo: [commits.lost == 0]
`;

test('the figures are those of its saved scenario, and the checks decide', async () => {
  const options = { designs: ['patroni', 'patroni-sync'], availability: false };
  const found = await compareDesigns(loadScenario(SHOP).runs[0], localSimulator(), options);
  expect(found.designs.map(({ status }) => status)).toEqual(['misses', 'meets']);
  const [loose, strict] = found.designs.map(({ figures }) => figures);
  // One second of writes at 50 a second, give or take three standard deviations.
  expect(Math.abs(loose.lostCommits - 50)).toBeLessThan(22);
  expect(strict.writeLatency.p50).toBeGreaterThan(loose.writeLatency.p50);
  const { runs } = loadScenario(JSON.stringify(found.designs[0].scenario));
  const [base, failure] = runs.map((run) => simulate(run).metrics);
  expect([base['latency.write.p99'], base['cost.monthly']]).toEqual([
    loose.writeLatency.p99,
    loose.monthly,
  ]);
  expect([failure['outage.write'], failure['commits.lost']]).toEqual([
    loose.downtime,
    loose.lostCommits,
  ]);
});

test('a hot row limits the headroom, and is named if it stops a design', async () => {
  const text = `
duration: 5s
servers: {main: {}}
workload:
  pgbench: {scale: 1}
  clients:
    app: {count: 10, rate: 2000/s, run: tpcb-like}
`;
  const options = { designs: ['rds'], availability: false };
  const found = await compareDesigns(loadScenario(text).runs[0], localSimulator(), options);
  const [{ status, reason, figures }] = found.designs;
  expect([status, figures.busiest]).toEqual(['overloaded', 'row locks']);
  expect(reason).toContain('row locks');
  expect(figures.headroom).toBeLessThan(1.25);
});

test('the command needs no file, and its application has the size that was asked for', () => {
  const question = ['--designs', 'single', '--load', '20/s', '--data', '3GB'];
  const outputs = ['--save', 'out', '--json', 'all.json', '--html', 'all.html'];
  const { status, stdout } = pgherd('compare', ...question, ...outputs);
  const firstScreen = stdout.split('\n').slice(0, 24).join('\n');
  expect([status, firstScreen]).toEqual([
    0,
    expect.stringMatching(/a month.*heavy.*downtime +lost data/s),
  ]);
  expect(readFileSync(join(folder, 'all.html'), 'utf8')).toContain('<svg');
  const [{ figures }] = JSON.parse(readFileSync(join(folder, 'all.json'), 'utf8')).designs;
  expect(figures.recovery).toBe('with its host');
  expect(figures.availability.least).toBeLessThan(figures.availability.typical);
  const saved = pgherd('run', 'out/single.yaml', '--base-only', '--json', '-');
  const [{ metrics }] = JSON.parse(saved.stdout).runs;
  expect(metrics['cost.monthly']).toBe(figures.monthly);
  const sizes = Object.entries(metrics).filter(([name]) => /tables\.\w+\.bytes\.max$/.test(name));
  const bytes = sizes.reduce((sum, [, value]) => sum + value, 0);
  expect(bytes / (3 * 1024 ** 3)).toBeCloseTo(1, 1);
});

test.each(['[mistake,total-loss]', '[total-loss]'])(
  'the nearest designs recover from a lost region, if %s are accepted',
  (accepted) => {
    const set = ['--set', 'drill.disaster.rto=10s', '--set', `drill.accept=${accepted}`];
    const { stdout } = pgherd('compare', '--load', '50/s', '--estimate', ...set, '--json', '-');
    const { designs, nearest } = JSON.parse(stdout);
    const downtimes = nearest.map((name) => {
      const { review } = designs.find((each) => each.name === name).figures;
      return review.find(({ loss }) => loss === 'region').downtime?.worst;
    });
    expect(downtimes).toEqual([1, 2, 3].map(() => expect.any(Number)));
    expect(downtimes[0]).toBe(Math.min(...downtimes));
  },
);

test('an estimate is labelled, and leaves a requirement undecided', () => {
  const { status, stdout } = pgherd('compare', '--designs', 'rds', '--estimate');
  expect([status, stdout.split('\n\n')[0]]).toEqual([0, expect.stringMatching(/estimate/i)]);
  const required = ['--designs', 'rds', '--estimate', '--slo', 'latency.p99 < 1s'];
  expect(pgherd('compare', ...required).status).toBe(3);
});

test.each([
  [['--designs', 'single', '--load', 'fast'], /such as 2000\/s/],
  [['--designs', 'auroa'], /did you mean aurora/],
  [['--designs', 'single', '--availability', '999'], /such as 99.95%/],
  [['shop.yaml', 'other.yaml', '--data', '5GB'], /several files; state it in the files/],
  [['--instance', 'r8g.lage'], /such as r8g.large/],
  [['--utilization', '200%'], /such as 70%/],
  [['--designs', 'rds', '--workers', '4'], /add citus/],
  [['--estimate', '--save', 'out'], /leave out --estimate/],
  [['shop.yaml', '--designs', 'single', '--data', '5GB'], /has its own workload/],
])('bad input %j gets an example or the fix', (words, message) => {
  writeFileSync(join(folder, 'shop.yaml'), SHOP);
  const { status, stderr } = pgherd('compare', ...words);
  expect([status, stderr]).toEqual([2, expect.stringMatching(message)]);
});

test('a saved design keeps the measurements, which a benchmark shows as today’s', async () => {
  const [run] = loadScenario(`
duration: 2s
servers: {main: {}}
workload:
  pgbench: {scale: 1}
  transactions: {read: "-- name: balance\\nSELECT abalance FROM pgbench_accounts WHERE aid = 1;"}
  clients: {app: {count: 2, rate: 50/s, run: read}}
measured: {period_seconds: 60, statements: {balance: {calls: 50/s, buffers_hit: 353}}}`).runs;
  const options = { designs: ['rds+pooler'], availability: false, load: 100 };
  const { designs } = await compareDesigns(run, localSimulator(), options);
  expect(designs[0].scenario.measured).toEqual(run.values.measured);
});
