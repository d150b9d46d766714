/** Runs a program under its load, takes its log, and imports its server with and without that. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { today } from '../../../scripts/shared/measuring.ts';
import { VERSION } from '../../../scripts/shared/provenance.ts';
import { cpuSeconds } from '../twin/cpu-time.ts';
import { type Command, startPgherd } from './command.ts';
import { completedBy, type Load } from './load.ts';
import { installedVersion, MONITOR, withSite } from './prepare.ts';
import type { Program } from './program.ts';
import { IMPORTS, type Import, type Sample } from './records.ts';
import { APP, type Site } from './site.ts';
import { logSettings, takeLog } from './statement-log.ts';

export const SECONDS = { warmUp: 2, log: 10, sample: 15 };
export const SCENARIO = 'scenario.yaml';
const POLL_MS = 200;

export interface Sampled {
  readonly sample: Omit<Sample, 'truth'>;
  /** Each resumes an import, which was paused when it had read the server, and waits for it. */
  readonly finishers: readonly (() => Promise<void>)[];
}

/** Leaves the log in `folder`. The finishers leave a folder for each import beside it. */
export function sampleProgram(
  name: string,
  program: Program,
  folder: string,
  kinds: readonly Import[] = IMPORTS,
): Promise<Sampled> {
  return withSite(name, logSettings(program.log), async (site) => {
    const load = await program.start(site, program.rate);
    const watcher = new pg.Client(site.server.url(APP));
    try {
      await watcher.connect();
      await sleep(1000 * SECONDS.warmUp);
      const log = await takeLog(site.server, program.log, folder, () => sleep(1000 * SECONDS.log));
      const imports = kinds.map((which) => startImport(site, folder, which, log));
      const measured = await watch(site, load, watcher, imports);
      const sample = {
        measuredOn: today(),
        importedBy: VERSION,
        title: program.title,
        description: program.description,
        origin: `${installedVersion(name)} from ${program.packages.registry}`,
        postgres: site.sql('SHOW server_version').split(' ')[0]!,
        databaseBytes: Number(site.sql('SELECT pg_database_size(current_database())')),
        logFormat: program.log.format,
        ...measured,
      };
      const finishers = imports.map(
        (command, at) => () => finish(command, join(folder, kinds[at]!), sample.cpuUtilization),
      );
      return { sample, finishers };
    } finally {
      await watcher.end();
      await load.stop();
    }
  });
}

/** `finish` replaces the CPU utilization, which is known only after the sample. */
function startImport({ server }: Site, folder: string, which: Import, log: string): Command {
  mkdirSync(join(folder, which));
  return startPgherd(join(folder, which), [
    ...['import', server.url(APP, `${MONITOR}:${MONITOR}`), ...(which === 'with-log' ? [log] : [])],
    ...['--sample', `${SECONDS.sample}s`, '--no-fit', '--cpu', '50%'],
    ...['--cores', '1', '--memory', `${Math.floor(totalmem() / 2 ** 30)}GB`, '-o', SCENARIO],
  ]);
}

/** Measures the server while all `imports` sample it, and pauses them once they have left it. */
async function watch(
  { server }: Site,
  load: Load,
  watcher: pg.Client,
  imports: readonly Command[],
): Promise<Pick<Sample, 'requestsPerSecond' | 'cpuUtilization'>> {
  const sessions = async (isEnough: (count: number) => boolean): Promise<number[]> => {
    for (; ; await sleep(POLL_MS)) {
      const query = `SELECT pid FROM pg_stat_activity WHERE usename = '${MONITOR}'`;
      const { rows } = await watcher.query(query);
      if (isEnough(rows.length)) return rows.map(({ pid }) => pid);
      const failed = imports.find(({ child }) => (child.exitCode ?? 0) !== 0);
      if (failed) throw new Error(`pgherd import failed: ${(await failed.ended).err}`);
    }
  };
  await sessions((count) => count > 0);
  // The first import stays for the whole sample, and so does its session's entry in /proc.
  const end = performance.now() + 1000 * SECONDS.sample - 2 * POLL_MS;
  const own = await sessions((count) => count === imports.length || performance.now() > end);
  if (performance.now() > end) throw new Error('the imports did not sample at the same time');
  const read = () => ({
    seconds: performance.now() / 1000,
    cpu: own.reduce((rest, pid) => rest - cpuSeconds(pid), cpuSeconds(server.pid)),
    requests: completedBy(load),
  });
  const first = read();
  await sleep(end - performance.now());
  const last = read();
  await sessions((count) => count === 0);
  for (const { child } of imports) child.kill('SIGSTOP');
  const rateOf = (key: 'cpu' | 'requests') =>
    (last[key] - first[key]) / (last.seconds - first.seconds);
  return { requestsPerSecond: rateOf('requests'), cpuUtilization: rateOf('cpu') };
}

async function finish({ child, ended }: Command, folder: string, cpu: number): Promise<void> {
  child.kill('SIGCONT');
  const { status, out, err } = await ended;
  writeFileSync(join(folder, 'import.txt'), out + err);
  if (status !== 0) return;
  const file = join(folder, SCENARIO);
  writeFileSync(file, withCpuUtilization(readFileSync(file, 'utf8'), cpu));
}

/** Returns the text of an imported scenario with another `measured.cpu_utilization`. */
export function withCpuUtilization(scenario: string, share: number): string {
  const value = /(?<=^ {2}cpu_utilization: )[\d.]+%/m;
  if (!value.test(scenario)) throw new Error('the scenario has no measured.cpu_utilization');
  return scenario.replace(value, `${(100 * share).toFixed(2)}%`);
}
