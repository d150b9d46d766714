/** The model's counters of each table, against those of a real server under the same load. */
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { Workspace } from './harness.ts';
import { withLoadInPause } from './paused-load.ts';

const work = new Workspace(planningServer());

const SCHEMA = `CREATE EXTENSION pg_stat_statements;
  CREATE TABLE users (id int PRIMARY KEY);
  CREATE TABLE runs (id bigint PRIMARY KEY, owner int REFERENCES users, tries int);
  INSERT INTO users SELECT generate_series(1, 5000);
  INSERT INTO runs SELECT id, id, 0 FROM users;
  ANALYZE;`;
const SCRIPT = `\\set id random(10000, 1000000000000000)
\\set owner random(1, 5000)
INSERT INTO runs VALUES (:id, :owner, 0) ON CONFLICT (id) DO UPDATE SET tries = runs.tries + 1;`;

test('an imported upsert of new keys adds rows, and scans the same indexes', async () => {
  const real = await RealPostgres.start({ shared_preload_libraries: 'pg_stat_statements' });
  try {
    const url = real.url('postgres');
    real.sql('postgres', SCHEMA);
    const load = () =>
      real.run('pgbench', ['-n', '-t200', '-f', real.file('load.sql', SCRIPT), url]);
    await withLoadInPause(load, () =>
      work.pgherd('import', url, '--sample', '2s', '-o', work.path('s.yaml')),
    );
  } finally {
    real.stop();
  }

  const { workload, measured } = parse(work.read('s.yaml'));
  expect(workload.statements.insert_runs.new_key_share).toBe('100%');
  for (const { runs, users } of [measured.tables, measured.model_tables]) {
    expect(runs.updated).toBeUndefined();
    for (const rate of [runs.inserted, runs.index_scans.runs_pkey, users.index_scans.users_pkey])
      expect((rate * measured.period_seconds) / 200).toBeCloseTo(1, 1);
  }
});

test('a table without a count has no more rows than its counters and its file allow', async () => {
  const real = await RealPostgres.start({ autovacuum: 'off' });
  try {
    real.sql(
      'postgres',
      `CREATE TABLE unanalyzed (id int PRIMARY KEY, note text);
       INSERT INTO unanalyzed SELECT n, repeat('x', 50) FROM generate_series(1, 2000) n;`,
    );
    real.sql(
      'postgres',
      `SELECT pg_stat_reset();
       CREATE TABLE drained (id int PRIMARY KEY);
       INSERT INTO drained SELECT generate_series(1, 500);
       DELETE FROM drained;
       DELETE FROM unanalyzed WHERE id = 1;`,
    );
    await work.pgherd('import', real.url('postgres'), '-o', work.path('counts.yaml'));
  } finally {
    real.stop();
  }

  const { workload, assumptions } = parse(work.read('counts.yaml'));
  expect(workload.statistics.drained.rows).toBe(0);
  expect(workload.statistics.unanalyzed.rows).toBeGreaterThan(1000);
  expect(workload.statistics.unanalyzed.rows).toBeLessThan(4000);
  expect(JSON.stringify(assumptions.filter(({ code }) => code === 'rows'))).toContain('unanalyzed');
});
