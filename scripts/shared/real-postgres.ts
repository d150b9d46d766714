/** A real PostgreSQL server for a test, in a temporary directory on a free loopback port. */
import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  chownSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { serverAccount } from '../../src/serve/real/installation.ts';

const DEBIAN = '/usr/lib/postgresql';
const PROGRAMS = ['initdb', 'pg_ctl', 'psql', 'pgbench', 'pg_dump', 'pg_basebackup'];
const SUPERUSER = 'postgres';
const STANDBY_TIMEOUT_MS = 60_000;

/** PGHERD_TEST_PG_BIN if it is set, else Debian's newest version, else the first one on PATH. */
export function findBinaries(): string {
  const versions = existsSync(DEBIAN)
    ? readdirSync(DEBIAN).sort((a, b) => Number(b) - Number(a))
    : [];
  const chosen = process.env['PGHERD_TEST_PG_BIN'];
  const folders = chosen
    ? [chosen]
    : [
        ...versions.map((version) => join(DEBIAN, version, 'bin')),
        ...(process.env['PATH'] ?? '').split(delimiter),
      ];
  const found = folders.find((folder) => PROGRAMS.every((name) => existsSync(join(folder, name))));
  if (found !== undefined) return found;
  throw new PostgresMissing(
    'This test needs PostgreSQL with pgbench and pg_stat_statements. Install it (on Debian: ' +
      'apt-get install postgresql), or set PGHERD_TEST_PG_BIN to the directory with initdb.',
  );
}

/** Thrown if PostgreSQL's programs are not installed. */
export class PostgresMissing extends Error {}

export async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

/** Call `stop` in `afterAll`. The server also stops when the process exits or is interrupted. */
export class RealPostgres {
  readonly port: number;
  /** The core that the server's processes are pinned to; null for any. */
  private readonly core: number | null;
  /** The directory of PostgreSQL's programs. */
  readonly binaries = findBinaries();
  private readonly account = serverAccount();
  private readonly folder = mkdtempSync(join(tmpdir(), 'pgherd-postgres-'));
  private readonly data = join(this.folder, 'data');
  private readonly onExit = () => this.stop();
  private readonly onSignal = (signal: NodeJS.Signals) => {
    this.stop();
    process.kill(process.pid, signal);
  };

  private constructor(port: number, core: number | null = null) {
    this.port = port;
    this.core = core;
    if (this.account !== null) chownSync(this.folder, this.account.uid, this.account.gid);
    process.on('exit', this.onExit).on('SIGINT', this.onSignal).on('SIGTERM', this.onSignal);
  }

  /** Starts a new cluster. The superuser needs no password; all other roles need theirs. */
  static async start(
    settings: Readonly<Record<string, string>> = {},
    core: number | null = null,
  ): Promise<RealPostgres> {
    const server = new RealPostgres(await freePort(), core);
    server.boot(settings, () => {
      const locale = ['--encoding=UTF8', '--locale=C'];
      server.run('initdb', [
        '-D',
        server.data,
        '-U',
        SUPERUSER,
        '--no-sync',
        '-A',
        'trust',
        ...locale,
      ]);
      const rules = [
        `host all,replication ${SUPERUSER} 127.0.0.1/32 trust`,
        'host all all 127.0.0.1/32 md5',
      ];
      writeFileSync(join(server.data, 'pg_hba.conf'), `${rules.join('\n')}\n`);
    });
    return server;
  }

  /** Starts a copy of a data directory that `stopAndKeep` left. The original is only read. */
  static async startCopy(
    directory: string,
    settings: Readonly<Record<string, string>> = {},
    core: number | null = null,
  ): Promise<RealPostgres> {
    const server = new RealPostgres(await freePort(), core);
    server.boot(settings, () => {
      execFileSync('cp', ['-a', directory, server.data]);
      server.run('initdb', ['--sync-only', '-D', server.data]);
    });
    return server;
  }

  /**
   * Starts a streaming standby of this server under an application name, and waits for its first
   * reply. Until then, pg_stat_replication cannot tell it from a receiver that replays nothing.
   * `port` may be that of a relay to this server.
   */
  async startStandby(
    name: string,
    core: number | null = null,
    port = this.port,
  ): Promise<RealPostgres> {
    const standby = new RealPostgres(await freePort(), core);
    const source = `postgres://${SUPERUSER}@127.0.0.1:${port}/postgres?application_name=${name}`;
    standby.boot({}, () => {
      standby.run('pg_basebackup', ['-d', source, '-D', standby.data, '-R', '-N', '-c', 'fast']);
    });
    const replied = `SELECT count(replay_lsn) FROM pg_stat_replication
      WHERE application_name = '${name}' AND state = 'streaming'`;
    const deadline = Date.now() + STANDBY_TIMEOUT_MS;
    while (this.sql('postgres', replied) === '0') {
      if (Date.now() > deadline) {
        standby.stop();
        throw new Error(`The standby ${name} did not start streaming.`);
      }
      await sleep(50);
    }
    return standby;
  }

  url(database: string, login = SUPERUSER): string {
    return `postgres://${login}@127.0.0.1:${this.port}/${database}`;
  }

  /** Runs a psql script as the superuser and returns its output, unaligned and without headers. */
  sql(database: string, script: string, flags: readonly string[] = ['-At']): string {
    const words = ['-X', '-q', '-v', 'ON_ERROR_STOP=1', ...flags, this.url(database)];
    return this.run('psql', words, script).trim();
  }

  /** Runs one of PostgreSQL's programs and returns its standard output. Throws if it fails. */
  run(program: string, words: readonly string[], input = '', core: number | null = null): string {
    const pinning = core === null ? [] : ['taskset', '-c', String(core)];
    const [command, ...rest] = [...pinning, join(this.binaries, program), ...words];
    return execFileSync(command!, rest, {
      ...this.account,
      cwd: this.folder,
      env: { PATH: process.env['PATH'], LC_ALL: 'C' },
      encoding: 'utf8',
      input,
      stdio: 'pipe',
      maxBuffer: 256 * 1024 * 1024,
    });
  }

  /** Writes a file that `run` can read, such as a pgbench script, and returns its path. */
  file(name: string, text: string): string {
    writeFileSync(join(this.folder, name), text, { mode: 0o644 });
    return join(this.folder, name);
  }

  /** The server's log so far. */
  get log(): string {
    return readFileSync(join(this.folder, 'log'), 'utf8');
  }

  /** The process ID of the postmaster. */
  get pid(): number {
    return Number.parseInt(readFileSync(join(this.data, 'postmaster.pid'), 'utf8'), 10);
  }

  /** Shuts down cleanly, which saves the statistics, and moves the data to a new `directory`. */
  stopAndKeep(directory: string): void {
    this.run('pg_ctl', ['-D', this.data, '-m', 'fast', '-w', 'stop']);
    execFileSync('mv', [this.data, directory]);
    this.stop();
  }

  stop(): void {
    process.off('exit', this.onExit).off('SIGINT', this.onSignal).off('SIGTERM', this.onSignal);
    if (existsSync(join(this.data, 'postmaster.pid'))) {
      this.run('pg_ctl', ['-D', this.data, '-m', 'immediate', '-w', 'stop']);
    }
    rmSync(this.folder, { recursive: true, force: true });
  }

  private boot(settings: Readonly<Record<string, string>>, createData: () => void): void {
    try {
      createData();
      const own = { port: this.port, listen_addresses: '127.0.0.1' };
      const lines = Object.entries({ unix_socket_directories: '', ...settings, ...own }).map(
        ([name, value]) => `${name} = '${value}'\n`,
      );
      appendFileSync(join(this.data, 'postgresql.conf'), lines.join(''));
      const log = join(this.folder, 'log');
      this.run('pg_ctl', ['-D', this.data, '-l', log, '-w', 'start'], '', this.core);
    } catch (error) {
      this.stop();
      throw error;
    }
  }
}
