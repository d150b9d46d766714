/**
 * The real programs of `../programs`. Most need more CPU time than their server, which is then
 * saturated by a replay of their statements.
 */
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { completedBy } from '../programs/load.ts';
import { cacheFolder } from '../programs/packages.ts';
import { installedVersion, prepare, withSite } from '../programs/prepare.ts';
import { type Program, programNames, readProgram } from '../programs/program.ts';
import { sampleProgram } from '../programs/sample.ts';
import { logSettings, takeLog } from '../programs/statement-log.ts';
import { cpuSeconds } from '../twin/cpu-time.ts';
import { readRecord, writeRecord } from '../twin/records.ts';
import type { Saturation } from './records.ts';
import { replay, type Transaction, transactionsOf } from './replay.ts';
import { SATURATION_SECONDS, type Workload, warmUpFor } from './workload.ts';

export const REPLAY = { recordedSeconds: 90, sessions: 10, warmUpShare: 0.25 };
const [POLL_MS, MOST_POLLS] = [10, 500];

interface Recording {
  readonly requests: number;
  readonly transactions: readonly Transaction[];
}

const recordingOf = (name: string): string => join(cacheFolder(), name, 'recording.json');

/** A program that polls is left out, because a replay would multiply its polls too. */
export async function programs(): Promise<Workload[]> {
  const workloads: Workload[] = [];
  for (const name of programNames()) {
    const program = await readProgram(name);
    if (!program.polls) workloads.push(workloadOf(name, program));
  }
  return workloads;
}

function workloadOf(name: string, program: Program): Workload {
  return {
    name,
    async prepare() {
      if (installedVersion(name) === null) await prepare(name, program);
      if (!program.canSaturate && !existsSync(recordingOf(name))) await record(name, program);
    },
    async cpuPerRequest(_, factor, seconds) {
      const seen = await run(name, program, factor * program.rate, seconds);
      return seen.cpuUtilization / seen.requestsPerSecond;
    },
    async sample(scratch) {
      const { sample, finishers } = await sampleProgram(name, program, scratch, ['with-log']);
      const { title, requestsPerSecond, cpuUtilization } = sample;
      return {
        ...{ title, isProgram: true, requestsPerSecond, cpuUtilization, facts: {} },
        saturate: () =>
          program.canSaturate
            ? run(name, program, 0, SATURATION_SECONDS.measured)
            : replayRecording(name),
        async finishImport(imported) {
          await finishers[0]!();
          cpSync(join(scratch, 'with-log'), imported, { recursive: true });
        },
      };
    },
  };
}

function run(name: string, program: Program, rate: number, seconds: number): Promise<Saturation> {
  return withSite(name, {}, async (site) => {
    const load = await program.start(site, rate);
    // A program may report its progress only once a second, so each reading follows a report.
    const readAfter = async (pause: number) => {
      await sleep(1000 * pause);
      const before = completedBy(load);
      for (let polls = 0; completedBy(load) === before; polls++) {
        if (polls === MOST_POLLS) throw new Error(`${name} completes no request`);
        await sleep(POLL_MS);
      }
      const at = performance.now() / 1000;
      return { at, requests: completedBy(load), cpu: cpuSeconds(site.server.pid) };
    };
    const first = await readAfter(warmUpFor(seconds));
    const last = await readAfter(seconds);
    await load.stop();
    const rateOf = (key: 'requests' | 'cpu') => (last[key] - first[key]) / (last.at - first.at);
    return { requestsPerSecond: rateOf('requests'), cpuUtilization: rateOf('cpu'), failed: 0 };
  });
}

/** Logs every statement of a long load, and keeps the transactions in the programs' cache. */
function record(name: string, program: Program): Promise<void> {
  const everything = { format: 'jsonlog', sampleRate: 1 } as const;
  return withSite(name, logSettings(everything), async (site) => {
    let requests = 0;
    const log = await takeLog(site.server, everything, site.files, async () => {
      const load = await program.start(site, program.rate);
      while (completedBy(load) < program.rate * REPLAY.recordedSeconds) await sleep(200);
      await load.stop();
      requests = completedBy(load);
    });
    const transactions = transactionsOf(readFileSync(log, 'utf8'));
    writeRecord(recordingOf(name), { requests, transactions });
  });
}

/** The copy has the data that the recording began with, so its writes have the same effects. */
function replayRecording(name: string): Promise<Saturation> {
  const { requests, transactions } = readRecord<Recording>(recordingOf(name))!;
  return withSite(name, {}, async ({ server, url }) => {
    const marks = [Math.round(REPLAY.warmUpShare * transactions.length), transactions.length - 1];
    const readings: { seconds: number; cpu: number }[] = [];
    const failed = await replay(url, transactions, REPLAY.sessions, (index) => {
      if (!marks.includes(index)) return;
      readings.push({ cpu: cpuSeconds(server.pid), seconds: performance.now() / 1000 });
    });
    const seconds = readings[1]!.seconds - readings[0]!.seconds;
    return {
      requestsPerSecond: ((1 - REPLAY.warmUpShare) * requests) / seconds,
      cpuUtilization: (readings[1]!.cpu - readings[0]!.cpu) / seconds,
      failed: failed / transactions.length,
    };
  });
}
