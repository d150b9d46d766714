import { expect, it } from 'vitest';
import { loadScenario } from '../../../src/run/index.ts';
import { simulate } from '../../../src/run/simulate.ts';

it('a steady start on Neon writes WAL at the ingest rate from the first second on', () => {
  const text = `
duration: 2s
warmup: 500ms
start: {steady: true}
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
servers: {pg1: {storage: {kind: neon, ingest_rate: 20MB/s}}}
workload:
  pgbench: {scale: 1000}
  clients: {app: {count: 16, run: simple-update}}
`;
  const { metrics } = simulate(loadScenario(text, { file: 'neon.yaml' }).runs[0]);
  expect(metrics['servers.pg1.wal.bytes'] / 1.5 / (20 * 2 ** 20)).toBeCloseTo(1, 1);
});
