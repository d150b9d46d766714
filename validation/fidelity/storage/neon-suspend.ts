/** The share of requests that find a Neon compute suspended. */
import { type Comparison, measure, type StorageExperiment } from './experiment.ts';

const SUSPEND_AFTER = 300;
const REQUESTS = 1000;

function coldShare(meanGap: number): Comparison {
  const metric = measure({
    duration: `${REQUESTS * meanGap}s`,
    warmup: '0s',
    postgresql: { autovacuum: 'off', shared_buffers: '1MB', wal_writer_delay: '10s' },
    servers: { main: { storage: { kind: 'neon' } } },
    neon: { main: {} },
    workload: {
      transactions: { ping: 'SELECT 1;' },
      clients: {
        app: {
          think: { mean: `${meanGap}s` },
          connection: 'per-transaction',
          connect: 'neon.main',
        },
      },
    },
  });
  const expected = Math.exp(-SUSPEND_AFTER / meanGap);
  const error = 3 * Math.sqrt((expected * (1 - expected)) / metric('latency.count'));
  return {
    quantity: `share of requests that wait for a wake-up, mean gap ${meanGap} s`,
    published: `exp(-${SUSPEND_AFTER}/${meanGap}) = ${expected.toFixed(4)}`,
    accepted: [Math.max(0, expected - error), expected + error],
    simulated: metric('neon.main.cold_starts'),
  };
}

export const neonSuspend: StorageExperiment = {
  id: 'P10.5',
  title: 'Neon: suspend and wake',
  source: 'Neon\'s manual, "Compute lifecycle": suspension after 300 s without queries',
  notes:
    `About ${REQUESTS} requests with exponential gaps; the range is three standard errors around ` +
    'the closed form. The duration of a wake-up is an input of the model and is not compared.',
  run: () => [60, 300, 900].map(coldShare),
};
