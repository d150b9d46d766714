/** The kinds of workload, and the load that is derived from today's server, against runs. */
import { expect, test } from 'vitest';
import { workloadProfile } from '../../scripts/profiles/demands.ts';
import { WORKLOADS } from '../../src/components/workloads/catalog.ts';
import { cpuSecondsOf } from '../../src/components/workloads/weight.ts';
import { GIB, MIB } from '../../src/hardware/sizes.ts';
import { asset } from '../../src/platform/assets.ts';
import { derivedPlans } from '../../src/player/designs/plans.ts';
import { loadScenario } from '../../src/run/load.ts';
import { WORKLOAD_NAMES } from '../../src/scenario/workload-names.ts';
import { baselineOf } from '../../src/studies/baseline/baseline.ts';
import { applicationScenario } from '../../src/studies/designs/application.ts';
import { todaysServerOf } from '../../src/studies/designs/inputs/inputs.ts';
import { readServer } from '../../src/studies/designs/server-names.ts';
import { deriveFromServer } from '../../src/studies/designs/today/derivation.ts';
import { PROFILES } from '../../src/studies/designs/workloads/demand.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { diskDemand } from '../../src/studies/verdicts/utilization.ts';

const reference = JSON.parse(asset('design-form.json')).plans;
const options = { plans: (wanted) => derivedPlans(reference, wanted) };
const simulator = localSimulator(options);
const region = 'us-east-1';

const runOf = (values) => loadScenario(JSON.stringify(values), options).runs[0];

test.each(WORKLOAD_NAMES)('%s has the size and the weight that it declares', async (workload) => {
  const { load, reads } = WORKLOADS[workload];
  const application = { workload, load, reads, dataBytes: 200 * MIB, region };
  const values = applicationScenario(application);
  const { data, peaks } = await baselineOf(runOf(values), simulator, {
    seed: 1,
    transactions: 100,
  });
  const { metrics } = peaks[0].result;
  const busy = metrics['servers.pg1.cpu.utilization'] * values.hardware.db.cores;
  const weight = busy / metrics['throughput.tps'] / cpuSecondsOf(application);
  expect(metrics.errors).toBe(0);
  expect(Math.abs(data.bytes / application.dataBytes - 1)).toBeLessThan(0.1);
  expect(Math.abs(weight - 1)).toBeLessThan(0.3);
});

test.each(WORKLOAD_NAMES)('the shipped demands of %s are those of the simulator', (workload) => {
  expect(PROFILES[workload], 'run `npm run generate:profiles -- demands`').toEqual(
    workloadProfile(workload),
  );
});

test('the derived load and working set give that instance its CPU and IOPS again', async () => {
  const application = { workload: 'web', load: 1, reads: 0.8, dataBytes: 20 * GIB, region };
  const today = todaysServerOf({ server: readServer('c6i.large').value, cpu: 0.5, iops: 900 });
  const { today: fitted, workingSet, cpuSeconds } = await deriveFromServer(application, today);
  const values = applicationScenario({ ...application, load: fitted.load, workingSet, cpuSeconds });
  values.hardware.db = { instance: 'c6i.large', disk: { kind: 'gp3', size: '100GB' } };
  values.postgresql.shared_buffers = '1GB';
  const [{ result }] = (await baselineOf(runOf(values), simulator, { seed: 7 })).peaks;
  expect(Math.abs(result.metrics['servers.pg1.cpu.utilization'] / today.cpu - 1)).toBeLessThan(0.1);
  // The volume's tightest limit is its 3,000 IOPS.
  expect(Math.abs((3000 * diskDemand(result, 'pg1')) / today.iops - 1)).toBeLessThan(0.2);
});
