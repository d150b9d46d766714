import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DIST, PGHERD, withoutProgress } from '../../../scripts/shared/program.ts';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { stubIo } from '../../cli/stub.ts';
import { temporaryFolder } from '../../helpers/folder.ts';
import { type Pgherd, until } from './processes.ts';
import { built, Site } from './site.ts';

const { runProgram } = await built<typeof import('../../../src/cli/program.ts')>('cli/program.js');
const { model } = await built<typeof import('../../../src/workers/simulator-model.ts')>(
  'workers/simulator-model.js',
);
const { threadExecutor } =
  await built<typeof import('../../../src/workers/threads.ts')>('workers/threads.js');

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

const root = temporaryFolder();
const away = join(root, 'workers');
const small = join(root, 'small.yaml');
const threads = threadExecutor(new URL('workers/worker.js', DIST));
let server: RealPostgres;
let site: Site;
let workers: Pgherd[];

beforeAll(async () => {
  mkdirSync(away);
  writeFileSync(small, SCENARIO);
  writeFileSync(join(root, 'extra.conf'), 'commit_delay = 0\n');
  server = await RealPostgres.start();
  site = new Site(server, 'jobs', away);
  const words = [PGHERD, 'worker', '--jobs', '1', '--queue'];
  workers = await Promise.all([site.worker(words), site.worker(words), site.worker(words)]);
});

afterAll(async () => {
  await site.close();
  server.stop();
});

async function pgherd(words: readonly string[], execute = threads) {
  const scenarios = fileURLToPath(new URL('../scenarios', DIST));
  const io = stubIo({ model, scenarios, execute });
  const status = await runProgram(words, io);
  return { status, stdout: io.stdout.text, stderr: withoutProgress(io.stderr.text) };
}

const local = (words: readonly string[]) => pgherd([...words, '--jobs', '1']);
const queued = (words: readonly string[]) =>
  pgherd([...words, '--queue', site.url], () => Promise.reject(new Error('ran locally')));

async function expectAsLocal(words: readonly string[]) {
  const [there, here] = await Promise.all([queued(words), local(words)]);
  expect(here.status, here.stderr).toBeLessThan(2);
  expect(there.status, there.stderr).toBe(here.status);
  expect(there.stdout).toBe(here.stdout);
  return there;
}

describe('three workers', () => {
  const run = ['run', small, '--json', '-'];

  it('give the bytes of a local run, although one is killed in mid-job', async () => {
    const finished = expectAsLocal([...run, '--seeds', '12']);
    // A suspended worker cannot finish its task between the check and the kill.
    await until(async () => {
      for (const { child } of workers) child.kill('SIGSTOP');
      const allBusy = (await site.sql("SELECT count(*) FROM job WHERE state = 'active'")) === '3';
      if (allBusy) workers[0]!.child.kill('SIGKILL');
      for (const { child } of workers) child.kill('SIGCONT');
      return allBusy;
    });
    const { stdout, stderr } = await finished;
    expect(stderr).toContain('a worker stopped responding');
    expect(JSON.parse(stdout).runs).toHaveLength(12);
    expect(await site.sql('SELECT count(*) FROM sources')).toBe('1');
    expect(await site.sql('SELECT count(*) FROM job')).toBe('0');
  });

  it('notice a change in a file that the scenario names', async () => {
    const before = await queued(run);
    expect(before.stderr).toContain('resuming');
    writeFileSync(join(root, 'extra.conf'), 'synchronous_standby_names = pg2\n');
    // Local threads serve one command, so they would not notice.
    const fresh = await pgherd(run, threadExecutor(new URL('workers/worker.js', DIST)));
    expect(fresh.stdout).not.toBe(before.stdout);
    expect((await queued(run)).stdout).toBe(fresh.stdout);
    writeFileSync(join(root, 'extra.conf'), 'commit_delay = 0\n');
  });

  it('compare scenarios, with the query plans of the submitter', async () => {
    const short = ['--set', 'duration=2s', '--set', 'warmup=0s', '--seeds', '1'];
    await expectAsLocal(['compare', 'fan-out', small, ...short, '--json', '-']);
  });

  it('find and shrink the same counterexample as a local hunt', async () => {
    const out = join(root, 'found.yaml');
    const search = ['hunt={faults: [slow_disk, promote], duration: 22s}', 'slo=null'];
    const set = [...search, 'workload.clients.app.rate=5/s'].flatMap((each) => ['--set', each]);
    const words = ['hunt', small, '--runs', '20', ...set, '--out', out];
    const there = await queued(words);
    const found = readFileSync(out, 'utf8');
    rmSync(out);
    expect(there.status, there.stderr).toBe(1);
    expect(await local(words)).toEqual(there);
    expect(readFileSync(out, 'utf8')).toBe(found);
  });

  it('find the same capacity as a local search', async () => {
    await expectAsLocal(['capacity', small, '--transactions', '500', '--json', '-']);
  });

  it('find the same size as a local search', async () => {
    const space = ['--set', 'size.instances=[r6g.large, r6g.xlarge]'];
    const out = ['--out', join(root, 'sized.yaml'), '--force'];
    await expectAsLocal(['size', small, ...space, ...out, '--json', '-']);
  });

  it('stop on Ctrl-C and SIGTERM, having written no file', async () => {
    expect(await workers[1]!.stop('SIGINT')).toBe(130);
    expect(await workers[2]!.stop('SIGTERM')).toBe(0);
    expect(workers[1]!.stderr).toContain('worker stopped');
    expect(readdirSync(away)).toEqual([]);
  });
});
