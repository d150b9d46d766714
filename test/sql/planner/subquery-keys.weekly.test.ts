/** Keys that come from subqueries, against EXPLAIN (ANALYZE, BUFFERS) on a real server. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { formatProblem, loadScenario } from '../../../src/run/index.ts';
import { simulate } from '../../../src/run/simulate.ts';
import { ask } from '../../../src/sql/planner/ask.ts';
import { planningServer } from '../../helpers/planning-server.ts';

const pglite = planningServer();

const months = ['01', '02', '03', '04', '05'];
const SCHEMA = `
  CREATE SCHEMA auth;
  CREATE FUNCTION auth.uid() RETURNS uuid LANGUAGE sql STABLE
    AS $$SELECT current_setting('app.uid', true)::uuid$$;
  CREATE FUNCTION auth.teams() RETURNS int[] LANGUAGE sql STABLE
    AS $$SELECT current_setting('app.teams', true)::int[]$$;
  CREATE TABLE users (id int PRIMARY KEY, uid uuid UNIQUE, team int, seen timestamptz);
  CREATE INDEX ON users (team);
  CREATE FUNCTION auth.owners() RETURNS SETOF uuid LANGUAGE sql STABLE SECURITY DEFINER
    AS $$SELECT uid FROM users WHERE id = 4$$;
  CREATE TABLE notes (id int PRIMARY KEY, owner uuid, author int, at timestamptz, body text);
  CREATE INDEX ON notes (owner);
  CREATE INDEX ON notes (author);
  CREATE INDEX ON notes (at);
  CREATE TABLE parts (id int PRIMARY KEY, body text) PARTITION BY RANGE (id);
  CREATE TABLE docs (id uuid PRIMARY KEY, body text) PARTITION BY HASH (id);
  CREATE TABLE logs (at timestamptz, body text) PARTITION BY RANGE (at);
  ${[0, 1, 2, 3]
    .map(
      (i) => `
        CREATE TABLE parts_${i} PARTITION OF parts
          FOR VALUES FROM (${i * 5000 + 1}) TO (${i * 5000 + 5001});
        CREATE TABLE docs_${i} PARTITION OF docs FOR VALUES WITH (MODULUS 4, REMAINDER ${i});
        CREATE TABLE logs_${i} PARTITION OF logs
          FOR VALUES FROM ('2024-${months[i]}-01') TO ('2024-${months[i + 1]}-01');`,
    )
    .join('')}`;

const ROWS = `
  SELECT setseed(0.5);
  INSERT INTO users SELECT g, md5(g::text)::uuid, 1 + g % 400, now()
  FROM generate_series(1, 2000) g;
  INSERT INTO notes
  SELECT g, md5(owner::text)::uuid, author, now() - (100000 - g) * interval '315 s',
    repeat('x', 100)
  FROM (SELECT g, 1 + row_number() OVER (ORDER BY random()) % 2000 AS owner,
          1 + row_number() OVER (ORDER BY md5(g::text)) % 2000 AS author
        FROM generate_series(1, 100000) g ORDER BY g) drawn;
  INSERT INTO parts SELECT g, repeat('x', 100) FROM generate_series(1, 20000) g;
  INSERT INTO docs SELECT md5(g::text)::uuid, repeat('x', 100) FROM generate_series(1, 20000) g;
  INSERT INTO logs SELECT '2024-01-01'::timestamptz + g * interval '520 s', repeat('x', 100)
  FROM generate_series(1, 20000) g;
  VACUUM ANALYZE;`;

const body = { width: 100 };
const STATISTICS = {
  users: { rows: 2000, columns: { team: { distinct: 400 } } },
  notes: {
    rows: 100_000,
    columns: {
      owner: { distinct: 2000 },
      author: { distinct: 2000 },
      at: { correlation: 1 },
      body,
    },
  },
  parts: { rows: 20_000, columns: { body } },
  docs: { rows: 20_000, columns: { body } },
  logs: { rows: 20_000, columns: { body } },
};

const notes = (condition) => `SELECT body FROM notes WHERE ${condition}`;
/** Each statement, with the warning that it must get if the model guesses. */
const STATEMENTS = {
  call: [notes('owner = (SELECT auth.uid())'), 'same value'],
  call_first: [notes('(SELECT auth.uid()) = owner'), 'same value'],
  setting: [notes("owner = (SELECT current_setting('app.uid'))::uuid"), 'same value'],
  number: [notes("author = (SELECT current_setting('app.id')::int)"), 'same value'],
  variable: [notes('author = (SELECT :n::int)')],
  lookup: [notes('author = (SELECT id FROM users WHERE uid = (SELECT auth.uid()))'), 'same value'],
  uuid_lookup: [notes('owner = (SELECT uid FROM users WHERE id = :n)')],
  aggregate: [notes('author = (SELECT sum(id)::int / 5 FROM users WHERE team = 7)'), 'arbitrary'],
  no_row: [notes('author = (SELECT id FROM users WHERE id = :n + 5000)')],
  array: [notes('author = ANY (ARRAY(SELECT id FROM users WHERE team = 7))')],
  computed_array: [
    notes('owner = ANY (ARRAY(SELECT md5(id::text)::uuid FROM users WHERE team = 7))'),
    'arbitrary',
  ],
  array_call: [notes('author = ANY ((SELECT auth.teams())::int[])'), '10 elements'],
  newest: [notes('id > (SELECT max(id) - 2000 FROM notes)')],
  between: [notes('id BETWEEN (SELECT :n::int) AND (SELECT :n::int + 999)')],
  recent: [notes("at > (SELECT now() - interval '7 days') ORDER BY at")],
  page: [notes('at < (SELECT at FROM notes WHERE id = :n + 500) ORDER BY at DESC LIMIT 200')],
  correlated: [
    `SELECT n.body FROM users u JOIN notes n
       ON n.id = (SELECT max(id) FROM notes WHERE author = u.id) WHERE u.team = 7`,
  ],
  correlated_max: [
    'SELECT (SELECT max(id) FROM notes WHERE id < u.id * 40) FROM users u WHERE team < 9',
  ],
  latest: [notes('id > (SELECT max(id) + 79000 FROM parts)')],
  open: [notes('author = (SELECT $1)')],
  update: [
    "UPDATE notes SET body = body WHERE author = (SELECT current_setting('app.other')::int)",
    'same value',
  ],
  delete: ['DELETE FROM notes WHERE owner = (SELECT md5(:n::text)::uuid)', 'arbitrary'],
  pruned: ['SELECT body FROM parts WHERE id = (SELECT id * 9 FROM users WHERE id = :n)'],
  pruned_range: ['SELECT body FROM parts WHERE id > (SELECT 19000) ORDER BY id'],
  pruned_hash: ['SELECT body FROM docs WHERE id = (SELECT auth.uid())', 'same value'],
  pruned_time: [
    "SELECT count(*) FROM logs WHERE at > (SELECT '2024-04-10'::timestamptz)",
    "planner's estimate",
  ],
  pruned_update: ['UPDATE parts SET body = body WHERE id = (SELECT :n::int * 9)'],
};

/** Bounds that the model cannot compute. Only their warnings are checked. */
const GUESSED_BOUNDS = {
  average: notes('id > (SELECT avg(id)::int FROM users)'),
  other_column: notes('at > (SELECT seen FROM users WHERE id = :n)'),
  sorted: notes('id < (SELECT id FROM users WHERE team = 7 ORDER BY seen DESC LIMIT 1)'),
  same_partitions: 'SELECT body FROM parts WHERE id >= (SELECT max(id) - 99 FROM parts)',
};

async function simulated(version, scripts, protocol = 'simple') {
  const run = Object.fromEntries(Object.keys(scripts).map((name) => [name, 1]));
  const text = JSON.stringify({
    duration: '4s',
    warmup: '0s',
    postgresql: { version, autovacuum: 'off', max_parallel_workers_per_gather: 0 },
    servers: { main: {} },
    workload: {
      schema: SCHEMA,
      statistics: STATISTICS,
      transactions: scripts,
      clients: { app: { count: 1, rate: '60/s', run, protocol } },
    },
  });
  const requests = [];
  loadScenario(text, { plans: (asked) => void requests.push(asked) });
  const answer = await ask(pglite(), requests[0]);
  const loaded = loadScenario(text, { plans: () => answer });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const result = simulate(loaded.runs[0]);
  const warnings = loaded.warnings.map(formatProblem).filter((each) => /subquery/.test(each));
  return (name) => {
    const of = (metric) => result.metrics[`transactions.${name}.${metric}.mean`];
    const { rows, calls } = result.statements.find((each) => each.name === name);
    return {
      rows: rows / calls,
      buffers: of('buffers_hit') + of('buffers_read'),
      warning: warnings.filter((each) => each.includes(`transactions.${name}:`)).join(),
    };
  };
}

const scriptOf = (name, sql) => `\\set n random(1, 2000)\n-- name: ${name}\n${sql};`;

let real: RealPostgres;
beforeAll(async () => {
  real = await RealPostgres.start({ fsync: 'off', max_parallel_workers_per_gather: '0' });
  real.sql('postgres', SCHEMA + ROWS);
});
afterAll(() => real?.stop());

function measured(sql) {
  const filled = sql.replace(/(?<!:):n|\$1/g, '1234');
  const explain = `EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ${filled};`;
  const output = real.sql(
    'postgres',
    `SET app.uid = 'a87ff679-a2f3-e71d-9181-a67b7542122c'; SET app.id = 4; SET app.other = 9;
     SET app.teams = '{1,2,3,4,5,6,7,8,9,10}'; BEGIN; ${explain} ROLLBACK;`,
  );
  const [{ Plan: plan }] = JSON.parse(output);
  const isChange = plan['Node Type'] === 'ModifyTable';
  return {
    rows: (isChange ? plan.Plans.at(-1) : plan)['Actual Rows'],
    buffers: plan['Shared Hit Blocks'] + plan['Shared Read Blocks'],
    isChange,
  };
}

describe.each([
  [13, 'simple'],
  [18, 'prepared'],
])('version %i, %s protocol', (version, protocol) => {
  let model: Awaited<ReturnType<typeof simulated>>;
  beforeAll(async () => {
    const scripts = Object.entries(STATEMENTS).map(([name, [sql]]) => [name, scriptOf(name, sql)]);
    const bounds = Object.entries(GUESSED_BOUNDS).map(([name, sql]) => [name, scriptOf(name, sql)]);
    model = await simulated(version, Object.fromEntries([...scripts, ...bounds]), protocol);
  });

  test.each(Object.keys(GUESSED_BOUNDS))('%s', (name) => {
    expect(model(name).rows).toBeGreaterThan(0);
    expect(model(name).warning).toContain("planner's estimate");
  });

  test.each(Object.entries(STATEMENTS))('%s', (name, [sql, guess]) => {
    const [found, wanted] = [model(name), measured(sql)];
    expect(Math.abs(found.rows - wanted.rows)).toBeLessThanOrEqual(0.15 * wanted.rows);
    // The buffers of a change also depend on how full its pages are.
    if (!wanted.isChange) {
      expect(Math.abs(found.buffers - wanted.buffers)).toBeLessThan(0.2 * wanted.buffers + 4);
    }
    if (guess === undefined) expect(found.warning).toBe('');
    else expect(found.warning).toContain(guess);
  });
});

test('a set-returning function is called once, however many rows the planner expects', async () => {
  const sql = notes('owner = ANY (ARRAY(SELECT auth.owners()))');
  const model = await simulated(15, { set_call: scriptOf('set_call', sql) });
  // The first call in a session also reads the catalogs.
  const explain = `EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ${sql};`;
  const output = real.sql('postgres', `${sql} LIMIT 1 \\gset\n${explain}`);
  const [{ Plan: plan }] = JSON.parse(output);
  const wanted = plan['Shared Hit Blocks'] + plan['Shared Read Blocks'];
  expect(Math.abs(model('set_call').buffers - wanted)).toBeLessThan(0.2 * wanted + 4);
});
