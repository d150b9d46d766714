/** Measures a server under its application's load. */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { mean, median } from '../statistics.ts';
import type { Application } from './application.ts';
import type { Clients } from './clients.ts';
import { cpuSeconds } from './cpu-time.ts';
import type { Observation, StatementTotals } from './records.ts';
import { CLIENT_CORE, DATABASE, untracked } from './server.ts';

/** The time in which a server works off the transactions that are due when its clients resume. */
export const RESUMING_SECONDS = 0.25;

/**
 * Resumes `clients`, lets them settle, measures for at least `seconds`, and pauses them again.
 * Afterwards, pg_stat_statements covers the measured time alone.
 */
export async function observe(
  server: RealPostgres,
  application: Application,
  clients: Clients,
  seconds: number,
  settlingSeconds = RESUMING_SECONDS,
): Promise<Observation> {
  clients.resume();
  await sleep(1000 * settlingSeconds);
  untracked(server, 'SELECT pg_stat_statements_reset()');
  const cpuBefore = cpuSeconds(server.pid);
  const start = performance.now();
  await sleep(1000 * seconds);
  await clients.logWritten();
  clients.pause();
  const elapsed = (performance.now() - start) / 1000;
  const cpu = cpuSeconds(server.pid) - cpuBefore;
  const all = clients.transactionsSince(start);
  const completed = all.filter(({ ms }) => ms !== null).length;
  const latencies = (of: typeof all) => of.map(({ ms }) => ms ?? application.p99LimitMs);
  const statements = statementTotals(server);
  const perTransaction = (key: 'buffers' | 'reads') =>
    statements.reduce((sum, each) => sum + each[key], 0) / completed;
  return {
    seconds: elapsed,
    tps: completed / elapsed,
    cpuUtilization: cpu / elapsed,
    p99Ms: latencies(all).sort((a, b) => a - b)[Math.ceil(0.99 * all.length) - 1]!,
    writeMeanMs: mean(latencies(all.filter(({ script }) => application.scripts[script]!.writes))),
    buffersPerTransaction: perTransaction('buffers'),
    readsPerTransaction: perTransaction('reads'),
    statements,
  };
}

/** Returns the median latency of `sql` for a lone client that never pauses, in milliseconds. */
export function loneLatency(server: RealPostgres, sql: string): number {
  return median(loneTimes(server, sql, server.port, ['-t', '500']))!;
}

/**
 * Returns the mean latency of `sql` at a light load, without the slowest 2%. After a pause, a core
 * and a disk take longer than in a tight loop, and an application's commits come after pauses.
 */
export function pacedLatency(server: RealPostgres, sql: string, port = server.port): number {
  const times = loneTimes(server, sql, port, ['-T', '2', '-R', '80']).sort((a, b) => a - b);
  return mean(times.slice(0, Math.ceil(0.98 * times.length)));
}

function loneTimes(server: RealPostgres, sql: string, port: number, load: string[]): number[] {
  const script = server.file('lone.sql', sql);
  const url = `postgres://postgres@127.0.0.1:${port}/${DATABASE}`;
  server.run('pgbench', ['-n', '-l', ...load, '-f', script, url], '', CLIENT_CORE);
  const folder = dirname(script);
  const log = join(folder, readdirSync(folder).find((name) => name.startsWith('pgbench_log.'))!);
  const lines = readFileSync(log, 'utf8').trim().split('\n');
  rmSync(log);
  return lines.map((line) => {
    const [, , latency = 0, , , , lateness = 0] = line.split(' ').map(Number);
    return (latency - lateness) / 1000;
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
