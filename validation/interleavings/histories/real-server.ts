/**
 * A small real server on a Unix socket. Unlike `RealPostgres`, it outlives its postmaster and never
 * blocks the event loop, so that several clusters can be recorded at once.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { appendFileSync, chownSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findBinaries } from '../../../scripts/shared/real-postgres.ts';
import { serverAccount } from '../../../src/serve/real/installation.ts';
import { RealSession } from '../real-session.ts';
import { isStartupProcess, listChildren, signalAll } from './processes.ts';

/** The only database that is kept, because pg_rewind uses it for crash recovery. */
const DATABASE = 'template1';
const ACCOUNT = serverAccount();
const OPTIONS = { ...ACCOUNT, cwd: '/', env: { PATH: process.env['PATH'], LC_ALL: 'C' } };
const execute = promisify(execFile);

export class RealServer {
  static readonly running: Set<RealServer> = new Set();
  readonly data: string;
  readonly conninfo: string;
  log = '';
  /** Resolves when the current postmaster has exited. */
  exited: Promise<void> = Promise.resolve();
  private readonly folder: string;
  private postmaster: ChildProcess | null = null;
  private monitor: RealSession | null = null;

  constructor(folder: string) {
    this.folder = folder;
    this.data = join(folder, 'data');
    this.conninfo = `host=${folder} user=postgres dbname=${DATABASE}`;
    mkdirSync(folder, { recursive: true });
    handOver(folder);
  }

  url(): string {
    return `postgres://postgres@localhost:5432/${DATABASE}?host=${this.folder}`;
  }

  get isRunning(): boolean {
    return this.postmaster !== null;
  }

  get isPromotionPending(): boolean {
    return existsSync(join(this.data, 'promote'));
  }

  /** The postmaster, followed by its children. */
  get pids(): number[] {
    const pid = this.postmaster?.pid;
    return pid === undefined ? [] : [pid, ...listChildren(pid)];
  }

  /** The startup process of a standby, or nothing. */
  get replayers(): number[] {
    const pid = existsSync(join(this.data, 'standby.signal')) && this.pids.find(isStartupProcess);
    return pid ? [pid] : [];
  }

  async run(program: string, ...words: string[]): Promise<void> {
    await execute(join(findBinaries(), program), ['-D', this.data, ...words], OPTIONS);
  }

  async copy(template: RealServer): Promise<void> {
    await execute('cp', ['-a', template.data, this.data]);
  }

  append(file: string, text = ''): void {
    appendFileSync(join(this.data, file), text);
    handOver(join(this.data, file));
  }

  start(): void {
    if (this.isRunning) return;
    const words = ['-D', this.data, '-k', this.folder];
    const postmaster = spawn(join(findBinaries(), 'postgres'), words, OPTIONS);
    postmaster.stderr.on('data', (text) => {
      this.log += text;
    });
    this.postmaster = postmaster;
    RealServer.running.add(this);

    this.exited = new Promise((resolve) => postmaster.on('exit', resolve)).then(() => {
      this.postmaster = null;
      this.monitor = null;
      RealServer.running.delete(this);
    });
  }

  signal(signal: NodeJS.Signals): void {
    this.postmaster?.kill(signal);
  }

  abort(): Promise<void> {
    signalAll(this.pids, 'SIGCONT');
    this.signal('SIGQUIT');
    return this.exited;
  }

  follow(upstream: RealServer): void {
    this.append('postgresql.auto.conf', `primary_conninfo = '${upstream.conninfo}'\n`);
    if (this.isRunning) {
      this.signal('SIGHUP');
    } else {
      this.append('standby.signal');
      this.start();
    }
  }

  /** The recorder's own connection; null while the server accepts none. */
  async connectMonitor(): Promise<RealSession | null> {
    if (this.isRunning) this.monitor ??= await new RealSession(this).connect().catch(() => null);
    return this.monitor;
  }
}

/** Gives a file to the account that runs the servers. */
export function handOver(path: string): void {
  if (ACCOUNT !== null) chownSync(path, ACCOUNT.uid, ACCOUNT.gid);
}
