/** Checks the state after a lost host or replica against a real failure of the saved design. */
import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { compareDesigns } from '../../src/studies/designs/comparison/compare.ts';
import { DEFAULT_APPLICATION } from '../../src/studies/designs/question.ts';
import { conductOne, deriveOrThrow } from '../../src/studies/experiments/executor.ts';
import { changesTo } from '../../src/studies/values.ts';

const LIMIT = 0.08;
const application = { ...DEFAULT_APPLICATION, load: 40, dataBytes: 2 ** 30 };
const SLO = `latency.p99 < ${1000 * LIMIT}ms`;

async function compare(name, rtt, isEstimate, more = {}) {
  const network = { zones: { a: 'us-east-1' }, rtt: { 'same-region': rtt } };
  const asked = applicationRun(application, {
    slo: [SLO],
    network,
    drill: { survive: { loss: 'host' } },
    ...more,
  });
  const options = {
    application,
    designs: [name],
    isEstimate,
    scaling: false,
    availability: false,
    sensitivity: false,
  };
  const { designs } = await compareDesigns(asked, builtInSimulator, options);
  return { asked, design: designs[0], host: designs[0].figures.review[0] };
}

const GRID = ['patroni-sync', 'rds-multi-az', 'aurora'].flatMap((name) => [
  [name, '1ms'],
  [name, '8ms'],
]);

const UNEVEN = {
  network: {
    zones: { a: 'us-east-1', b: 'us-east-1', c: 'us-east-1' },
    rtt: { 'same-region': '1ms', 'a~c': '20ms' },
  },
};

test('commits are expected to wait for the most distant standby, also before a loss', async () => {
  const { figures } = (await compare('patroni-sync', '1ms', true, UNEVEN)).design;
  const even = (await compare('patroni-sync', '1ms', true)).design.figures;

  expect(figures.writeLatency.p50 - even.writeLatency.p50).toBeGreaterThan(0.015);
  const replica = figures.review.find(({ loss }) => loss === 'replica');
  expect(replica.afterwards.p99).toBeGreaterThan(0.02);
});

const CASES = [
  ...sampleOf(GRID, 6).map((each) => [...each, 'host']),
  ['aurora+replica', '3ms', 'replica'],
  ['rds-multi-az+replica', '3ms', 'replica'],
];

test.each(CASES)(
  '%s with zones %s apart loses a %s',
  { timeout: 120_000 },
  async (name, rtt, loss) => {
    const rowOf = ({ figures }) => figures.review.find((each) => each.loss === loss);
    const estimated = rowOf((await compare(name, rtt, true)).design);
    const { asked, design, host } = await compare(name, rtt, false);
    const row = rowOf(design);

    // The first 40 s of load warm the caches of the new primary.
    const { variants: _, ...values } = design.scenario;
    const saved = await deriveOrThrow(builtInSimulator, asked, changesTo(asked, values));
    const changes = {
      faults: [{ at: '15s', power_off: row.lostServers[0] }],
      'workload.clients.app.starts': '140s',
      warmup: '180s',
      duration: '200s',
    };
    const { result } = await conductOne(builtInSimulator, { run: saved, changes, seed: 2 });
    const p99 = result.metrics['latency.p99'];

    // Only the slowest state is run, which is that after the failover.
    expect(host.afterwards.basis).toBe('simulated');
    expect(row.afterwards.basis).not.toBe('unchanged');
    expect([estimated.carriesPeak, row.carriesPeak]).toEqual([p99 < LIMIT, p99 < LIMIT]);
    expect(Math.abs(row.afterwards.p99 / p99 - 1)).toBeLessThan(0.25);
  },
);

test('a design that is too slow after a failover does not survive it', async () => {
  const { design, host } = await compare('rds-multi-az', '8ms', true);

  expect(design.reason).toContain(`after a lost host, it would miss ${SLO}`);
  expect(host.afterwards.lacks).toEqual(['failover', 'synchronous', 'other-zone']);
  // The application leaves a lost zone together with the primary.
  expect(design.figures.review[1].carriesPeak).toBe(true);
});
