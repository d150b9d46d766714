/** The choice of an open machine against plain runs of each listed type. */
import { expect, test } from 'vitest';
import { chooseOpenHardware } from '../../src/studies/choose/open/choose.ts';
import { samplesOf } from '../../src/studies/experiments/executor.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { planSizing } from '../../src/studies/size/plan.ts';
import { searchWarnings } from '../../src/studies/size/warnings.ts';
import { load } from '../scenario/support.ts';

const TYPES = ['m7g.medium', 'm7g.large', 'm7g.xlarge', 'm7g.2xlarge'];

/** The primary is the user's own, has no price, and is busier than the margin allows. */
const FILE = `
duration: 3s
warmup: 1s
size: {hardware: [reports], instances: [${TYPES}]}
network: {zones: {a: office, b: us-east-1}, rtt: {office~us-east-1: 10ms}}
hardware: {db: {cores: 1, memory: 8GB}, reports: {}}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: reports, standby_of: pg1}
workload:
  pgbench: {scale: 1}
  costs: {row_factor: 10}
  transactions:
    sum: SELECT sum(abalance) FROM pgbench_accounts WHERE aid BETWEEN 1 AND 2000
  clients:
    app: {zone: a, count: 20, rate: 350/s, run: sum, connect: pg1}
    reports: {zone: b, count: 20, rate: 300/s, run: sum, connect: pg2}
slo: [clients.reports.latency.p99 < 500ms]
`;

const simulator = localSimulator();
const runWith = (...set: string[]) => load(FILE, { set }).runs[0];

test('it is the cheapest type whose run has the margin, and nothing else changes', async () => {
  const { run, choice } = await chooseOpenHardware(runWith(), simulator);
  const { changes, shortfall } = choice;
  expect(shortfall).toBe(null);
  const chosen = changes['hardware.reports.instance'];
  const cheaper = TYPES[TYPES.indexOf(chosen) - 1];
  const runs = [run, runWith(`hardware.reports.instance=${cheaper}`)];
  const [own, rival] = (await samplesOf(simulator, runs, 7)).map(({ result }) => result.metrics);
  expect(own['servers.pg2.cpu.utilization']).toBeLessThan(0.5);
  expect(rival['servers.pg2.cpu.utilization']).toBeGreaterThan(0.5);
  expect(own['servers.pg1.cpu.utilization']).toBeGreaterThan(0.5);
  for (const key of Object.keys(changes)) expect(key).toMatch(/^(hardware.reports|servers.pg2)\./);
});

test('--utilization chooses no machine that the limit of the file rejects', async () => {
  const run = runWith('size.max_utilization=50%', 'workload.clients.app.rate=5/s');
  const chosen = await chooseOpenHardware(run, simulator, { utilization: 0.95 });
  const [{ result }] = await samplesOf(simulator, [chosen.run], 7);
  expect(result.metrics['servers.pg2.cpu.utilization']).toBeLessThan(0.5);
});

test('if no machine passes, the shortfall of the nearest names the limit', async () => {
  const light = ['app', 'reports'].map((name) => `workload.clients.${name}.rate=5/s`);
  const run = runWith('slo=[clients.app.latency.p99 < 100us]', ...light);
  const { choice } = await chooseOpenHardware(run, simulator);
  expect(choice.shortfall).toMatch(/it misses clients.app.latency.p99 < 100us/);
});

test('a standby of a managed primary gets a machine of the same service', async () => {
  const [run] = load(`size: {hardware: [reports]}
hardware: {db: {instance: db.m7g.large}, reports: {}}
servers: {pg1: {hardware: db}, pg2: {hardware: reports, standby_of: pg1}}
workload: {clients: {app: {rate: 50/s, run: select-only, connect: pg2}}}
`).runs;
  const { choice } = await chooseOpenHardware(run, simulator);
  expect(choice.label).toMatch(/^RDS db\./);
});

test('`size` names the key as ignored', async () => {
  const plan = await planSizing(runWith('workload.transactions.sum=SELECT 1'), simulator, 1);
  const texts = searchWarnings(plan, []).map(({ text }) => text);
  expect(texts).toContainEqual(expect.stringMatching(/^size.hardware is ignored/));
});
