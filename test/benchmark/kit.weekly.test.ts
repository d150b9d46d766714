/** Kits on a real server, whose statistics and counts of rows are the oracle. */

import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { type Kit, kitOf } from '../../src/benchmark/kit/kit.ts';
import { pgbenchArguments } from '../../src/benchmark/kit/loads.ts';
import { WORKLOADS } from '../../src/components/workloads/catalog.ts';
import { plansFor } from '../../src/plans.ts';
import { formatProblem, loadScenario } from '../../src/run/index.ts';
import { storedWidth } from '../../src/sql/compile/tables/widths.ts';

let server: RealPostgres;
beforeAll(async () => {
  server = await RealPostgres.start({ fsync: 'off' });
  server.sql('postgres', "CREATE ROLE tester LOGIN CREATEDB PASSWORD 'tester'");
});
afterAll(() => server?.stop());

async function runOf(workload, set: readonly string[] = []) {
  const run = Object.fromEntries(Object.keys(workload.transactions ?? {}).map((name) => [name, 1]));
  const clients = Object.fromEntries(
    ['simple', 'prepared'].map((protocol) => [protocol, { count: 1, protocol, run }]),
  );
  const text = JSON.stringify({
    duration: '1s',
    postgresql: { version: 15 },
    servers: { pg1: {} },
    workload: { clients, ...workload },
  });
  const loaded = loadScenario(text, { set, plans: await plansFor(text, undefined, { set }) });
  if (!loaded.ok) throw new Error(loaded.problems.map((each) => formatProblem(each)).join('\n'));
  return loaded.runs[0];
}

function load(database: string, kit: Kit, role = 'tester') {
  server.sql('postgres', `CREATE DATABASE ${database} OWNER tester`);
  for (const file of ['schema.sql', 'data.sql'])
    server.sql(database, `SET ROLE ${role};\n${kit.files[file]}`);
}

/** Runs every script. With `\gset` in place of `\aset`, pgbench fails unless a row is found. */
function runScripts(database: string, kit: Kit, times = 25) {
  for (const each of kit.loads) {
    for (const script of each.scripts) {
      server.file(script.file, kit.files[script.file].replaceAll('\\aset', '\\gset'));
      const words = pgbenchArguments({ ...each, scripts: [script] });
      server.run('pgbench', [...words, `-t${times}`, server.url(database)]);
    }
  }
}

const APPLICATION = {
  schema: `CREATE TYPE mood AS ENUM ('low', 'fair', 'high');
    CREATE TABLE users (id uuid PRIMARY KEY, email varchar(80) UNIQUE, login text UNIQUE,
      mood mood, age int CHECK (age BETWEEN 18 AND 99), bio text, tags text[], attrs jsonb,
      months int GENERATED ALWAYS AS (age * 12) STORED, plan text CHECK (plan IN ('a', 'b')));
    CREATE TABLE orders (id serial PRIMARY KEY, tenant int, buyer uuid REFERENCES users,
      state text, body text, UNIQUE (tenant, id));
    CREATE TABLE lines (tenant int, orderid int, line int, PRIMARY KEY (tenant, orderid, line),
      FOREIGN KEY (tenant, orderid) REFERENCES orders (tenant, id));
    CREATE TABLE files (code text PRIMARY KEY, digest bytea, host inet, content bytea, meta jsonb);
    CREATE TABLE tokens (token varchar(40) PRIMARY KEY);
    CREATE TABLE samples (sensor int, seq bigint, PRIMARY KEY (sensor, seq));
    CREATE TABLE events (id bigint GENERATED ALWAYS AS IDENTITY, doc jsonb,
      at timestamptz DEFAULT CURRENT_TIMESTAMP) PARTITION BY RANGE (at);`,
  migrations: ['ALTER TABLE users ADD seen timestamptz'],
  partitions: { events: { from: '2020-01-01', to: '2020-04-01', every: '1 month' } },
  statistics: {
    users: {
      rows: 1000,
      columns: {
        bio: { width: 300, null_fraction: 0.4, distinct: 50 },
        seen: { null_fraction: 0.25 },
        tags: { elements: 3, distinct_elements: 20 },
        attrs: { elements: 2, distinct_elements: 20 },
      },
    },
    orders: {
      rows: 4000,
      toast_size: '1MB',
      columns: {
        body: { width: 40 },
        tenant: { distinct: 20, frequencies: [0.3, 0.1] },
        state: { distinct: 2, most_common: { done: 0.9, ready: 0.1 } },
      },
    },
    files: {
      rows: 400,
      columns: { digest: { width: 6 }, content: { width: 904 }, meta: { width: 200, elements: 3 } },
    },
    tokens: { rows: 400, columns: { token: { width: 33 } } },
    lines: { rows: 8000, columns: { line: { distinct: 2 } } },
    samples: { rows: 3000, columns: { sensor: { distinct: 300, correlation: 1 } } },
    events: { rows: 900, columns: { doc: { width: 90 } } },
  },
  transactions: {
    read: `\\set u random(1, 1000)
      \\set few random(1, 3)
      \\set sensor 1 + permute(random(0, 299), 300)
      SELECT email AS found FROM users WHERE id = :u \\gset
      SELECT age FROM users WHERE email = :found \\gset
      SELECT age FROM users WHERE lower(email) = lower(:u) \\gset
      SELECT age FROM users WHERE login = 'user:u@example.com' \\gset
      SELECT age FROM users WHERE mood = :few LIMIT 1 \\gset
      SELECT age FROM users WHERE tags @> :few LIMIT 1 \\gset
      SELECT age FROM users WHERE attrs @> jsonb_build_object('size', :few) LIMIT 1 \\gset
      SELECT age FROM users WHERE attrs @> '{"new":true}' LIMIT 1 \\gset
      SELECT seq FROM samples WHERE sensor = :sensor AND seq = 10 \\gset
      SELECT id FROM events WHERE at > now() - interval '2 days' LIMIT 1 \\gset`,
    write: `\\set u random(1, 1000)
      \\set seq random(11, 1000000000)
      \\repeat 2
      INSERT INTO events (doc) VALUES (:u);
      \\endrepeat
      INSERT INTO samples VALUES (1, :seq);
      INSERT INTO samples VALUES (1, 1);
      INSERT INTO orders (buyer) VALUES (:u) RETURNING id \\gset
      UPDATE orders SET state = 'done' WHERE id = (SELECT id FROM orders WHERE state = 'ready'
        LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id \\gset`,
    imported: `SELECT age FROM users WHERE email = $1 LIMIT $2 \\gset
      SELECT age FROM users WHERE id = ANY ($1) LIMIT 1 \\gset
      SELECT id FROM orders WHERE tenant = $1 AND id = $2 \\gset
      SELECT id FROM events WHERE at BETWEEN $1 AND $2 LIMIT 1 \\gset
      INSERT INTO lines VALUES ($1, $2, $3);
      SELECT age FROM users WHERE email = $1 AND seen IS NULL \\gset
      SELECT code FROM files WHERE code = $1 AND digest = $2 AND host = $3 \\gset
      INSERT INTO files VALUES ($1, $2, $3, $4, $5);
      INSERT INTO tokens VALUES (md5(random()::text));
      SELECT token FROM tokens WHERE token = $1 \\gset
      SELECT nextval($1);
      SELECT age FROM users WHERE attrs @> $1 LIMIT 1 \\gset
      INSERT INTO users (id, email, mood, age, plan, seen, tags)
        VALUES ($1, $2, $3, $4, $5, $6, $7) RETURNING age \\gset`,
  },
};

describe('an application', () => {
  let kit: Kit;
  const value = (sql: string) => Number(server.sql('app', `SELECT ${sql}`));
  beforeAll(async () => {
    kit = await kitOf(await runOf(APPLICATION));
    load('app', kit);
  }, 120_000);

  test.each([
    ['count(*) FROM users', 1000],
    ['count(DISTINCT left(token, 1)) FROM tokens', 16],
    ['count(*) FROM lines', 8000],
    ['count(*) FROM samples', 3000],
    ["count(*) FROM events WHERE at < '2020-02-01'", 300],
    ['count(*) FROM orders WHERE tenant = 1', 1200],
    ["count(*) FROM orders WHERE state = 'ready'", 400],
    ['count(DISTINCT buyer) FROM orders', 1000],
    ['count(DISTINCT tag) FROM users, unnest(tags) tag', 20],
    ["round(pg_relation_size(reltoastrelid) / 1e6) FROM pg_class WHERE relname = 'orders'", 1],
    ["count(*) FROM pg_constraint WHERE contype IN ('c', 'f') AND conrelid > 0", 4],
  ])('%s is %d', (sql, expected) => expect(value(sql)).toBe(expected));

  test.each([
    ['bio', 'avg_width', 300],
    ['bio', 'null_frac', 0.4],
    ['bio', 'n_distinct', 50],
    ['doc', 'avg_width', 90],
    ['seen', 'null_frac', 0.25],
    ['mood', 'n_distinct', 3],
    ['sensor', 'correlation', 1],
    ['buyer', 'correlation', 0],
  ])('ANALYZE finds that %s has the %s %d', (column, figure, expected) => {
    expect(value(`avg(${figure}) FROM pg_stats WHERE attname = '${column}'`)).toBeCloseTo(
      expected,
      1,
    );
  });

  test('the scripts find their rows, and survive a duplicate key', () => {
    runScripts('app', kit);
    expect(value('count(*) FROM events')).toBe(1000);
    expect(value('count(*) FROM samples')).toBe(3050);
    expect(kit.omissions.filter((each) => each.includes('ON CONFLICT'))).toHaveLength(1);
  });

  test('a prepared statement sends a long value with each call', () => {
    const { scripts, variables } = kit.loads.find(({ protocol }) => protocol === 'prepared')!;
    const { sql } = scripts
      .flatMap(({ file }) => kit.statements[file])
      .find((each) => each.sql.includes('INTO files'))!;
    const sent = [...sql.matchAll(/:(\w+)/g)].map(([, name]) => variables[name] ?? '').join('');
    expect(sent.length).toBeGreaterThan(1000);
    expect(value('count(*) FROM files WHERE length(content) <> 900')).toBe(0);
    expect(kit.omissions.join()).toContain('pgbench draws only numbers');
  });

  test('the changes describe the scaled data, whose keys keep their rows', async () => {
    const small = await kitOf(await runOf(APPLICATION), { scale: 0.25 });
    load('small', small);
    const { facts } = (await runOf(APPLICATION, small.changes)).scenario.workload.plans!;
    for (const [table, { rows }] of Object.entries(APPLICATION.statistics)) {
      const count = Number(server.sql('small', `SELECT count(*) FROM ${table}`));
      expect([count, facts[table].rows]).toEqual([rows / 4, rows / 4]);
    }
    runScripts('small', small);
  });
});

test.each(Object.entries(WORKLOADS))(
  'the built-in workload %s loads and runs',
  async (name, kind) => {
    const statistics = kind.statistics(1) as Record<string, { rows: number }>;
    const transactions = { ...kind.readScripts, ...kind.writeScripts };
    const variables = { [kind.activeVariable]: 1 };
    const kit = await kitOf(
      await runOf({ schema: kind.schema, statistics, transactions, variables }),
    );
    load(name, kit);
    for (const [table, { rows }] of Object.entries(statistics)) {
      expect(Number(server.sql(name, `SELECT count(*) FROM ${table}`))).toBe(rows);
    }
    runScripts(name, kit, 2);
  },
);

test('a kit stays within its database, and odd names stay text', async () => {
  const name = "it's $sql$ :scale \\echo";
  const kit = await kitOf(
    await runOf({
      schema: `CREATE ROLE shop;
        ALTER SYSTEM SET work_mem = '77MB';
        CREATE DATABASE other;
        DO $$ BEGIN CREATE ROLE hidden; END $$;
        \\! echo hello
        CREATE TABLE "${name}" (id int PRIMARY KEY, "${name}" text);
        ALTER TABLE "${name}" OWNER TO shop;`,
      statistics: { [name]: { rows: 5, columns: { [name]: { most_common: { [name]: 1 } } } } },
      transactions: {
        read: `SELECT pg_create_physical_replication_slot('kept');
          SELECT id FROM "${name}" WHERE "${name}" = $$${name}$$ LIMIT 1 \\gset`,
      },
    }),
  );
  load('odd', kit, 'NONE');
  runScripts('odd', kit, 1);
  const traces = `SELECT rolname FROM pg_roles WHERE rolname IN ('shop', 'hidden')
    UNION SELECT slot_name FROM pg_replication_slots
    UNION SELECT datname FROM pg_database WHERE datname = 'other'
    UNION SELECT name FROM pg_file_settings WHERE name = 'work_mem'`;
  expect(server.sql('odd', traces)).toBe('');
  expect(kit.omissions.join()).toMatch(/roles.*ALTER SYSTEM.*DATABASE.*DO .*\\!.*_slot/);
  expect(() => server.sql('odd', kit.files['schema.sql'])).toThrow(/empty database/);
  expect(() => server.sql('postgres', kit.files['data.sql'])).toThrow(/not the database of a kit/);
});

test("run.sh runs pgbench's own workload, and drops its database", async () => {
  const app = { count: 1, rate: '50/s', run: 'tpcb-like', options: "-c application_name=it's$x" };
  const kit = await kitOf(await runOf({ pgbench: { scale: 10 }, clients: { app } }), {
    scale: 0.1,
  });
  expect(kit.changes).toEqual(['workload.pgbench.scale=1']);
  const paths = Object.entries(kit.files).map(([name, text]) => server.file(name, text));
  const env = {
    PATH: `${server.binaries}:${process.env['PATH']}`,
    PGHOST: '127.0.0.1',
    PGPORT: String(server.port),
    PGUSER: 'tester',
    PGPASSWORD: 'tester',
  };
  const result = spawnSync('sh', [paths.find((path) => path.endsWith('run.sh'))!, '1'], {
    env,
    encoding: 'utf8',
  });
  expect(result.status).toBe(0);
  expect(result.stderr).toMatch(/^This role may not run CHECKPOINT.*\n$/);
  expect(result.stdout).toContain('Client group app');
  expect(server.sql('postgres', "SELECT count(*) FROM pg_database WHERE datname ~ 'kit'")).toBe(
    '0',
  );
});

test("constrained rows load at the model's width, and narrow keys get new values", async () => {
  const run = await runOf({
    schema: `CREATE TABLE nodes (a text, b text, pa text, pb text NOT NULL, PRIMARY KEY (a, b),
        FOREIGN KEY (pa, pb) REFERENCES nodes);
      CREATE TABLE folders (tenant int, id int, parent int, PRIMARY KEY (tenant, id),
        FOREIGN KEY (tenant, parent) REFERENCES folders);
      CREATE TABLE people (off bool, staff bool, boss bool, CHECK (NOT (off AND (staff OR boss))));
      CREATE TABLE slots (id int PRIMARY KEY CHECK (id >= 0 AND id < 100000), code varchar(4));
      CREATE TABLE kinds (name varchar(9) PRIMARY KEY CHECK (length(name) = 3));
      CREATE TABLE things (kind text REFERENCES kinds);`,
    statistics: {
      nodes: { rows: 500, columns: { a: { distinct: 400 }, b: { distinct: 30 } } },
      folders: { rows: 500, columns: { tenant: { distinct: 7 }, id: { distinct: 500 } } },
      people: { rows: 500 },
      kinds: { rows: 5 },
      things: { rows: 50 },
      slots: { rows: 500 },
    },
    transactions: { add: 'INSERT INTO slots VALUES ($1, $2);' },
  });
  const kit = await kitOf(run);
  load('constrained', kit);
  runScripts('constrained', kit);
  const ask = (sql: string) => Number(server.sql('constrained', `SELECT ${sql}`));
  expect(ask("count(*) FROM pg_constraint WHERE oid > 16383 AND contype IN ('c', 'f')")).toBe(6);
  expect(ask('count(*) FROM slots')).toBe(550);
  const code = { type: 'character varying(4)', length: -1, align: 'i', modifier: 8 } as const;
  expect(storedWidth(code, undefined)).toBe(ask('avg(pg_column_size(code)) FROM slots'));
});

test('keys match through views and joins, and a stock keeps its histogram', async () => {
  const run = await runOf({
    schema: `CREATE TABLE sites (id int PRIMARY KEY, host text UNIQUE, stock int CHECK (stock > 0));
      CREATE TABLE pages (path text, site int REFERENCES sites, shown int, UNIQUE (path, site));
      CREATE VIEW hosts AS SELECT id, host AS name FROM sites;`,
    statistics: {
      sites: { rows: 200, columns: { stock: { histogram: [500, 600, 900] } } },
      pages: { rows: 2000 },
    },
    transactions: {
      view: 'SELECT 1 / count(*) FROM hosts WHERE name = $1;',
      list: 'SELECT 1 / count(*) FROM hosts WHERE name = ANY($1);',
      join: `SELECT 1 / count(*) FROM pages, sites
        WHERE path = $1 AND host = $2 AND shown = 1 AND site = id;`,
      take: 'UPDATE sites SET stock = stock - 1 WHERE id = $1;',
    },
  });
  const kit = await kitOf(run);
  load('paired', kit);
  const stocks = 'SELECT count(*) FROM sites WHERE stock BETWEEN 500 AND 599';
  expect(server.sql('paired', stocks)).toBe('100');
  runScripts('paired', kit);
});

test('tables with deferrable keys are loaded and inserted into, and keep those keys', async () => {
  const run = await runOf({
    schema: `CREATE TABLE steps (list int, place int, tag int2 UNIQUE,
        UNIQUE (list, place) DEFERRABLE INITIALLY DEFERRED);
      CREATE TABLE seats (seat int, EXCLUDE (seat WITH =) DEFERRABLE);
      CREATE TABLE sides (side bool NOT NULL UNIQUE DEFERRABLE);`,
    statistics: { steps: { rows: 200 }, seats: { rows: 1 }, sides: { rows: 10 } },
    transactions: {
      add: `INSERT INTO steps SELECT 1, max(place) + 1, 999 FROM steps;
        INSERT INTO seats SELECT max(seat) + 1 FROM seats;
        INSERT INTO sides SELECT true WHERE false;`,
    },
  });
  const kit = await kitOf(run);
  load('deferring', kit);
  runScripts('deferring', kit);
  const count = (rows: string) => Number(server.sql('deferring', `SELECT count(*) FROM ${rows}`));
  expect(['steps', 'seats', 'sides'].map(count)).toEqual([201, 51, 2]);
  expect(count('pg_constraint WHERE condeferrable')).toBe(3);
});
