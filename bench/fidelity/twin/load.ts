/** Runs an application's open-loop load with pgbench, and measures the server under it. */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { RealPostgres } from '../../../test/helpers/real-postgres.ts';
import { mean, median } from '../statistics.ts';
import type { Application } from './application.ts';
import { cpuSeconds } from './cpu-time.ts';
import type { Observation, StatementTotals } from './records.ts';
import { CLIENT_CORE, DATABASE, prewarm, untracked } from './server.ts';

export const CONNECTIONS = 16;
/** The share of a run whose latencies are left out, because new sessions have cold caches. */
const SETTLING = 0.1;

export interface Load {
  readonly seconds: number;
  /** Scripts per second; by default, today's. */
  readonly rate?: number;
  /** By default, the application's. */
  readonly protocol?: Application['protocol'];
  /** The port that the clients connect to; by default, the server's. */
  readonly port?: number;
}

/** Warms the server up, takes a checkpoint, resets the counters, and measures `load`. */
export function observe(server: RealPostgres, application: Application, load: Load): Observation {
  prewarm(server);
  pgbench(server, application, { ...load, seconds: Math.ceil(load.seconds / 6) }, 1);
  untracked(server, 'CHECKPOINT; SELECT pg_stat_reset(), pg_stat_statements_reset();');
  const cpuBefore = cpuSeconds(server.pid);
  const all = pgbench(server, application, load, 2);
  const cpu = cpuSeconds(server.pid) - cpuBefore;
  const settled = all.slice(Math.floor(all.length * SETTLING));
  const latencies = settled.map(({ ms }) => ms).sort((a, b) => a - b);
  const statements = statementTotals(server);
  const perTransaction = (key: 'buffers' | 'reads') =>
    statements.reduce((sum, each) => sum + each[key], 0) / all.length;
  return {
    seconds: load.seconds,
    tps: all.length / load.seconds,
    cpuUtilization: cpu / load.seconds,
    p99Ms: latencies[Math.ceil(0.99 * latencies.length) - 1]!,
    writeMeanMs: mean(settled.filter(({ writes }) => writes).map(({ ms }) => ms)),
    buffersPerTransaction: perTransaction('buffers'),
    readsPerTransaction: perTransaction('reads'),
    statements,
  };
}

/** Returns the median latency of `sql` for a lone client, in milliseconds. */
export function loneLatency(server: RealPostgres, sql: string): number {
  const log = logged(server, [server.file('lone.sql', sql)], ['-t', 500], server.port);
  return median(log.map(({ ms }) => ms))!;
}

/** Returns the transactions in order of completion, with latencies from the scheduled start. */
function pgbench(
  server: RealPostgres,
  application: Application,
  { seconds, rate = application.rate, protocol = application.protocol, port = server.port }: Load,
  seed: number,
): { ms: number; writes: boolean }[] {
  const { scripts } = application;
  const files = scripts.map(
    ({ name, text, weight }) => `${server.file(`${name}.sql`, text)}@${weight}`,
  );
  const flags = ['-M', protocol, '-c', CONNECTIONS, '-R', rate, '-T', seconds];
  const log = logged(server, files, [...flags, `--random-seed=${seed}`], port);
  return log.map(({ ms, script }) => ({ ms, writes: scripts[script]!.writes }));
}

/** Runs pgbench on script `files` in the server's folder, and returns its transaction log. */
function logged(
  server: RealPostgres,
  files: readonly string[],
  flags: readonly (string | number)[],
  port: number,
): { ms: number; script: number }[] {
  const url = `postgres://postgres@127.0.0.1:${port}/${DATABASE}`;
  const words = ['-n', '-l', ...flags.map(String), ...files.flatMap((file) => ['-f', file]), url];
  server.run('pgbench', words, '', CLIENT_CORE);
  const folder = dirname(files[0]!);
  const log = join(folder, readdirSync(folder).find((name) => name.startsWith('pgbench_log.'))!);
  const lines = readFileSync(log, 'utf8').trimEnd().split('\n');
  rmSync(log);
  return lines.map((line) => {
    const [, , microseconds, script] = line.split(' ').map(Number);
    if (!Number.isFinite(microseconds)) throw new Error(`a transaction failed: ${line}`);
    return { ms: microseconds! / 1000, script: script! };
  });
}

function statementTotals(server: RealPostgres): StatementTotals[] {
  const rows = `
    SELECT regexp_replace(query, '\\s+', ' ', 'g') AS query, calls, rows,
      total_exec_time AS "executionMs", total_plan_time AS "planningMs",
      shared_blks_hit + shared_blks_read AS buffers, shared_blks_read AS reads,
      wal_bytes AS "walBytes"
    FROM pg_stat_statements ORDER BY total_exec_time DESC`;
  return JSON.parse(untracked(server, `SELECT json_agg(s) FROM (${rows}) s`));
}
