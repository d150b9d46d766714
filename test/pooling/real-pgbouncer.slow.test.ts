/** Provokes the same errors in a real PgBouncer and in the model, and compares SHOW POOLS. */
import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { resultOf } from '../../scripts/fuzz/check-case.ts';
import { PGBOUNCER, pgbouncerVersion, RealPgbouncer } from '../../scripts/shared/real-pgbouncer.ts';
import { freePort, RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { SECOND } from '../../src/kernel/index.ts';
import { pgbouncerErrors } from '../../src/pooling/errors.ts';
import { worldAt } from '../../src/run/world-at.ts';
import { load } from '../scenario/support.ts';

const ONE_SERVER = { pool_mode: 'transaction', default_pool_size: 1 };
const HOLD = 'BEGIN;\n\\sleep 10 s\nCOMMIT;';

/** `clients` clients run `script` through a pooler of the installed version. */
function scenario(settings: object, clients: number, script: string, more: object = {}): string {
  return JSON.stringify({
    ...{ duration: '4s', warmup: '0s', servers: { pg1: {} } },
    pgbouncer: { main: { server: 'pg1', version: pgbouncerVersion(), ...settings } },
    workload: {
      transactions: { txn: { script } },
      clients: { app: { count: clients, think: '10ms', run: 'txn', connect: 'pgbouncer.main' } },
    },
    ...more,
  });
}

/** Resolves with the first error that the client receives, whether or not a query is running. */
function errorOf(client: pg.Client, sql: string): Promise<unknown> {
  return new Promise((_, reject) => client.once('error', reject).query(sql).catch(reject));
}

interface Case {
  readonly settings: object;
  readonly clients: number;
  readonly script: string;
  /** Rejects with PgBouncer's error. */
  provoke(pooler: RealPgbouncer): Promise<unknown>;
}

const alone = (settings: object, sql: string, script = `${sql};`): Case => ({
  ...{ settings, clients: 1, script },
  provoke: async (pooler) => errorOf(await pooler.connect(), sql),
});

const queued = (settings: object): Case => ({
  ...{ settings, clients: 2, script: HOLD },
  async provoke(pooler) {
    await (await pooler.connect()).query('BEGIN');
    return errorOf(await pooler.connect(), 'BEGIN');
  },
});

const CASES: Readonly<Record<string, Case>> = {
  'too many clients': queued({ max_client_conn: 1 }),
  'a long wait for a server': queued({ query_wait_timeout: 0.5 }),
  'a long query': alone({ query_timeout: 0.5 }, 'SELECT pg_sleep(3)'),
  'an idle transaction': alone({ idle_transaction_timeout: 0.5 }, 'BEGIN', HOLD),
  'query_timeout in an idle transaction': alone({ query_timeout: 0.5 }, 'BEGIN', HOLD),
  'an idle client': alone({ client_idle_timeout: 0.5 }, 'SELECT 1', 'SELECT 1;\n\\sleep 10 s'),
  'a block in statement mode': alone({ pool_mode: 'statement' }, 'BEGIN', HOLD),
};

describe.skipIf(PGBOUNCER === undefined)('a real PgBouncer', () => {
  let server: RealPostgres;
  beforeAll(async () => {
    server = await RealPostgres.start();
  });
  afterAll(() => server?.stop());

  async function start(settings: object, port = server.port): Promise<RealPgbouncer> {
    const pooler = await RealPgbouncer.start(port, settings);
    onTestFinished(() => pooler.stop());
    return pooler;
  }

  async function expectSameError(real: Promise<unknown>, simulated: string): Promise<void> {
    const { code, message } = (await real.catch((error) => error)) as pg.DatabaseError;
    const { events } = resultOf(simulated);
    expect(events.map(({ text }) => text).join('\n')).toContain(message);
    const { sqlstate } = pgbouncerErrors(false).waitTimeout;
    expect(code, 'all errors share one SQLSTATE').toBe(sqlstate);
  }

  test.each(Object.entries(CASES))('gives the same error for %s', async (_, each) => {
    const settings = { ...ONE_SERVER, ...each.settings };
    const real = each.provoke(await start(settings));
    await expectSameError(real, scenario(settings, each.clients, each.script));
  });

  test('gives the same error for a login while the server is down', async () => {
    const settings = { client_login_timeout: 1 };
    const real = (await start(settings, await freePort())).connect();
    const faults = [{ at: '0s', crash: 'pg1' }];
    await expectSameError(real, scenario(settings, 1, 'SELECT 1;', { faults }));
  });

  test('shows the same columns and counts for a full pool with two waiters', async () => {
    const settings = { ...ONE_SERVER, default_pool_size: 2 };
    const pooler = await start(settings);
    const clients = await Promise.all([1, 2, 3, 4].map(() => pooler.connect()));
    for (const client of clients.slice(0, 2)) await client.query('BEGIN');
    for (const client of clients.slice(2)) client.query('BEGIN').catch(() => {});
    const admin = await pooler.connect('pgbouncer');
    const show = async () =>
      (await admin.query('SHOW POOLS')).rows.find(({ database }) => database === 'postgres');
    while ((await show()).cl_waiting < 2) await sleep(20);
    const real: Record<string, unknown> = await show();

    const world = worldAt(load(scenario(settings, 4, HOLD)).runs[0]!, 1, 2.5 * SECOND);
    const [columns = [], row = []] = 'view' in world ? world.view('SHOW POOLS')[0]!.rows : [];
    expect(columns).toEqual(Object.keys(real));
    for (const [index, column] of columns.entries()) {
      if (/^(?:cl_|sv_|pool_mode)/.test(column))
        expect(row[index], column).toBe(String(real[column]));
    }
    expect(row[columns.indexOf('maxwait')]).toBe('2');

    for (const command of ['SHOW CLIENTS', 'SHOW SERVERS']) {
      const { rows } = await admin.query(command);
      const own = rows.filter(({ database }) => database === 'postgres');
      const [head = [], ...lines] = 'view' in world ? world.view(command)[0]!.rows : [];
      expect(head).toEqual(Object.keys(own[0]).filter((column) => head.includes(column)));
      expect(lines.map((line) => `${line[0]} ${line[head.indexOf('state')]}`).sort()).toEqual(
        own.map(({ type, state }) => `${type} ${state}`).sort(),
      );
    }
  });
});
