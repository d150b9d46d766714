/** The limits of optional phases, against simulators whose work follows a formula. */
import { describe, expect, test } from 'vitest';
import { workLimitError } from '../../src/kernel/limit-error.ts';
import { renderDrill } from '../../src/report/drill/text.ts';
import { ladderAnswer } from '../../src/report/terminal/ladder.ts';
import { sizingSummary } from '../../src/report/terminal/sizing-summary.ts';
import { plainStyle } from '../../src/report/terminal/style.ts';
import { sharePilots } from '../../src/run/build/pilot-memory.ts';
import { unpaidWork } from '../../src/run/build/pilot-work.ts';
import { drill } from '../../src/studies/drill/drill.ts';
import { WorkMeter } from '../../src/studies/experiments/work-meter.ts';
import { ladderAtPeak } from '../../src/studies/ladder/at-peak.ts';
import { stepsLeftOut } from '../../src/studies/ladder/ladder.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { findSize } from '../../src/studies/size/size.ts';
import { failingSimulator } from './drill-stub.ts';
import { loaded, stubSimulator } from './size-stub.ts';

const HUGE = 1e9;
const SINGLE = `
duration: 10s
hardware: {db: {instance: m7g.medium}}
servers: {pg1: {}}
workload: {clients: {app: {count: 8, rate: 100/s, run: select-only}}}
slo: [latency.p99 < 50ms]
size: {instances: [m7g.medium, m7g.large], disks: [gp3]}`;

/** Gives each run the work `workOf(request)`. All runs of a batch start, as with many threads. */
function costing(inner, workOf) {
  const simulator = {
    ...inner,
    spent: 0,
    async simulate(requests) {
      for (const each of requests)
        simulator.spent += Math.min(workOf(each), each.workLimit ?? HUGE);
      if (requests.some((each) => workOf(each) > each.workLimit)) throw workLimitError();
      const results = await inner.simulate(requests);
      return results.map((each, i) => ({ ...each, work: workOf(requests[i]) }));
    },
  };
  return simulator;
}

const ones = (count) => Array(count).fill(1);
const withStandbyHuge = ({ run }) => (run.scenario.servers.size > 1 ? HUGE : 1);

test.each([
  [ones(10), true],
  [ones(11), false],
  [[9], true],
  [[HUGE], false],
  [Array(20).fill(9), false],
])('after an answer of 10, runs of %j take at most 10, and finish: %s', async (works, finishes) => {
  const simulator = costing({ simulate: async (requests) => requests }, ({ seed }) => seed);
  const meter = new WorkMeter(simulator);
  let runs = 0;
  const simulate = (all) =>
    meter.simulate(all.map((seed) => ({ run: { values: { number: ++runs } }, seed })));
  await simulate(ones(10));
  // Another phase does not count as part of the answer.
  await meter.openPhase(true).attempt(() => simulate([100]));
  const phase = meter.openPhase();
  expect((await phase.attempt(() => simulate(works))) !== null).toBe(finishes);
  expect(await phase.attempt(() => simulate([2]))).toBeNull();
  expect(simulator.spent - 110).toBeLessThanOrEqual(10);
});

test.each([undefined, 'outage'] as const)(
  'a real run of a month that observes %s ends',
  async (observes) => {
    const meter = new WorkMeter(localSimulator());
    const simulate = (duration) =>
      meter.simulate([{ run: loaded(SINGLE, [`duration=${duration}`]), seed: 1, observes }]);
    const [free] = await simulate('2s');
    await simulate('2s');
    const phase = meter.openPhase();
    expect(await phase.attempt(() => simulate('2s'))).toMatchObject([{ digest: free.digest }]);
    expect(await phase.attempt(() => simulate('30d'))).toBeNull();
  },
);

test('pilots count towards the limit until they are paid for, remembered or not', async () => {
  const set = ['duration=1s', 'start.steady=true', 'workload.clients.app.run=simple-update'];
  const simulate = (limit) =>
    localSimulator().simulate([{ run: loaded(SINGLE, set), seed: 1, ...limit }]);
  const [{ pilots, limitedWork }] = await simulate({ workLimit: HUGE });
  const workLimit = 1.01 * limitedWork;
  await expect(simulate({ workLimit })).rejects.toThrow('limit of work');
  sharePilots(null);
  await expect(simulate({ workLimit })).rejects.toThrow('limit of work');
  expect(await simulate({ workLimit, paidPilots: Object.keys(pilots) })).toMatchObject([
    { pilots },
  ]);
});

test('a ladder keeps the steps that it tried, and leaves the others open', async () => {
  const run = loaded(SINGLE);
  const meter = new WorkMeter(
    costing(stubSimulator({ demands: { app: 0.1 } }).simulator, withStandbyHuge),
  );
  await meter.simulate(ones(10).map((seed) => ({ run, seed })));
  const ladder = await meter.openPhase().attempt(() => ladderAtPeak(run, meter));
  expect(ladder.rungs[0].status).toBe('does not help');
  expect(stepsLeftOut(ladder).join()).toMatch(/from \W?replicate/);
  expect(ladderAnswer(ladder, plainStyle()).join(' ')).toContain('still open');
});

test('a frontier that is cut short keeps the answer, and no half-tried candidate', async () => {
  const workOf = (each) => (each.run.scenario.faults.length > 0 ? withStandbyHuge(each) : 1);
  const sized = (frontier) =>
    findSize(
      loaded(SINGLE),
      costing(stubSimulator({ demands: { app: 0.001 } }).simulator, workOf),
      { frontier },
    );
  const [cut, whole] = [await sized(undefined), await sized(true)];
  const hasStandby = ({ frontier, candidates }) =>
    frontier.some((i) => candidates[i].choice.replicas > 0);
  expect(cut.recommended).toEqual(whole.recommended);
  expect([hasStandby(cut), hasStandby(whole), whole.leftOut]).toEqual([false, true, undefined]);
  expect(sizingSummary(cut, null, plainStyle())).toMatch(/did not try a standby.*--frontier/s);
});

describe('a drill whose remedies are costly', () => {
  const CLUSTER = `
duration: 5s
network: {zones: {a: eu-west-1, b: eu-west-1, c: eu-west-1}}
servers: {one: {zone: a}, two: {zone: b, standby_of: one}}
patroni: {ttl: 30}
etcd: {members: [a, b, c]}
workload:
  pgbench: {scale: 1}
  clients:
    app: {zone: c, rate: 5/s, run: simple-update,
          connect: {hosts: all, target_session_attrs: primary}}`;

  /** A partition is a long outage, and a lost host loses commits. */
  function drilled(only, set = [], remedies = undefined) {
    const failing = failingSimulator(({ values }) =>
      values.faults.at(-1).partition
        ? { restart: 5 }
        : { failover: 25, isAsynchronous: !values.patroni.synchronous_mode },
    );
    const simulator = costing(failing, ({ run }) =>
      run.values.patroni.synchronous_mode ? HUGE : 1,
    );
    return drill(loaded(CLUSTER, set), simulator, { only, moments: 1, remedies });
  }
  const BOTH = ['host:one', 'partition:one'];
  const RTO = ['drill.rto=60s'];
  const namesIn = ({ remedies }) => remedies.map(({ name }) => name);

  test('leaves out that of a lesser finding, and does not call it useless', async () => {
    const cut = await drilled(BOTH, RTO);
    expect(namesIn(cut)).not.toContain('synchronous');
    expect(cut.uselessRemedies.join()).not.toContain('synchronous');
    expect(renderDrill(cut, plainStyle())).toMatch(/did not try.*synchronous.*--remedies/s);
  });

  test.each([
    ['it is for the worst finding', () => drilled(['host:one'])],
    ['a requirement needs it', () => drilled(BOTH, [...RTO, 'drill.rpo=0'])],
    ['the user asks for it', () => drilled(BOTH, RTO, true)],
  ])('tries one if %s', async (_, result) => {
    expect(namesIn(await result())).toContain('synchronous');
  });
});

test('filling a warm cache counts as work, in a run and in its pilot', async () => {
  const workWith = async (start) => {
    const run = loaded(`
duration: 100ms
servers: {pg1: {}}
postgresql: {shared_buffers: 32MB}
cache: {rows: {start: ${start}, ttl: 20s}}
workload:
  pgbench: {scale: 20}
  transactions:
    read:
      script: |
        \\set aid random(1, 100000)
        SELECT abalance FROM pgbench_accounts WHERE aid = :aid;
  clients: {app: {count: 1, rate: 1000/s, run: read}}`);
    const [result] = await localSimulator().simulate([{ run, seed: 1, workLimit: HUGE }]);
    return { own: result.limitedWork, pilots: unpaidWork(result.pilots) };
  };
  const [cold, warm] = [await workWith('empty'), await workWith('warm')];
  // Five TTLs hold 100,000 statements, against 100 in the run and 4,000 in the pilot.
  expect(warm.own).toBeGreaterThan(cold.own + 0.05);
  expect(warm.pilots).toBeGreaterThan(cold.pilots + 0.05);
});
