/** Checks the shipped failure profiles against the simulator. */
import { expect, test } from 'vitest';
import { failureProfileOf, profiledNames, referenceRun } from '../../scripts/profiles/failures.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { parseDesign } from '../../src/components/wiring/catalog.ts';
import { requirementsOf } from '../../src/run/requirements.ts';
import { baselineOf } from '../../src/studies/baseline/baseline.ts';
import { confirmedFailures } from '../../src/studies/designs/failures/index.ts';
import { FAILURE_PROFILES } from '../../src/studies/designs/failures/lookup.ts';
import { deriveOrThrow, samplesOf } from '../../src/studies/experiments/executor.ts';
import { availabilityOf, shortDrill } from '../../src/studies/failover/availability.ts';
import { standardFailure } from '../../src/studies/failover/standard-failure.ts';
import { testbedOf } from '../../src/studies/failover/testbed.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { primariesOf } from '../../src/studies/values.ts';

const simulator = localSimulator();
const NAMES = profiledNames();

const workloadOf = (rate, scale) => ({
  pgbench: { scale },
  clients: { app: { zone: 'a', count: 40, rate, run: { 'select-only': 1, 'simple-update': 1 } } },
});

/** Measures a design's load, and returns the question about its failures with its testbed. */
async function prepare(name, changes) {
  const run = referenceRun(name, changes);
  const baseline = await baselineOf(run, simulator, { seed: 1 });
  const testbed = await testbedOf(baseline, simulator);
  const loads = primariesOf(run.scenario).map((each) => testbed.clusterLoad(each.name));
  const [busiest] = loads.sort((a, b) => b.walBytes - a.walBytes);
  const question = {
    parts: parseDesign(name),
    load: {
      commitsPerSecond: testbed.commitsPerSecond,
      hasReads: true,
      dataBytes: busiest.dataBytes,
      walBytesPerSecond: busiest.walBytes,
      imagesPerSecond: busiest.pages,
      walRecordsPerSecond: busiest.records,
    },
    requirements: requirementsOf(run.scenario),
    availability: true,
    losesRegion: false,
    windows: baseline.peaks,
    isBuiltIn: true,
    baseline,
  };
  return { run, question, testbed };
}

function expectWithinATenth(actual, expected) {
  expect(Math.abs(actual - expected)).toBeLessThanOrEqual(0.1 * expected);
}

test.each(sampleOf(NAMES, 13))('the profile of %s is current', async (name) => {
  expect(FAILURE_PROFILES[name], 'run `npm run generate:profiles`').toEqual(
    await failureProfileOf(name),
  );
});

test.each(sampleOf(['single', 'patroni', 'rds-multi-az', 'aurora', 'citus'], 5))(
  'the profile of %s agrees with a drill of another load on another machine',
  async (name) => {
    const { question, testbed } = await prepare(name, {
      network: { zones: { a: 'eu-west-1' } },
      hardware: { db: { instance: 'r7g.2xlarge', disk: { kind: 'gp3', size: '200GB' } } },
      workload: workloadOf('2000/s', 200),
    });
    const { figures, variant } = await confirmedFailures(question, { derive: simulator.derive });
    const direct = await standardFailure(testbed, simulator);
    const year = availabilityOf(await shortDrill(testbed, simulator, direct.lostCommits > 0));
    expect(variant).toEqual(direct.run.values);
    expect(figures.recovery).toBe(direct.recovery);
    expectWithinATenth(figures.downtime, direct.downtime);
    expectWithinATenth(figures.lostCommits, direct.lostCommits);
    for (const part of ['unplanned', 'maintenance', 'lossChance'])
      expectWithinATenth(figures.availability[part].typical, year[part].typical);
  },
);

test('the failover of a mirror takes as long as in a full run with crash recovery', async () => {
  const changes = {
    postgresql: { checkpoint_timeout: '60s' },
    workload: workloadOf('1000/s', 500),
  };
  const { run, question } = await prepare('rds-multi-az', changes);
  const { figures } = await confirmedFailures(question, { derive: simulator.derive });
  const faults = [{ at: '144s', power_off: 'pg1' }];
  const whole = await deriveOrThrow(simulator, run, { duration: '250s', faults });
  const [{ result }] = await samplesOf(simulator, [whole], 1);
  expect(figures.crashRecovery).toBeGreaterThan(0.2 * figures.downtime);
  expectWithinATenth(figures.downtime, result.metrics['outage.write']);
});

test('a setting that changes an outcome is profiled at run time', async () => {
  const { question } = await prepare('single', { postgresql: { synchronous_commit: 'off' } });
  const { figures } = await confirmedFailures(question, simulator);
  expect(figures.lostCommits).toBeGreaterThan(0);
  // The four reboots of a year shut down in order, and so lose nothing.
  expect(figures.availability.lossChance.typical).toBeLessThan(0.9);
});

test('requirements that a profile cannot decide get their runs', async () => {
  const changes = { slo: ['clients.app.outage.write < 1h'], drill: { rto: '24h' } };
  const { question } = await prepare('single', changes);
  const { judge } = await confirmedFailures(question, simulator);
  expect(question.requirements.map((each) => judge(each).holds)).toEqual([true, true]);
});
