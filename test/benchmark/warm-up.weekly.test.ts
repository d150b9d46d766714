/** The start of a session must not show in a benchmark's means, which `fit` makes permanent. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { kitOf } from '../../src/benchmark/kit/kit.ts';
import { runKit } from '../../src/benchmark/run-kit.ts';
import { loadScenario } from '../../src/run/load.ts';

let server: RealPostgres;
beforeAll(async () => {
  server = await RealPostgres.start({
    shared_preload_libraries: 'pg_stat_statements',
    fsync: 'off',
    autovacuum: 'off',
  });
});
afterAll(() => server?.stop());

test.each([
  ['prepared', 0],
  ['extended', 1],
])('a lookup in the %s protocol has %d plans and 3 buffers', async (protocol, plans) => {
  const { runs } = loadScenario(`servers: {pg1: {}}
postgresql: {version: 15}
workload:
  pgbench: {scale: 1}
  clients: {app: {count: 2, rate: 20/s, protocol: ${protocol}, run: select-only}}`);
  const options = { url: server.url('postgres'), binaries: server.binaries, seconds: 5 };
  const { counters } = await runKit(await kitOf(runs[0]), { ...options, timesPlanning: true });
  const [own] = Object.values(counters);
  expect(own.plans! / own.calls).toBeCloseTo(plans, 1);
  expect(own.buffers! / own.calls).toBeCloseTo(3, 1);
});
