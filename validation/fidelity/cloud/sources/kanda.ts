/** pgbench on an untuned server in EC2, by Kazuki Kanda. The source has one result. */
import type { Benchmark, Published } from '../benchmarks.ts';

const UNTUNED: Benchmark = {
  title: 'tpcb-like, large data, default settings, TLS',
  publisher: 'Kanda',
  builtin: 'tpcb-like',
  isLocal: false,
  synchronousCommit: true,
  tls: true,
  steady: true,
  disk: { kind: 'nvme' },
  source: 'github.com/ClickHouse/PostgresBench/pull/13 (median of three runs)',
  assumed: [
    "The data is on the instance's local NVMe drive.",
    'The client is in the same zone.',
    "Connections use TLS, which libpq prefers and Ubuntu's package offers.",
  ],
};

export const KANDA: readonly Published[] = [
  {
    ...{ name: 'kanda-16', benchmark: UNTUNED, machine: 'm6id.4xlarge', vcpus: 16 },
    ...{ sharedBuffers: '128MB', scale: 6_849, clients: 256, tps: 20_250 },
  },
];
