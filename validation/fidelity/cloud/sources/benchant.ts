/** YCSB and sysbench on EC2, from benchANT's ranking. The points are all its runs on EC2. */
import type { Benchmark, Published } from '../benchmarks.ts';

const RANKING = 'github.com/benchANT/database-ranking at 51dc247';
const RUNS = '2022/*postgresql-13-vanilla-os-*-awsec2-*';
const CREDITS = 'The volume has burst credits, because the throughput holds for the whole run.';

const EC2 = {
  publisher: 'benchANT',
  isLocal: false,
  synchronousCommit: true,
  steady: true,
  version: 13,
  disk: { kind: 'gp2', size: '100GB' },
} as const;
const YCSB: Benchmark = {
  ...EC2,
  title: 'YCSB, half reads and half inserts, gp2',
  builtin: 'ycsb-read-insert',
  source: `${RANKING}, CRUD-general-purpose/${RUNS}`,
  assumed: [
    CREDITS,
    'The table has the size that it reached halfway through the run.',
    "Keys are ascending numbers, not text, and their Zipf exponent is 1.001, not YCSB's 0.99.",
  ],
};
const SYSBENCH: Benchmark = {
  ...EC2,
  title: 'sysbench read-write, data larger than memory, gp2',
  builtin: 'oltp_read_write',
  tls: true,
  source: `${RANKING}, OLTP-mix/${RUNS}`,
  assumed: [
    CREDITS,
    "One table has the rows of sysbench's 100 tables.",
    "Connections use TLS, which libpq prefers and Ubuntu's package offers.",
  ],
};

const LARGE = { machine: 'm5.large', vcpus: 2, clients: 50 };
const XLARGE = { machine: 'm5.xlarge', vcpus: 4, clients: 100 };
const SYSBENCH_DATA = { benchmark: SYSBENCH, scale: 1000, sharedBuffers: '128MB' };

export const BENCHANT: readonly Published[] = [
  {
    name: 'benchant-ycsb-2',
    benchmark: YCSB,
    ...LARGE,
    scale: 137,
    sharedBuffers: '5804MB',
    tps: 19_447,
  },
  {
    name: 'benchant-ycsb-4',
    benchmark: YCSB,
    ...XLARGE,
    scale: 185,
    sharedBuffers: '11780MB',
    tps: 34_976,
  },
  { name: 'benchant-sysbench-2', ...SYSBENCH_DATA, ...LARGE, tps: 272, meanMs: 184, p95Ms: 467 },
  { name: 'benchant-sysbench-4', ...SYSBENCH_DATA, ...XLARGE, tps: 841, meanMs: 119, p95Ms: 267 },
];
