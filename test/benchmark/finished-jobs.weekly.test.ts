/** The keys that the kit passes from a claim to a later statement, or along a join. */
import { spawnSync } from 'node:child_process';
import { delimiter } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { PGHERD } from '../../scripts/shared/program.ts';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';

const WORK = `INSERT INTO jobs (state, body) VALUES ($1, $2);
  UPDATE jobs SET state = $1 WHERE id = (SELECT id FROM jobs WHERE state = $2
    LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id;
  -- name: finish
  UPDATE jobs SET state = $1 WHERE id = ANY($2::int[]) AND state = $3;`;

const SCENARIO = {
  servers: { pg1: {} },
  workload: {
    schema: `CREATE TABLE jobs (id serial PRIMARY KEY, state text, body text);
      CREATE INDEX ON jobs (state);`,
    statistics: {
      jobs: { rows: 30_000, columns: { state: { distinct: 2 }, body: { width: 500 } } },
    },
    transactions: { work: WORK },
    clients: { app: { count: 2, rate: '20/s', run: 'work', protocol: 'prepared' } },
  },
};

async function benchmark(scenario: object) {
  const server = await RealPostgres.start({
    shared_preload_libraries: 'pg_stat_statements',
    fsync: 'off',
  });
  onTestFinished(() => server.stop());
  const file = server.file('program.yaml', JSON.stringify(scenario));
  const words = [file, server.url('postgres'), '--yes', '--duration', '3s', '--json', '-'];
  const { stdout, stderr } = spawnSync(process.execPath, [PGHERD, 'benchmark', ...words], {
    env: { ...process.env, PATH: server.binaries + delimiter + process.env['PATH'] },
    encoding: 'utf8',
  });
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout);
}

test('finishing a list of jobs needs hardly any full-page images', async () => {
  // Nine keys that are drawn from the table's 2,000 pages would need about nine images.
  const { rows, fullPageImages } = (await benchmark(SCENARIO)).real.statements.finish;
  expect(rows).toBeGreaterThan(9);
  expect(fullPageImages).toBeLessThan(1);
}, 180_000);

/** The first claim finds a row, and the second leaves the script's own 0 in its variable. */
function claimsOf(table: string): string {
  const claim = (name: string, condition: string) => `\\set job_id 0
    UPDATE ${table} SET runs = runs + 1 WHERE id = (SELECT id FROM ${table} WHERE ${condition}
      LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING * \\aset job_
    -- name: ${name}_${table}
    UPDATE ${table} SET runs = 1 WHERE id = :job_id AND kind = $1;`;
  return `${claim('finish', 'true')}\n${claim('miss', 'false')}`;
}

test('a key of any type passes from RETURNING * to the statement that finishes it', async () => {
  const types = ['uuid', 'text', 'bigint', 'timestamptz'];
  const byTable = (make: (table: string, type: string) => unknown) =>
    Object.fromEntries(types.map((type) => [`by_${type}`, make(`by_${type}`, type)]));
  const tables = byTable(
    (table, type) => `CREATE TABLE ${table} (id ${type} PRIMARY KEY, kind text, runs int);`,
  );
  const workload = {
    schema: Object.values(tables).join('\n'),
    statistics: byTable(() => ({ rows: 500, columns: { kind: { distinct: 20 } } })),
    transactions: byTable(claimsOf),
    clients: { app: { count: 1, rate: '40/s', run: byTable(() => 1) } },
  };
  const { errors, real } = await benchmark({ servers: { pg1: {} }, workload });

  expect(errors).toEqual([]);
  for (const table of Object.keys(tables)) {
    // pg_stat_statements may count both statements in one entry.
    const [finish, miss] = ['finish', 'miss'].map((name) => real.statements[`${name}_${table}`]);
    expect(finish.rows + miss.rows, table).toBeCloseTo(1, 1);
  }
}, 180_000);

test('the name of a parent with skewed children is computed without overflow', async () => {
  const workload = {
    schema: `CREATE TABLE shelves (id int PRIMARY KEY, name text UNIQUE);
      CREATE TABLE books (id int PRIMARY KEY, shelf int REFERENCES shelves);`,
    statistics: {
      shelves: { rows: 8, columns: { name: { width: 30 } } },
      books: {
        rows: 1000,
        columns: { shelf: { distinct: 8, frequencies: [0.3, 0.1, 0.1, 0.1, 0.1, 0.1, 0.1, 0.1] } },
      },
    },
    transactions: {
      find: `-- name: find
        SELECT b.id FROM books b JOIN shelves s ON b.shelf = s.id WHERE s.name = $1 AND b.id = $2;`,
    },
    clients: { app: { count: 1, rate: '40/s', run: 'find' } },
  };
  const { errors, real } = await benchmark({ servers: { pg1: {} }, workload });
  expect(errors).toEqual([]);
  expect(real.statements.find.rows).toBeCloseTo(1, 9);
}, 180_000);
