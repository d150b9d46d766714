/** Runs each script of a loaded kit alone, for its network bytes, its CPU time and its plans. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Kit } from '../../../src/benchmark/kit/types.ts';
import { runProgram, type Workplace } from '../../../src/benchmark/programs.ts';
import { median } from '../statistics.ts';

/** A kit whose data is loaded, on a server that runs on one core. */
export interface Site {
  readonly kit: Kit;
  readonly workplace: Workplace;
  readonly port: number;
  readonly core: number;
}

/** A script, and how often it runs in a row. */
export interface Turn {
  readonly text: string;
  readonly runs: number;
}

/** The rounds that count. One more comes first, and warms the session. */
const ROUNDS = 7;
const SELECT_ONLY: Turn = {
  text: '\\set aid random(1, 100000)\nSELECT abalance FROM pgherd_unit WHERE aid = :aid;',
  runs: 100,
};
/** The first table is pgbench_accounts at scale 1, under a name that no workload has. */
const FOR_TIMING = `CREATE EXTENSION IF NOT EXISTS pageinspect;
  CREATE UNLOGGED TABLE pgherd_unit AS SELECT aid, 1 AS bid, 0 AS abalance, ''::char(84) AS filler
    FROM generate_series(1, 100000) aid;
  ALTER TABLE pgherd_unit ADD PRIMARY KEY (aid);
  CREATE UNLOGGED TABLE pgherd_marks (turn int, schedstat text)`;
/** Maps every page into the backend, so that its page faults do not count. */
const TOUCH = `SELECT count(get_raw_page(oid::regclass::text, block))
  FROM pg_class, generate_series(0, pg_relation_size(oid) / 8192 - 1) block
  WHERE oid > 16383 AND relkind IN ('r', 'i', 't');`;
const MARK = "INSERT INTO pgherd_marks VALUES (:turn_count, pg_read_file('/proc/self/schedstat'));";
const NANOSECONDS = "SELECT split_part(schedstat, ' ', 1) FROM pgherd_marks ORDER BY turn";
const EXPLAINING = ['min_duration=0', 'level=notice', 'analyze=on', 'buffers=on', 'timing=off']
  .map((setting) => `-c auto_explain.log_${setting}`)
  .join(' ');

/** Runs each command in the kit's database, and returns the lines of their output. */
export async function query(workplace: Workplace, ...commands: string[]): Promise<string[]> {
  const words = ['-XqAt', '--set=ON_ERROR_STOP=1', ...commands.map((sql) => `--command=${sql}`)];
  return (await runProgram('psql', words, workplace)).trim().split('\n');
}

/** Returns the mean bytes of a script in both directions, without packet headers and the login. */
export async function networkBytes(site: Site, turn: Turn): Promise<number> {
  let bytes = 0;
  const relay = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port: site.port, noDelay: true });
    let requests = 0;
    const count = ({ length }: Buffer): void => {
      if (requests > 1) bytes += length;
    };
    client.on('data', () => requests++).on('data', count);
    client.on('error', () => server.destroy()).pipe(server);
    server.on('data', count);
    server.on('error', () => client.destroy()).pipe(client);
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const { port } = relay.address() as AddressInfo;
  await pgbench({ ...site, port }, turn).finally(() => relay.close());
  return bytes / turn.runs;
}

/**
 * Returns the CPU time of each script as a multiple of select-only's. One backend runs them in
 * alternation and notes its own CPU time in between, so a busy host slows both sides alike.
 */
export async function cpuRatios(site: Site, scripts: readonly Turn[]): Promise<number[]> {
  await query(site.workplace, FOR_TIMING);
  const turns = [SELECT_ONLY, ...scripts];
  const starts = [0];
  for (const { runs } of turns) starts.push(starts.at(-1)! + runs);
  const lines = [
    `\\if :turn_count = 0\n${TOUCH}\n\\endif`,
    `\\set turn_at :turn_count % ${starts.at(-1)}`,
    `\\if ${starts.map((start) => `:turn_at = ${start}`).join(' or ')}\n${MARK}\n\\endif`,
    '\\set turn_count :turn_count + 1',
    ...turns.map(({ text }, i) => `\\${i ? 'elif' : 'if'} :turn_at < ${starts[i + 1]}\n${text}`),
    '\\endif',
  ];
  await pgbench(site, { text: lines.join('\n'), runs: (ROUNDS + 1) * starts.at(-1)! + 1 });
  const marks = await query(site.workplace, NANOSECONDS);
  const timeOf = (round: number, turn: number): number => {
    const [from, to] = marks.slice((round + 1) * turns.length + turn).map(Number);
    return (to! - from!) / turns[turn]!.runs;
  };
  const rounds = Array.from({ length: ROUNDS }, (_, round) => round);
  return scripts.map((_, i) => median(rounds.map((at) => timeOf(at, i + 1) / timeOf(at, 0)))!);
}

/** Returns the plans of one run of each script, as auto_explain prints them. */
export function realPlans(site: Site, scripts: readonly Turn[]): Promise<string> {
  const all = { text: scripts.map(({ text }) => text).join('\n'), runs: 1 };
  return pgbench(site, all, `-c session_preload_libraries=auto_explain ${EXPLAINING}`);
}

/** Runs a script in one session on the server's core, and returns the server's notices. */
async function pgbench(site: Site, { text, runs }: Turn, settings = ''): Promise<string> {
  const { folder, binaries, login } = site.workplace;
  const { protocol, variables, options } = site.kit.loads[0]!;
  const file = join(folder, '.alone.sql');
  writeFileSync(file, `${text}\n`);
  const defined = Object.entries({ turn_count: 0, ...variables });
  const words = [
    ...['-c', site.core, join(binaries, 'pgbench'), '-n', '-M', protocol, '-t', runs, '-f', file],
    ...defined.map(([name, value]) => `--define=${name}=${value}`),
    `${login.target} port=${site.port} sslmode=disable gssencmode=disable`,
  ];
  const PGOPTIONS = `${options} -c compute_query_id=off ${settings}`;
  const env = { PATH: process.env['PATH'], PGOPTIONS };
  return (await promisify(execFile)('taskset', words.map(String), { env })).stderr;
}
