/** A table of an imported application has the free space that its HOT updates show. */
import { spawnSync } from 'node:child_process';
import { delimiter } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { PGHERD } from '../../scripts/shared/program.ts';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';

const TABLES = ['worn', 'packed'];
const each = (own: (name: string) => unknown) =>
  Object.fromEntries(TABLES.map((name) => [name, own(name)]));
const all = (sql: (name: string) => string) => TABLES.map(sql).join('\n');

/** Each table has over ten times as many pages as the load has updates. */
const SCENARIO = {
  servers: { pg1: {} },
  workload: {
    schema: all((name) => `CREATE TABLE ${name} (id int PRIMARY KEY, seen int, body text);`),
    statistics: each(() => ({ rows: 30_000, columns: { body: { width: 500 } } })),
    transactions: {
      work: all((name) => `-- name: ${name}\nUPDATE ${name} SET seen = $1 WHERE id = $2;`),
    },
    clients: { app: { count: 1, rate: '50/s', run: 'work', protocol: 'prepared' } },
  },
  measured: {
    statements: each(() => ({ calls: '50/s', rows: 1 })),
    tables: { worn: { updated: 50, hot_updated: 50 }, packed: { updated: 50, hot_updated: 0 } },
  },
};

test('updates that are HOT today are HOT in the benchmark and in its prediction', async () => {
  const server = await RealPostgres.start({
    shared_preload_libraries: 'pg_stat_statements',
    fsync: 'off',
  });
  onTestFinished(() => server.stop());
  const file = server.file('program.yaml', JSON.stringify(SCENARIO));
  const words = [file, server.url('postgres'), '--yes', '--duration', '3s', '--json', '-'];
  const { stdout, stderr } = spawnSync(process.execPath, [PGHERD, 'benchmark', ...words], {
    env: { ...process.env, PATH: server.binaries + delimiter + process.env['PATH'] },
    encoding: 'utf8',
  });
  expect(stdout, stderr).not.toBe('');

  // A HOT update writes one record. A move writes a lock, the update and an index entry.
  const { real, predicted } = JSON.parse(stdout);
  const records = [real, predicted].map(({ statements }) =>
    each((name) => Math.round(statements[name].walRecords)),
  );
  expect(records).toEqual([
    { worn: 1, packed: 3 },
    { worn: 1, packed: 3 },
  ]);
}, 180_000);
