/** Simulates the shapes as they were measured: one client on a Unix socket, and cached data. */
import { formatProblem, loadScenario, simulate } from '../../../src/index.ts';
import { read } from '../../../src/measure/reading.ts';
import { plansFor } from '../../../src/plans.ts';
import { PGBENCH, type Protocol, SCHEMA, SHAPES, type Shape, STATISTICS } from './shapes.ts';

/**
 * Each real shape ran alone, so no shape may cool the caches for another. Without any delay, the
 * latency of a transaction is the backend's CPU time.
 */
const PROFILE = { loopback: 0, processor: { cache_refill: 0, private_refill: 0 } };

function scenarioOf(shapes: readonly Shape[], tables: object, protocol: Protocol): object {
  const run = Object.fromEntries(shapes.map(({ name }) => [name, 1]));
  const client = { count: 1, run, protocol, host: 'box', connect: '/var/run/postgresql' };
  return {
    warmup: '400ms',
    duration: '600ms',
    hardware: { db: { cores: 2, memory: '8GB', profile: PROFILE } },
    hosts: { box: { hardware: 'db' } },
    start: { full_page_images: 'logged', prepared_plans: 'cached' },
    postgresql: { synchronous_commit: 'off', autovacuum: 'off', shared_buffers: '512MB' },
    servers: { pg1: { host: 'box' } },
    workload: { ...tables, clients: { app: client } },
  };
}

async function timesOf(
  shapes: readonly Shape[],
  tables: object,
  protocol: Protocol,
): Promise<[string, number][]> {
  const text = JSON.stringify(scenarioOf(shapes, tables, protocol));
  const loaded = loadScenario(text, { plans: await plansFor(text) });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const result = simulate(loaded.runs[0]!, { seed: 1 });
  if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
  const metrics = read(result.metrics);
  return shapes.map(({ name }) => [
    name,
    1e6 * metrics.amount(`transactions.${name}.latency.mean`),
  ]);
}

/** Returns each shape's CPU microseconds on the reference CPU. */
export async function simulatedTimes(protocol: Protocol): Promise<Map<string, number>> {
  const builtIn = SHAPES.filter((shape) => shape.isBuiltIn);
  const planned = SHAPES.filter((shape) => !shape.isBuiltIn);
  const transactions = Object.fromEntries(planned.map(({ name, script }) => [name, script]));
  return new Map([
    ...(await timesOf(builtIn, { pgbench: PGBENCH }, protocol)),
    ...(await timesOf(planned, { schema: SCHEMA, statistics: STATISTICS, transactions }, protocol)),
  ]);
}
