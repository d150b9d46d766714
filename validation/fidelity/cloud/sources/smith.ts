/**
 * pgbench on a desktop, from Greg Smith's pgbent. Its only Linux CPU with a full grid and equal
 * cores is the Ryzen 7 7700X. The points are the smallest and the largest scale, with one client
 * and with two for each thread.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

const READ: Benchmark = {
  title: 'select-only, local, desktop',
  publisher: 'Smith',
  builtin: 'select-only',
  isLocal: true,
  synchronousCommit: true,
  protocol: 'simple',
  version: 15,
  disk: { kind: 'nvme', size: '2000GB' },
  source:
    'github.com/gregs1104/pgbent at 33ae7d5, docs/results-summary/pg18/pgbench-select.md, ' +
    'batch SELECT on the R7 7700X (median of three runs)',
  assumed: [
    'The CPU is the Zen 4 of an m7a, faster by the ratio of their highest clocks, 5.4 to 3.7 GHz.',
    'The protocol is simple, because other batches are labelled as prepared.',
  ],
};

function point(scale: number, clients: number, tps: number): Published {
  return {
    ...{ name: `smith-${scale}-${clients}`, benchmark: READ, scale, clients, tps },
    machine: { cores: 16, memory: '124GB', like: 'm7a', clock: 5.4 / 3.7 },
    ...{ vcpus: 16, sharedBuffers: '16GB' },
  };
}

export const SMITH: readonly Published[] = [
  point(100, 1, 35_331),
  point(100, 32, 230_661),
  point(27_200, 1, 8_220),
  point(27_200, 32, 135_029),
];
