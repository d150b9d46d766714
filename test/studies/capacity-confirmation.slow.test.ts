import { expect, test } from 'vitest';
import { findCapacity, loadScenario, localSimulator } from '../../src/index.ts';

const simulator = localSimulator();

async function search(text, options) {
  const loaded = loadScenario(text);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const [run] = loaded.runs;
  const { variants } = await findCapacity(simulator, [{ run, seed: 1 }], options);
  const fullRunAt = async (changes) => {
    const derived = await simulator.derive(run, changes);
    return (await simulator.simulate([{ run: derived.run, seed: 1 }]))[0];
  };
  return { ...variants[0], fullRunAt };
}

test('the peak of work limits the capacity, not the peak of arrivals', async () => {
  const found = await search(
    `
duration: 60s
servers: {pg1: {}}
slo: [clients.batch.queue.longest_wait < 2s, clients.never.errors == 0]
workload:
  pgbench: {scale: 1}
  transactions: {slow: {script: "SELECT 1;\\n\\\\sleep 100 ms\\n"}}
  clients:
    web: {count: 4, run: select-only, rate: 20/s, ends: 30s}
    batch: {count: 1, run: slow, rate: 4/s, starts: 30s}
    never: {count: 1, run: slow, rate: {steps: {0s: 0}}}
`,
    { transactions: 300, resolution: 0.1 },
  );
  expect([found.peaks, found.peakAt]).toEqual([[0, 30], 30]);
  // One session completes at most 10 transactions a second, 2.5 times today's rate.
  expect(found.headroom).toBeGreaterThan(1.5);
  expect(found.headroom).toBeLessThan(2.5);
  expect(found.checks.map(({ needs }) => needs)).toEqual([null, 'work']);
  expect(found.confirmation).toMatchObject({ hasFullRun: true, seeds: [1, 2, 3] });
  expect((await found.fullRunAt(found.set)).verdict).toBe('held');
}, 120_000);

test('a capacity that fails during a checkpoint is lowered until a full run passes', async () => {
  const text = `
duration: 70s
hardware: {db: {memory: 4GB, disk: {kind: nvme, iops: 300}}}
postgresql: {shared_buffers: 256MB, checkpoint_timeout: 30s}
servers: {pg1: {}}
slo: [latency.p99 < 15ms]
workload:
  pgbench: {scale: 5, fillfactor: 90}
  clients: {app: {count: 10, rate: 20/s, run: simple-update}}
`;
  const options = { transactions: 300, resolution: 0.4 };
  const quick = await search(text, { ...options, confirm: false });
  expect(quick.codedWarnings.map(({ code }) => code)).toContain('unconfirmed');
  expect((await quick.fullRunAt(quick.set)).verdict).toBe('failed');
  const found = await search(text, options);
  expect(found.capacity.load).toBeLessThan(quick.capacity.load);
  expect(found.confirmation).toMatchObject({ hasWholeCycle: true, cycleSeconds: 30 });
  expect((await found.fullRunAt(found.set)).verdict).toBe('held');
}, 120_000);
