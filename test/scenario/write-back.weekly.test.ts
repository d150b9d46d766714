import { expect, test } from 'vitest';
import { loadScenario, type RunResult, simulate } from '../../src/index.ts';

function run(text: string, seed = 1): RunResult {
  const loaded = loadScenario(text);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return simulate(loaded.runs[0]!, { seed }) as RunResult;
}

test.each([
  ['few pages of the table per checkpoint', 20, '512MB'],
  ['most pages of the table per checkpoint', 1, '512MB'],
  ['a table larger than shared buffers', 20, '16MB'],
])('a short run estimates the disk load of a long one: %s', (_, scale, buffers) => {
  const system = `
hardware: {db: {memory: 4GB, disk: {kind: gp3, iops: 600}}}
postgresql: {shared_buffers: ${buffers}, checkpoint_timeout: 30s, autovacuum: off}
servers: {pg1: {hardware: db}}
workload:
  pgbench: {scale: ${scale}, fillfactor: 90}
  clients: {app: {count: 20, rate: 150/s, run: simple-update}}
`;
  // One short run's estimate varies by several percent.
  const short = [1, 2, 3].map((seed) => run(`duration: 20s\nwarmup: 2s${system}`, seed));
  const demand = short.reduce((sum, each) => sum + each.writeBack![0]!.demand, 0) / short.length;
  const long = run(`duration: 150s\nwarmup: 90s${system}`);
  expect(long.writeBack).toBeUndefined();
  const ratio = demand / long.metrics['servers.pg1.disk.utilization']!;
  expect(Math.abs(ratio - 1)).toBeLessThan(0.15);
});
