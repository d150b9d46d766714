/** Single terms of the estimator against short runs. */
import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../../scripts/profiles/agreement.ts';
import { applicationScenario } from '../../../src/studies/designs/application.ts';
import { compareDesigns } from '../../../src/studies/designs/comparison/compare.ts';
import {
  estimatedTradeOffs,
  measuredTradeOffs,
} from '../../../src/studies/designs/study/trade-offs.ts';
import { applicationDemand } from '../../../src/studies/designs/workloads/demand.ts';
import { estimate, limitOf } from '../../../src/studies/estimate/estimate.ts';
import { topologyFrom } from '../../../src/studies/estimate/topology.ts';
import { samplesOf } from '../../../src/studies/experiments/executor.ts';
import { expectNear, GIB } from './situation.ts';

const SMALL = { workload: 'lookups', load: 1000, dataBytes: GIB / 4, region: 'us-east-1' };

async function estimateAndRun(own, more, clients = {}) {
  const application = { ...SMALL, ...own };
  const { workload } = applicationScenario(application);
  Object.assign(workload.clients.app, clients);
  const run = applicationRun(application, { workload, warmup: '300ms', duration: '1s', ...more });
  const found = estimate(applicationDemand(application), topologyFrom(run), run.scenario);
  const [sample] = await samplesOf(builtInSimulator, [run], 1);
  return { found, sample, metrics: sample.result.metrics };
}

test.each(['rds-cluster', 'aurora', 'neon+replica'])('commits and lag on %s', async (design) => {
  const more = { design, servers: undefined, hardware: undefined, postgresql: undefined };
  const { found, sample } = await estimateAndRun({ reads: 0.1 }, more);
  const [estimated, measured] = [estimatedTradeOffs(found), measuredTradeOffs([sample], found)];
  for (const key of ['commitLatency', 'replicaLag']) {
    expect(measured[key]).not.toBe(estimated[key]);
    expectNear(estimated[key], measured[key], 0.2);
  }
});

test.each([
  ['lookups', { cpuSeconds: 0.001 }],
  ['shop', {}],
  ['web', {}],
])('the hits of a cache on %s, and the CPU time that is left', async (workload, weight) => {
  const own = { workload, load: 200, reads: 0.9, workingSet: 0.02, ...weight };
  const { found, metrics } = await estimateAndRun(own, { design: '+cache', duration: '8s' });
  const statements = (kinds) => kinds.reduce((sum, t) => sum + t.perSecond * t.roundTrips, 0);
  const offload = 1 - statements(found.sent) / statements(found.situation.demand.transactions);
  expectNear(metrics['cache.hit_ratio'], 0.8, 0.05);
  expectNear(offload, metrics['cache.offload'], 0.15);
  expectNear(found.cpu, metrics['servers.pg1.cpu.utilization'], 0.15);
});

test.each(['db-custom-1-3840', 'db-custom-2-7680'])(
  'with a backlog of 40 sessions, %s completes more than its limit',
  async (instance) => {
    const own = { workload: 'web', load: 100, reads: 1, cpuSeconds: 0.002 };
    const more = { hardware: { db: { instance } }, warmup: '1s', duration: '2s' };
    const { found, metrics } = await estimateAndRun(own, more, { count: 40, rate: undefined });
    expectNear(100 * limitOf(found).factor, 0.9 * metrics['throughput.tps'], 0.08);
  },
);

test('at 91% reads, one replica nearly doubles the limit', async () => {
  const application = { ...SMALL, reads: 0.91, cpuSeconds: 0.001 };
  const gainIn = ({ designs: [one, two] }) => two.figures.headroom / one.figures.headroom;
  const gains = [];
  const comparison = await compareDesigns(applicationRun(application), builtInSimulator, {
    ...{ application, designs: ['rds', 'rds+replica'], instance: 'r7g.xlarge', scaling: false },
    onEstimated: (early) => gains.push(gainIn(early)),
  });
  expect(Math.min(gains[0], gainIn(comparison))).toBeGreaterThan(1.8);
  expect(comparison.designs[1].scenario.routing.app.primary_share).toMatch(/^4[45]%$/);
});
