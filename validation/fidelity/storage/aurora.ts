/** The measurements and the quorum arithmetic of the Aurora paper, on scaled-down systems. */
import { Simulation } from '../../../src/kernel/index.ts';
import { type Comparison, measure, type StorageExperiment, simulated } from './experiment.ts';

const PAPER = 'Verbitski et al., "Amazon Aurora", SIGMOD 2017';
const ZONES = { a: 'r', b: 'r', c: 'r' };
const AURORA = { kind: 'aurora' };
const PROVISIONED = { kind: 'io1', size: '1TB', iops: 30_000 };

interface Setup {
  readonly storage: 'aurora' | 'mirrored' | 'disk';
  readonly clients: object;
  readonly seconds: number;
  readonly warmup?: number;
  readonly scale?: number;
  readonly cores?: number;
  readonly more?: object;
}

/** Returns a write-only load on one writer with 256 MB of shared buffers and little OS cache. */
function writeOnly({
  storage,
  clients,
  seconds,
  warmup = 0.5,
  scale = 10,
  cores = 8,
  more,
}: Setup) {
  const isMirrored = storage === 'mirrored';
  return {
    warmup: `${warmup}s`,
    duration: `${warmup + seconds}s`,
    network: { zones: ZONES },
    hardware: { db: { cores, memory: '1GB', disk: PROVISIONED } },
    postgresql: { shared_buffers: '256MB', max_connections: 150, max_wal_size: '128MB' },
    servers: {
      db: { zone: 'a', ...(storage === 'aurora' && { storage: AURORA }) },
      ...(isMirrored && { standby: { zone: 'b', standby_of: 'db' } }),
    },
    ...(isMirrored && { rds: { deployment: 'instance' } }),
    workload: {
      pgbench: { scale },
      transactions: { write: { builtin: 'simple-update' } },
      clients: {
        app: { zone: 'a', run: 'write', connect: 'db', protocol: 'prepared', ...clients },
      },
    },
    ...more,
  };
}

const row = (
  quantity: string,
  published: string,
  accepted: Comparison['accepted'],
  simulated: number,
): Comparison => ({ quantity, published, accepted, simulated });

const networkIos: StorageExperiment = {
  id: 'P1.1',
  title: 'Aurora: network I/Os per transaction',
  source: `${PAPER}, table 1`,
  notes:
    '64 clients write on 8 cores. The baseline is PostgreSQL on RDS Multi-AZ, not mirrored ' +
    'MySQL: it has no binlog, double-write buffer or metadata writes, and it commits in groups. ' +
    "Aurora's figures follow from the throughput and `batch_interval`, which is an estimate.",
  run() {
    const clients = { count: 64 };
    const aurora = measure(writeOnly({ storage: 'aurora', clients, seconds: 1 }));
    const mirrored = measure(writeOnly({ storage: 'mirrored', clients, seconds: 3 }));
    const [few, many] = [aurora, mirrored].map((each) => each('storage.round_trips_per_commit'));
    const batch = aurora('commits.acknowledged') / aurora('aurora.batches');
    const speedup = aurora('throughput.tps') / mirrored('throughput.tps');
    return [
      row('I/Os per transaction, Aurora', '0.95', [0, 1.5], few!),
      row('Transactions per batch', 'more than 6', [6, Infinity], batch),
      row('I/Os per transaction, mirrored', '7.4', [5, 10], many!),
      row('I/Os, mirrored ÷ Aurora', '7.7', [5, 12], many! / few!),
      row('Throughput, Aurora ÷ mirrored', '35', [10, Infinity], speedup),
    ];
  },
};

const databaseSize: StorageExperiment = {
  id: 'P1.2',
  title: 'Aurora: write throughput against database size',
  source: `${PAPER}, table 2`,
  notes:
    'The databases are 6%, 59% and 590% of shared buffers, as the 10 GB, 100 GB and 1 TB of the ' +
    'paper are of its cache. 64 clients write on 8 cores; the paper does not give its client ' +
    'count, on which the cost of misses depends. The baseline is PostgreSQL on a 30,000 IOPS ' +
    'volume, not MySQL.',
  run() {
    const tps = (storage: Setup['storage'], seconds: number) =>
      [1, 10, 100].map((scale) =>
        measure(writeOnly({ storage, clients: { count: 64 }, seconds, scale }))('throughput.tps'),
      ) as [number, number, number];
    const [small, cached, large] = tps('aurora', 0.5);
    const disk = tps('disk', 1.5);
    return [
      row('Aurora, cached ÷ small', '0.94', [0.9, 1.1], cached / small),
      row('Aurora, large ÷ small', '0.38', [0.25, 0.55], large / small),
      row('Disk, cached ÷ small', 'falls before the cache is full', [0, 0.9], disk[1] / disk[0]),
      row('Disk, large ÷ small', '0.14', [0.08, 0.25], disk[2] / disk[0]),
    ];
  },
};

const replicaLag: StorageExperiment = {
  id: 'P1.3',
  title: 'Aurora: replica lag against write rate',
  source: `${PAPER}, table 4`,
  notes:
    'Mean lag relative to that at 1,000 writes/s, which stands for the one calibrated figure. ' +
    "The paper's MySQL replica, which replays a binlog, has no counterpart here.",
  run() {
    const lag = (rate: number) => {
      const clients = { count: 64, rate: `${rate}/s` };
      const scenario = writeOnly({ storage: 'aurora', clients, seconds: 1 });
      const reader = 'servers.reader={zone: b, standby_of: db}';
      return 1000 * measure(scenario, [reader])('servers.reader.replication.replay_lag.mean');
    };
    const first = lag(1000);
    const published = [
      [2000, 3.42],
      [5000, 3.94],
      [10_000, 5.38],
    ] as const;
    const lags = published.map(([rate]) => (lag(rate) * 2.62) / first);
    return [
      ...published.map(([rate, ms], i) =>
        row(`Lag at ${rate} writes/s (ms)`, String(ms), [0.6 * ms, 1.4 * ms], lags[i]!),
      ),
      row('Growth per 1,000 writes/s (ms)', '0.31', [0.2, 0.4], (lags[2]! - 2.62) / 9),
    ];
  },
};

const SEEDS = 12;
const FAILING_SECONDS = 3000;
const MEAN_DOWNTIME = 5;
const UNAVAILABILITY = 0.1;

/** Returns power cuts with exponential up and down times for the first `nodes` storage nodes. */
function randomFailures(seed: number, nodes: number): object[] {
  const random = new Simulation(seed).random('failures');
  const exponential = (mean: number) => Math.ceil(-1000 * mean * Math.log(1 - random.uniform()));
  const meanUptime = (MEAN_DOWNTIME * (1 - UNAVAILABILITY)) / UNAVAILABILITY;
  const faults: object[] = [];
  for (let node = 1; node <= nodes; node++) {
    for (let at = exponential(meanUptime); at < 1000 * FAILING_SECONDS;) {
      const length = exponential(MEAN_DOWNTIME);
      faults.push({ at: `${at}ms`, power_off: `db-storage-${node}`, for: `${length}ms` });
      at += length + exponential(meanUptime);
    }
  }
  return faults;
}

const quorums: StorageExperiment = {
  id: 'P1.4',
  title: 'Aurora: time without a quorum',
  source: `the binomial distribution, for the quorums of ${PAPER}, section 2`,
  notes:
    `Each node is down a tenth of the time, and repair is off. The range is three standard ` +
    `errors of ${SEEDS} runs of ${FAILING_SECONDS} s.`,
  run() {
    const cases = [
      { title: '', nodes: 6, outage: [], exact: { write: 0.01585, read: 0.00127 } },
      {
        title: ', one zone down',
        nodes: 4,
        outage: [{ at: '0s', zone_outage: 'c' }],
        exact: { write: 0.3439, read: 0.0523 },
      },
    ];
    return cases.flatMap(({ title, nodes, outage, exact }) => {
      const runs = Array.from({ length: SEEDS }, (_, seed) => {
        const more = { faults: [...outage, ...randomFailures(seed, nodes)] };
        const clients = { count: 1, think: '100s' };
        const scenario = writeOnly({
          storage: 'aurora',
          clients,
          seconds: FAILING_SECONDS,
          scale: 1,
          more,
        });
        return measure(scenario, ['servers.db.storage.repair_after=24h']);
      });
      return (['write', 'read'] as const).map((kind) => {
        const shares = runs.map((run) => run(`aurora.without_${kind}_quorum`) / FAILING_SECONDS);
        const mean = shares.reduce((sum, each) => sum + each) / SEEDS;
        const squares = shares.reduce((sum, each) => sum + (each - mean) ** 2, 0);
        const margin = 3 * Math.sqrt(squares / (SEEDS - 1) / SEEDS);
        const range = [exact[kind] - margin, exact[kind] + margin] as const;
        return row(`No ${kind} quorum${title}`, String(exact[kind]), range, mean);
      });
    });
  },
};

const recovery: StorageExperiment = {
  id: 'P1.5',
  title: 'Aurora: crash recovery against write rate',
  source: `${PAPER}, section 4.3`,
  notes:
    'The writer crashes after 3 s at 500 and at 5,000 writes/s, and restarts at once. The ' +
    'baseline has no full-page images, so that its WAL grows with the rate.',
  run() {
    const times = (storage: Setup['storage']) =>
      [500, 5000].map((rate) => {
        const more = { faults: [{ at: '3s', crash: 'db', for: '1ms' }] };
        const clients = { count: 32, rate: `${rate}/s`, ends: '3s' };
        const scenario = writeOnly({ storage, clients, seconds: 10, scale: 1, more });
        const { outages } = simulated(scenario, ['postgresql.full_page_writes=off']);
        return outages[0]!.phases.find(({ name }) => name === 'recovery')!.seconds!;
      }) as [number, number];
    const [slow, fast] = times('aurora');
    const disk = times('disk');
    return [
      row('Aurora at the higher rate (s)', 'under 10', [0, 10], fast),
      row('Aurora, higher ÷ lower rate', 'constant', [0.9, 1.1], fast / slow),
      row('Disk, higher ÷ lower rate', 'grows with the WAL', [1.1, Infinity], disk[1] / disk[0]),
    ];
  },
};

const ranking: StorageExperiment = {
  id: 'P1.6',
  title: 'Local NVMe against Aurora when little is cached',
  source: 'planetscale.com/benchmarks/aurora, a vendor benchmark',
  notes:
    '100 clients on 4 cores, with 6% of the data in shared buffers. The transaction is ' +
    "pgbench's simple update, not TPC-C.",
  run() {
    const tps = (storage: Setup['storage']) => {
      const setup = { storage, clients: { count: 100 }, seconds: 1, scale: 280, cores: 4 };
      return measure(writeOnly(setup), ['hardware.db.disk=nvme'])('throughput.tps');
    };
    return [row('Throughput, NVMe ÷ Aurora', '1.5', [1.2, 2.5], tps('disk') / tps('aurora'))];
  },
};

export const AURORA_EXPERIMENTS: readonly StorageExperiment[] = [
  networkIos,
  databaseSize,
  replicaLag,
  quorums,
  recovery,
  ranking,
];
