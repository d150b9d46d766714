/** Imports a server and answers the questions with pgherd's commands, as a user would. */

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parse } from 'yaml';
import { UNCACHED } from '../../../scripts/shared/program.ts';
import { type Reading, read } from '../../../src/measure/reading.ts';
import type { Application } from './application.ts';
import { CONNECTIONS } from './clients.ts';
import { POOL_SIZE, pooledProtocol, spreadsheetAnswers } from './questions.ts';
import {
  type Base,
  type Match,
  type Prediction,
  QUESTIONS,
  type Question,
  type StandbyQuestion,
} from './records.ts';
import { withLoadAfterSnapshot } from './resumed-load.ts';
import { DATABASE, withCopy } from './server.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const APP = 'workload.clients.app';

/** Runs a pgherd command. */
export type Pgherd = (
  words: readonly string[],
) => Promise<{ status: number | null; out: string; err: string }>;

/** Runs the built command of this checkout in a new process. */
export const fromBuild: Pgherd = (words) =>
  new Promise((resolve) => {
    const options = { cwd: ROOT, env: { ...process.env, ...UNCACHED }, maxBuffer: 2 ** 28 };
    const child = execFile(
      process.execPath,
      ['dist/bin/main.js', ...words],
      options,
      (_, out, err) => resolve({ status: child.exitCode, out, err }),
    );
  });

/** Imports a copy of `cluster` to the file `scenario`, without a fit; returns the seconds taken. */
export function importCluster(
  application: Application,
  cluster: string,
  base: Base,
  scenario: string,
  pgherd: Pgherd = fromBuild,
  withLoad: typeof withLoadAfterSnapshot = withLoadAfterSnapshot,
): Promise<number> {
  return withCopy(application, cluster, {}, async (server) => {
    const hardware = [
      ...['--cores', '1', '--memory', `${Math.floor(totalmem() / 2 ** 30)}GB`],
      ...['--cpu', `${(100 * base.cpuUtilization).toFixed(1)}%`],
    ];
    const start = performance.now();
    const { status, err } = await withLoad(server, application, () =>
      pgherd([
        ...['import', server.url(DATABASE), '--period', `${base.seconds}s`],
        ...hardware,
        ...['--protocol', application.protocol],
        ...['-o', scenario, '--force', '--no-fit'],
      ]),
    );
    if (status !== 0 && status !== 1) throw new Error(`pgherd import failed: ${err}`);
    return (performance.now() - start) / 1000;
  });
}

/** Returns the values that a user knows and that Postgres does not report. */
export function knownFacts({ roundTripMs, flushMs }: Base): object {
  return {
    'hardware.db.disk': { kind: 'nvme', fsync: `${flushMs.toFixed(3)}ms` },
    'network.rtt': { 'same-zone': `${roundTripMs.toFixed(3)}ms` },
    [`${APP}.count`]: CONNECTIONS,
  };
}

/**
 * Fits the imported `scenario` in place, verifies it and answers `questions`. The import may group
 * statements into other transactions than pgbench's scripts, so loads and latencies are converted
 * through today's.
 */
export async function predict(
  application: Application,
  base: Base,
  scenario: string,
  questions: readonly Question[] = QUESTIONS,
  pgherd: Pgherd = fromBuild,
): Promise<Omit<Prediction, 'importSeconds' | 'commit'> & { fitSeconds: number }> {
  const { fitSeconds, failures } = await fitInPlace(scenario, pgherd);
  const json = async (words: readonly string[]) => {
    const { status, out, err } = await pgherd(words);
    if (out.startsWith('{')) return JSON.parse(out);
    failures.push(`pgherd ${words.join(' ')} exited with ${status}: ${err.trim()}`);
    return null;
  };
  const simulate = (command: string, changes: object) => {
    const set = Object.entries({ ...knownFacts(base), ...changes }).flatMap(([path, value]) => [
      '--set',
      `${path}=${JSON.stringify(value)}`,
    ]);
    return json([command, scenario, '--base-only', '--jobs', '1', ...set, '--json', '-']);
  };
  const run = async <T>(changes: object, answer: (metrics: Reading) => T) => {
    const result = await simulate('run', changes);
    return result && answer(read(result.runs[0].metrics));
  };
  let unchanged: Promise<Reading | null> | undefined;
  const againstToday = async (changes: object, answer: (of: Reading, today: Reading) => number) => {
    unchanged ??= run({}, (metrics) => metrics);
    const today = await unchanged;
    return today && run(changes, (metrics) => answer(metrics, today));
  };
  const { workload, servers } = parse(readFileSync(scenario, 'utf8'));
  const rate = Number.parseFloat(workload.clients.app.rate);
  const { zone } = servers.pg1;
  const cpu = (metrics: Reading) => metrics.value('servers.pg1.cpu.utilization');
  const weightOf = (scripts: Application['scripts']) => scripts.reduce((n, s) => n + s.weight, 0);
  const writingShare =
    weightOf(application.scripts.filter(({ writes }) => writes)) / weightOf(application.scripts);
  /** The milliseconds that writing transactions take for each script that writes. */
  const writeMs = (metrics: Reading) => {
    const share = metrics.amount('latency.write.count') / metrics.amount('latency.count');
    return (1000 * metrics.amount('latency.write.mean') * share * rate) / (writingShare * base.tps);
  };
  const p99 = (metrics: Reading) => metrics.amount('latency.p99');
  const addedBy = (question: StandbyQuestion) =>
    againstToday(
      {
        'network.zones': { [zone ?? 'a']: 'us-east-1', other: 'us-east-1' },
        'network.rtt.same-region': `${base.standbyRoundTripMs[question].toFixed(3)}ms`,
        'servers.standby': { zone: 'other', hardware: 'db', standby_of: 'pg1' },
        'postgresql.synchronous_standby_names': 'standby',
      },
      (metrics, today) => writeMs(metrics) - writeMs(today),
    );
  const predictions: Record<Question, () => Promise<number | null>> = {
    doubleLoad: () => run({ [`${APP}.rate`]: `${2 * rate}/s` }, cpu),
    async capacity() {
      const slo = [`latency.p99 < ${application.p99LimitMs}ms`];
      const headroom = (await simulate('capacity', { slo }))?.variants[0].headroom ?? null;
      return headroom === null ? null : headroom * base.tps;
    },
    index: () => run({ 'workload.migrations': [application.index.create] }, cpu),
    smallBuffers: () =>
      run({ 'postgresql.shared_buffers': application.smallSharedBuffers }, (metrics) => {
        const reads = metrics.amount('servers.pg1.buffers.reads') / metrics.amount('latency.count');
        return (reads * rate) / base.tps;
      }),
    standby: () => addedBy('standby'),
    nearStandby: () => addedBy('nearStandby'),
    farStandby: () => addedBy('farStandby'),
    pool: () =>
      againstToday(
        {
          pgbouncer: {
            pool: { zone, server: 'pg1', pool_mode: 'transaction', default_pool_size: POOL_SIZE },
          },
          [`${APP}.connect`]: 'pgbouncer.pool',
          [`${APP}.protocol`]: pooledProtocol(application),
        },
        (metrics, today) => p99(metrics) / p99(today),
      ),
  };
  const verified: Match | null = await json(['verify', scenario, '--json', '-']);
  const answers = {} as Record<Question, number | null>;
  for (const question of QUESTIONS) {
    answers[question] = questions.includes(question) ? await predictions[question]() : null;
  }
  return {
    match: verified && {
      verdict: verified.verdict,
      totals: verified.totals,
      overlap: verified.overlap,
    },
    pgherd: answers,
    spreadsheet: spreadsheetAnswers(application, base),
    failures,
    fitSeconds,
  };
}

async function fitInPlace(scenario: string, pgherd: Pgherd) {
  const start = performance.now();
  const { status, err } = await pgherd(['fit', scenario]);
  const isFitted = status === 0 || status === 1;
  return {
    fitSeconds: (performance.now() - start) / 1000,
    failures: isFitted ? [] : [`pgherd fit exited with ${status}: ${err.trim()}`],
  };
}
