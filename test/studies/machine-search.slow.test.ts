/** The search for a machine, through `size` and `compare`, on a simulator made of formulas. */
import { describe, expect, test } from 'vitest';
import { DRIVE_IOPS, OWN_SERVERS } from '../../src/hardware/presets/own-servers.ts';
import { compareDesigns, findSize } from '../../src/index.ts';
import { chooseOpenHardware } from '../../src/studies/choose/open/choose.ts';
import { ladderAtPeak } from '../../src/studies/ladder/at-peak.ts';
import { loaded, stubSimulator } from './size-stub.ts';

const SCENARIO = `
duration: 10min
hardware: {db: {instance: m7g.2xlarge}}
servers: {pg1: {}}
workload:
  pgbench: {scale: 1}
  clients: {app: {count: 50, rate: 100/s, run: select-only}}
slo: [latency.p99 < 1s]`;
const SINGLE = { designs: ['single'], availability: false, scaling: false };

const eventsIn = ({ codedWarnings = [] }) =>
  codedWarnings.flatMap(({ code, text }) => (code === 'deciding-event' ? text : [])).join();

test.each([
  [0.004, 0.5],
  [0.011, 0.3],
  [0.02, 0.8],
  [0.035, 0.6],
])('both studies buy the same machine for %d s a request at %d', async (app, most) => {
  const run = loaded(SCENARIO, [`size.max_utilization=${100 * most}%`]);
  const { simulator } = stubSimulator({ demands: { app } });
  const [{ scenario }] = (await compareDesigns(run, simulator, SINGLE)).designs;
  const { recommended } = await findSize(run, simulator);
  expect(scenario.hardware.db).toEqual(recommended.scenario.hardware.db);
  const { cores, speed } = loaded(JSON.stringify(scenario)).scenario.hardware.get('db');
  expect((100 * app) / cores / speed).toBeLessThanOrEqual(most);
  expect((100 * app) / cores / speed).toBeGreaterThan(most / 2);
});

test('--utilization opens no volume that the limit of the file rejects', async () => {
  const size = '{hardware: [db], instances: [m7g.large], disks: [gp3, io2], max_utilization: 50%}';
  const run = loaded(SCENARIO, ['hardware.db={}', `size=${size}`]);
  const diskOf = ({ scenario }) => scenario.hardware.get('db').disk.kind;
  const diskUtilization = (each) => (diskOf(each) === 'gp3' ? 0.6 : 0.1);
  const { simulator } = stubSimulator({ demands: { app: 0.001 }, diskUtilization });
  const chosenAt = async (each) =>
    diskOf((await chooseOpenHardware(each, simulator, { utilization: 0.4 })).run);
  expect(await chosenAt(run)).toBe('io2');
  expect(await chosenAt(loaded(JSON.stringify(run.values), ['size.max_utilization=65%']))).toBe(
    'gp3',
  );
});

describe('a purchase that stalls on write-back', () => {
  const iopsOf = ({ values }) => values.hardware.db.disk?.iops;
  const buy = async (enoughIops: number) => {
    // The windows are near the limit, so that a checkpoint cycle follows them.
    const factor = (run) => (run.values.start?.steady && iopsOf(run) < enoughIops ? 1e4 : 420);
    const { simulator, runs } = stubSimulator({ demands: { app: 0.0001 }, factor });
    const options = { ...SINGLE, designs: ['single+own'] };
    const [{ purchase }] = (await compareDesigns(loaded(SCENARIO), simulator, options)).designs;
    const built = runs.map(({ run }) => run).filter(iopsOf);
    const machines = Map.groupBy(built, ({ values }) => JSON.stringify(values.hardware.db));
    return { purchase, tried: [...machines.values()].map(([run]) => iopsOf(run)) };
  };

  test('gets faster drives in the same server, and says why', async () => {
    const { purchase, tried } = await buy(100_000);
    expect(tried).toEqual([50_000, 100_000]);
    expect(purchase.server).toMatchObject({ cores: OWN_SERVERS[0].vcpus, iops: 100_000 });
    expect(purchase.lines.find(({ item }) => item === 'IOPS').determinedBy).toContain('stall');
  });

  test('never tries the same drives again', async () => {
    const { purchase, tried } = await buy(Infinity);
    expect([purchase.server, tried]).toEqual([null, DRIVE_IOPS]);
  });
});

describe('a job that does harm only in the whole scenario, which is costly', () => {
  const run = loaded(SCENARIO, ['workload.clients.job={at: 5min, run: select-only}']);
  const isWhole = ({ scenario }) => scenario.duration === run.scenario.duration;
  const harmful = (isHarmed) => {
    const factor = (each) =>
      isWhole(each) && isHarmed(each.scenario.hardware.get('db')) ? 1e4 : 1;
    return stubSimulator({ demands: { app: 0.0001 }, factor, workPerTransaction: 0.002 });
  };

  test('fails size after a few lighter runs, which a miss may stop', async () => {
    const { simulator, runs } = harmful(() => true);
    const sizing = await findSize(run, simulator);
    expect(sizing.winner).toBeNull();
    expect(eventsIn(sizing)).toMatch(
      /with the job `\w+` fails, judging by a run at 8% of the load/,
    );
    const wholes = runs.filter((each) => isWhole(each.run));
    expect(wholes.length).toBeLessThanOrEqual(3);
    expect(wholes.every(({ stop }) => stop)).toBe(true);
  });

  test('fails a comparison and the ladder', async () => {
    const { simulator } = harmful(() => true);
    const comparison = await compareDesigns(run, simulator, SINGLE);
    expect(comparison.designs[0].status).toBe('misses');
    expect(eventsIn(comparison)).toContain('with the job `job`');
    expect((await ladderAtPeak(run, simulator)).first).toBeNull();
  });

  test.each([1, 4])('costs no more than a machine with over %i GB', async (gigabytes) => {
    const { simulator } = harmful(({ memoryBytes }) => memoryBytes <= gigabytes * 2 ** 30);
    const [{ status, figures }] = (await compareDesigns(run, simulator, SINGLE)).designs;
    expect([status, figures.memoryBytes / 2 ** 30]).toEqual(['meets', 2 * gigabytes]);
    // The ample machine that follows such a miss has four.
    expect(figures.vcpus).toBeLessThanOrEqual(2);
  });

  test.each(['cores', 'memoryBytes'])('buys no more of a server than more %s', async (key) => {
    const isHarmed = (machine) => machine[key] <= sizeOf(OWN_SERVERS[0])[key];
    const sizeOf = ({ vcpus, memoryBytes }) => ({ cores: vcpus, memoryBytes });
    const options = { ...SINGLE, designs: ['single+own'] };
    const [{ purchase }] = (await compareDesigns(run, harmful(isHarmed).simulator, options))
      .designs;
    expect(purchase.server).toMatchObject(OWN_SERVERS.map(sizeOf).find((each) => !isHarmed(each)));
  });

  test('is named if it makes both studies buy more', async () => {
    const { simulator } = harmful(({ memoryBytes }) => memoryBytes <= 2 ** 30);
    const comparison = await compareDesigns(run, simulator, SINGLE);
    expect(comparison.designs[0].status).toBe('meets');
    for (const each of [comparison, await findSize(run, simulator)])
      expect(eventsIn(each)).toMatch(/on t4g.micro.*with the job `job`/);
  });
});
