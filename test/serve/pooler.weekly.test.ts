/** `serve` behind the installed PgBouncer. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, test } from 'vitest';
import { PGBOUNCER } from '../../scripts/shared/real-pgbouncer.ts';
import { serve } from '../../src/serve/index.ts';
import { findPgbouncer } from '../../src/serve/pooler/installation.ts';
import { query, until } from './clients.ts';
import { program, start, tested } from './command.ts';
import { drillShop } from './drilled.ts';

const adminOf = (url) => url.replace('/app?', '/pgbouncer?');

/** One server behind a pooler with these settings. */
const pooled = (settings) => ({
  servers: { pg1: {} },
  pgbouncer: { main: { server: 'pg1', ...settings } },
  workload: { clients: { app: { connect: 'pgbouncer.main' } } },
});

describe.skipIf(!PGBOUNCER).concurrent('behind PgBouncer', { timeout: 400_000 }, () => {
  test("SHOW CONFIG has the scenario's settings", async ({ expect, onTestFinished }) => {
    const conf = '[pgbouncer]\nserver_lifetime = 90\nserver_check_query = select 2';
    const given = { pool_mode: 'transaction', min_pool_size: 2, server_login_retry: '1500ms' };
    const cluster = await serve(pooled({ conf, ...given }));
    onTestFinished(() => cluster.stop());
    const cells = await query(adminOf(cluster.url), 'SHOW CONFIG');
    const shown = (key) => cells[cells.indexOf(key) + 1];
    const keys = [...Object.keys(given), 'server_lifetime', 'query_wait_timeout', 'listen_addr'];
    expect(keys.map(shown)).toEqual(['transaction', '2', '1.5', '90', '120', '127.0.0.1']);

    await expect(query(cluster.url.replace(/:\w+@/, ':wrong@'), '')).rejects.toThrow('auth');
    await query(cluster.url, "CREATE USER shop PASSWORD 'secret'");
    const asShop = cluster.url.replace(/postgres:\w+@/, 'shop:secret@');
    expect(await query(asShop, 'SELECT current_user')).toEqual(['shop']);

    const notes = (await cluster.stop()).notes.join();
    const key = 'max_prepared_statements';
    expect(notes.includes(key)).toBe(!cells.includes(key));
    expect([shown('server_check_query'), notes.includes('check_query')]).toEqual([
      'select 2',
      false,
    ]);
  });

  test("an older version's prepared statements fail no test", async (context) => {
    if (findPgbouncer().release >= 21) context.skip();
    const pgbench = ['sh', '-c', 'echo "SELECT 1" | pgbench -n -M prepared -c 2 -t 50 -f -'];
    const set = ['pgbouncer.writes.default_pool_size=1'];
    const { status, checks } = await tested('single+pooler', set, pgbench);
    // Whether pgbench exits with an error depends on its version.
    context
      .expect([status, checks[0].reason])
      .toEqual([3, context.expect.stringContaining('max_prepared_statements')]);
  });

  test('the set-up bypasses it, and SIGKILL leaves nothing behind', async (context) => {
    const { expect, onTestFinished } = context;
    const setup = 'test "$DATABASE_URL" = "$PGHERD_URL_HAPROXY_PRIMARY"';
    const { child, seen, ended } = start(['patroni+pooler', '--setup', setup]);
    onTestFinished(() => child.kill());
    await until(() => seen.err.includes('Type a fault') || child.exitCode !== null);
    expect(seen.err).toContain('Type a fault');
    const [url] = /postgresql:\S+/.exec(seen.out);
    const folder = dirname((await query(url, 'SHOW data_directory'))[0]);
    const processes = () =>
      spawnSync('ps', ['-A', '-ww', '-o', 'args='], { encoding: 'utf8' }).stdout;
    expect(processes()).toContain(`${folder}/pgbouncer`);

    child.kill('SIGKILL');
    await ended;
    await until(() => !existsSync(folder));
    expect(processes()).not.toContain(`${folder}/`);
  });

  test('a writer passes a failover without declaring TCP timeouts', async ({ expect }) => {
    const result = await tested('patroni+pooler', [], program('writer.mjs'));
    const { status, application, cluster, poolers } = result;
    expect([status, application.stranded, poolers]).toEqual([0, [], ['pgbouncer.writes']]);
    expect(cluster.primary).not.toBe(cluster.firstPrimary);
  });

  test('a drill loses commits through it, and waits for server_login_retry', async (context) => {
    const ids = ['lost-commit:1', 'lost-reply:1', 'crash'];
    const set = ['--set', 'pgbouncer.writes.server_login_retry=40'];
    const { rows } = await drillShop(context, 'single+pooler', ids, [], set);
    context
      .expect(rows)
      .toEqual([
        'lost-commit:1 passed',
        'lost-reply:1 passed',
        'crash passed pgbouncer-login-retry',
      ]);
  });

  test('a drill finds a lost LISTEN in session mode', async (context) => {
    const set = ['--set', 'pgbouncer.writes.pool_mode=session'];
    const { rows } = await drillShop(context, 'single+pooler', ['restart'], ['deaf'], set);
    context.expect(rows[0]).toContain('application-stopped-listening');
  });

  test("a drill still finds the application's own mistake", async (context) => {
    const { rows } = await drillShop(context, 'single+pooler', ['lost-commit:1'], ['swallows']);
    context.expect(rows).toEqual(['lost-commit:1 failed application-dropped-work']);
  });

  test('it leaves a former primary when the name has changed', async (context) => {
    const set = ['--set', 'pgbouncer.writes.dns_max_ttl=40'];
    const { rows, failures } = await drillShop(
      context,
      'aurora+pooler',
      ['switchover'],
      ['sticky'],
      set,
    );
    context
      .expect(rows)
      .toEqual([context.expect.stringMatching(/^switchover passed( pgbouncer-\S+)*$/)]);
    const { application } = failures[0].result;
    context.expect(application.errors.map(({ code }) => code)).toContain('25006');
    context.expect(application.stranded).toEqual([]);
  });
});
