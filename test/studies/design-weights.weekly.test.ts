/** The weight of a request, and the defaults by which the typical application gets its hardware. */
import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { GIB } from '../../src/hardware/sizes.ts';
import { compareDesigns } from '../../src/index.ts';
import { baselineOf } from '../../src/studies/baseline/baseline.ts';
import { partsOf } from '../../src/studies/designs/choice/entries.ts';
import { readServer } from '../../src/studies/designs/server-names.ts';
import { applicationDemand } from '../../src/studies/designs/workloads/demand.ts';
import { estimate } from '../../src/studies/estimate/estimate.ts';
import { topologyFrom } from '../../src/studies/estimate/topology.ts';

const WEB = { workload: 'web', load: 1000, reads: 0.8, dataBytes: GIB, region: 'us-east-1' };
const simulator = builtInSimulator;
const outlines = new Map();

function compared(application, options) {
  const all = { application, outlines, scaling: false, isEstimate: true, ...options };
  return compareDesigns(applicationRun(application), simulator, all);
}

test.each([
  ['web', 0.8, 0.001],
  ['web', 0.8, 0.016],
  ['lookups', 0.95, 0.0003],
  ['ingest', 0.1, 0.002],
  ['reporting', 0, 0.005],
])('%s with %d reads takes %d s in a run and in its estimate', async (workload, reads, seconds) => {
  const load = Math.round(0.59 / seconds);
  const application = { ...WEB, workload, load, reads, cpuSeconds: seconds };
  const run = applicationRun(application);
  const { peaks } = await baselineOf(run, simulator, { seed: 1, transactions: 300 });
  const { metrics } = peaks[0].result;
  const { cores } = run.values.hardware.db;
  const simulated = (cores * metrics['servers.pg1.cpu.utilization']) / metrics['throughput.tps'];
  const { cpu } = estimate(applicationDemand(application), topologyFrom(run), run.scenario);
  // Cold CPU caches come on top of the padding, which matters only to a short request.
  if (seconds >= 0.001) expect(Math.abs(simulated / seconds - 1)).toBeLessThan(0.15);
  expect(Math.abs((cores * cpu) / load / simulated - 1)).toBeLessThan(0.15);
});

test.each([
  [WEB, { designs: ['rds-multi-az'] }],
  [{ ...WEB, load: 20_000 }, { designs: ['citus'] }],
  [{ ...WEB, workload: 'reporting', load: 50 }, { designs: ['cloud-sql'] }],
  [{ ...WEB, load: 30_000, dataBytes: 20 * GIB }, {}],
  [{ ...WEB, load: 8000 }, {}],
  [{ ...WEB, load: 90_000 }, { designs: ['patroni-sync', 'citus', 'aurora'] }],
  [{ ...WEB, connections: 1500 }, { connections: 1500 }],
])('each weight of %j with %j has the estimate for that weight', async (application, options) => {
  const { weights, recommendation } = await compared(application, options);
  expect(weights).toHaveLength(3);
  for (const { weight: _, example: __, cpuSeconds, monthly, instead, ...bought } of weights) {
    const answer = await compared({ ...application, cpuSeconds }, options);
    const { designs } = answer;
    const winner = designs.find(({ name }) => name === answer.recommendation?.design);
    const isOther = winner?.figures.hasMargin && winner.name !== recommendation.design;
    expect(instead?.design).toBe(isOther ? winner.name : undefined);
    if (instead) {
      const expected = { ...instead, monthly: expect.closeTo(instead.monthly, 0) };
      expect({ ...winner.figures, design: winner.name }).toMatchObject(expected);
    }
    const { figures } = designs.find(({ name }) => name === recommendation.design);
    expect(monthly !== null).toBe(figures.hasMargin);
    if (monthly === null) continue;
    expect(figures).toMatchObject(bought);
    expect(monthly).toBeCloseTo(figures.monthly, 0);
  }
});

test('a near miss has the least target that buys it, and each price step shows one', async () => {
  const designs = ['rds-multi-az'];
  let [before, steps] = [Infinity, 0];
  for (let load = 900; load <= 2300; load += 50) {
    const {
      nearMiss,
      designs: [{ figures }],
    } = await compared({ ...WEB, load }, { designs });
    const isStep = figures.monthly > 1.3 * before;
    before = figures.monthly;
    if (!isStep && !nearMiss) continue;
    steps += Number(isStep);
    const { utilization, machine, saving } = nearMiss;
    const [relaxed] = (await compared({ ...WEB, load }, { designs, utilization })).designs;
    expect(relaxed.figures.machine).toBe(machine);
    expect(figures.monthly - relaxed.figures.monthly).toBeCloseTo(saving, 0);
    const lower = { designs, utilization: utilization - 0.01 };
    const [strict] = (await compared({ ...WEB, load }, lower)).designs;
    expect(strict.figures.machine).not.toBe(machine);
  }
  expect(steps).toBeGreaterThan(0);
});

test.each([
  ['aurora-serverless-single', 'db.r6g.4xlarge', 64],
  ['neon', 'db.r6g.xlarge', 8],
  ['neon', 'db.r6g.large', 4],
])('%s pays for the memory of today’s %s', async (name, type, units) => {
  const application = { ...WEB, load: 20, dataBytes: 200 * GIB };
  const service = { name: 'aurora', parts: partsOf('aurora', false) };
  const server = readServer(type).value;
  const today = { ...application, server, service, cpu: 0.1, keepsMemory: true, misfit: null };
  for (const isEstimate of [true, false]) {
    const options = { designs: [name], today, isEstimate, availability: false };
    const [{ figures }] = (await compared(application, options)).designs;
    const { quantity } = figures.bill.find(({ category }) => category === 'compute');
    expect(quantity / 730).toBeCloseTo(units, 1);
  }
});

test('a loss changes the CPU of the main table only by the distance of the clients', async () => {
  const [{ figures }] = (await compared(WEB, { designs: ['patroni-sync'] })).designs;
  for (const { loss, cpuUtilization } of figures.review.filter(({ carriesPeak }) => carriesPeak)) {
    // After a lost host the clients are a zone away, so CPU caches cool between their statements.
    if (loss === 'host') {
      expect(cpuUtilization).toBeGreaterThan(figures.cpuUtilization);
      expect(cpuUtilization).toBeLessThan(1.25 * figures.cpuUtilization);
    } else expect(cpuUtilization).toBeCloseTo(figures.cpuUtilization, 6);
  }
});

test('a weight that no machine carries has neither a machine nor a bill', async () => {
  const { weights } = await compared({ ...WEB, load: 8000 }, { designs: ['rds-multi-az'] });
  const [light, , ...others] = weights;
  expect(light.machine).not.toBe(null);
  for (const each of others) expect(each).toMatchObject({ machine: null, monthly: null });
});

test.each([
  { ...WEB, load: 10 },
  { ...WEB, workload: 'ingest', reads: 0.1, load: 3000, dataBytes: 50 * GIB },
])('the defaults cause no caution for $workload', async (application) => {
  const regions = {
    patroni: 'us-east-1',
    aurora: 'us-east-1',
    'azure-single': 'eastus',
    'cloud-sql-single': 'us-east4',
  };
  for (const [name, region] of Object.entries(regions)) {
    const { designs, warnings } = await compared({ ...application, region }, { designs: [name] });
    const [{ cautions, figures }] = designs;
    // A tiny load may get a burstable type, which then comes with its vendor's caution.
    const others = warnings.filter(
      (each) => !(figures.isBurstable && /is Burstable|core is shared/.test(each)),
    );
    expect([others, cautions, figures.daysUntilFull], name).toEqual([[], [], null]);
  }
});
