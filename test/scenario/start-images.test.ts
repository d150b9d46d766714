import { expect, test } from 'vitest';
import { loadScenario } from '../../src/run/load.ts';
import { simulate } from '../../src/run/simulate.ts';

function images(start: string, duration: string): number {
  const loaded = loadScenario(`
duration: ${duration}
warmup: 0s
start: {full_page_images: ${start}}
postgresql: {checkpoint_timeout: 30s, autovacuum: off}
servers: {pg1: {}}
workload:
  pgbench: {scale: 1}
  clients: {app: {rate: 5/s, run: simple-update}}
`);
  if (!loaded.ok) throw new Error(loaded.problems[0]!.why);
  const result = simulate(loaded.runs[0]!);
  if ('refused' in result) throw new Error(result.refused[0]!.why);
  return result.metrics['servers.pg1.wal.fpi']!;
}

test('start.full_page_images: logged holds until the first checkpoint', () => {
  expect(images('due', '10s')).toBeGreaterThan(30);
  expect(images('logged', '10s')).toBe(0);
  expect(images('logged', '45s')).toBeGreaterThan(30);
});
