/**
 * pgbench on RDS, from the PGConf 2019 talk of J. Zampieron. The points have 100 clients, because
 * the client's host limited larger runs: the lowest, middle and highest IOPS of the medium
 * instance, and the first run on the large one.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

function onVolume(iops: number): Benchmark {
  return {
    title: `tpcb-like, RDS, TLS, io1 with ${iops.toLocaleString('en-US')} IOPS`,
    publisher: 'Zampieron',
    builtin: 'tpcb-like',
    isLocal: false,
    synchronousCommit: true,
    tls: true,
    steady: true,
    protocol: 'simple',
    version: 11,
    disk: { kind: 'io1', size: '1000GB', iops },
    source: 'github.com/jzampieron/pgconf2019 at dd28332, test_runs/aws-rds-*.md',
    assumed: ['The client is in the same zone.', "The settings are today's defaults of RDS."],
  };
}

const [SLOW, MIDDLE, FAST] = [onVolume(1_000), onVolume(4_000), onVolume(16_000)];
const RUN = { sharedBuffers: null, scale: 70, clients: 100 };
const MEDIUM = { machine: 'db.m5.xlarge', vcpus: 4, ...RUN };
const LARGE = { machine: 'db.r5.12xlarge', vcpus: 48, ...RUN };

export const ZAMPIERON: readonly Published[] = [
  { name: 'zampieron-4-slow', benchmark: SLOW, ...MEDIUM, tps: 3_843, meanMs: 25.99 },
  { name: 'zampieron-4-middle', benchmark: MIDDLE, ...MEDIUM, tps: 4_709, meanMs: 21.21 },
  { name: 'zampieron-4-fast', benchmark: FAST, ...MEDIUM, tps: 4_668, meanMs: 21.39 },
  { name: 'zampieron-48', benchmark: MIDDLE, ...LARGE, tps: 8_348, meanMs: 11.96 },
];
