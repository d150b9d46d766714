/** A SELECT over all 32 shards, which exercises the adaptive executor. */
import { FAR_MS, measure, NEAR_MS } from './cluster.ts';
import { type CitusExperiment, type Comparison, LATENCY_TOLERANCE } from './comparison.ts';

type Measured = readonly [
  run: 'short' | 'long',
  poolSize: number,
  cached: number,
  nearMs: number,
  farMs: number,
  newConnections: number,
];

/** New connections are per worker and query, with the delay. */
const MEASURED: readonly Measured[] = [
  ['short', 1, 1, 6.6, 93.7, 0],
  ['short', 16, 1, 6.6, 100, 7.6],
  ['long', 1, 1, 337, 418.5, 0],
  ['long', 16, 1, 132.8, 140.4, 9.5],
  ['long', 16, 16, 27.7, 31.8, 0],
];

/** Long enough for a session to open the connections that it then caches. */
const WARMUP_SECONDS = 0.25;

function compare([run, poolSize, cached, nearMs, farMs, opened]: Measured): Comparison[] {
  const point = `${run === 'long' ? '20 ms' : 'Short'} tasks, pool ${poolSize}, ${cached} cached`;
  const at = (rttMs: number, expectedMs: number) =>
    measure({
      rttMs,
      warmupSeconds: WARMUP_SECONDS,
      seconds: WARMUP_SECONDS + Math.ceil(4 * expectedMs) / 1000,
      clients: { app: { run } },
      citus: { max_adaptive_executor_pool_size: poolSize, max_cached_conns_per_worker: cached },
    });
  const [near, far] = [at(NEAR_MS, nearMs), at(FAR_MS, farMs)];
  const queries = Math.ceil(4 * farMs) / 1000 / far('latency.mean');
  return [
    {
      point,
      quantity: 'p50 with delay, ms',
      measured: farMs,
      simulated: far('latency.p50') * 1000,
      tolerance: LATENCY_TOLERANCE,
    },
    {
      point,
      quantity: 'p50 without, ms',
      measured: nearMs,
      simulated: near('latency.p50') * 1000,
      tolerance: null,
    },
    {
      point,
      quantity: 'new connections per worker',
      measured: opened,
      simulated: far('citus.connections_opened') / queries / 2,
      tolerance: null,
    },
  ];
}

export const FAN_OUT: CitusExperiment = {
  title: 'A SELECT over all 32 shards',
  notes: `Where a query opens connections, the measured latency includes starting backends on two
cores that all three servers and other work shared. The simulated servers never wait for a core. The
measured 20 ms tasks call \`pg_sleep\` once per shard, which pgherd cannot do, so a scan of the same
duration stands in.`,
  run: () => MEASURED.flatMap(compare),
};
