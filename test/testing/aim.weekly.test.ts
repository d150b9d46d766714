import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { always, arbitraryFaults, invariants, scenarioUnderTest } from '../../src/testing/index.ts';
import { spanOf } from '../../src/testing/rounder.ts';
import { outcomeOf } from './outcome.ts';

const GUIDE = readFileSync(new URL('../../docs/property-tests.md', import.meta.url), 'utf8');
const [, GUIDES_CLUSTER] = GUIDE.match(/scenarioUnderTest\(`([^`]*)`\)/);

/** How many of `seeds` tests with five runs each find a split brain. */
async function splitBrains(text, seeds) {
  const cluster = scenarioUnderTest(text);
  const property = fc.property(arbitraryFaults(cluster), always(cluster, invariants.noSplitBrain));
  const checks = await Array.fromAsync({ length: seeds }, (_, i) =>
    outcomeOf(property, { seed: 1009 * (i + 1), numRuns: 5, endOnFailure: true }),
  );
  return checks.filter(({ errorInstance }) => /noSplitBrain is violated/.test(errorInstance))
    .length;
}

test("the guide's test fails at least 19 times in 20 without fencing", async () => {
  expect(await splitBrains(`${GUIDES_CLUSTER}fencing: none`, 20)).toBeGreaterThanOrEqual(19);
});

/** Its primary is listed last, its standbys are a group, and all survivable faults are drawn. */
const OTHER_CLUSTER = `
network: {zones: {x: eu-west-1, y: eu-west-1, z: eu-west-1}}
servers: {copy: {zone: y, standby_of: main, replicas: 2}, main: {zone: x}}
patroni: {ttl: 45, loop_wait: 10, retry_timeout: 10}
etcd: {members: [x, y, z]}
fencing: none
workload:
  pgbench: {scale: 1}
  clients: {app: {rate: 1/s, run: simple-update, connect: main}}
`;

test('five runs find the missing fence of another cluster', async () => {
  expect(await splitBrains(OTHER_CLUSTER, 4)).toBe(4);
});

test('schedules are valid, in order, and within the limits of `hunt`', async () => {
  const cluster = scenarioUnderTest(`${OTHER_CLUSTER}hunt: {at_most: 3, duration: 200s}`);
  for (const faults of await fc.sample(arbitraryFaults(cluster), { seed: 1, numRuns: 40 })) {
    expect(cluster.subject.read(cluster.with(faults)).ok).toBe(true);
    expect(faults.length).toBeLessThanOrEqual(cluster.atMost);
    const starts = faults.map(({ at }) => spanOf(at));
    expect(starts).toEqual(starts.toSorted((a, b) => a - b));
    const ends = faults.map((fault, i) => starts[i] + spanOf(fault.for ?? '0s'));
    expect(Math.max(...ends)).toBeLessThanOrEqual(cluster.safetyPhase);
  }
});

test('faults keep to the targets that the scenario lists', async () => {
  const cluster = scenarioUnderTest(`${OTHER_CLUSTER}hunt: {faults: [{crash: [copy-1]}]}`);
  const faults = (await fc.sample(arbitraryFaults(cluster), { seed: 1, numRuns: 9 })).flat();
  expect(new Set(faults.flatMap(({ crash }) => crash))).toEqual(new Set(['copy-1']));
});
