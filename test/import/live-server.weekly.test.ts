/** The main job on real input: drive a real server, import it, run the scenario and compare. */
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { readResultSet } from '../../src/import/result-set.ts';
import { fixture, importTexts, Workspace } from './harness.ts';

const TIMEOUT = 600_000;
/** The stated accuracy of an imported scenario against the server's own counters. */
const TOLERANCE = 0.25;
const MONITOR = 'monitor:secret-word';

const work = new Workspace();
let server: RealPostgres;

beforeAll(async () => {
  server = await RealPostgres.start({
    shared_preload_libraries: 'pg_stat_statements',
    'pg_stat_statements.track': 'all',
    shared_buffers: '256MB',
    // Its WAL and commits would blur a measurement of a few seconds.
    autovacuum: 'off',
    primary_conninfo: 'host=127.0.0.1 password=secret-conninfo',
  });
  server.sql(
    'postgres',
    `CREATE ROLE monitor LOGIN PASSWORD 'secret-word' IN ROLE pg_monitor;
     CREATE ROLE guest LOGIN PASSWORD 'secret-word';`,
  );
}, TIMEOUT);

afterAll(() => server?.stop());

interface Application {
  readonly database: string;
  readonly schema: string;
  readonly protocol: string;
  /** Whether the measured period starts with a checkpoint, and so with full-page images. */
  readonly checkpoint: boolean;
  /** pgbench scripts with their weights. */
  readonly scripts: readonly (readonly [weight: number, script: string])[];
}

const LIBRARY: Application = {
  database: 'library',
  schema: 'public',
  protocol: 'extended',
  checkpoint: true,
  scripts: [
    [
      3,
      `\\set member random(1, 20000)
       \\set book random(1, 30000)
       BEGIN;
       SELECT name FROM members WHERE id = :member;
       UPDATE books SET copies = copies - 1 WHERE id = :book;
       INSERT INTO loans (member_id, book_id) VALUES (:member, :book);
       UPDATE members SET loans_taken = loans_taken + 1 WHERE id = :member;
       COMMIT;`,
    ],
    [2, '\\set member random(1, 20000)\nSELECT title FROM member_loans WHERE member_id = :member;'],
    [5, '\\set book random(1, 30000)\nSELECT title, summary FROM books WHERE id = :book;'],
  ],
};

const HELPDESK: Application = {
  database: 'helpdesk',
  schema: 'desk',
  protocol: 'simple',
  checkpoint: false,
  scripts: [
    [
      3,
      `\\set ticket random(1, 60000)
       BEGIN;
       SELECT subject FROM tickets WHERE id = :ticket FOR UPDATE;
       INSERT INTO messages (ticket_id, body) VALUES (:ticket, repeat('private ', 25));
       INSERT INTO messages (ticket_id, body) VALUES (:ticket, repeat('private ', 25));
       UPDATE tickets SET updated_at = now() WHERE id = :ticket;
       COMMIT;`,
    ],
    [2, '\\set agent random(1, 5000)\nUPDATE agents SET last_seen = now() WHERE id = :agent;'],
    [
      4,
      `\\set agent random(1, 5000)
       SELECT id, subject FROM tickets WHERE agent_id = :agent ORDER BY id DESC LIMIT 5;`,
    ],
    [6, '\\set ticket random(1, 60000)\nSELECT body FROM messages WHERE ticket_id = :ticket;'],
  ],
};

/** Loads an application and drives it. Returns the server's own counters for that period. */
function drive({ database, schema, protocol, checkpoint, scripts }: Application) {
  server.sql('postgres', `CREATE DATABASE ${database}`);
  server.sql(
    database,
    `${fixture(`${database}.sql`)}
     CREATE EXTENSION pg_stat_statements;
     ALTER DATABASE ${database} SET search_path = ${schema}, public;
     GRANT USAGE ON SCHEMA ${schema} TO monitor;
     GRANT SELECT ON ALL TABLES IN SCHEMA ${schema} TO monitor;
     VACUUM ANALYZE; ${checkpoint ? 'CHECKPOINT;' : ''}
     SELECT pg_stat_statements_reset();`,
  );
  const position = () =>
    Number(server.sql('postgres', "SELECT pg_current_wal_insert_lsn() - '0/0'"));
  const nextXid = () =>
    Number(server.sql('postgres', 'SELECT txid_snapshot_xmax(txid_current_snapshot())'));
  const [walBefore, xidBefore] = [position(), nextXid()];
  const files = scripts.flatMap(([weight, script], index) => {
    return ['-f', `${server.file(`${database}-${index}.sql`, `${script}\n`)}@${weight}`];
  });
  const load = ['-n', '-c4', '-t1500', '-R1000', '--random-seed=1', '-M', protocol];
  server.run('pgbench', [...load, ...files, server.url(database)]);
  const walPerCommit = (position() - walBefore) / (nextXid() - xidBefore);
  const [buffers, calls] = server
    .sql(
      database,
      `SELECT sum(shared_blks_hit + shared_blks_read), sum(calls) FROM pg_stat_statements s
       WHERE calls > 100 AND query !~ '^(BEGIN|COMMIT)'
         AND coalesce((to_jsonb(s) ->> 'toplevel')::boolean, true)`,
    )
    .split('|')
    .map(Number);
  server.sql(database, 'ANALYZE'); // as autovacuum would have
  return { walPerCommit, buffersPerCall: buffers! / calls! };
}

/** The same figures from a run of the imported scenario. */
async function simulated(file: string) {
  const metrics = await work.metrics(file);
  const scripts = Object.entries<string>(parse(work.read(file)).workload.transactions);
  let buffers = 0;
  let calls = 0;
  for (const [name, script] of scripts) {
    const of = (metric: string) => metrics[`transactions.${name}.${metric}`]!;
    const count = of('latency.count');
    buffers += count * (of('buffers_hit.mean') + of('buffers_read.mean'));
    calls += count * script.match(/^(?:SELECT|INSERT|UPDATE)/gm)!.length;
  }
  const walPerCommit = metrics['servers.pg1.wal.bytes']! / metrics['commits.acknowledged']!;
  return { walPerCommit, buffersPerCall: buffers / calls };
}

describe.each([LIBRARY, HELPDESK])('the application $database', (application) => {
  const { database, scripts } = application;
  const file = `${database}.yaml`;
  let real: ReturnType<typeof drive>;
  let report: string;

  beforeAll(async () => {
    real = drive(application);
    const result = await work.pgherd(
      'import',
      server.url(database, MONITOR),
      '--verbose',
      '-o',
      work.path(file),
    );
    expect(result.status).toBe(0);
    report = result.stdout;
  }, TIMEOUT);

  test('is imported whole by a role that is no superuser', () => {
    expect(report).not.toContain('Warnings');
    const { totals, statements } = parse(work.read(file)).measured;
    const buffers = Object.values(statements).reduce(
      (sum, each) => sum + Number.parseFloat(each.calls) * (each.buffers_hit + each.buffers_read),
      0,
    );
    expect(report).not.toContain('cannot simulate');
    expect(buffers).toBeLessThanOrEqual(1.001 * totals.buffers);
    expect(Object.keys(statements)).toHaveLength(
      scripts.flatMap(([, script]) => [...new Set(script.match(/(?:SELECT|INSERT|UPDATE) .*/g))])
        .length,
    );
    const { run } = parse(work.read(file)).workload.clients.app;
    const total = scripts.reduce((sum, [weight]) => sum + weight, 0);
    const shares = scripts.map(([weight]) => (100 * weight) / total).sort((a, b) => b - a);
    expect(
      Object.values<number>(run)
        .sort((a, b) => b - a)
        .map((share, at) => Math.abs(share - shares[at]!) < 3),
    ).toEqual(shares.map(() => true));
  });

  test('gives no password and no column value to the output', () => {
    expect(report + work.read(file) + work.read(`${database}.schema.sql`)).not.toMatch(
      /secret|private/i,
    );
  });

  test("has a schema file that rebuilds what the server's pg_dump shows", () => {
    server.sql('postgres', `CREATE DATABASE ${database}_copy`);
    server.sql(`${database}_copy`, work.read(`${database}.schema.sql`));
    const dump = (name: string) =>
      server
        .run('pg_dump', ['--schema-only', '--no-privileges', server.url(name)])
        .split(/^--\n-- Name/m)
        .slice(1)
        .map((entry) => entry.replace(/^(?:--|SET default_|\\unrestrict).*/gm, '').trim())
        .filter((entry) => !/pg_stat_statements/.test(entry))
        .sort();
    expect(dump(`${database}_copy`)).toEqual(dump(database));
  });

  test('writes WAL and uses buffers as the server did', { timeout: TIMEOUT }, async () => {
    const model = await simulated(file);
    console.log(database, { real, model });
    expect(Math.abs(model.walPerCommit / real.walPerCommit - 1)).toBeLessThan(TOLERANCE);
    expect(Math.abs(model.buffersPerCall / real.buffersPerCall - 1)).toBeLessThan(TOLERANCE);
  });
});

describe('the imported library', { timeout: TIMEOUT }, () => {
  test('pays a round trip for each commit with a synchronous standby as a variant', async () => {
    const [scenario, hint] = work.read('library.yaml').split(/^# To see what a synchronous.*\n/m);
    const path = work.write('variant.yaml', scenario + hint!.replace(/^# /gm, ''));
    const { stdout } = await work.pgherd('run', path, '--set', 'duration=5s', '--json', '-');
    const [base, synchronous] = JSON.parse(stdout).runs;
    const added = (metric: string) => synchronous.metrics[metric] - base.metrics[metric];
    expect(synchronous.variant).toBe('synchronous');
    // Zones of one region are 1 ms apart, and the standby has to flush as well.
    expect(added('latency.write.p50')).toBeGreaterThan(0.001);
    expect(added('latency.write.p50')).toBeLessThan(0.003);
    expect(Math.abs(added('latency.read.p50'))).toBeLessThan(0.0001);
  });

  test('comes from a dump and exported counters too', async () => {
    const exported = (query: string) => server.sql('library', query, ['--csv']);
    const { status, stdout } = await work.pgherd(
      'import',
      work.write('dump.sql', server.run('pg_dump', ['--create', server.url('library')])),
      work.write('top.csv', exported(`SELECT * FROM pg_stat_statements`)),
      work.write('settings.csv', exported('SELECT * FROM pg_settings')),
      '--no-fit',
    );
    expect(status).toBe(0);
    expect(stdout).not.toMatch(/secret|private/i);
    const { workload, postgresql } = parse(stdout);
    expect(workload.statistics.books.rows).toBe(30_000);
    expect(postgresql.shared_buffers).toBe('256MB');
  });
});

describe('a server that shows only a part', { timeout: TIMEOUT }, () => {
  test('without privileges gives the schema and names the grants', async () => {
    const url = server.url('helpdesk', 'guest:secret-word');
    const { status, stdout, stderr } = await work.pgherd('import', url);
    expect(status).toBe(0);
    expect(stderr).toContain('GRANT pg_monitor');
    expect(stderr).toContain('pg_stats hides desk.agents');
    expect(parse(stdout).workload.statistics['desk.agents'].rows).toBe(5000);
  });

  test('without pg_stat_statements gives its standby, and placeholders', async () => {
    const standby = await server.startStandby('east');
    try {
      const { stdout, stderr } = await work.pgherd('import', server.url('library_copy', MONITOR));
      expect(stderr).toContain('CREATE EXTENSION pg_stat_statements');
      expect(stderr).toContain('placeholders');
      expect(parse(stdout).servers.east).toMatchObject({ standby_of: 'pg1' });
    } finally {
      standby.stop();
    }
  });

  test("with a standby's URL too gives that standby its reads", async () => {
    const standby = await server.startStandby('west');
    try {
      const read = 'SELECT count(*) FROM members WHERE id = 7;';
      standby.sql('library', `SELECT pg_stat_statements_reset(); ${read.repeat(120)}`);
      const urls = [standby, server].map((each) => each.url('library', MONITOR));
      const { stdout } = await work.pgherd('import', ...urls, '--no-fit');
      const { workload, measured } = parse(stdout);
      expect(workload.clients.west_readers).toMatchObject({ connect: 'west' });
      expect(measured.statements.west_select_members).toMatchObject({ server: 'west', rows: 1 });
      const twice = await work.pgherd(
        'import',
        urls[1]!,
        server.url('library', 'guest:secret-word'),
      );
      expect([twice.status, twice.stderr]).toEqual([
        2,
        expect.stringContaining('a second primary'),
      ]);
    } finally {
      standby.stop();
    }
  });

  test('with --sample counts only what runs meanwhile', async () => {
    const { stderr } = await work.pgherd(
      'import',
      server.url('helpdesk', MONITOR),
      '--sample',
      '1s',
    );
    expect(stderr).toContain('pg_stat_statements has no statements of this database');
  });

  test('with a wrong password is refused without showing it', async () => {
    const { status, stderr } = await work.pgherd(
      'import',
      server.url('library', 'guest:secret-typo'),
    );
    expect([status, stderr]).toEqual([
      2,
      expect.stringContaining('password authentication failed'),
    ]);
    expect(stderr).not.toContain('secret');
  });
});

describe('statistics as the server keeps them', { timeout: TIMEOUT }, () => {
  const RESET = 'SELECT pg_stat_statements_reset();';
  const READS = 'SELECT note FROM depots WHERE id = 1;'.repeat(200);
  const version = () => Number(server.sql('postgres', 'SHOW server_version_num')) / 10_000;

  async function imported(login = MONITOR, more = { periodSeconds: 10 }) {
    const { scenario, schema, notes } = await importTexts(
      {},
      { urls: [server.url('freight', login)], ...more },
    );
    const of = (kind) => notes.flatMap((each) => (each.kind === kind ? each.text : [])).join('\n');
    return { ...parse(scenario), schema, warnings: of('warning'), ignored: of('ignored') };
  }

  beforeAll(() => {
    server.sql('postgres', 'CREATE DATABASE freight');
    server.sql(
      'freight',
      `CREATE EXTENSION pg_stat_statements;
       CREATE TABLE depots (id int PRIMARY KEY, note text DEFAULT 'none');
       CREATE TABLE trucks (id serial PRIMARY KEY, load int DEFAULT 0 CHECK (load >= 0));
       CREATE INDEX ON trucks (abs(load));
       CREATE TABLE trips (id int PRIMARY KEY, truck int REFERENCES trucks,
         depot int REFERENCES depots);
       CREATE VIEW heavy AS SELECT id FROM trucks WHERE load > 9;
       CREATE STATISTICS trips_together ON truck, depot FROM trips;
       CREATE ROLE driver;
       GRANT SELECT ON ALL TABLES IN SCHEMA public TO monitor, driver;
       BEGIN; INSERT INTO depots SELECT generate_series(1, 4000); COMMIT; ANALYZE depots;`,
    );
  });

  test('rows are counted once, also when they arrive after ANALYZE', async () => {
    const rows = async () => (await imported()).workload.statistics.depots.rows;
    expect(await rows()).toBe(4000);
    server.sql('freight', 'INSERT INTO depots SELECT generate_series(4001, 12000)');
    await expect.poll(async () => Math.abs((await rows()) / 12_000 - 1)).toBeLessThan(0.05);
  });

  test("the settings are the application's, not those of the import's session", async () => {
    server.sql(
      'freight',
      `ALTER DATABASE freight SET lock_timeout = '7s';
       ALTER ROLE driver SET synchronous_commit = off;
       ALTER ROLE driver SET statement_timeout = '3s';
       ALTER ROLE driver IN DATABASE freight SET statement_timeout = '4s';
       ALTER ROLE monitor IN DATABASE freight SET work_mem = '1MB';
       ${RESET} SET ROLE driver; ${READS}`,
    );
    const { postgresql, warnings, ignored } = await imported();
    expect(postgresql).toMatchObject({
      lock_timeout: '7s',
      statement_timeout: '4s',
      synchronous_commit: 'off',
    });
    expect(postgresql.work_mem).toBeUndefined();
    expect(warnings).toContain('overrides work_mem');
    expect(ignored).toContain('trips_together');
  });

  test('a locked table costs only itself and what needs it', async () => {
    const locker = new pg.Client(server.url('freight'));
    await locker.connect();
    try {
      await locker.query('BEGIN; LOCK trucks');
      const { schema, workload, warnings } = await imported();
      expect(warnings).toContain('locks public.trucks');
      expect(warnings).not.toContain('could not be read');
      expect(schema).not.toMatch(/public\.trucks\b|heavy/);
      expect(schema).toMatch(/trips_pkey[\s\S]*trips_depot_fkey/);
      expect(workload.statistics.depots.rows).toBeGreaterThan(4000);
      server.sql('postgres', 'CREATE DATABASE freight_copy');
      server.sql('freight_copy', schema);
    } finally {
      await locker.end();
    }
  });

  test('a receiver that replays nothing is no standby', async () => {
    const receiver = new pg.Client({
      connectionString: server.url('freight'),
      application_name: 'vault',
      replication: 'true',
    });
    await receiver.connect();
    try {
      const position = server.sql('postgres', 'SELECT pg_current_wal_flush_lsn()');
      receiver.on('error', () => {});
      receiver.query(`START_REPLICATION ${position}`).catch(() => {});
      const state = "SELECT state FROM pg_stat_replication WHERE application_name = 'vault'";
      await expect.poll(() => server.sql('postgres', state)).toBe('streaming');
      const { servers, warnings } = await imported();
      expect(Object.keys(servers)).toEqual(['pg1']);
      expect(warnings).toContain('vault');
    } finally {
      await receiver.end();
    }
  });

  test('what hides statistics is named with its remedy', async () => {
    server.sql(
      'freight',
      `ALTER TABLE depots ENABLE ROW LEVEL SECURITY;
       CREATE SCHEMA closed; ALTER EXTENSION pg_stat_statements SET SCHEMA closed;`,
    );
    const { warnings } = await imported();
    server.sql('freight', 'ALTER EXTENSION pg_stat_statements SET SCHEMA public');
    expect(warnings).toMatch(/USAGE ON SCHEMA closed[\s\S]*depots.*BYPASSRLS/);
  });

  test('a reset of one database gives the period, or a warning before version 17', async () => {
    const own = "(SELECT oid FROM pg_database WHERE datname = 'freight')";
    const start = Date.now();
    server.sql('freight', `SELECT pg_stat_statements_reset(0, ${own}, 0); ${READS}`);
    const { measured, warnings } = await imported(MONITOR, {});
    if (version() >= 17) expect(measured.period_seconds).toBeLessThan((Date.now() - start) / 1000);
    else if (version() >= 14) expect(warnings).toContain('called with arguments');
    else expect(measured.period_seconds).toBeUndefined();
  });

  test('evictions are reported', async () => {
    expect((await imported()).warnings).not.toContain('evicted');
    const columns = (n) => [...n.toString(2)].map((bit) => (bit === '1' ? '1' : '1.5'));
    const distinct = Array.from({ length: 5100 }, (_, n) => `SELECT ${columns(n)};`);
    server.sql('postgres', distinct.join(''));
    expect((await imported()).warnings).toContain('evicted');
  });

  test.each([
    [''],
    ['border=2'],
    ['linestyle=unicode'],
    ['linestyle=unicode', 'border=2'],
    ['format=wrapped', 'columns=40'],
    ['expanded=on'],
    ['expanded=on', 'border=2', 'linestyle=unicode'],
    ['expanded=on', 'format=wrapped', 'columns=40'],
  ])("psql's table is read like its CSV, format %#", (...options) => {
    const query = `SET client_encoding = UTF8; SELECT * FROM (VALUES
      (E'SELECT a ||\\n  b +\\n\\n  "名前"', 5, NULL), ('SELECT 1 | 2 +', 60, E'x\\ny'),
      ('SELECT ' || repeat('long_name,', 9) || ' z', 700, '')) v (query, calls, more)`;
    const read = (flags) => {
      const text = server.run('psql', ['-Xq', ...flags, server.url('postgres')], query);
      return readResultSet({ name: 'top', text }, ['query', 'calls']).rows.map((row) => row.values);
    };
    expect(read(options.flatMap((each) => (each ? ['-P', each] : [])))).toEqual(read(['--csv']));
  });
});
