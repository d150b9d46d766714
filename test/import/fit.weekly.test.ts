/** Imports exported counters whose consequences follow by arithmetic, and runs the result. */
import { beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { withValues } from '../../src/import/render.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { Workspace } from './harness.ts';

const work = new Workspace(planningServer());
const CPU = 'servers.pg1.cpu.utilization';
const PERIOD = 600;

const schema = work.write(
  'meters.sql',
  `CREATE TABLE readings (id bigint PRIMARY KEY, meter int NOT NULL, value int NOT NULL);
   CREATE INDEX by_meter ON readings (meter);`,
);

/** `rate` is per second, and the other figures are per call. */
function counters(query, rate, milliseconds, buffers, more = {}) {
  const calls = rate * PERIOD;
  const totals = { total_exec_time: calls * milliseconds, shared_blks_hit: calls * buffers };
  return { query, calls, rows: calls, shared_blks_read: 0, dbid: 1, ...totals, ...more };
}

const lookup = counters('SELECT value FROM readings WHERE id = $1', 100, 0.03, 3);
const total = (milliseconds) =>
  counters('SELECT sum(value) FROM readings WHERE meter = $1', 20, milliseconds, 60);

const exported = (name, statements) => work.write(`${name}.json`, JSON.stringify(statements));

function imported(name, statements, ...options) {
  const output = ['--period', `${PERIOD}s`, '--cores', '4', '-o', work.path(`${name}.yaml`)];
  return work.pgherd('import', schema, exported(name, statements), ...output, ...options);
}

async function verified(name, ...words) {
  const { status, stdout } = await work.pgherd('verify', work.path(name), ...words, '--json', '-');
  return { status, ...JSON.parse(stdout) };
}

async function busyCores(name, set = []) {
  return 4 * (await work.metrics(name, ['duration=40s', ...set]))[CPU]!;
}

const error = (found, expected) => Math.abs(found / expected - 1);

describe('20 calls a second of 10 ms and 60 buffers', { timeout: 300_000 }, () => {
  let report: Awaited<ReturnType<typeof imported>>;
  let today: number;

  beforeAll(async () => {
    report = await imported('plain', [lookup, total(10)]);
    today = await busyCores('plain.yaml');
  }, 300_000);

  test('take that time on the CPU and read those buffers', async () => {
    expect(report.stdout).toContain('Good match');
    expect(report.stderr).toContain('Fitting');
    expect(report.stdout).toMatch(/explains little of the time of `select_readings`/);
    const metrics = await work.metrics('plain.yaml', ['duration=40s']);
    const largest = (suffix) =>
      Math.max(
        ...Object.entries(metrics).flatMap(([name, value]) =>
          name.endsWith(suffix) ? value! : [],
        ),
      );
    expect(error(largest('execution_time.mean'), 0.01)).toBeLessThan(0.15);
    expect(error(largest('buffers_hit.mean'), 60)).toBeLessThan(0.15);
    expect(today).toBeGreaterThan(0.85 * 0.2); // messages and planning come on top
  });

  test('take twice as long on a CPU of half the speed', async () => {
    expect(error(await busyCores('plain.yaml', ['hardware.db.speed=0.5']), 2 * today)).toBeLessThan(
      0.05,
    );
  });

  test('do not pass their factor on to a plan that reads far more', async () => {
    const drop = 'workload.migrations=DROP INDEX by_meter';
    const unfitted = ['workload.statements=null', drop, 'duration=8s'];
    const scan = await busyCores('plain.yaml', unfitted);
    const fitted = await busyCores('plain.yaml', [drop, 'duration=8s']);
    expect(fitted).toBeGreaterThan(scan);
    expect(fitted).toBeLessThan(scan + 3 * today);
  });

  test('do not count a hardware profile twice', async () => {
    const profile = 'hardware.db.profile={costs: {message: 40us}}';
    expect(await busyCores('plain.yaml', [profile])).toBe(today);
    const { stdout, stderr } = await work.pgherd(
      'check',
      work.path('plain.yaml'),
      '--set',
      profile,
    );
    expect(stdout + stderr).toContain('pgherd fit');
  });

  test('no longer match once the server takes three times as long', async () => {
    const fresh = await verified('plain.yaml', exported('later', [lookup, total(30)]));
    expect(fresh).toMatchObject({ status: 1, verdict: 'poor' });
    expect(error(fresh.totals.executionTime.server, 0.603)).toBeLessThan(0.01);
    expect(await verified('plain.yaml')).toMatchObject({ status: 0, verdict: 'good' });
  });

  test('reach a CPU utilization that is added later, and keep their comments', async () => {
    const text = work
      .read('plain.yaml')
      .replace(/^measured:\n/m, '$&  cpu_utilization: 6% # noon\n');
    const { status } = await work.pgherd('fit', work.write('later.yaml', text));
    expect(status).toBe(0);
    expect(work.read('later.yaml')).toContain('# noon');
    expect(error(await busyCores('later.yaml'), 0.24)).toBeLessThan(0.15);
  });
});

test('a read that prunes pages is still fitted to its buffers, not to its rows', async () => {
  const sql = 'SELECT id FROM readings WHERE meter = $1 ORDER BY value LIMIT 5';
  const calls = 20 * PERIOD;
  const page = counters(sql, 20, 0.5, 40, { rows: 5 * calls, wal_bytes: 20 * calls });
  const change = 'UPDATE readings SET value = $1 WHERE id = $2';
  await imported('pruning', [page, counters(change, 300, 0.05, 6, { wal_bytes: 3e8 })]);
  const { statements } = await verified('pruning.yaml');
  const { buffers } = statements.find(({ name }) => name.startsWith('select'));
  expect(error(buffers.model, 40)).toBeLessThan(0.15);
}, 300_000);

test('time spent waiting for locks or a disk is not CPU time, and the match says so', async () => {
  const blocked = counters('UPDATE readings SET value = $1 WHERE id = $2', 30, 25, 4, {
    min_exec_time: 0.05,
  });
  const reading = {
    ...total(40),
    shared_blks_read: 20 * PERIOD * 30,
    shared_blk_read_time: 20 * PERIOD * 39,
  };
  const { stdout } = await imported('waits', [lookup, blocked, reading]);
  expect(await busyCores('waits.yaml')).toBeLessThan(0.1); // of 1.55 s per second
  expect(stdout).toContain('Poor match');
}, 300_000);

test("other databases count in the server's totals", async () => {
  const other = counters('SELECT 1 FROM elsewhere', 1, 12, 1, { dbid: 2 });
  await imported('shared', [lookup, other], '--no-fit');
  expect(parse(work.read('shared.yaml')).measured.other_databases).toBe('80%');
  expect(await verified('shared.yaml')).toMatchObject({ status: 1, otherDatabases: 0.8 });
}, 300_000);

test('fresh counters find statements by their schema, also in a quieter database', async () => {
  const read = (table) => `SELECT n FROM ${table} WHERE id = $1`;
  const scenario = {
    duration: '2s',
    servers: { pg1: {} },
    workload: {
      schema: ['a', 'b']
        .map((s) => `CREATE SCHEMA ${s}; CREATE TABLE ${s}.t (id int PRIMARY KEY, n int);`)
        .join(''),
      statistics: { 'a.t': { rows: 5000 }, 'b.t': { rows: 5000 } },
      transactions: { a: read('a.t'), b: read('b.t') },
      clients: { app: { rate: '30/s', run: { a: 1, b: 2 } } },
    },
  };
  work.write('schemas.yaml', JSON.stringify(scenario));
  const busier = counters('SELECT 1 FROM elsewhere', 99, 0.001, 1, { dbid: 2 });
  const fresh = exported('schemas', [
    counters(read('a.t'), 10, 0.02, 3),
    counters(read('b.t'), 20, 0.02, 3),
    busier,
  ]);
  const { statements } = await verified('schemas.yaml', fresh, '--period', `${PERIOD}s`);
  const rates = Object.fromEntries(statements.map(({ name, rate }) => [name, rate]));
  expect(rates).toEqual({ [read('a.t')]: 10, [read('b.t')]: 20 });
}, 300_000);

test('fitted values keep the anchors and comments of those that they replace', () => {
  const text = 'a:\n  b: &x\n    # why\n    c: {d: 1}\ne: *x\n';
  const written = withValues(text, { 'a.b': { c: { d: 2 } } });
  expect(written).toContain('# why');
  expect(parse(written).e).toEqual({ c: { d: 2 } });
});

test.each([
  [[exported('undated', [lookup]), '--cpu', '30%', '--cores', '2'], 'add --period'],
  [['--cpu', '30%'], '--cores or --instance'],
  [['--cpu', '0.3', '--cores', '2'], 'such as 35%'],
  [['--instance', 'r7g.xlrge'], 'did you mean r7g.xlarge'],
])('bad option %# is refused', async (words, message) => {
  const { status, stderr } = await work.pgherd('import', schema, ...words);
  expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
});
