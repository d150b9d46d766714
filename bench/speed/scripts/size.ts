/** Times `pgherd size` over 200 candidates at 1,000 tps. Run `npm run build` first. */
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UNCACHED } from '../../../scripts/shared/program.ts';

const SCENARIO = `
duration: 60s
warmup: 2s
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
servers: {pg1: {}}
workload:
  pgbench: {scale: 100}
  clients: {app: {count: 32, rate: 1000/s, run: tpcb-like, connect: pg1}}
slo: [latency.p99 < 10ms]
size:
  instances: [c7g.*, m7g.*, r7g.*, t4g.medium]
  disks: [gp3, {kind: io2, iops: 10000}]
  replicas: [1, 2]
  commit: [local, on]
`;

const program = fileURLToPath(new URL('../../../dist/bin/main.js', import.meta.url));
using cwd = mkdtempDisposableSync(join(tmpdir(), 'pgherd-size-'));
writeFileSync(join(cwd.path, 'bench.yaml'), SCENARIO);
const started = performance.now();
const words = [program, 'size', 'bench.yaml', '--jobs', '2', ...process.argv.slice(2)];
const env = { ...process.env, ...UNCACHED };
const { status } = spawnSync(process.execPath, words, { cwd: cwd.path, env, stdio: 'inherit' });
console.log(`\n${((performance.now() - started) / 1000).toFixed(1)} s on 2 threads`);
process.exitCode = status ?? 1;
