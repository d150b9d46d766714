/**
 * pgbench on CloudNativePG in EKS, by Gabriele Bartolini. The points are the run with a synchronous
 * standby, and the run on the small instance with a single volume.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

const PLAYGROUND = 'github.com/gbartolini/postgres-kubernetes-playground at df361a1';
const POD = 'The pod, which is limited to 1.5 CPUs and 14 GB, has the whole instance.';

const CLUSTER = {
  publisher: 'Bartolini',
  builtin: 'tpcb-like',
  isLocal: false,
  synchronousCommit: true,
  tls: true,
  steady: true,
  protocol: 'simple',
  settings: { max_wal_size: '5GB', checkpoint_timeout: '900s' },
} as const;
const REPLICATED: Benchmark = {
  ...CLUSTER,
  title: 'tpcb-like, two clients, TLS, synchronous standby in another zone',
  standby: 'other-zone',
  isInOtherZone: true,
  roundTripUs: 941,
  version: 14,
  disk: { kind: 'gp2', size: '50GB' },
  source: `${PLAYGROUND}, kubecon-na-2022/README.md`,
  assumed: [
    POD,
    "The client's round-trip time is the published latency of BEGIN.",
    'The server is PostgreSQL 14, and its WAL shares the data volume.',
    'One standby stands for the quorum of one in two.',
  ],
};
const LARGE_DATA: Benchmark = {
  ...CLUSTER,
  title: 'tpcb-like, data larger than memory, TLS, gp3',
  version: 16,
  disk: { kind: 'gp3', size: '100GB' },
  source: `${PLAYGROUND}, tablespaces/README.md, TPS #1`,
  assumed: [
    POD,
    'The storage class is gp3 with its baseline limits, the default of the EBS driver.',
    'The server is PostgreSQL 16, and the client is in the same zone.',
  ],
};

const HOST = { machine: 'r5.large', vcpus: 2, sharedBuffers: '4GB' };

export const BARTOLINI: readonly Published[] = [
  { name: 'bartolini-standby', benchmark: REPLICATED, ...HOST, scale: 1000, clients: 2, tps: 158 },
  { name: 'bartolini-large', benchmark: LARGE_DATA, ...HOST, scale: 4500, clients: 16, tps: 1_109 },
];
