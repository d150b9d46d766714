/**
 * Measures the throughput of many sessions on one core, with pgbench on another. Each run takes
 * three minutes and adds a round to the stored ones. It needs Linux, two idle cores and PgBouncer.
 *
 * The speed of a virtual machine changes from second to second. So each load takes short turns
 * with eight sessions of a second server on the same core, and is compared with those.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, release } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { refuseDuringRelease, today } from '../../../scripts/shared/measuring.ts';
import { freePort, RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { serverAccount } from '../../../src/serve/real/installation.ts';
import { CLIENT_CORE, DATABASE, prewarm, SERVER_CORE } from '../twin/server.ts';
import {
  LOADS,
  type Load,
  MEASUREMENT_FILE,
  type Measurement,
  POOL_SIZE,
  type Point,
  REFERENCE_SESSIONS,
  SCALE,
  SETTINGS,
  storedMeasurements,
} from './load.ts';

const TURNS = 8;
const TURN_MS = 150;
const WARM_TRANSACTIONS = 10;
const ROWS = SCALE * 100_000;

/** A new backend has a page fault for each part of shared buffers that it first touches. */
const TOUCH_BUFFERS = `SELECT sum(abalance) FROM pgbench_accounts
  WHERE aid = ANY (ARRAY(SELECT generate_series(1, ${ROWS}, 300)));`;

interface Pooler {
  readonly child: ChildProcess;
  readonly port: number;
}

interface Counters {
  readonly microseconds: number;
  readonly turns: number;
}

const rounded = (value: number): number => Number(value.toPrecision(4));

function countersOf(pids: readonly (number | string)[]): Counters {
  let microseconds = 0;
  let turns = 0;
  for (const pid of pids) {
    const fields = readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ');
    microseconds += Number(fields[0]) / 1000;
    turns += Number(fields[2]);
  }
  return { microseconds, turns };
}

/** pgbench's script, in which each session first touches the buffers once. */
function scriptOf(server: RealPostgres, { script, pooled }: Load): string {
  if (script === 'select-1') return 'SELECT 1;';
  const pgbench = join(server.binaries, 'pgbench');
  const shown = execFileSync('sh', ['-c', '"$0" --show-script "$1" 2>&1', pgbench, script]);
  const warmed = pooled ? 2 * POOL_SIZE : Number.MAX_SAFE_INTEGER;
  return [
    `\\if :cold = 1 and :client_id < ${warmed}`,
    TOUCH_BUFFERS,
    '\\set cold 0',
    '\\endif',
    shown.toString(),
  ].join('\n');
}

async function startPooler(server: RealPostgres): Promise<Pooler> {
  const port = await freePort();
  const settings = [
    '[databases]',
    `${DATABASE} = host=127.0.0.1 port=${server.port} user=postgres`,
    '[pgbouncer]',
    ...['listen_addr = 127.0.0.1', `listen_port = ${port}`, 'unix_socket_dir =', 'auth_type = any'],
    ...['pool_mode = transaction', `default_pool_size = ${POOL_SIZE}`, 'max_client_conn = 500'],
  ];
  const file = server.file('pgbouncer.ini', settings.join('\n'));
  const child = spawn('taskset', ['-c', String(SERVER_CORE), 'pgbouncer', '-q', file], {
    ...serverAccount(),
    // A daemon leads its own session, and the scheduler shares the core among sessions.
    detached: true,
    stdio: 'ignore',
  });
  const ready = () => server.run('pg_isready', ['-h', '127.0.0.1', '-p', String(port)]);
  for (let attempt = 1; ; attempt++) {
    await sleep(100);
    try {
      ready();
      return { child, port };
    } catch (error) {
      if (attempt === 30) throw error;
    }
  }
}

/** A pgbench that runs only during its turns. */
class Driver {
  readonly child: ChildProcess;
  private readonly log: string;

  constructor(server: RealPostgres, load: Load, port: number) {
    const script = server.file('load.sql', scriptOf(server, load));
    const words = [
      ...['-c', String(CLIENT_CORE), join(server.binaries, 'pgbench')],
      ...`-n -l -T 3600 -D cold=1 -s ${SCALE} -c ${load.busy}`.split(' '),
      ...['-f', script, `--log-prefix=${script}`],
      `postgres://postgres@127.0.0.1:${port}/${DATABASE}?sslmode=disable`,
    ];
    this.child = spawn('taskset', words, { stdio: ['ignore', 'ignore', 'inherit'] });
    this.log = `${script}.${this.child.pid}`;
  }

  /** The transactions so far. The log is buffered, so about a hundred are missing. */
  get transactions(): number {
    if (this.child.exitCode !== null) throw new Error('pgbench has ended.');
    return existsSync(this.log) ? readFileSync(this.log, 'latin1').split('\n').length : 0;
  }

  /**
   * Lets it run, and then lets the server empty its queue. Returns the microseconds for which
   * either was at work.
   */
  async takeTurn(milliseconds: number): Promise<number> {
    const start = performance.now();
    this.child.kill('SIGCONT');
    await sleep(milliseconds);
    this.child.kill('SIGSTOP');
    // The fourth field of loadavg counts the runnable processes, including this one.
    while (!/ 1\/\d+ /.test(readFileSync('/proc/loadavg', 'utf8'))) await sleep(1);
    return (performance.now() - start) * 1000;
  }

  async warmUp(sessions: number): Promise<void> {
    while (this.transactions < WARM_TRANSACTIONS * sessions + 1000) await sleep(200);
    await this.takeTurn(200);
  }
}

async function stop(child: ChildProcess): Promise<void> {
  child.kill('SIGKILL');
  await once(child, 'exit');
}

function backendsOf(server: RealPostgres): string[] {
  const query = "SELECT pid FROM pg_stat_activity WHERE application_name = 'pgbench'";
  return server.sql(DATABASE, query).split('\n').filter(Boolean);
}

async function measure(server: RealPostgres, second: RealPostgres, load: Load): Promise<Point> {
  const pooler = load.pooled ? await startPooler(server) : null;
  const idle = Array.from({ length: load.idle }, () => new pg.Client(server.url(DATABASE)));
  for (const client of idle) await client.connect();
  const few = { script: load.script, busy: REFERENCE_SESSIONS, idle: 0, pooled: false };
  const reference = new Driver(second, few, second.port);
  await reference.warmUp(few.busy);
  const driver = new Driver(server, load, pooler?.port ?? server.port);
  await driver.warmUp(load.busy);

  const [backends, referenceBackends] = [backendsOf(server), backendsOf(second)];
  const sample = () => ({
    transactions: driver.transactions,
    referenceTransactions: reference.transactions,
    backends: countersOf(backends),
    referenceBackends: countersOf(referenceBackends),
    pooler: countersOf(pooler ? [pooler.child.pid!] : []),
    client: countersOf([driver.child.pid!]),
  });
  const from = sample();
  let [time, referenceTime] = [0, 0];
  for (let turn = 0; turn < TURNS; turn++) {
    referenceTime += await reference.takeTurn(TURN_MS);
    time += await driver.takeTurn(TURN_MS);
  }
  const to = sample();

  for (const { child } of [reference, driver, ...(pooler ? [pooler] : [])]) await stop(child);
  await Promise.all(idle.map((client) => client.end()));
  while (backendsOf(server).length > 0) await sleep(50);

  const transactions = to.transactions - from.transactions;
  const referenceTransactions = to.referenceTransactions - from.referenceTransactions;
  const each = (who: 'backends' | 'pooler' | 'client', what: keyof Counters): number =>
    rounded((to[who][what] - from[who][what]) / transactions);
  const referenceCpu = to.referenceBackends.microseconds - from.referenceBackends.microseconds;
  return {
    ...load,
    tps: rounded((transactions * 1e6) / time),
    referenceTps: rounded((referenceTransactions * 1e6) / referenceTime),
    backendCpu: each('backends', 'microseconds'),
    referenceCpu: rounded(referenceCpu / referenceTransactions),
    poolerCpu: each('pooler', 'microseconds'),
    clientCpu: each('client', 'microseconds'),
    switches: each('backends', 'turns'),
  };
}

async function startServer(): Promise<RealPostgres> {
  const server = await RealPostgres.start(SETTINGS, SERVER_CORE);
  server.run('pgbench', ['-i', '-q', '-F', '90', '-s', String(SCALE), server.url(DATABASE)]);
  // Pages that were updated before are pruned, which is the steady state.
  server.sql(DATABASE, 'UPDATE pgbench_accounts SET abalance = 1 WHERE aid % 12 = 0; CHECKPOINT;');
  prewarm(server);
  return server;
}

refuseDuringRelease();
const [server, second] = [await startServer(), await startServer()];
try {
  const points: Point[] = [];
  for (const load of LOADS) {
    points.push(await measure(server, second, load));
    console.log(JSON.stringify(points.at(-1)));
  }

  const measurement: Measurement = {
    date: today(),
    server: server.sql(DATABASE, 'SHOW server_version').split(' ')[0]!,
    pooler: execFileSync('pgbouncer', ['--version'], { encoding: 'utf8' }).split('\n')[0]!,
    kernel: release().split('-')[0]!,
    processor: cpus()[0]!.model,
    points,
  };
  writeFileSync(MEASUREMENT_FILE, `${JSON.stringify([...storedMeasurements(), measurement])}\n`);
} finally {
  server.stop();
  second.stop();
}
