/**
 * sysbench on RDS, by nidmgh. Of the source's five clouds, only AWS has a named instance type with
 * a preset. The points have one and eight clients for each vCPU, on both volumes.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

function onVolume(iops: number, runs: string): Benchmark {
  return {
    title: `sysbench read-write, RDS, TLS, io1 with ${iops.toLocaleString('en-US')} IOPS`,
    publisher: 'nidmgh',
    builtin: 'oltp_read_write',
    isLocal: false,
    synchronousCommit: true,
    tls: true,
    steady: true,
    version: 15,
    disk: { kind: 'io1', size: '250GB', iops },
    source: `github.com/nidmgh/sysbenchCloudDB at 309837b, AWS/AWS_PG15_Sysbench.md (${runs})`,
    assumed: [
      "One table has the rows of sysbench's ten tables.",
      "Connections use TLS, which libpq prefers, and the settings are today's defaults of RDS.",
      "The client's burstable t3.xlarge is not throttled.",
    ],
  };
}

const [SLOW, FAST] = [onVolume(2_000, 'mean of two runs'), onVolume(4_000, 'one run')];
const RUN = { machine: 'db.m5.2xlarge', vcpus: 8, sharedBuffers: null, scale: 1000 };

export const NIDMGH: readonly Published[] = [
  { name: 'nidmgh-slow-8', benchmark: SLOW, ...RUN, clients: 8, tps: 740, p95Ms: 19 },
  { name: 'nidmgh-slow-64', benchmark: SLOW, ...RUN, clients: 64, tps: 959, p95Ms: 102.15 },
  { name: 'nidmgh-fast-8', benchmark: FAST, ...RUN, clients: 8, tps: 852, p95Ms: 14.21 },
  { name: 'nidmgh-fast-64', benchmark: FAST, ...RUN, clients: 64, tps: 1_721, p95Ms: 61.08 },
];
