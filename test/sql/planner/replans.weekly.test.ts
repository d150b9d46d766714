/** Plans that change during a run, against runs that start in the later state and a real server. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { formatProblem, loadScenario } from '../../../src/run/index.ts';
import { simulate } from '../../../src/run/simulate.ts';
import { nodesOf } from '../../../src/sql/compile/plan.ts';
import { answerSchema, requestText } from '../../../src/sql/compile/request.ts';
import { ask } from '../../../src/sql/planner/ask.ts';
import { planningServer } from '../../helpers/planning-server.ts';

const postgres = planningServer();
const answers = new Map();
const measured = new Map();

async function load(workload, servers = {}, postgresql = { autovacuum: 'off' }, more = {}) {
  const text = JSON.stringify({
    duration: '4s',
    warmup: '2s',
    postgresql: { shared_buffers: '64MB', ...postgresql },
    servers: { main: {}, ...servers },
    workload,
    ...more,
  });
  const requests = [];
  loadScenario(text, { plans: (request) => void requests.push(request) });
  for (const request of requests.filter((each) => !answers.has(requestText(each)))) {
    const asked = await ask(postgres(), request);
    const stored = asked.ok && answerSchema.parse(JSON.parse(JSON.stringify(asked.answer)));
    answers.set(requestText(request), stored ? { ok: true, answer: stored } : asked);
  }
  const loaded = loadScenario(text, { plans: (request) => answers.get(requestText(request)) });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  return loaded;
}

/** The median latency and the mean buffers of the transaction `query` in the last two seconds. */
function measure(...scenario) {
  const key = JSON.stringify(scenario);
  return measured.getOrInsertComputed(key, () => run(scenario));
}

async function run(scenario) {
  const { metrics } = simulate((await load(...scenario)).runs[0]);
  const of = (name) => metrics[`transactions.query.${name}`];
  return {
    latency: metrics['clients.app.latency.p50'],
    buffers: of('buffers_hit.mean') + of('buffers_read.mean'),
  };
}

function expectAlike(found, wanted) {
  expect(Math.abs(found.buffers / wanted.buffers - 1)).toBeLessThan(0.05);
  expect(Math.abs(found.latency / wanted.latency - 1)).toBeLessThan(0.1);
}

const app = { count: 2, rate: '30/s', run: 'query', connect: 'main' };
const once = (name, starts = '0.2s') => ({
  count: 1,
  think: '1h',
  starts,
  run: name,
  connect: 'main',
});

describe('indexes', () => {
  const TABLES = `CREATE TABLE owners (id int PRIMARY KEY);
    CREATE TABLE items (id int PRIMARY KEY, owner int REFERENCES owners, shelf int);`;
  const INDEX = 'CREATE INDEX by_owner ON items (owner);';
  const SELECT = '\\set o random(1, 10000)\nSELECT shelf FROM items WHERE owner = :o;';
  const workload = (schema, migrate, client = {}, query = SELECT) => ({
    schema: TABLES + schema,
    statistics: { owners: { rows: 10_000 }, items: { rows: 40_000 } },
    transactions: { query, migrate },
    clients: { app: { ...app, ...client }, release: once('migrate') },
  });
  const NOTHING = 'SELECT 1;';

  test.each([
    ['', 'CREATE INDEX CONCURRENTLY ON items (owner);', INDEX],
    ['', `CREATE INDEX ON items (shelf); ${INDEX}`, INDEX],
    ['', `BEGIN; ${INDEX} ROLLBACK;`, ''],
    ['', `${INDEX} DROP INDEX by_owner;`, ''],
    [INDEX, 'DROP INDEX by_owner;', ''],
    [INDEX, 'ALTER INDEX by_owner RENAME TO old; DROP INDEX CONCURRENTLY old;', ''],
    [INDEX, `DROP INDEX by_owner; ${INDEX}`, INDEX],
  ])('from "%s", "%s" ends like a start with "%s"', async (before, migrate, after) => {
    expectAlike(await measure(workload(before, migrate)), await measure(workload(after, NOTHING)));
  });

  const WIDE = 'ALTER TABLE items ADD note int; CREATE INDEX ON items (owner, note);';
  const BARE = 'ALTER TABLE items ADD note int;';

  test.each([
    [WIDE, 'ALTER TABLE items DROP COLUMN note;', BARE],
    [WIDE, 'ALTER TABLE items RENAME note TO old; ALTER TABLE items DROP old;', BARE],
    [WIDE, 'BEGIN; ALTER TABLE items DROP COLUMN note; ROLLBACK;', WIDE],
    [
      `${WIDE} CREATE VIEW notes AS SELECT note FROM items;`,
      'DROP VIEW notes; ALTER TABLE items DROP COLUMN note;',
      BARE,
    ],
  ])('the indexes of a dropped column go with it: %s %s', async (before, migrate, after) => {
    expectAlike(await measure(workload(before, migrate)), await measure(workload(after, NOTHING)));
  });

  test('a column takes with it the index that another script has built', async () => {
    const own = workload(BARE, 'CREATE INDEX ON items (owner, note);');
    const transactions = { ...own.transactions, drop: 'ALTER TABLE items DROP COLUMN note;' };
    const clients = { ...own.clients, later: once('drop', '1s') };
    expectAlike(
      await measure({ ...own, transactions, clients }),
      await measure(workload(BARE, NOTHING)),
    );
  });

  test.each([
    [SELECT, 'simple'],
    [SELECT, 'prepared'],
    ['\\set o random(1, 10000)\nUPDATE items SET shelf = 1 WHERE owner = :o;', 'simple'],
  ])('the tasks of a sharded statement change their plans: %s, %s', async (query, protocol) => {
    const citus = { coordinator: 'main', workers: ['w1', 'w2'], shard_count: 4 };
    const distribute = { owners: 'reference', items: 'id' };
    const run = async (schema, migrate) => {
      const own = { ...workload(schema, migrate, { protocol }, query), distribute };
      const settings = { autovacuum: 'off', max_prepared_transactions: 20 };
      return await measure(own, { w1: {}, w2: {} }, settings, { citus });
    };
    const [scan, search] = [await run('', NOTHING), await run(INDEX, NOTHING)];
    expect(scan.buffers).toBeGreaterThan(3 * search.buffers);
    expectAlike(await run('', INDEX), search);
    expectAlike(await run(INDEX, 'DROP INDEX by_owner;'), scan);
  });

  test('plans change on the shards of an application', async () => {
    const shards = { key: 'id', servers: ['main', 'other'], by: 'hash' };
    const run = (schema, migrate) => {
      const own = workload(schema, migrate, { connect: undefined });
      own.clients.release.connect = undefined;
      const distribute = { owners: 'reference', items: 'id' };
      return measure({ ...own, distribute }, { other: {} }, undefined, { shards });
    };
    const [scan, search] = [await run('', NOTHING), await run(INDEX, NOTHING)];
    expect(scan.buffers).toBeGreaterThan(3 * search.buffers);
    expectAlike(await run('', INDEX), search);
    expectAlike(await run(INDEX, 'DROP INDEX by_owner;'), scan);
  });

  test('writes stop maintaining the index of a dropped column', async () => {
    const insert = 'INSERT INTO items (shelf) VALUES (1);';
    const buffers = async (schema, migrate) =>
      (await measure(workload(schema, migrate, {}, insert))).buffers;
    const bare = await buffers(BARE, NOTHING);
    expect(await buffers(WIDE, 'ALTER TABLE items DROP COLUMN note;')).toBeCloseTo(bare, 0);
    expect(await buffers(WIDE, NOTHING)).toBeGreaterThan(bare + 1);
  });

  const ROUTINES = `CREATE SCHEMA shop;
    CREATE VIEW shop.stock AS SELECT * FROM items;
    CREATE FUNCTION shelves(o int) RETURNS bigint LANGUAGE plpgsql SET search_path = shop AS $$
      BEGIN RETURN (SELECT sum(shelf) FROM stock WHERE owner = o); END $$;
    CREATE FUNCTION move_items() RETURNS trigger LANGUAGE plpgsql AS $$
      BEGIN UPDATE items SET shelf = 1 WHERE owner = NEW.id; RETURN NEW; END $$;
    CREATE TABLE visits (id int PRIMARY KEY, n int);
    CREATE TRIGGER moves AFTER UPDATE ON visits FOR EACH ROW EXECUTE FUNCTION move_items();`;

  test.each(['SELECT shelves(:o);', 'UPDATE visits SET n = 1 WHERE id = :o;'])(
    'the statements of routines change their plans: %s',
    async (call) => {
      const run = (schema, migrate) => {
        const own = workload(ROUTINES + schema, migrate, {}, `\\set o random(1, 10000)\n${call}`);
        return measure({ ...own, statistics: { ...own.statistics, visits: { rows: 10_000 } } });
      };
      const [scan, search] = [await run('', NOTHING), await run(INDEX, NOTHING)];
      expect(scan.buffers).toBeGreaterThan(3 * search.buffers);
      expectAlike(await run('', INDEX), search);
      expectAlike(await run(INDEX, 'DROP INDEX by_owner;'), scan);
    },
  );

  test.each([
    ['CREATE INDEX by_sum ON items ((owner + shelf));', true],
    ['CREATE UNIQUE INDEX by_sum ON items ((owner + shelf));', false],
    ['CREATE INDEX by_sum ON items ((owner - shelf));', false],
  ])('guessed rows are reported after %s: %s', async (migrate, isGuessed) => {
    const query = 'SELECT id FROM items WHERE owner + shelf = 7;';
    const { warnings } = await load(workload('', migrate, {}, query));
    const text = warnings.map(formatProblem).join('\n');
    expect(/new index by_sum, whose expression has no statistics/.test(text)).toBe(isGuessed);
  });

  test('the index makes a difference', async () => {
    const scan = await measure(workload('', NOTHING));
    expect(scan.buffers).toBeGreaterThan(10 * (await measure(workload(INDEX, NOTHING))).buffers);
  });

  test('prepared statements change their plan', async () => {
    const client = { protocol: 'prepared' };
    expectAlike(
      await measure(workload(INDEX, 'DROP INDEX by_owner;', client)),
      await measure(workload('', NOTHING, client)),
    );
  });

  test("a foreign key's search follows the indexes of the referencing table", async () => {
    const query = '\\set o random(1, 10000)\nDELETE FROM owners WHERE id = :o;';
    const cascade = `ALTER TABLE items DROP CONSTRAINT items_owner_fkey,
      ADD FOREIGN KEY (owner) REFERENCES owners ON DELETE CASCADE;`;
    expectAlike(
      await measure(workload(cascade + INDEX, 'DROP INDEX by_owner;', {}, query)),
      await measure(workload(cascade, NOTHING, {}, query)),
    );
  });

  test.each([
    ['0s', INDEX],
    ['1min', ''],
  ])('a standby that replays after %s ends like a start with "%s"', async (delay, after) => {
    const standby = { standby_of: 'main', postgresql: { recovery_min_apply_delay: delay } };
    const client = { connect: 'standby' };
    expectAlike(
      await measure(workload('', INDEX, client), {
        standby,
      }),
      await measure(workload(after, NOTHING, client), { standby }),
    );
  });

  test('an index on a partitioned table', async () => {
    const partitioned = (schema, migrate) => ({
      ...workload('', migrate),
      schema: `CREATE TABLE owners (id int);
        CREATE TABLE items (id int, owner int, shelf int) PARTITION BY HASH (id);
        CREATE TABLE items_0 PARTITION OF items FOR VALUES WITH (MODULUS 2, REMAINDER 0);
        CREATE TABLE items_1 PARTITION OF items FOR VALUES WITH (MODULUS 2, REMAINDER 1);
        ${schema}`,
      statistics: { items: { rows: 40_000, columns: { owner: { distinct: 10_000 } } } },
    });
    expectAlike(await measure(partitioned('', INDEX)), await measure(partitioned(INDEX, NOTHING)));
    expectAlike(
      await measure(partitioned(INDEX, 'DROP INDEX by_owner;')),
      await measure(partitioned('', NOTHING)),
    );
  });
});

describe('statistics', () => {
  const SCHEMA = `CREATE TABLE tickets (id int PRIMARY KEY, owner int, flag int);
    CREATE INDEX by_owner ON tickets (owner);
    CREATE INDEX by_flag ON tickets (flag);
    CREATE TABLE owners (id int PRIMARY KEY, region int);`;
  const FILTER = 'SELECT id FROM tickets WHERE owner = 77 AND flag IS NOT NULL';
  const JOIN = `SELECT count(o.region) FROM tickets t JOIN owners o ON o.id = t.owner
    WHERE t.flag IS NOT NULL`;
  const ALL_NULL = { columns: { flag: { null_fraction: 1 } } };
  const workload = (query, clients, finds = [ALL_NULL]) => ({
    schema: SCHEMA,
    statistics: {
      owners: { rows: 20_000 },
      tickets: {
        rows: 100_000,
        columns: { owner: { distinct: 20_000 }, flag: { distinct: 1000, null_fraction: 0.99 } },
        analyze_finds: finds,
      },
    },
    transactions: {
      query: `${query};`,
      analyze: 'ANALYZE tickets;',
      vacuum: 'VACUUM ANALYZE tickets;',
      write: 'INSERT INTO tickets (owner) VALUES (1), (2), (3);',
    },
    clients: { app, ...clients },
  });
  const flipped = (query) => measure(workload(query, { first: once('analyze') }));

  test('a later ANALYZE finds the truth again', async () => {
    const clients = { first: once('analyze'), second: once('vacuum', '1s') };
    const usual = await measure(workload(FILTER, {}));
    expectAlike(await measure(workload(FILTER, clients)), usual);
    expect((await flipped(FILTER)).buffers).toBeGreaterThan(20 * usual.buffers);
  });

  test('the plan of a statement in a function flips too', async () => {
    const own = workload('SELECT flagged()', { first: once('analyze') });
    const schema = `${SCHEMA} CREATE FUNCTION flagged() RETURNS void LANGUAGE plpgsql AS $$
      BEGIN ${FILTER.replace('SELECT', 'PERFORM')}; END $$;`;
    const { buffers } = await measure({ ...own, schema });
    expect(Math.abs(buffers / (await flipped(FILTER)).buffers - 1)).toBeLessThan(0.05);
  });

  test('autovacuum flips the plan too', async () => {
    const eager = {
      autovacuum_naptime: '1s',
      autovacuum_analyze_threshold: 1,
      autovacuum_analyze_scale_factor: 0,
      autovacuum_vacuum_cost_delay: 0,
    };
    const found = await measure(workload(FILTER, { writer: once('write', '0s') }), {}, eager);
    expectAlike(found, await flipped(FILTER));
  });

  test('a belief about an unknown column is reported where it is written', async () => {
    await expect(load(workload(FILTER, {}, [{ columns: { flagg: {} } }]))).rejects.toThrow(
      /analyze_finds.*flagg.*is not a column of tickets/,
    );
  });

  describe('beside a real server', () => {
    let real: RealPostgres;
    beforeAll(async () => {
      real = await RealPostgres.start({ autovacuum: 'off', fsync: 'off' });
      // Flags in scattered rows, and the statistics of a sample that has missed them all.
      real.sql(
        'postgres',
        `${SCHEMA} SELECT setseed(0.5);
        INSERT INTO owners SELECT n, n FROM generate_series(1, 20000) n;
        INSERT INTO tickets SELECT n, 1 + floor(random() * 20000),
          CASE WHEN random() < 0.01 THEN 1 + floor(random() * 1000) END
          FROM generate_series(1, 100000) n;
        REINDEX TABLE tickets; VACUUM ANALYZE;
        UPDATE pg_statistic SET stanullfrac = 1, stakind1 = 0, stakind2 = 0, stakind3 = 0
          WHERE starelid = 'tickets'::regclass AND staattnum = 3;`,
      );
    });
    afterAll(() => real?.stop());

    test.each([
      'flag IS NOT NULL AND owner + 0 = 77',
      'flag IS NOT NULL AND owner + 0 = 77 ORDER BY flag',
    ])('an index scan reads the entries that its filter rejects: %s', async (where) => {
      const query = `SELECT id FROM tickets WHERE ${where}`;
      const explain = `SET enable_bitmapscan = off;
        EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ${query};`;
      const [{ Plan: plan }] = JSON.parse(real.sql('postgres', explain).replace(/^SET/, ''));
      expect(plan['Node Type']).toBe('Index Scan');
      const buffers = plan['Shared Hit Blocks'] + plan['Shared Read Blocks'];
      const found = await measure(
        workload(query, {}, []),
        {},
        { autovacuum: 'off', enable_bitmapscan: 'off' },
      );
      expect(Math.abs(found.buffers / buffers - 1)).toBeLessThan(0.05);
    });

    test.each([FILTER, JOIN])('the bad plan reads as many buffers: %s', async (query) => {
      const explain = `EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ${query};`;
      const [{ Plan: plan }] = JSON.parse(real.sql('postgres', explain));
      const buffers = plan['Shared Hit Blocks'] + plan['Shared Read Blocks'];
      const found = await flipped(query);
      expect(Math.abs(found.buffers / buffers - 1)).toBeLessThan(0.15);

      const { plans } = (await load(workload(query, {}))).scenario.workload;
      const nodes = nodesOf(plans.replans.statements[0].plans['1'].generic);
      const kinds = (all) => all.map((node) => [node['Node Type'], node['Index Name']]);
      expect(kinds(nodes)).toEqual(kinds(nodesOf(plan)));
    });
  });
});
