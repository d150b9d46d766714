/** `pgherd verify` with several real servers, and `pgherd fit` beside an editor. */
import { expect, onTestFinished, test } from 'vitest';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { Workspace } from './harness.ts';

const work = new Workspace(planningServer());

test('each standby of the scenario is found by its name, in any order of the URLs', async () => {
  const pg1 = await RealPostgres.start({ shared_preload_libraries: 'pg_stat_statements' });
  onTestFinished(() => pg1.stop());
  pg1.sql(
    'postgres',
    `CREATE EXTENSION pg_stat_statements;
     CREATE TABLE notes (id int PRIMARY KEY, size int);
     INSERT INTO notes SELECT n, n FROM generate_series(1, 1000) n; ANALYZE notes;`,
  );
  const servers = { pg1 };
  for (const name of ['east', 'west']) {
    servers[name] = await pg1.startStandby(name);
    onTestFinished(() => servers[name].stop());
  }
  /** Runs the same statement on each server, and returns the sources in the order of `calls`. */
  const drive = (calls) => [
    ...Object.entries(calls).map(([name, count]) => {
      const reads = 'SELECT size FROM notes WHERE id = 7;'.repeat(count);
      servers[name].sql('postgres', `SELECT pg_stat_statements_reset(); ${reads}`);
      return servers[name].url('postgres');
    }),
    '--period=10s',
  ];
  const file = work.path('notes.yaml');
  await work.pgherd('import', ...drive({ pg1: 110, east: 120, west: 130 }), '--no-fit', '-o', file);

  for (const calls of [
    { west: 150, pg1: 200, east: 250 },
    { east: 140, west: 180, pg1: 220 },
  ]) {
    const words = [file, ...drive(calls), '--set', 'duration=2s', '--json', '-'];
    const { statements } = JSON.parse((await work.pgherd('verify', ...words)).stdout);
    expect(Object.fromEntries(statements.map(({ name, rate }) => [name, 10 * rate]))).toEqual({
      select_notes: calls.pg1,
      east_select_notes: calls.east,
      west_select_notes: calls.west,
    });
  }
});

test('a file that is edited during its fit is not overwritten', async () => {
  const before = `
duration: 2s
servers: {pg1: {}}
workload:
  schema: CREATE TABLE notes (id int PRIMARY KEY, size int);
  statistics: {notes: {rows: 1000}}
  transactions:
    read: |
      -- name: lookup
      SELECT size FROM notes WHERE id = $1;
  clients: {app: {rate: 50/s, run: read}}
measured:
  period_seconds: 2
  statements: {lookup: {calls: 50/s, execution_time: 30us}}
`;
  const edited = `${before}# added meanwhile\n`;
  const words = ['fit', work.write('edited.yaml', before)];
  const { status, stderr } = await work.pgherdWatched(words, (text) => {
    if (text.startsWith('Fitting')) work.write('edited.yaml', edited);
  });
  expect([status, stderr]).toEqual([2, expect.stringContaining('changed during the fit')]);
  expect(work.read('edited.yaml')).toBe(edited);
});

test('an interrupted import keeps its sample, and `fit` gives it the same values', async () => {
  const query = 'SELECT size FROM notes WHERE id = $1';
  const counters = [{ query, calls: 200, total_exec_time: 6, shared_blks_hit: 600 }];
  const words = [
    'import',
    work.write('kept.sql', 'CREATE TABLE notes (id int PRIMARY KEY, size int);'),
    work.write('kept.json', JSON.stringify(counters)),
    '--period=2s',
  ];
  const output = ['--force', '-o', work.path('kept.yaml')];
  let atStart: string | undefined;
  const interrupted = (all) => {
    const stop = new AbortController();
    const onStderr = (text) => {
      if (!text.startsWith('Fitting')) return;
      atStart ??= work.read('kept.yaml');
      stop.abort();
    };
    return work.pgherdWatched(all, onStderr, stop.signal);
  };
  const { status, stderr } = await interrupted([...words, ...output]);
  expect([status, stderr]).toEqual([130, expect.stringContaining('pgherd fit')]);
  expect(atStart).toContain('calls: 100/s');
  expect((await interrupted(words)).stdout).toContain('calls: 100/s');

  await work.pgherd('fit', work.path('kept.yaml'));
  const resumed = work.read('kept.yaml');
  expect(resumed).toContain('startup_time');
  await work.pgherd(...words, ...output);
  expect(work.read('kept.yaml')).toBe(resumed);
});

test('`verify` gives the figures with which the fit ended', async () => {
  const query = 'UPDATE notes SET size = $1 WHERE id = $2';
  const counters = [{ query, calls: 200, total_exec_time: 20, shared_blks_hit: 1200, rows: 200 }];
  const file = work.path('same.yaml');
  await work.pgherd(
    ...['import', '--period=2s', '--no-fit', '-o', file],
    work.write('same.sql', 'CREATE TABLE notes (id int PRIMARY KEY, size int);'),
    work.write('same.json', JSON.stringify(counters)),
  );
  const fitted = await work.pgherd('fit', file, '--verbose');
  const verified = await work.pgherd('verify', file, '--verbose');
  expect(verified.stdout).toContain('update_notes');
  expect(fitted.stdout).toContain(verified.stdout.trim());
});
