/** A comparison remedies what an operator would, and passes nothing that a run has failed. */
import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { machineOf } from '../../src/scenario/server-machine.ts';
import { trialOf } from '../../src/studies/designs/choice/trial.ts';
import { compareDesigns, examineDesigns } from '../../src/studies/designs/comparison/compare.ts';
import { DEFAULT_APPLICATION } from '../../src/studies/designs/question.ts';

const SMALL = { ...DEFAULT_APPLICATION, workload: 'lookups', load: 200, dataBytes: 2 ** 28 };

async function compare(name, values, options, simulator = builtInSimulator) {
  const { application = SMALL } = options;
  const { designs } = await compareDesigns(applicationRun(application, values), simulator, {
    ...{ application, designs: [name], scaling: false, availability: false, sensitivity: false },
    ...options,
  });
  return designs[0];
}

test('only stated connections can be too few for a distant primary', async () => {
  const ask = (connections?: number) =>
    compare(
      'patroni-sync+own',
      { drill: { survive: { loss: 'zone', rpo: '0s' } } },
      {
        application: { ...DEFAULT_APPLICATION, connections },
        connections,
        sites: { count: 2, roundTrip: 0.005 },
        isEstimate: true,
      },
    );

  const open = await ask();
  expect(open.reason).toBeNull();
  expect(open.cautions.join()).toMatch(/needs a pool of about \d+ connections/);
  expect((await ask(40)).reason).toContain('40 connections are too few');
  expect((await ask(200)).reason).toBeNull();
});

const LIMITED = { slo: ['latency.p99 < 500ms'], drill: { survive: { loss: 'host' } } };

/** Returns a simulator in which some scenarios have a stall that no estimate foresees. */
function stalling(stalls) {
  const simulate = async (requests) =>
    (await builtInSimulator.simulate(requests)).map((result, i) =>
      stalls(requests[i].run)
        ? { ...result, metrics: { ...result.metrics, 'latency.p99': 9 } }
        : result,
    );
  return { ...builtInSimulator, simulate };
}

test('only what a run from a steady start shows is taken for a stall of the disk', async () => {
  const options = { application: SMALL, designs: ['single'], scaling: false, availability: false };
  const run = applicationRun(SMALL, { slo: LIMITED.slo });
  const { shown, basis } = await examineDesigns(run, builtInSimulator, options);
  const { confirmed } = shown[0].examined;
  const [window] = confirmed.runs.windows;
  const isStalled = (ofCycle: object, overload: string | null) => {
    const metrics = { ...window.result.metrics, ...ofCycle };
    const cycle = { ...window, result: { ...window.result, metrics } };
    const runs = { ...confirmed.runs, loaded: [window, cycle] };
    return trialOf({ ...confirmed, runs, review: { ...confirmed.review, overload } }, basis)
      .isStalled;
  };
  const slow = { 'latency.p99': 9 };
  const backlog = { 'clients.app.unfinished': 1e6, 'clients.app.queue.longest_wait': 1000 };

  expect(isStalled({}, null)).toBe(false);
  expect(isStalled(slow, null)).toBe(true);
  expect(isStalled(backlog, 'the backlog of app grows')).toBe(true);
  // No disk widens a link.
  expect(isStalled(slow, 'the link cannot carry the backups')).toBe(false);
});

test('no row carries a peak that the healthy run has missed', async () => {
  const { figures } = await compare(
    'rds-multi-az',
    LIMITED,
    { instance: 'db.m7g.large' },
    stalling(() => true),
  );

  const [host] = figures.review;
  expect(host.afterwards.basis).toBe('calculated');
  expect(host.afterwards.p99).toBeGreaterThanOrEqual(9);
  expect(figures.review.filter((row) => row.carriesPeak)).toEqual([]);
});

test.each(['rds-multi-az', 'patroni-sync+own'])(
  '%s grows after its surviving state misses',
  async (name) => {
    const { vcpus } = (await compare(name, LIMITED, { isEstimate: true })).figures;
    const simulator = stalling(
      ({ values, scenario }) => values.faults?.length && machineOf(scenario, 'pg1').cores <= vcpus,
    );
    const { status, figures, cautions } = await compare(name, LIMITED, {}, simulator);

    expect(status).toBe('meets');
    expect(figures.vcpus).toBeGreaterThan(vcpus);
    expect(figures.review[0].afterwards).toMatchObject({ basis: 'simulated', miss: null });
    expect(cautions.join()).toContain('in its run after a failure it misses');
  },
);

test('the machine that missed after a loss is shown with that miss', async () => {
  const application = { ...DEFAULT_APPLICATION, load: 200, dataBytes: 2 ** 30, cpuSeconds: 0.004 };
  const simulator = stalling(
    ({ values, scenario }) => values.faults?.length && machineOf(scenario, 'pg1').cores <= 2,
  );
  const { options } = await compare('rds-multi-az', LIMITED, { application }, simulator);

  expect(options[0]).toMatchObject({ role: 'below', isEstimate: false });
  expect(options[0].objection).toContain('after a failure');
});
