/**
 * Times a 64-point sweep through a queue with one single-thread worker and with two, and locally
 * with one and two threads, which shows how far the host itself scales. It starts a PostgreSQL
 * server on the same host. Each case gets a new database, and an untimed sweep with another seed
 * first, so that its workers' code is compiled, as that of long-running workers is.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { refuseDuringRelease } from '../../../scripts/shared/measuring.ts';
import { PGHERD } from '../../../scripts/shared/program.ts';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import type { Row } from '../table.ts';

const SCENARIO = {
  name: 'sweep',
  duration: '8s',
  network: { zones: { a: 'us-east-1', b: 'us-east-1' } },
  hardware: { db: { instance: 'r6g.xlarge' } },
  servers: {
    pg1: { zone: 'a', hardware: 'db' },
    pg2: { zone: 'b', hardware: 'db', standby_of: 'pg1' },
  },
  workload: {
    pgbench: { scale: 20 },
    transactions: { write: { builtin: 'tpcb-like' } },
    clients: { app: { zone: 'a', count: 16, rate: '500/s', run: 'write', connect: 'pg1' } },
  },
  sweep: {
    'workload.clients.app.count': [8, 12, 16, 20, 24, 32, 48, 64],
    'workload.clients.app.rate': [300, 400, 500, 600, 700, 800, 900, 1000].map((n) => `${n}/s`),
  },
};

const WARM_UP = ['--seed', '2', '--set', 'duration=1s'];

interface Timing {
  readonly nanoseconds: number;
  readonly json: string;
}

export async function queue(): Promise<Row[]> {
  refuseDuringRelease();
  const server = await RealPostgres.start();
  const folder = mkdtempSync(join(tmpdir(), 'pgherd-bench-'));
  try {
    const file = join(folder, 'sweep.yaml');
    writeFileSync(file, JSON.stringify(SCENARIO));
    const [one, two] = [await onWorkers(1, file, server), await onWorkers(2, file, server)];
    const [single, double] = [await sweep(file, ['--jobs=1']), await sweep(file, ['--jobs=2'])];
    if ([two, single, double].some(({ json }) => json !== one.json)) {
      throw new Error('the results differ');
    }
    const row = (what: string, { nanoseconds }: Timing, faster?: Timing): Row => ({
      what: `64-point sweep, ${what}`,
      nanoseconds,
      per: 'sweep',
      ...(faster ? { to: faster.nanoseconds } : {}),
    });
    return [
      row('two workers', two),
      row('one worker', one, two),
      row('two local threads', double),
      row('one local thread', single, double),
    ];
  } finally {
    server.stop();
    rmSync(folder, { recursive: true });
  }
}

async function onWorkers(count: number, file: string, server: RealPostgres): Promise<Timing> {
  server.sql('postgres', `CREATE DATABASE workers${count}`);
  const option = ['--queue', server.url(`workers${count}`)];
  const words = [PGHERD, 'worker', '--jobs=1', '--quiet', ...option];
  const workers: ChildProcess[] = Array.from({ length: count }, () =>
    spawn(process.execPath, words, { stdio: 'inherit' }),
  );
  const ended = workers.map((worker) => once(worker, 'close'));
  try {
    await sweep(file, [...option, ...WARM_UP]);
    return await sweep(file, option);
  } finally {
    for (const worker of workers) worker.kill();
    await Promise.all(ended);
  }
}

async function sweep(file: string, options: readonly string[]): Promise<Timing> {
  const began = performance.now();
  const words = [PGHERD, 'run', file, '--json', '-', ...options];
  const { stdout } = await promisify(execFile)(process.execPath, words, { maxBuffer: Infinity });
  return { nanoseconds: (performance.now() - began) * 1e6, json: stdout };
}
