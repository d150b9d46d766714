/** The set-ups and sources of the published pgbench results in `points.ts`. */

/** The set-up that the points of one benchmark share. */
export interface Benchmark {
  readonly title: string;
  readonly builtin: 'select-only' | 'tpcb-like';
  /** Whether pgbench ran on the database host. */
  readonly isLocal: boolean;
  readonly synchronousCommit: boolean;
  readonly tls?: boolean;
  /** pgbench's query mode; prepared if absent. */
  readonly protocol?: 'simple';
  /** The major version of PostgreSQL; 18 if absent. */
  readonly version?: number;
  /** Further server settings. */
  readonly settings?: Readonly<Record<string, string>>;
  /** The separated storage; absent for a disk of the server's own. */
  readonly storage?: 'aurora' | 'neon';
  /** Whether checkpoints and write-back matter, so that the run starts in the steady state. */
  readonly steady?: boolean;
  /** A scenario's `disk`; absent for the instance's default. */
  readonly disk?: Readonly<Record<string, unknown>>;
  /** Whether the disk's burst credits were spent. */
  readonly isDrained?: boolean;
  /** A GitHub repository, and the place in it. */
  readonly source: string;
}

/** The sources give 64 to 300 GiB, or no size. */
const PD_SSD = { kind: 'pd-ssd', size: '300GB' };
const INSPECTOR = 'SpareCores/sc-inspector-data, data/gcp/INSTANCE/pgbench_postgres_multi';
const RESULTS = 'SpareCores/sc-db-benchmark-tmp, RESULTS.md at 2a53939412';

export const READ: Benchmark = {
  title: 'select-only, remote',
  builtin: 'select-only',
  isLocal: false,
  synchronousCommit: true,
  disk: PD_SSD,
  source: `${INSPECTOR}_ro_durable`,
};
export const WRITE: Benchmark = {
  title: 'tpcb-like, asynchronous commit, remote',
  builtin: 'tpcb-like',
  isLocal: false,
  synchronousCommit: false,
  disk: PD_SSD,
  source: `${INSPECTOR}_tpcb_async`,
};
export const LOCAL_READ: Benchmark = {
  ...READ,
  title: 'select-only, local',
  isLocal: true,
  source: `${RESULTS}, runs 6 and 8`,
};
export const CROWDED_READ: Benchmark = {
  ...READ,
  title: 'select-only, remote, 1,500 clients',
  source: `${RESULTS}, run 10`,
};
export const RDS: Benchmark = {
  title: 'tpcb-like, RDS, TLS',
  builtin: 'tpcb-like',
  isLocal: false,
  synchronousCommit: true,
  tls: true,
  steady: true,
  disk: { kind: 'gp3', size: '500GB', iops: 12_000, throughput: '500MB/s' },
  source: 'serverscamp/pgbench-aws-vs-serverscamp, results/aws (median of three runs)',
};
export const LOCAL_WRITE: Benchmark = {
  ...WRITE,
  title: 'tpcb-like, asynchronous commit, local',
  isLocal: true,
  source: `${RESULTS}, run 9`,
};
export const LOCAL_DURABLE_WRITE: Benchmark = {
  ...LOCAL_WRITE,
  title: 'tpcb-like, local',
  synchronousCommit: true,
};
export const EVICTING_READ: Benchmark = {
  ...LOCAL_READ,
  title: 'select-only, local, data larger than shared buffers',
  disk: { kind: 'nvme' },
  source: 'tvondra/postgres-archaeology, oltp/20241019-144553-bolt/results',
};

/** The services ran with their defaults, and libpq prefers TLS. */
const POSTGRESBENCH = {
  builtin: 'tpcb-like',
  isLocal: false,
  synchronousCommit: true,
  tls: true,
  steady: true,
  source: 'ClickHouse/PostgresBench at fd12147 (median of three runs)',
} as const;
export const LARGE_NVME: Benchmark = {
  ...POSTGRESBENCH,
  title: 'tpcb-like, large data, local NVMe, TLS',
  disk: { kind: 'nvme' },
  // The service's settings are not in the source; this is the value of RDS.
  settings: { max_wal_size: '6GB' },
};
export const LARGE_RDS: Benchmark = {
  ...POSTGRESBENCH,
  title: 'tpcb-like, large data, RDS, TLS',
  disk: { kind: 'gp3', size: '1000GB', iops: 16_000, throughput: '500MB/s' },
};
export const LARGE_AURORA: Benchmark = {
  ...POSTGRESBENCH,
  title: 'tpcb-like, large data, Aurora, TLS',
  version: 17,
  storage: 'aurora',
};
export const LARGE_NEON: Benchmark = {
  ...POSTGRESBENCH,
  title: 'tpcb-like, large data, Neon, TLS',
  disk: { kind: 'nvme' },
  storage: 'neon',
};

const FEW_CLIENTS = {
  ...POSTGRESBENCH,
  protocol: 'simple',
  version: 15,
  source:
    'Antvirf/antvirf.github.io at b18a8c95ed, ' +
    'content/posts/aws-rds-vs-aurora-postgresql-performance-comparison.md (median of the runs)',
} as const;
export const GP2: Benchmark = {
  ...FEW_CLIENTS,
  title: 'tpcb-like, few clients, RDS on gp2 with burst credits',
  disk: { kind: 'gp2', size: '100GB' },
};
export const DRAINED_GP2: Benchmark = {
  ...GP2,
  title: 'tpcb-like, few clients, RDS on gp2 without burst credits',
  isDrained: true,
};
export const SMALL_AURORA: Benchmark = {
  ...FEW_CLIENTS,
  title: 'tpcb-like, few clients, Aurora',
  storage: 'aurora',
};
