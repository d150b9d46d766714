/** An application's open-loop load: a pgbench process that keeps its sessions while paused. */
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import type { Application } from './application.ts';
import { CLIENT_CORE, DATABASE } from './server.ts';

export const CONNECTIONS = 16;
const UNTIL_STOPPED_SECONDS = 86_400;
const POLL_MS = 10;

export interface Load {
  /** Scripts per second; by default, today's. Without a limit, the clients saturate the server. */
  readonly rate?: number | 'unlimited';
  /** By default, the application's. */
  readonly protocol?: Application['protocol'];
  /** The port that the clients connect to; by default, the server's. */
  readonly port?: number;
}

/** A line of pgbench's transaction log. */
export interface Transaction {
  /** The latency from the scheduled start; null if pgbench skipped the transaction. */
  readonly ms: number | null;
  readonly script: number;
  /** The time of its end, in milliseconds since 1970. */
  readonly endedAt: number;
}

/** Parses the complete lines of a transaction log. Throws if a transaction failed. */
export function parseLog(text: string): Transaction[] {
  const lines = text.split('\n').slice(0, -1);
  return lines.map((line) => {
    const [, , latency, script, seconds, microseconds] = line.split(' ');
    const ms = latency === 'skipped' ? null : Number(latency) / 1000;
    if (Number.isNaN(ms)) throw new Error(`a transaction failed: ${line}`);
    const endedAt = 1000 * Number(seconds) + Number(microseconds) / 1000;
    return { ms, script: Number(script), endedAt };
  });
}

/** Each load has a seed of its own, so that none repeats the writes of another. */
let lastSeed = 0;

/**
 * The load starts at once. pgbench skips a transaction that is later than the application's p99
 * limit before it starts, so neither a pause nor the start of the sessions leaves a long backlog.
 */
export class Clients {
  private readonly child: ChildProcess;
  private readonly closed: Promise<unknown>;
  private readonly log: string;
  private readonly epoch = Date.now() - performance.now();
  private errors = '';

  constructor(server: RealPostgres, application: Application, load: Load = {}) {
    const { rate = application.rate, protocol = application.protocol, port = server.port } = load;
    const files = application.scripts.map(
      ({ name, text, weight }) => `${server.file(`${name}.sql`, text)}@${weight}`,
    );
    const prefix = join(dirname(files[0]!), 'transactions');
    const words = [
      // A paused process would otherwise outlive an interrupted harness.
      ...['--pdeathsig', 'KILL', 'taskset', '-c', CLIENT_CORE, join(server.binaries, 'pgbench')],
      ...['-n', '-M', protocol, '-c', CONNECTIONS, '-T', UNTIL_STOPPED_SECONDS],
      ...(rate === 'unlimited' ? [] : ['-R', rate, '-L', application.p99LimitMs]),
      `--random-seed=${++lastSeed}`,
      ...['-l', `--log-prefix=${prefix}`, ...files.flatMap((file) => ['-f', file])],
      `postgres://postgres@127.0.0.1:${port}/${DATABASE}`,
    ];
    this.child = spawn('setpriv', words.map(String), {
      env: { PATH: process.env['PATH'], LC_ALL: 'C' },
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    this.log = `${prefix}.${this.child.pid}`;
    this.closed = new Promise((resolve) => this.child.on('close', resolve));
    this.child.on('error', ({ message }) => (this.errors += `error: ${message}\n`));
    this.child.stderr!.on('data', (text) => (this.errors += text));
  }

  pause(): void {
    this.child.kill('SIGSTOP');
  }

  resume(): void {
    this.child.kill('SIGCONT');
  }

  /** Waits until pgbench next empties its buffer into the log, which is then up to date. */
  async logWritten(): Promise<void> {
    const size = () => statSync(this.log, { throwIfNoEntry: false })?.size ?? 0;
    const before = size();
    do {
      await sleep(POLL_MS);
      const ended = this.child.exitCode !== null || this.child.signalCode !== null;
      if (ended || this.errors.includes('error:')) {
        throw new Error(`pgbench failed: ${this.errors}`);
      }
    } while (size() === before);
  }

  /**
   * Returns the logged transactions that ended after `time`, which is from `performance.now()`.
   * pgbench reads the wall clock only at its start, so its log ignores later steps of that clock.
   */
  transactionsSince(time: number): Transaction[] {
    const logged = parseLog(readFileSync(this.log, 'utf8'));
    const since = logged.filter(({ endedAt }) => endedAt > this.epoch + time);
    if (since.length === 0) throw new Error('pgbench logged no transaction during a measurement');
    return since;
  }

  async stop(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.closed;
  }
}
