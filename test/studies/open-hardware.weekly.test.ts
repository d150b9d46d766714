/** The choice of an open machine against plain runs of each listed type. */
import { expect, test } from 'vitest';
import { chooseOpenHardware } from '../../src/studies/choose/open/choose.ts';
import { samplesOf } from '../../src/studies/experiments/executor.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { planSizing } from '../../src/studies/size/plan.ts';
import { choicesOf } from '../../src/studies/size/space.ts';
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

const lone = (machine: string, size: string, more = '') =>
  load(`duration: 3s
warmup: 1s
hardware: {db: {${machine}}}
servers: {pg1: {}}
workload: {pgbench: {scale: 1}, clients: {app: {rate: 20/s}}}
size: {${size}}
${more}`).runs[0];
const refusalOf = (run) =>
  chooseOpenHardware(run, simulator).then(
    ({ choice }) => choice,
    ({ problems }) => problems,
  );

test.each([
  ['disk: {size: 300GB}', 'm7g.large', 300],
  ['disk: {kind: gp3, size: 12GB}', 'm7g.large', 12],
  ['disk: {size: 250GB}', 'db.m7g.large', 250],
])('%s is kept on %s, which costs as much as when it is written', async (disk, type, size) => {
  const open = lone(disk, `hardware: db, instances: [${type}]`);
  const { run } = await chooseOpenHardware(open, simulator);
  const written = lone(`instance: ${type}, disk: {kind: gp3, size: ${size}GB}`, '');
  const samples = await samplesOf(simulator, [run, written], 7);
  const [own, expected] = samples.map(({ result }) => result.metrics['cost.monthly']);
  expect(own).toBeCloseTo(expected);
  expect(run.scenario.hardware.get('db').disk.sizeBytes).toBe(size * 2 ** 30);
});

test.each([
  ['disk: {size: 5000TB}', 'hardware: db'],
  ['disk: {kind: gp3, size: 5000TB}', 'hardware: db'],
  ['disk: {size: 10GB}', 'hardware: db, instances: [db.m7g.large]'],
])('%s is refused with %s, because it is not on sale', async (disk, size) => {
  expect(await refusalOf(lone(disk, size))).toMatchObject([{ what: 'hardware.db.disk.size' }]);
});

test.each([
  ['db.m7g.large', 'patroni: {}'],
  ['db.m7g.large, m7g.large', ''],
])('open hardware refuses [%s] with "%s"', async (types, more) => {
  expect(await refusalOf(lone('', `hardware: db, instances: [${types}]`, more))).toMatchObject([
    { what: 'size.instances', why: expect.stringMatching(/class of RDS.*such as m7g.large/) },
  ]);
});

test('`size` tries a class on its service, and on EC2 only beside it', async () => {
  const tried = async (size: string) => {
    const { current, section } = await planSizing(lone('', size), simulator, 1);
    return choicesOf(current, section).map(({ storage, instance }) => `${storage} ${instance}`);
  };
  const [ec2, rds] = ['local m7g.large', 'rds db.m7g.large'];
  expect(await tried('instances: db.m7g.large')).toEqual([rds]);
  expect(await tried('instances: [db.m7g.large, c7g.large]')).toEqual([rds, 'local c7g.large']);
  expect(await tried('instances: db.m7g.large, storage: [local, rds]')).toEqual([ec2, rds]);
  await expect(tried('instances: db.m7g.large, storage: local')).rejects.toThrow(/class of RDS/);
});
