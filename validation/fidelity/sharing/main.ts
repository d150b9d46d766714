/**
 * Measures the CPU time and context switches per query of sessions that share one core. Each run
 * takes a minute and adds a round to the stored ones. It needs Linux, two cores, and root for
 * priorities.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, loadavg, release, setPriority } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { CLIENT_CORE, DATABASE, prewarm, SERVER_CORE } from '../twin/server.ts';
import {
  LOADS,
  MEASUREMENT_FILE,
  type Measurement,
  type Point,
  REGIONS,
  ROWS,
  SCAN,
  SCHEMA,
  type Sessions,
  SHORT,
  storedMeasurements,
  type Usage,
} from './load.ts';

/** Leaves time to connect before the warm-up and the window. */
const RUN_SECONDS = 4;
const WARMUP_MS = 900;
const WINDOW_MS = 1800;
const HIGHEST_PRIORITY = -20;

/** Counters at one instant. All times are in microseconds. */
interface Sample {
  readonly at: number;
  readonly idle: number;
  readonly backends: readonly { readonly cpu: number; readonly switches: number }[];
}

const rounded = (value: number): number => Number(value.toPrecision(4));

/** Each backend leads a session, so with autogroups only the group's priority counts (sched(7)). */
function prioritize(pid: number): void {
  setPriority(pid, HIGHEST_PRIORITY);
  const group = `/proc/${pid}/autogroup`;
  if (existsSync(group)) writeFileSync(group, String(HIGHEST_PRIORITY));
}

/** Waits until the server has `count` backends, and returns them in the order of connection. */
async function awaitBackends(server: RealPostgres, count: number): Promise<number[]> {
  const isBackend = (pid: string): boolean => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('127.0.0.1');
    } catch {
      return false; // it has exited
    }
  };

  for (let attempt = 0; attempt < 100; attempt++) {
    await sleep(100);
    const children = readFileSync(`/proc/${server.pid}/task/${server.pid}/children`, 'utf8');
    const backends = children.trim().split(' ').filter(isBackend);
    if (backends.length === count) return backends.map(Number);
  }
  throw new Error(`The server did not reach ${count} backends.`);
}

function sample(pids: readonly number[]): Sample {
  const backends = pids.map((pid) => {
    const [nanoseconds, , turns] = readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ');
    return { cpu: Number(nanoseconds) / 1000, switches: Number(turns) };
  });
  return { at: Date.now() * 1000, idle: cpus()[SERVER_CORE]!.times.idle * 1000, backends };
}

/** The usage of `count` clients from `first` on. A query counts by its share within the window. */
function usageOf(
  log: string,
  from: Sample,
  to: Sample,
  first: number,
  count: number,
): Usage | null {
  if (count === 0) return null;

  let queries = 0;
  for (const line of log.trim().split('\n')) {
    const [client = 0, , latency = 0, , seconds = 0, fraction = 0] = line.split(' ').map(Number);
    const end = seconds * 1e6 + fraction;
    const within = Math.min(end, to.at) - Math.max(end - latency, from.at);
    if (client >= first && client < first + count && within > 0) queries += within / latency;
  }

  const total = ({ backends }: Sample, key: 'cpu' | 'switches'): number =>
    backends.slice(first, first + count).reduce((sum, backend) => sum + backend[key], 0);
  return {
    perSecond: rounded((queries * 1e6) / (to.at - from.at)),
    cpuMicroseconds: rounded((total(to, 'cpu') - total(from, 'cpu')) / queries),
    switches: rounded((total(to, 'switches') - total(from, 'switches')) / queries),
  };
}

async function measure(server: RealPostgres, sessions: Sessions): Promise<Point> {
  const count = sessions.short + sessions.scan;
  const script = server.file(
    'load.sql',
    `\\if :client_id < ${sessions.short}\n${SHORT}\n\\else\n${SCAN}\n\\endif\n`,
  );
  await awaitBackends(server, 0);
  const flags = `-n -l -M prepared -c ${count} -T ${RUN_SECONDS}`.split(' ');
  const command = [
    join(server.binaries, 'pgbench'),
    ...flags,
    '-f',
    script,
    `--log-prefix=${script}`,
  ];
  const pgbench = spawn('taskset', ['-c', String(CLIENT_CORE), ...command, server.url(DATABASE)], {
    detached: true,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const exited = once(pgbench, 'exit');
  prioritize(pgbench.pid!);

  const backends = await awaitBackends(server, count);
  for (const pid of backends) prioritize(pid);
  await sleep(WARMUP_MS);
  const from = sample(backends);
  await sleep(WINDOW_MS);
  const to = sample(backends);
  const [code] = await exited;
  if (code !== 0) throw new Error(`pgbench exited with ${code}.`);

  const log = readFileSync(`${script}.${pgbench.pid}`, 'utf8');
  const short = usageOf(log, from, to, 0, sessions.short);
  const scan = usageOf(log, from, to, sessions.short, sessions.scan);
  const shareOf = (usage: Usage | null): number =>
    usage === null ? 0 : (usage.perSecond * usage.cpuMicroseconds) / 1e6;
  const idle = (to.idle - from.idle) / (to.at - from.at);
  const foreign = Math.max(0, 1 - idle - shareOf(short) - shareOf(scan));
  return { sessions, short, scan, idle: rounded(idle), foreign: rounded(foreign) };
}

const loadAverage = loadavg()[0]!;
const settings = { max_parallel_workers_per_gather: '0', jit: 'off', autovacuum: 'off' };
const server = await RealPostgres.start(settings, SERVER_CORE);
try {
  server.sql(
    DATABASE,
    `${SCHEMA}
     INSERT INTO sales SELECT n, n % ${REGIONS}, n % 997 FROM generate_series(1, ${ROWS}) n;
     VACUUM ANALYZE;`,
  );
  prewarm(server);
  prioritize(server.pid);

  const points: Point[] = [];
  for (const sessions of LOADS) {
    points.push(await measure(server, sessions));
    console.log(JSON.stringify(points.at(-1)));
  }

  const measurement: Measurement = {
    date: new Date().toISOString().slice(0, 10),
    server: server.sql(DATABASE, 'SHOW server_version'),
    kernel: release().split('-')[0]!,
    processor: cpus()[0]!.model,
    loadAverage,
    points,
  };
  writeFileSync(MEASUREMENT_FILE, `${JSON.stringify([...storedMeasurements(), measurement])}\n`);
} finally {
  server.stop();
}
