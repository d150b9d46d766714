/** A candidate that is priced without a load must be the one that a load and a run would give. */
import { expect, test } from 'vitest';
import { candidatesOf, USAGE } from '../../src/studies/choose/candidate.ts';
import { deriveChoice } from '../../src/studies/choose/plan.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { problemsText } from '../../src/studies/simulator.ts';
import { planSizing } from '../../src/studies/size/plan.ts';
import { choicesOf } from '../../src/studies/size/space.ts';
import { loaded } from './size-stub.ts';

const ONE_SERVER = 'hardware: {db: {instance: m7g.large}}\nservers: {pg1: {}}';
const UNEQUAL_SERVERS = `hardware: {db: {instance: m7g.xlarge}, small: {instance: m7g.medium}}
servers: {pg1: {hardware: db}, pg2: {hardware: small, standby_of: pg1}}`;

async function priced(servers, size) {
  const run = loaded(`
duration: 2s
${servers}
workload:
  pgbench: {scale: 1}
  clients: {app: {count: 2, rate: 1/s, run: select-only, connect: pg1}}
size: {${size}}`);
  const plan = await planSizing(run, localSimulator(), 1);
  let loads = 0;
  const derive = (from, changes) => {
    loads++;
    return plan.simulator.derive(from, changes);
  };
  const counting = { ...plan, simulator: { derive } };
  const candidates = await candidatesOf(counting, choicesOf(plan.current, plan.section));
  return { plan, candidates, loads };
}

test('pricing takes one load for each topology, and no run', async () => {
  const size = 'instances: [r6g.large, r6g.xlarge, r7g.large], storage: [local, rds, aurora]';
  const { candidates, loads } = await priced(ONE_SERVER, size);
  expect([candidates.length, loads]).toEqual([9, 3]);
});

test.each([
  [
    ONE_SERVER,
    'instances: [r6g.large, c7g.xlarge, r6g.16xlarge], storage: [rds, aurora, neon, alloydb]',
  ],
  [ONE_SERVER, 'instances: [m7g.large, r6gd.large], disks: [gp3, nvme, pd-ssd], pool_sizes: 4'],
  [`${ONE_SERVER}\nhosts: {other: {hardware: db}}`, 'instances: [m7g.large, m7g.xlarge]'],
  [UNEQUAL_SERVERS, 'disks: [gp3, {kind: io2, iops: 5000}, {kind: gp3, iops: 900000}]'],
])('prices and refusals are those of a run: case %#', async (servers, size) => {
  const { plan, candidates } = await priced(servers, size);
  for (const { choice, fixed, exclusion } of candidates) {
    const derived = await deriveChoice(plan, plan.peaks[0].run, choice);
    const name = JSON.stringify(choice);
    const reason = exclusion?.status === 'unavailable' ? exclusion.reason : null;
    expect(reason, name).toBe(derived.ok ? null : problemsText(derived.problems));
    if (!derived.ok) continue;
    const [{ bill }] = await plan.simulator.simulate([{ run: derived.run, seed: 1 }]);
    const items = bill.filter(({ category }) => !USAGE.includes(category));
    expect(fixed, name).toBeCloseTo(
      items.reduce((sum, { monthly }) => sum + monthly, 0),
      1,
    );
  }
});
