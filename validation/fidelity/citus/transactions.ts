/** Latency, round trips and WAL flushes of seven transactions, from one client. */
import { FAR_MS, measure, NEAR_MS, type TransactionName } from './cluster.ts';
import { type CitusExperiment, type Comparison, LATENCY_TOLERANCE } from './comparison.ts';

type Measured = readonly [
  run: TransactionName,
  point: string,
  nearMs: number,
  farMs: number,
  roundTrips: number,
  coordinatorFlushes: number,
  workerFlushes: number,
];

/** Latencies are the lowest of three medians. Worker flushes are the sum over both workers. */
const MEASURED: readonly Measured[] = [
  ['a', 'Router SELECT', 0.36, 5.93, 1, 0, 0],
  ['b', 'Router UPDATE', 0.62, 6.64, 1, 0, 1],
  ['c', 'Router UPDATE in a block', 1.16, 17.77, 3, 0, 1],
  ['d', 'Two UPDATEs, one worker', 1.65, 23.48, 4, 0, 1],
  ['e', 'Two UPDATEs, two workers', 3.07, 36.39, 6, 1, 4],
  ['f', 'One UPDATE, two shards of one worker', 2.1, 34.18, 6, 1, 2],
  ['g', 'Reference table UPDATE', 2.33, 36.15, 6, 1, 4],
];

function compare(measured: Measured): Comparison[] {
  const [run, point, nearMs, farMs, roundTrips, coordinatorFlushes, workerFlushes] = measured;
  const clients = { app: { run } };
  const near = measure({ rttMs: NEAR_MS, seconds: 0.15, warmupSeconds: 0.1, clients });
  const far = measure({ rttMs: FAR_MS, seconds: 3, warmupSeconds: 0.3, clients });
  const [nearP50, farP50] = [near('latency.p50') * 1000, far('latency.p50') * 1000];
  const flushes = (server: string) => far(`servers.${server}.wal.flushes`) / far('latency.count');
  const count = (quantity: string, expected: number, simulated: number): Comparison => ({
    point,
    quantity,
    measured: expected,
    simulated: Math.round(simulated),
    tolerance: 0,
  });
  return [
    count('round trips', roundTrips, (farP50 - nearP50) / (FAR_MS - NEAR_MS)),
    count('coordinator flushes', coordinatorFlushes, flushes('coord')),
    count('worker flushes', workerFlushes, flushes('w1') + flushes('w2')),
    {
      point,
      quantity: 'p50 with delay, ms',
      measured: farMs,
      simulated: farP50,
      tolerance: LATENCY_TOLERANCE,
    },
    { point, quantity: 'p50 without, ms', measured: nearMs, simulated: nearP50, tolerance: null },
  ];
}

export const TRANSACTIONS: CitusExperiment = {
  title: 'Round trips, flushes and latency per transaction',
  notes: `Round trips are the rise in median latency divided by the rise in round-trip time. The
measured ratios (1.1, 1.2, 3.2, 4.2, 6.4, 6.1 and 6.5) read high, because idle processes wake more
slowly, and are rounded down. Flushes are per transaction, rounded to whole numbers. With the delay,
the UPDATE of two shards waits for a second connection, which slow start opens after 10 ms.`,
  run: () => MEASURED.flatMap(compare),
};
