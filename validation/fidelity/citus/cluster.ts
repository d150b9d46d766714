/** The measured Citus cluster as a scenario, and the means to simulate variations of it. */
import { keptPlans } from '../plans.ts';
import { formatProblem, loadScenario, simulate } from '../simulator.ts';

/** Round trips in ms between the coordinator and a worker, without and with the injected delay. */
export const NEAR_MS = 0.07;
export const FAR_MS = 5.3;

/** Sized so that scanning one shard takes the 20.6 ms that a sleeping task took on a worker. */
const ROWS_PER_LONG_TASK = 450_000;

/** The measured workers asked for no password, so a new connection has no SCRAM exchange. */
const WORKER = { zone: 'b', hardware: 'db', pg_hba: 'host all all all trust' };

const update = (tenant: string) =>
  `UPDATE documents SET doc = repeat('y', 100) WHERE ${tenant} AND id = :i;`;
const script = (...lines: string[]) =>
  ['\\set t random(1, 1000)', '\\set i random(1, 200)', ...lines].join('\n');
const crossing = (first: number, pauseMs: number, second: number) =>
  [
    '\\set i 1',
    'BEGIN;',
    update(`tenant_id = ${first}`),
    `\\sleep ${pauseMs} ms`,
    update(`tenant_id = ${second}`),
    'COMMIT;',
  ].join('\n');

/** Tenants 1 and 3 are in different shards of the second worker; tenant 2 is on the first. */
const TRANSACTIONS = {
  a: script('SELECT doc FROM documents WHERE tenant_id = :t AND id = :i;'),
  b: script(update('tenant_id = :t')),
  c: script('BEGIN;', update('tenant_id = :t'), 'COMMIT;'),
  d: script('BEGIN;', update('tenant_id = 1'), update('tenant_id = 3'), 'COMMIT;'),
  e: script('BEGIN;', update('tenant_id = 1'), update('tenant_id = 2'), 'COMMIT;'),
  f: script(update('tenant_id IN (1, 3)')),
  g: '\\set r random(1, 100)\nUPDATE plans SET n = n + 1 WHERE id = :r;',
  short: 'SELECT count(*) FROM documents WHERE id = 0;',
  long: 'SELECT count(*) FROM scanned;',
  older: crossing(1, 70, 2),
  younger: crossing(2, 100, 1),
};

export type TransactionName = keyof typeof TRANSACTIONS;

export interface Variation {
  readonly rttMs: number;
  readonly seconds: number;
  readonly warmupSeconds?: number;
  /** Client groups of one session each, by name, with any further keys of a group. */
  readonly clients: Readonly<Record<string, { readonly run: TransactionName } & object>>;
  readonly citus?: object;
  readonly faults?: readonly object[];
}

/** Returns the scenario text. All variations have the same plan request. */
export function scenarioOf(variation: Variation): string {
  const { rttMs, seconds, warmupSeconds = 0, clients, citus, faults = [] } = variation;
  const groups = Object.entries(clients).map(([name, group]) => [
    name,
    { zone: 'a', count: 1, connect: 'coord', ...group },
  ]);
  return JSON.stringify({
    name: 'citus',
    duration: `${seconds}s`,
    warmup: `${warmupSeconds}s`,
    network: {
      zones: { a: 'us-east-1', b: 'us-east-1' },
      rtt: { 'same-zone': `${NEAR_MS}ms`, 'a~b': `${rttMs}ms` },
    },
    hardware: { db: { cores: 32, memory: '16GB', disk: { kind: 'nvme', fsync: '0.3ms' } } },
    postgresql: {
      version: 15,
      autovacuum: 'off',
      max_prepared_transactions: 200,
      shared_buffers: '1GB',
      max_parallel_workers_per_gather: 0,
    },
    servers: {
      coord: { zone: 'a', hardware: 'db' },
      w1: WORKER,
      w2: WORKER,
    },
    citus: {
      coordinator: 'coord',
      workers: ['w1', 'w2'],
      shard_count: 32,
      node_conninfo: 'sslmode=disable', // the measured cluster had no TLS
      ...citus,
    },
    workload: {
      schema: `
        CREATE TABLE documents (tenant_id int, id bigint, doc text, PRIMARY KEY (tenant_id, id));
        CREATE INDEX ON documents (id) WHERE id = 0;
        CREATE TABLE scanned (id int);
        CREATE TABLE plans (id int PRIMARY KEY, n bigint);`,
      distribute: { documents: 'tenant_id', plans: 'reference', scanned: 'id' },
      statistics: {
        documents: {
          rows: 200_000,
          columns: { tenant_id: { distinct: 1000 }, id: { distinct: 200 }, doc: { width: 100 } },
        },
        plans: { rows: 100 },
        scanned: { rows: 32 * ROWS_PER_LONG_TASK },
      },
      transactions: TRANSACTIONS,
      clients: Object.fromEntries(groups),
    },
    faults,
  });
}

/** Simulates a variation. Returns a metric lookup that gives NaN for a metric without a value. */
export function measure(variation: Variation): (name: string) => number {
  const loaded = loadScenario(scenarioOf(variation), { plans: keptPlans });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const result = simulate(loaded.runs[0]!, { seed: 1 });
  if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
  if (result.lawsBroken.length > 0) throw new Error(result.lawsBroken.join('\n'));
  return (name) => result.metrics[name] ?? Number.NaN;
}
