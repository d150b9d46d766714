/** pgbench on a two-socket server, by Tomas Vondra. */
import type { Benchmark, Published } from '../benchmarks.ts';

const EVICTING_READ: Benchmark = {
  title: 'select-only, local, data larger than shared buffers',
  builtin: 'select-only',
  isLocal: true,
  synchronousCommit: true,
  disk: { kind: 'nvme' },
  publisher: 'Vondra',
  assumed: ['The machine has 88 threads of the generic CPU, two per core.'],
  source: 'github.com/tvondra/postgres-archaeology, oltp/20241019-144553-bolt/results',
};

export const VONDRA: readonly Published[] = [
  {
    ...{ name: 'evicting-read-88', benchmark: EVICTING_READ, vcpus: 88, sharedBuffers: '2GB' },
    ...{ machine: { cores: 88, memory: '64GB' }, scale: 1000, clients: 128, tps: 1_053_705 },
  },
];
