/** A real PgBouncer for a test, in a temporary directory on a free loopback port. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import pg from 'pg';
import { serverAccount } from '../../src/serve/real/installation.ts';
import { freePort } from './real-postgres.ts';

/** The path of the program; undefined if it is not installed. */
export const PGBOUNCER = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin']
  .map((folder) => join(folder, 'pgbouncer'))
  .find((path) => existsSync(path));

/** The installed release, such as `1.18.0`. */
export function pgbouncerVersion(): string {
  return /\d+\.\d+\.\d+/.exec(execFileSync(PGBOUNCER!, ['--version'], { encoding: 'utf8' }))![0];
}

/** Call `stop` when the test ends. The process is also killed when this one exits. */
export class RealPgbouncer {
  readonly port: number;
  private readonly folder = mkdtempSync(join(tmpdir(), 'pgherd-pgbouncer-'));
  private readonly clients: pg.Client[] = [];
  private readonly child: ChildProcess;
  private readonly kill = () => void this.child.kill('SIGKILL');

  private constructor(port: number, serverPort: number, settings: object) {
    this.port = port;
    const own = { listen_addr: '127.0.0.1', listen_port: port, unix_socket_dir: '' };
    const access = { auth_type: 'any', admin_users: 'postgres' };
    const lines = [
      '[databases]',
      `* = host=127.0.0.1 port=${serverPort} user=postgres`,
      '[pgbouncer]',
      ...Object.entries({ ...settings, ...own, ...access }).map((pair) => pair.join(' = ')),
    ];
    const file = join(this.folder, 'pgbouncer.ini');
    chmodSync(this.folder, 0o755);
    writeFileSync(file, `${lines.join('\n')}\n`, { mode: 0o644 });
    this.child = spawn(PGBOUNCER!, [file], {
      ...serverAccount(),
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    process.on('exit', this.kill);
  }

  /** Starts a pooler for the databases of the server on `serverPort`. */
  static async start(serverPort: number, settings: object): Promise<RealPgbouncer> {
    const pooler = new RealPgbouncer(await freePort(), serverPort, settings);
    let log = '';
    await new Promise<void>((resolve, reject) => {
      pooler.child.once('exit', () => reject(new Error(`PgBouncer did not start: ${log}`)));
      pooler.child.stderr!.on('data', (text) => {
        log += text;
        if (log.includes('process up')) resolve();
      });
    });
    return pooler;
  }

  /** Restricts the process to one core. */
  pin(core: number): void {
    execFileSync('taskset', ['-a', '-c', '-p', String(core), String(this.child.pid)]);
  }

  /** Connects a client. The database `pgbouncer` is the admin console. */
  async connect(database = 'postgres'): Promise<pg.Client> {
    const client = new pg.Client({
      host: '127.0.0.1',
      port: this.port,
      user: 'postgres',
      database,
    });
    this.clients.push(client.on('error', () => {}));
    await client.connect();
    return client;
  }

  async stop(): Promise<void> {
    process.off('exit', this.kill);
    const exited = once(this.child, 'exit');
    this.kill();
    await exited;
    await Promise.all(this.clients.map((client) => client.end()));
    rmSync(this.folder, { recursive: true, force: true });
  }
}
