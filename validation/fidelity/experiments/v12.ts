/** V12: PgBouncer with a full pool, while its pool fills, and with a reserve pool. */
import { z } from 'zod';
import { type Experiment, type Metrics, machine, type Point, postgresql } from '../experiment.ts';
import { meta, percentiles, readMeasurements } from '../measurements.ts';
import { type PgbenchPlan, pgbenchScenario, predictedOf } from '../pgbench.ts';

const number = z.number();
const throughput = z.object({
  mode: z.enum(['transaction', 'session']).nullable(),
  reconnects: z.boolean(),
  pool_size: number.nullable(),
  clients: number,
  tps: number,
  lat: percentiles,
});
const filling = z.object({
  pool_size: number,
  delay_ms: number,
  first_ms: number,
  tenth_ms: number,
  last_ms: number,
});
const reserve = z.object({
  pool_size: number,
  reserve_pool_size: number,
  reserve_pool_timeout: number,
  apart_s: number,
  served_s: z.array(z.array(number)),
});
const restart = z.object({ down_s: number, server_login_retry: number, outage_s: z.array(number) });
const file = z.object({
  meta,
  points: z.array(throughput).min(1),
  filling: z.array(filling).default([]),
  reserve: z.array(reserve).default([]),
  restarts: z.array(restart).default([]),
});

type Setting = Pick<PgbenchPlan, 'meta' | 'calibration'>;
type Values = Record<string, unknown>;

const SERVERS = { pg1: { host: 'box', pg_hba: 'host all all all trust' } };
const POOLER = 'pgbouncer.main';
const SECONDS = 5;

export const v12: Experiment = {
  name: 'V12',
  title: 'PgBouncer: a full pool, filling a pool, the reserve pool, a server restart',
  differences: [
    'Unrelated work used about one of the two cores during many measurements; the scenarios ' +
      'have none.',
    'pgbench’s latencies exclude connecting. With a connection per transaction the wait for a ' +
      'server follows the login, so they are still compared.',
    'The measured delay did not apply to the TCP handshake; the simulated one does.',
  ],
  ablatedEvery: 0,
  points(folder, calibration) {
    const data = readMeasurements(folder, 'V12', file);
    const on = { meta: data.meta, calibration };
    return [
      ...data.points.map((each) => throughputPoint(each, on)),
      ...data.filling.map((each) => fillingPoint(each, on)),
      ...data.reserve.map((each) => reservePoint(each, on)),
      ...data.restarts.map((each) => restartPoint(each, on)),
    ];
  },
};

/** The section for the measured PgBouncer, on the measured host. */
export function pooler(settings: Values): Values {
  const usual = { host: 'box', server: 'pg1', version: '1.18', pool_mode: 'transaction' };
  return { pgbouncer: { main: { ...usual, max_client_conn: 2000, ...settings } } };
}

function throughputPoint(each: z.output<typeof throughput>, on: Setting): Point {
  const { mode, reconnects, pool_size: size, clients, tps, lat } = each;
  const connection = reconnects ? 'per-transaction' : 'session';
  const scenario = pgbenchScenario({
    ...on,
    ...{ builtin: 'select-only', clients, expected: tps, seconds: SECONDS, servers: SERVERS },
    client: { protocol: 'simple', connection, ...(mode && { connect: POOLER }) },
    ...(mode && { more: pooler({ pool_mode: mode, default_pool_size: size }) }),
  });
  const transactions = { txn: { script: 'SELECT pg_sleep(0.01);' } };
  const how = mode === null ? 'direct' : `${mode} pool of ${size}`;
  const metric = mode === null ? 'tps' : 'pool_limited_tps';
  return {
    name: `${how}, ${clients} clients${reconnects ? ', -C' : ''}`,
    measured: { [metric]: [tps], p50_ms: [lat.p50_ms], p99_ms: [lat.p99_ms] },
    scenario: { ...scenario, workload: { ...(scenario['workload'] as Values), transactions } },
    needs: [],
    seeds: 1,
    predict(metrics) {
      const predicted = predictedOf(metrics, 0);
      return { ...predicted, [metric]: predicted['tps'] };
    },
  };
}

/** One client that runs a transaction once, so that its latency is known exactly. */
function once(run: string, at: number, host = 'box'): Values {
  const times = { starts: `${Math.round(at * 1000)}ms`, ends: `${Math.round(at * 1000) + 300}ms` };
  return { host, count: 1, run, connect: POOLER, ...times };
}

function scenarioOf(on: Setting, seconds: number, workload: Values, more: Values): Values {
  return {
    seed: 1,
    warmup: '0s',
    duration: `${seconds}s`,
    hardware: { box: machine(on.meta, on.calibration) },
    hosts: { box: { hardware: 'box' } },
    postgresql: postgresql(on.meta),
    servers: SERVERS,
    workload,
    ...more,
  };
}

/** The seconds that each group's transaction took beyond `slept`, in rising order. */
function waits(metrics: Metrics, groups: readonly string[], slept: number): number[] {
  const latencies = groups.flatMap((name) => metrics[`clients.${name}.latency.max`] ?? []);
  return latencies.map((latency) => latency - slept).sort((a, b) => a - b);
}

/** The clients log in, and sleep until the server connection of their login has timed out. */
function fillingPoint(each: z.output<typeof filling>, on: Setting): Point {
  const { pool_size: size, delay_ms: delay } = each;
  const roundTrip = on.calibration.roundTrip(delay);
  const groups = Array.from({ length: size }, (_, i) => `c${i}`);
  const workload = {
    transactions: { txn: { script: '\\sleep 3 s\nSELECT pg_sleep(0.8);' } },
    clients: Object.fromEntries(groups.map((name) => [name, once('txn', 0, 'near')])),
  };
  const more = {
    network: { zones: { a: 'here', b: 'here' }, rtt: { 'a~b': `${roundTrip.toFixed(3)}ms` } },
    hosts: { box: { hardware: 'box', zone: 'a' }, near: { host: 'box', zone: delay ? 'b' : 'a' } },
    ...pooler({ host: 'near', default_pool_size: size, server_idle_timeout: 1 }),
  };
  return {
    name: `filling a pool of ${size}, delay ${delay} ms`,
    measured: {
      first_query_ms: [each.first_ms],
      tenth_query_ms: [each.tenth_ms],
      last_query_ms: [each.last_ms],
    },
    scenario: scenarioOf(on, 5, workload, more),
    needs: [],
    seeds: 1,
    predict(metrics) {
      const starts = waits(metrics, groups, 3.8).map((seconds) => seconds * 1000 - delay);
      return {
        first_query_ms: starts[0],
        tenth_query_ms: starts[9],
        last_query_ms: starts[size - 1],
      };
    },
  };
}

/** Open transactions hold every server. Two more clients wait than the reserve can serve. */
function reservePoint(each: z.output<typeof reserve>, on: Setting): Point {
  const { pool_size: size, reserve_pool_size, reserve_pool_timeout, apart_s: apart } = each;
  const hold = reserve_pool_timeout + 5;
  const groups = Array.from({ length: reserve_pool_size + 2 }, (_, i) => `c${i}`);
  const waiters = groups.map((name, i) => [name, once('txn', 1 + i * apart)]);
  const workload = {
    transactions: { txn: { script: `BEGIN;\n\\sleep ${hold} s\nCOMMIT;` } },
    clients: { holders: { ...once('txn', 0), count: size }, ...Object.fromEntries(waiters) },
  };
  const more = pooler({ default_pool_size: size, reserve_pool_size, reserve_pool_timeout });
  const served = (metrics: Metrics) =>
    groups.flatMap((name, i) => waits(metrics, [name], hold - i * apart)).sort((a, b) => a - b);
  return {
    name: `reserve of ${reserve_pool_size}, waiters ${apart} s apart`,
    measured: {
      first_reserve_s: each.served_s.map((trial) => trial[0]!),
      last_reserve_s: each.served_s.map((trial) => trial.at(-1)!),
    },
    scenario: scenarioOf(on, 2 * hold + 2, workload, more),
    needs: [],
    seeds: 1,
    predict: (metrics) => ({
      first_reserve_s: served(metrics)[0],
      last_reserve_s: served(metrics)[reserve_pool_size - 1],
    }),
  };
}

/** One client writes every 100 ms, and reconnects after 100 ms, while Postgres is killed. */
function restartPoint(each: z.output<typeof restart>, on: Setting): Point {
  const { down_s: down, server_login_retry } = each;
  const probe = { host: 'box', count: 1, think: '100ms', reconnect: '100ms', connect: POOLER };
  const workload = {
    transactions: { txn: { builtin: 'simple-update' } },
    clients: { probe: { ...probe, run: 'txn' } },
  };
  const faults = [{ at: '2s', crash: 'pg1', for: `${down}s` }];
  const more = { ...pooler({ server_login_retry }), faults };
  return {
    name: `Postgres down for ${down} s, server_login_retry ${server_login_retry} s`,
    measured: { pooled_outage_s: each.outage_s },
    scenario: scenarioOf(on, down + server_login_retry + 8, workload, more),
    needs: [],
    seeds: 1,
    predict: (metrics) => ({ pooled_outage_s: metrics['outage.write'] }),
  };
}
