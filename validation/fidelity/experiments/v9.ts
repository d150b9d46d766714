import { z } from 'zod';
import type { Experiment, Point } from '../experiment.ts';
import { meta, pgbenchRun, readMeasurements } from '../measurements.ts';
import { type PgbenchPlan, pgbenchPoint } from '../pgbench.ts';
import { pooler } from './v12.ts';

const run = pgbenchRun.extend({ workload: z.string(), pool_size: z.number().nullable() });
const file = z.object({ meta, points: z.array(run).min(1) });

/** pgbench's option for a new connection in each transaction, as the measurements name it. */
const CONNECTS = ' -C';

/** V9: many connections, and new ones for each transaction, by the simple protocol. */
export const v9: Experiment = {
  name: 'V9',
  title: 'Many connections, and a connection per transaction',
  differences: [
    'Clients used TCP, but the profile was measured over a Unix socket. Parsing and planning ' +
      'have their default costs, because C1 to C3 have only prepared statements.',
    'pgbench’s latencies exclude connecting, so they are not compared with -C.',
    'PgBouncer reached the server over a Unix socket; the simulated one uses TCP.',
    'WAL is not compared: the load is read-only.',
  ],
  ablatedEvery: 0,
  points(folder, calibration) {
    const { meta: settings, points } = readMeasurements(folder, 'V9', file);
    return points.map((each) => pointOf(each, { meta: settings, calibration }));
  },
};

function pointOf(each: z.output<typeof run>, on: Pick<PgbenchPlan, 'meta' | 'calibration'>): Point {
  const { workload, clients, pool_size: pool, tps: expected } = each;
  const connects = workload.endsWith(CONNECTS);
  const name = `${workload}, ${clients} clients, ${pool === null ? 'direct' : `pool of ${pool}`}`;
  const point = pgbenchPoint(name, [each], {
    ...on,
    builtin: workload.replace(CONNECTS, ''),
    clients,
    expected,
    servers: { pg1: { host: 'box', pg_hba: 'host all all all trust' } },
    client: {
      protocol: 'simple',
      connection: connects ? 'per-transaction' : 'session',
      ...(pool !== null && { connect: 'pgbouncer.main' }),
    },
    ...(pool !== null && { more: pooler({ default_pool_size: pool }) }),
  });
  const { wal_bytes_per_txn: _bytes, flushes_per_txn: _flushes, ...ofReads } = point.measured;
  const { p50_ms: _median, p99_ms: _tail, ...withoutLatencies } = ofReads;
  const measured = connects ? withoutLatencies : ofReads;
  if (pool === null) return { ...point, measured };
  // The measured CPU time excludes PgBouncer's, and pooled throughput has a target of its own.
  const { tps: _tps, cpu_us_per_txn: _cpu, ...latencies } = measured;
  return {
    ...point,
    measured: { cpu_limited_tps: [expected], ...latencies },
    predict(metrics) {
      const predicted = point.predict(metrics);
      return { ...predicted, cpu_limited_tps: predicted['tps'] };
    },
  };
}
