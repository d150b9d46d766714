/**
 * Plays the transcripts of this folder against real pairs of PostgreSQL, all at the same time, and
 * writes below the line what came of each: seconds after the start, and Postgres's own words.
 *
 *     node test/transcripts/logical/record.ts BINDIR [NAME...]
 *
 * Rows are looked for each 20 ms: the time of their commit would be that of the publisher's.
 */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { readTranscript, type Step, type Transcript } from '../../helpers/logical-transcript.ts';

const [bin = '', ...wanted] = process.argv.slice(2);
const FOLDER = import.meta.dirname;
/** Postgres does not run as root. */
const user = process.getuid?.() === 0 ? { uid: idOf('-u'), gid: idOf('-g') } : {};
const SETTINGS = `
wal_level = logical
autovacuum = off
fsync = off
shared_buffers = 32MB
listen_addresses = ''
log_timezone = UTC
log_line_prefix = '%m '
`;

function idOf(which: string): number {
  return Number(execFileSync('id', [which, 'postgres'], { encoding: 'utf8' }));
}

async function run(program: string, args: readonly string[]): Promise<string> {
  const options = { ...user, cwd: '/' };
  return (await promisify(execFile)(join(bin, program), args, options)).stdout;
}

class Server {
  readonly folder: string;
  private readonly sessions = new Map<string, ChildProcess>();
  private readonly hear: (session: string, text: string) => void;

  constructor(folder: string, hear: (session: string, text: string) => void) {
    this.folder = folder;
    this.hear = hear;
  }

  async start(): Promise<void> {
    for (const session of this.sessions.values()) session.kill();
    this.sessions.clear();
    const args = ['-w', '-D', this.folder, '-l', `${this.folder}/log`, '-o', `-k ${this.folder}`];
    await promisify(execFile)(
      '/bin/sh',
      ['-c', `"$0" start "$@" >/dev/null 2>&1`, join(bin, 'pg_ctl'), ...args],
      { ...user, cwd: '/' },
    );
  }

  async stop(): Promise<void> {
    await run('pg_ctl', ['stop', '-D', this.folder, '-m', 'fast']);
  }

  async ask(sql: string): Promise<string> {
    return (await run('psql', ['-XqAt', '-h', this.folder, '-c', sql, 'postgres'])).trim();
  }

  /** When each row was there for the first time, in milliseconds. */
  watch(keys: readonly number[]): Map<number, number> {
    const seen = new Map<number, number>();
    const args = ['-XqAt', '-h', this.folder, 'postgres'];
    const watcher = spawn(join(bin, 'psql'), args, { ...user, cwd: '/' });
    watcher.stdout.on('data', (data) => {
      for (const [, at, key] of String(data).matchAll(/^([\d.]+)\|(\d+)$/gm)) {
        if (!seen.has(Number(key))) seen.set(Number(key), Number(at) * 1000);
      }
    });
    const list = keys.join(', ');
    watcher.stdin.write(`SELECT extract(epoch FROM clock_timestamp()), aid FROM pgbench_accounts
      WHERE aid IN (${list}) \\watch 0.02\n`);
    return seen;
  }

  say(session: string, sql: string): void {
    this.open(session).stdin!.write(`${sql};\n`);
  }

  open(session: string): ChildProcess {
    const open = this.sessions.get(session);
    if (open !== undefined) return open;
    const args = ['-Xq', '-h', this.folder, 'postgres'];
    const made = spawn(join(bin, 'psql'), args, { ...user, cwd: '/' });
    made.stderr.on('data', (data) => this.hear(session, String(data)));
    this.sessions.set(session, made);
    return made;
  }

  get log(): string {
    return readFileSync(`${this.folder}/log`, 'utf8');
  }
}

/** ALTER SUBSCRIPTION ... SKIP wants the position that the log has told of. */
async function skip(subscriber: Server): Promise<void> {
  const lsn = /finished at ([0-9A-F/]+)/.exec(subscriber.log)![1];
  await subscriber.ask(`ALTER SUBSCRIPTION sub SKIP (lsn = '${lsn}')`);
}

const DROP = `DO $$ BEGIN LOOP
  PERFORM pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = 'sub';
  BEGIN PERFORM pg_drop_replication_slot('sub'); EXIT; EXCEPTION WHEN object_in_use THEN END;
END LOOP; END $$`;

async function take({ what, server, session, sql }: Step, pub: Server, sub: Server) {
  if (what === 'say') (server === 'pub' ? pub : sub).say(session, sql);
  else if (what === 'skip') await skip(sub);
  else if (what === 'enable') await sub.ask('ALTER SUBSCRIPTION sub ENABLE');
  else if (what === 'drop slot') await pub.ask(DROP);
  else if (what === 'create slot')
    await pub.ask("SELECT pg_create_logical_replication_slot('sub', 'pgoutput')");
  else if (what === 'stop') await pub.stop();
  else if (what === 'start') await pub.start();
  else if (what === 'create subscription') sub.say('create', createSubscription(pub, true));
}

function createSubscription({ folder }: Server, copies: boolean, more = ''): string {
  const connection = `host=${folder} dbname=postgres`;
  const options = `copy_data = ${copies}${more}`;
  return `CREATE SUBSCRIPTION sub CONNECTION '${connection}' PUBLICATION pub WITH (${options})`;
}

async function play(transcript: Transcript, template: string, folder: string): Promise<string[]> {
  const { steps, watched, createdAt, disableOnError } = transcript;
  const log: (readonly [seconds: number, text: string])[] = [];
  let began = 0;
  const hear = (server: string) => (session: string, text: string) => {
    const who = session === '' ? server : `${server} ${session}`;
    const at = (Date.now() - began) / 1000;
    for (const [, error] of text.matchAll(/ERROR: +(.*)/g)) log.push([at, `${who}: ${error}`]);
  };
  const [pub, sub] = ['pub', 'sub'].map((name) => {
    execFileSync('cp', ['-a', template, `${folder}-${name}`]);
    return new Server(`${folder}-${name}`, hear(name));
  }) as [Server, Server];
  await pub.start();
  await sub.start();
  await pub.ask('CREATE PUBLICATION pub FOR ALL TABLES');
  if (createdAt === null) {
    await sub.ask(createSubscription(pub, false, disableOnError ? ', disable_on_error' : ''));
  } else
    await sub.ask('TRUNCATE pgbench_accounts, pgbench_branches, pgbench_tellers, pgbench_history');
  for (const { server, session } of steps) (server === 'pub' ? pub : sub).open(session);
  await sleep(6000); // the launcher has started nothing for more than wal_retrieve_retry_interval
  const seen = sub.watch(watched);
  began = Date.now();
  const taken = steps.map(async (step) => {
    await sleep(Math.max(0, began + step.at * 1000 - Date.now()));
    await take(step, pub, sub);
  });
  await Promise.all(taken);
  await sleep(8000);
  for (const [key, at] of seen) log.push([(at - began) / 1000, `row ${key}`]);
  for (const line of sub.log.matchAll(/^(\S+ \S+) UTC (?:ERROR|LOG): +(.*)$/gm)) {
    const at = (Date.parse(`${line[1]!.replace(' ', 'T')}Z`) - began) / 1000;
    const isOfWorker = /ERROR|skipping|disabled/.test(line[0]);
    if (at < 0 || !isOfWorker || line[2]!.startsWith('background')) continue;
    log.push([at, line[2]!.replace(/connection to server .* failed: /, '')]);
  }
  await sub.stop();
  await pub.stop();
  return log.sort((a, b) => a[0] - b[0]).map(([at, text]) => `${at.toFixed(2)} ${text}`);
}

const base = mkdtempSync(join(tmpdir(), 'logical-'));
execFileSync('chmod', ['777', base]);
const template = join(base, 'template');
await run('initdb', ['-A', 'trust', '-D', template]);
writeFileSync(`${template}/postgresql.conf`, SETTINGS);
const first = new Server(template, () => {});
await first.start();
await run('pgbench', ['-i', '-q', '-h', template, 'postgres']);
await first.stop();
const names = readdirSync(FOLDER).filter((file) => file.endsWith('.txt'));
await Promise.all(
  names.map(async (file, i) => {
    if (wanted.length > 0 && !wanted.includes(file.replace('.txt', ''))) return;
    const text = readFileSync(join(FOLDER, file), 'utf8');
    const log = await play(readTranscript(text), template, join(base, String(i)));
    const head = text.split('\n----')[0]!.trimEnd();
    writeFileSync(join(FOLDER, file), `${[head, '----', ...log].join('\n')}\n`);
  }),
);
process.exit(); // psqls may be left
