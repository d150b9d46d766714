import { describe, expect, test } from 'vitest';
import { analyzeTransaction } from '../../../../src/run/analyze.ts';
import { loadScenario } from '../../../../src/run/index.ts';
import { simulate } from '../../../../src/run/simulate.ts';
import { planningServer } from '../../../helpers/planning-server.ts';
import { APPLICATION_STATEMENTS, loadPlanned, loadScript } from './shop.ts';

const server = planningServer();

type Loaded = Awaited<ReturnType<typeof loadScript>>;

function simulated(loaded: Loaded) {
  if (!loaded.ok) throw new Error(loaded.problems.map(({ why }) => why).join('\n'));
  const result = simulate(loaded.runs[0]!);
  if ('refused' in result) throw new Error(JSON.stringify(result.refused));
  const metric = (name: string) => result.metrics[name] as number;
  return {
    metric,
    warnings: loaded.warnings.map(({ why }) => why).join('\n'),
    /** The rows of each node of each statement, run alone. */
    rows: () =>
      analyzeTransaction(loaded.scenario, 'work').map((each) =>
        each?.analyzed?.nodes.map((n) => n.rows),
      ),
    buffers: (of: string) =>
      metric(`transactions.work.buffers_hit.${of}`) + metric('transactions.work.buffers_read.min'),
    rowsOf: (table: string) => metric(`servers.main.tables.${table}.live_tuples.end`),
  };
}

const run = async (script: string, protocol?: string, tables?: object) =>
  simulated(await loadScript(server(), script, protocol, tables));

describe.each(['simple', 'prepared'])('with the %s protocol', (protocol) => {
  test('the statements of applications run without an error', async () => {
    const supported = APPLICATION_STATEMENTS.filter((sql) => !sql.includes('TABLESAMPLE'));
    expect(supported.length).toBeGreaterThan(100);
    const { metric } = await run(supported.join('\n'), protocol);
    expect(metric('errors')).toBe(0);
    expect(metric('transactions.work.latency.count')).toBeGreaterThan(0);
  });

  test.each([
    ['$n', 'DELETE FROM sessions WHERE token = $1;', 1],
    ['a variable', '\\set n random(1, 20000)\nDELETE FROM sessions WHERE token = :n;', 1],
    ['an array', 'DELETE FROM sessions WHERE token = ANY($1);', 10],
    ['a shortened list', 'DELETE FROM sessions WHERE token IN ($1 /*, ... */);', 10],
    ['OR', 'DELETE FROM sessions WHERE token = $1 OR token = $2;', 2],
    ['VALUES', 'DELETE FROM sessions USING (VALUES ($1), ($2)) v (t) WHERE token = v.t;', 2],
    [
      'two statements with $1',
      'BEGIN; DELETE FROM sessions WHERE token = $1; DELETE FROM sessions WHERE token = $1; END;',
      2,
    ],
  ])('each execution finds other rows of a text key: %s', async (_, script, each) => {
    const { metric, rowsOf } = await run(script, protocol);
    const expected = each * metric('transactions.work.latency.count');
    // Of up to 400 draws from 20,000 keys, about 1% hit a row that is already gone.
    expect((20_000 - rowsOf('sessions')) / expected).toBeCloseTo(1, 1);
  });
});

describe('parameters', () => {
  test('an inserted key is new, and a foreign key finds its parent', async () => {
    const script = `INSERT INTO orders (id, user_id, state, placed_at) VALUES ($1, $2, $3, $4);
      INSERT INTO profiles VALUES ($1, $2);`;
    const { metric, rowsOf, warnings } = await run(script);
    expect(metric('errors')).toBe(0);
    const count = metric('transactions.work.latency.count');
    expect([rowsOf('orders'), rowsOf('profiles')]).toEqual([100_000 + count, 20_000 + count]);
    expect(warnings).toContain('$1 is a new value of orders.id; $2 is drawn from users.id');
  });

  test.each([
    ['SELECT * FROM products WHERE id = $1::uuid', 1],
    ['SELECT * FROM orders WHERE user_id = $1', 5],
    ['SELECT * FROM orders WHERE id BETWEEN $1 AND $2', 100],
    ['SELECT * FROM orders WHERE placed_at > $1', 100],
    ['SELECT * FROM orders WHERE id = ANY(string_to_array($1, $2)::bigint[])', 10],
    ['SELECT * FROM customers WHERE customer = $1', 1],
    ['SELECT * FROM users WHERE lower(email) = lower($1)', 1],
    ['SELECT * FROM users ORDER BY id LIMIT $1 OFFSET $2', 20],
    ['SELECT $1 AS one FROM orders WHERE user_id = $2 LIMIT $3', 1],
    ['SELECT * FROM counters WHERE region = $1 AND name = $2', 1],
  ])('%s returns %i rows', async (sql, rows) => {
    expect((await run(sql)).rows()[0]![0]).toBe(rows);
  });

  test('one variable stands for values of several types', async () => {
    const script = '\\set n random(1, 10000)\nINSERT INTO items VALUES (:n, 9, :n, 1)';
    const { metric, rowsOf } = await run(script);
    expect(metric('errors')).toBe(0);
    expect(rowsOf('items')).toBe(300_000 + metric('transactions.work.latency.count'));
  });

  test('an error is reported where the script has it', async () => {
    const script = 'SELECT DATE $1, extract($2 FROM placed_at), missing FROM orders';
    const loaded = await loadScript(server(), script);
    const reference = await loadScript(
      server(),
      script.replace(/DATE.*\),/, (old) => '1,'.padEnd(old.length)),
    );
    if (loaded.ok || reference.ok) throw new Error('accepted');
    expect(loaded.problems[0]!.why).toContain('column "missing" does not exist');
    expect(loaded.problems).toEqual(reference.problems);
  });
});

describe('plans', () => {
  test.each([
    ['one scan', 'SELECT * FROM users ORDER BY id LIMIT :n OFFSET :skip'],
    [
      'a subquery',
      `SELECT * FROM (SELECT * FROM users ORDER BY id LIMIT :n OFFSET :skip) u
        JOIN profiles ON user_id = id LIMIT 1000`,
    ],
  ])('a variable OFFSET is read and skipped: %s', async (_, sql) => {
    const [rows] = (await run(`\\set n 7\n\\set skip random(300, 300)\n${sql}`)).rows();
    expect(rows![0]).toBe(7);
    expect(rows).toContain(307);
  });

  test('each execution has its own OFFSET', async () => {
    const { buffers } = await run(
      '\\set skip random(0, 10000)\nSELECT * FROM users ORDER BY id LIMIT 1 OFFSET :skip',
    );
    expect(buffers('max')).toBeGreaterThan(3 * buffers('min'));
  });

  test('a function in the select list returns all its rows', async () => {
    const { metric, rowsOf } = await run('INSERT INTO jobs (queue) SELECT generate_series(1, 7)');
    expect(rowsOf('jobs')).toBe(10_000 + 7 * metric('transactions.work.latency.count'));
  });

  test("an index scan's filter decides which rows are deleted", async () => {
    // 20 of the 80 orders in the range have the one of four states.
    const { metric, rowsOf } = await run(
      'DELETE FROM orders WHERE id BETWEEN $1 AND $1 + 79 AND state = $2',
    );
    const expected = 20 * metric('transactions.work.latency.count');
    expect((100_000 - rowsOf('orders')) / expected).toBeCloseTo(1, 1);
  });

  test('an upsert into a partitioned table updates the row that is there', async () => {
    const { metric, rowsOf } = await run(`INSERT INTO counters VALUES ($1, $2, 1)
      ON CONFLICT (region, name) DO UPDATE SET hits = counters.hits + 1`);
    expect(metric('commits.acknowledged')).toBeGreaterThan(10);
    expect(rowsOf('counters_eu') + rowsOf('counters_us')).toBe(10_000);
  });

  test('a join reads the partition that the key of each execution leads to', async () => {
    const part = (n: number) =>
      `CREATE TABLE t${n} PARTITION OF t FOR VALUES WITH (MODULUS 2, REMAINDER ${n});`;
    const { metric, rowsOf } = await run(
      'DELETE FROM t USING u WHERE t.id = $1 AND u.id = t.u',
      'simple',
      {
        schema: `CREATE TABLE u (id int PRIMARY KEY);
          CREATE TABLE t (id int PRIMARY KEY, u int REFERENCES u) PARTITION BY HASH (id);
          ${part(0)} ${part(1)}`,
        statistics: { t: { rows: 100_000 }, u: { rows: 10_000 } },
      },
    );
    const deleted = [50_000 - rowsOf('t0'), 50_000 - rowsOf('t1')];
    expect(Math.min(...deleted)).toBeGreaterThan(0);
    expect(deleted[0]! + deleted[1]!).toBe(metric('transactions.work.latency.count'));
  });

  test('a query on a system catalog runs, with a warning', async () => {
    const { warnings } = await run('SELECT oid FROM pg_type WHERE typname = $1');
    expect(warnings).toContain('reads system catalogs (pg_type)');
  });
});

describe("pgbench's tables", () => {
  const scenario = (transactions: object, runs: object) =>
    JSON.stringify({
      duration: '1s',
      warmup: '0s',
      servers: { main: {} },
      workload: {
        pgbench: { scale: 2 },
        transactions,
        clients: { app: { count: 1, rate: '50/s', run: runs, connect: 'main' } },
      },
    });
  const direct = 'SELECT abalance FROM pgbench_accounts WHERE aid = 5;';
  const work = 'SELECT * FROM pgbench_accounts JOIN pgbench_tellers USING (bid) WHERE aid = $1;';

  test('a join is planned, beside a builtin and a script that needs no plan', async () => {
    const text = scenario({ direct, work }, { direct: 1, work: 1, 'tpcb-like': 1 });
    const { metric, rows } = simulated(await loadPlanned(server(), text));
    expect(rows()[0]![0]).toBe(10);
    expect(metric('errors')).toBe(0);
    for (const name of ['direct', 'work', 'tpcb-like']) {
      expect(metric(`transactions.${name}.latency.count`)).toBeGreaterThan(0);
    }
  });

  test('Postgres is not asked about scripts that run without it', () => {
    const plans = () => {
      throw new Error('asked');
    };
    expect(loadScenario(scenario({ direct }, { direct: 1 }), { plans }).ok).toBe(true);
  });
});

describe('a composite key without statistics', () => {
  const tables = {
    schema: `CREATE TABLE runs (tenant text, flow text, run uuid, PRIMARY KEY (tenant, flow, run));
      CREATE TABLE seen (tenant text, run text, a jsonb, b jsonb, PRIMARY KEY (tenant, run));
      CREATE INDEX seen_a ON seen USING gin (a);
      CREATE INDEX seen_b ON seen USING gin (b);`,
    statistics: { runs: { rows: 4000 }, seen: { rows: 90_000 } },
  };

  test('has a row for the parameters of its first columns', async () => {
    const script = 'DELETE FROM runs WHERE tenant = $1 AND flow = $2;';
    const { metric, rowsOf, warnings } = await run(script, 'simple', tables);
    expect((4000 - rowsOf('runs')) / metric('transactions.work.latency.count')).toBeCloseTo(1, 1);
    expect(warnings).toContain('runs.tenant (200 values assumed)');
  });

  test('is new for ON CONFLICT DO NOTHING; the GIN indexes share one warning', async () => {
    const script = 'INSERT INTO seen VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING;';
    const { metric, rowsOf, warnings } = await run(script, 'simple', tables);
    expect(rowsOf('seen') - 90_000).toBe(metric('transactions.work.latency.count'));
    expect(warnings).toContain('GIN indexes seen_a, seen_b rest on a guess');
  });
});

describe('columns without statistics', () => {
  const tables = {
    schema: `CREATE TABLE people (id bigint PRIMARY KEY, site int, mail text, gone date, note text);
      CREATE UNIQUE INDEX ON people (mail) WHERE gone IS NULL;
      CREATE INDEX ON people (site);
      CREATE INDEX ON people (site, lower(mail));
      CREATE TABLE posts (author bigint, body text);
      CREATE INDEX ON posts (author);`,
    statistics: { people: { rows: 50_000 }, posts: { rows: 100_000 } },
  };

  test('a partial unique index makes a lookup by lower() find one row', async () => {
    const script = 'SELECT * FROM people WHERE site = $1 AND lower(mail) = $2;';
    const { rows, warnings } = await run(script, 'simple', tables);
    expect(rows()).toEqual([[1]]);
    expect(warnings).toContain('people.mail (50,000 values)');
  });

  test('a join without a foreign key gets a warning', async () => {
    const script = 'SELECT * FROM people JOIN posts ON author = id WHERE id = $1 + 0 OR id = $2;';
    const { warnings } = await run(script, 'simple', tables);
    expect(warnings).toContain('author is assumed to have 200 values, so a join finds 500 rows');
  });

  test('a scan that LIMIT stops behind its read-ahead has no negative hits', async () => {
    const script = 'SELECT * FROM posts WHERE body <> $1 LIMIT 1;';
    const statistics = { posts: { rows: 100_000_000 } };
    const { metric } = await run(script, 'simple', { ...tables, statistics });
    expect(metric('transactions.work.buffers_read.max')).toBeGreaterThan(1);
    expect(metric('transactions.work.buffers_hit.min')).toBe(0);
  });
});
