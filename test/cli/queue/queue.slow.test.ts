import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DIST, PGHERD } from '../../helpers/program.ts';
import { RealPostgres } from '../../helpers/real-postgres.ts';
import { Pgherd, STUB, until } from './processes.ts';

const SCENARIO = `name: small
duration: 4s
network: {zones: {a: us-east-1, b: us-east-1}}
hardware: {db: {instance: r6g.large}}
servers:
  pg1: {zone: a, hardware: db, postgresql: {file: extra.conf}}
  pg2: {zone: b, hardware: db, standby_of: pg1}
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: simple-update}}
  clients: {app: {zone: a, count: 4, rate: 50/s, run: write, connect: pg1}}
slo: [latency.p99 < 50ms]
`;

const root = mkdtempSync(join(tmpdir(), 'pgherd-queue-'));
const processes: Pgherd[] = [];
let server: RealPostgres;

beforeAll(async () => {
  server = await RealPostgres.start();
}, 60_000);

afterAll(async () => {
  await Promise.all(processes.map((each) => each.stop('SIGKILL')));
  server.stop();
  rmSync(root, { recursive: true, force: true });
}, 60_000);

/** A database of its own, a folder for submitters and an empty one for workers. */
class Site {
  readonly name: string;
  readonly home: string;
  readonly away: string;
  private readonly program: readonly string[];
  private readonly host: RealPostgres;

  constructor(name: string, program: readonly string[], host = server) {
    this.name = name;
    this.program = program;
    this.host = host;
    this.home = join(root, name, 'home');
    this.away = join(root, name, 'away');
    for (const folder of [this.home, this.away]) mkdirSync(folder, { recursive: true });
    host.sql('postgres', `CREATE DATABASE ${name}`);
    this.write('small.yaml', SCENARIO);
    this.write('extra.conf', 'commit_delay = 0\n');
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.home, file), text);
  }

  /** Writes a stub scenario whose runs take the given wall-clock milliseconds. */
  stub(...takes: number[]): string[] {
    const runs = Object.fromEntries(takes.map((each, i) => [`r${i}`, { tps: i, takes: each }]));
    this.write('stub.yaml', JSON.stringify({ runs }));
    return ['run', 'stub.yaml', '--json', '-'];
  }

  local(words: readonly string[], cwd = this.home, program = this.program): Pgherd {
    processes.push(new Pgherd([...program, ...words], cwd));
    return processes.at(-1)!;
  }

  submit(words: readonly string[]): Pgherd {
    return this.local([...words, '--queue', this.host.url(this.name)]);
  }

  worker(jobs = 1, program = this.program): Promise<Pgherd> {
    const words = ['worker', '--queue', this.host.url(this.name), '--jobs', `${jobs}`];
    return this.local(words, this.away, program).prints('worker ready');
  }

  sql(script: string): string {
    return this.host.sql(this.name, `SET search_path = pgherd_queue; ${script}`);
  }

  /** Waits until one of the workers reports a running task, and returns that worker. */
  busy(workers: readonly Pgherd[]): Promise<Pgherd> {
    return until(() => {
      const names = this.sql("SELECT name FROM members WHERE role = 'worker' AND tasks <> '{}'");
      return workers.find(({ child }) => names.includes(`(pid ${child.pid})`));
    });
  }

  async expectAsLocal(words: readonly string[], status: number): Promise<string> {
    const [queued, local] = [this.submit(words), this.local(words)];
    expect([await queued.status, await local.status], queued.stderr).toEqual([status, status]);
    expect(queued.stdout).toBe(local.stdout);
    return queued.stdout;
  }
}

function variantsOf({ stdout }: Pgherd): string[] {
  return JSON.parse(stdout).runs.map(({ variant }: { variant: string }) => variant);
}

describe.concurrent('the queue', { timeout: 180_000 }, () => {
  it('gives the bytes of a local run on three workers, one of them killed', async () => {
    const site = new Site('killed', [PGHERD]);
    const workers = await Promise.all([site.worker(), site.worker(), site.worker()]);
    const words = ['run', 'small.yaml', '--seeds', '24', '--json', '-'];
    const queued = site.submit(words);
    // A suspended worker cannot finish its task between the check and the kill.
    const victim = await until(() => {
      for (const { child } of workers) child.kill('SIGSTOP');
      const active = site.sql("SELECT count(*) FROM job WHERE state = 'active'");
      for (const { child } of workers.slice(active === '3' ? 1 : 0)) child.kill('SIGCONT');
      return active === '3' ? workers[0] : undefined;
    });
    await victim.stop('SIGKILL');
    const local = await site.local(words).ended();
    expect(await queued.status, queued.stderr).toBe(0);
    expect(queued.stderr).toContain('a worker stopped responding');
    expect(variantsOf(queued)).toHaveLength(24);
    expect(queued.stdout).toBe(local.stdout);
    expect(site.sql('SELECT count(*) FROM sources; SELECT count(*) FROM job')).toBe('1\n0');
    expect(readdirSync(site.away)).toEqual([]);
  });

  it('equals a local run for every command, and notices a changed file', async () => {
    const site = new Site('commands', [PGHERD]);
    await site.worker();
    const run = ['run', 'small.yaml', '--json', '-'];
    const before = await site.expectAsLocal(run, 0);
    site.write('extra.conf', 'synchronous_standby_names = pg2\n');
    expect(await site.expectAsLocal(run, 0)).not.toBe(before);
    site.write('other.yaml', SCENARIO.replace('small', 'other'));
    await site.expectAsLocal(['compare', 'small.yaml', 'other.yaml', '--json', '-'], 0);
  });

  it('finds and shrinks the same counterexample as a local hunt', async () => {
    const site = new Site('hunt', [PGHERD]);
    await site.worker(2);
    const words = ['hunt', 'split-brain', '--runs', '40', '--out'];
    const [queued, local] = [site.submit([...words, 'q.yaml']), site.local([...words, 'l.yaml'])];
    expect([await queued.status, await local.status], queued.stderr).toEqual([1, 1]);
    expect(queued.stdout.replace('q.yaml', 'l.yaml')).toBe(local.stdout);
    const read = (file: string) => readFileSync(join(site.home, file), 'utf8');
    expect(read('q.yaml')).toBe(read('l.yaml'));
    expect(queued.stderr).not.toContain('resuming');
  });

  it('refuses a worker whose code differs, on both sides', async () => {
    const site = new Site('versions', [PGHERD]);
    const copy = join(root, 'copy');
    cpSync(DIST, join(copy, 'dist'), { recursive: true });
    for (const name of ['node_modules', 'package.json']) {
      symlinkSync(fileURLToPath(new URL(`../${name}`, DIST)), join(copy, name));
    }
    const program = [join(copy, 'dist/cli/main.js')];
    const same = await site.worker(1, program);
    appendFileSync(join(copy, 'dist/kernel/time.js'), '// changed\n');
    const queued = site.submit(['run', 'small.yaml', '--quiet']);
    expect(await same.status).toBe(2);
    expect(same.stderr).toContain('changed on disk');
    const other = await site.worker(1, program);
    await Promise.all([other.prints('refusing the jobs'), queued.prints('refusing the worker')]);
    await queued.prints('no worker of this build');
    await site.worker();
    expect(await queued.status).toBe(0);
    expect(await other.stop('SIGTERM')).toBe(0);
    expect(other.stderr).toContain('simulations finished: 0');
  });

  it('resumes without repeating finished tasks, for two submitters at once', async () => {
    const site = new Site('resume', STUB);
    const words = site.stub(1, 1, 3000, 1);
    const worker = await site.worker();
    const first = site.submit(words);
    await until(() => site.sql('SELECT count(outcome) FROM tasks') === '2');
    expect(await first.stop('SIGINT')).toBe(130);
    const both = [site.submit(words), site.submit(words)];
    for (const each of both) {
      expect(await each.status).toBe(0);
      expect(each.stderr).toMatch(/resuming: the queue has results for [234] of the next 4/);
      expect(variantsOf(each)).toEqual(['r0', 'r1', 'r2', 'r3']);
    }
    expect(await worker.stop('SIGINT')).toBe(130);
    expect(worker.stderr).toContain('simulations finished: 4');
    site.sql(`UPDATE tasks SET used_at = now() - interval '8 days';
      UPDATE sources SET used_at = now() - interval '8 days';
      SELECT create_queue('old', '{}'); INSERT INTO job (name) VALUES ('old');
      UPDATE queue SET created_on = now() - interval '8 days'`);
    await site.worker();
    const left = 'SELECT id::text FROM tasks UNION SELECT id::text FROM sources';
    await until(() => site.sql(`${left} UNION SELECT name FROM queue WHERE name = 'old'`) === '');
  });

  it('leaves a long task with its worker, and takes it back on SIGTERM', async () => {
    const site = new Site('long', STUB);
    const first = await site.worker();
    const queued = site.submit(site.stub(8000));
    await site.busy([first]);
    expect(await first.stop('SIGTERM')).toBe(0);
    expect(site.sql('SELECT state, retry_limit FROM job')).toBe('retry|3');
    await site.worker();
    expect(await queued.status).toBe(0);
    expect(queued.stderr).not.toContain('stopped responding');
  });

  it('gives up a task on which three workers die', async () => {
    const site = new Site('poison', STUB);
    const workers = new Set(await Promise.all([site.worker(), site.worker(), site.worker()]));
    const queued = site.submit(site.stub(600_000));
    while (workers.size > 0) {
      const victim = await site.busy([...workers]);
      workers.delete(victim);
      await victim.stop('SIGKILL');
    }
    expect(await queued.status).toBe(70);
    expect(queued.stderr).toMatch(/3 workers died.*to reproduce: pgherd run stub.yaml/s);
  });

  it('survives a crash of the database', async () => {
    const own = await RealPostgres.start();
    try {
      const site = new Site('crash', STUB, own);
      const worker = await site.worker(2);
      const queued = site.submit(site.stub(2000, 2000, 2000, 1));
      await site.busy([worker]);
      const data = own.sql('postgres', 'SHOW data_directory');
      own.run('pg_ctl', ['-D', data, '-l', join(data, 'log'), '-m', 'immediate', '-w', 'restart']);
      expect(await queued.status, queued.stderr).toBe(0);
      expect(variantsOf(queued)).toEqual(['r0', 'r1', 'r2', 'r3']);
      expect(await worker.stop('SIGTERM')).toBe(0);
    } finally {
      own.stop();
    }
  });
});
