/** The sessions of steps show what the course teaches about WAL, lag and wraparound. */
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { layOutTranscript } from '../../../src/report/transcript/lines.ts';
import { loadScenario } from '../../../src/run/index.ts';
import { simulate } from '../../../src/run/simulate.ts';
import { loadSteps } from '../../../src/workers/load-steps.ts';

let real: RealPostgres;

beforeAll(async () => {
  await loadSteps();
  real = await RealPostgres.start({ autovacuum: 'off', fsync: 'off', wal_log_hints: 'on' });
});
afterAll(() => real?.stop());

function run(steps: readonly (string | object)[], keys: object = {}) {
  const written = steps.map((step) => (typeof step === 'string' ? { a: step } : step));
  const scenario = { servers: { pg1: {} }, postgresql: { autovacuum: false }, ...keys };
  return simulate(loadScenario(JSON.stringify({ ...scenario, steps: written })).runs[0]);
}

/** Returns each query's rows as text, or its refusal or error. */
function ask(steps: readonly (string | object)[], keys: object = {}): string[] {
  return (run(steps, keys).transcript ?? []).flatMap(
    ({ refusal, error, result }) =>
      refusal ?? error?.message ?? result?.rows.map((row) => row.join('|')).join(' ') ?? [],
  );
}

async function askReal(statements: readonly string[]): Promise<string[]> {
  const client = new pg.Client(real.url('postgres'));
  await client.connect();
  const types = { getTypeParser: () => String };
  const answers: string[] = [];
  try {
    for (const text of statements) {
      const { rows, fields } = await client.query({ text, rowMode: 'array', types });
      if (fields.length > 0) answers.push(rows.map((row) => row.join('|')).join(' '));
    }
  } finally {
    await client.end();
  }
  return answers;
}

describe('full-page images', () => {
  const POSITION = "SELECT pg_current_wal_insert_lsn() - '0/0'";
  const UPDATE = 'UPDATE stock SET n = 1 WHERE id = 1';
  const READ = 'SELECT FROM stock WHERE id = 0';
  const FILL = [
    'DROP TABLE IF EXISTS stock',
    'CREATE TABLE stock (id int, n int)',
    'INSERT INTO stock SELECT generate_series(1, 150), 0',
  ];
  const measure = (before: string[], statement: string): string[] => [
    ...FILL,
    ...before,
    ...[POSITION, statement, POSITION],
  ];
  const subtract = (answers: string[]): number => {
    const [from = 0, to = 0] = answers.filter((text) => text.length > 4).map(Number);
    return to - from;
  };

  it.each([
    [[READ, 'CHECKPOINT'], UPDATE, true],
    [[READ, 'CHECKPOINT'], 'INSERT INTO stock VALUES (0, 0)', true],
    [[READ, 'CHECKPOINT'], 'DELETE FROM stock WHERE id = 1', true],
    [[READ, 'CHECKPOINT'], 'SELECT FROM stock WHERE id = 1 FOR UPDATE', true],
    [[READ, 'CHECKPOINT', UPDATE, READ, 'CHECKPOINT'], UPDATE, true],
    [['CHECKPOINT'], UPDATE, true],
    [['CHECKPOINT'], READ, true],
    [['CHECKPOINT', READ], UPDATE, false],
    [[READ, 'CHECKPOINT', UPDATE], UPDATE, false],
    [[], UPDATE, false],
  ])('after %j, %s writes what a real server does', async (before, statement, hasImage) => {
    const statements = measure(before, statement);
    const own = subtract(ask(statements));
    expect(own > 4000).toBe(hasImage);
    // A real record may cross a WAL page, or be followed by one about running transactions.
    expect(Math.abs(own - subtract(await askReal(statements)))).toBeLessThan(120);
  });

  it.each([
    [{ full_page_writes: false }, UPDATE, 0, 300],
    [{ wal_compression: 'pglz' }, UPDATE, 300, 4000],
    [{ data_checksums: false }, READ, 0, 1],
    [{ data_checksums: false }, UPDATE, 4000, 8192],
  ])('follow %j in %s', (postgresql, statement, least, limit) => {
    const bytes = subtract(ask(measure(['CHECKPOINT'], statement), { postgresql }));
    expect(bytes).toBeGreaterThanOrEqual(least);
    expect(bytes).toBeLessThan(limit);
  });
});

it('has no lags while a standby is idle, and has them again after a write', () => {
  const lags = `SELECT write_lag IS NULL, flush_lag IS NULL, replay_lag IS NULL
    FROM pg_stat_replication`;
  const write = ['INSERT INTO t VALUES (1)', { wait: '1s' }, lags];
  const servers = { pg1: {}, pg2: { standby_of: 'pg1' } };
  expect(
    ask(['CREATE TABLE t (id int)', ...write, { wait: '60s' }, lags, ...write], { servers }),
  ).toEqual(['f|f|f', 't|t|t', 'f|f|f']);
});

describe('the checks for wraparound', () => {
  const DATABASE = `SELECT age(datfrozenxid), mxid_age(datminmxid) FROM pg_database
    WHERE datname = current_database()`;
  const TABLES = `SELECT c.oid::regclass, greatest(age(c.relfrozenxid), age(t.relfrozenxid)),
      mxid_age(c.relminmxid), c.reltoastrelid <> 0
    FROM pg_class c LEFT JOIN pg_class t ON c.reltoastrelid = t.oid
    WHERE c.relkind IN ('r', 'm') AND c.relname IN ('pg_proc', 'visits', 'notes')
    ORDER BY c.relname`;

  it('give the ages that a real server does', async () => {
    const statements = [
      ...['VACUUM FREEZE', 'CREATE TABLE visits (id int)', 'CREATE TABLE notes (body text)'],
      ...['INSERT INTO visits VALUES (1)', DATABASE, TABLES],
      ...['VACUUM FREEZE visits', DATABASE, TABLES, 'VACUUM FREEZE', DATABASE, TABLES],
    ];
    expect(ask(statements)).toEqual(await askReal(statements));
  });

  it('start from the ages of the scenario, and list every table', () => {
    const start = { xid_age: 1_500_000_000, multixact_age: 7 };
    const oldest = "SELECT max(age(relfrozenxid)) FROM pg_class WHERE relkind IN ('r', 't')";
    expect(ask([DATABASE, oldest, 'VACUUM FREEZE', DATABASE], { start })).toEqual([
      '1500000000|7',
      '1500000000',
      '0|0',
    ]);
    expect(JSON.stringify(run([DATABASE], { start }).transcript)).toContain('would soon');
  });
});

it('passes a query that is too much work to PGlite, and no longer knows its scans', () => {
  const [total, scans] = ask([
    'CREATE TABLE entry (id int, amount int); ' +
      'INSERT INTO entry SELECT generate_series(1, 10000), 2',
    'SELECT max(sum) FROM (SELECT sum(amount) OVER (ORDER BY id) FROM entry) e',
    'SELECT seq_scan FROM pg_stat_user_tables',
  ]);
  expect(total).toBe('20000');
  expect(scans).toContain('does not support');
});

it('names pgherd serve and what it needs, once, after a refusal', () => {
  const text = JSON.stringify(layOutTranscript(run(['CREATE DATABASE shop']), false));
  expect(text.match(/pgherd serve|PostgreSQL 13/g)).toEqual(['pgherd serve', 'PostgreSQL 13']);
});
