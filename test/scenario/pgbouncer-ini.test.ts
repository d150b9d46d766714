import { expect, test } from 'vitest';
import { loadScenario } from '../../src/run/load.ts';
import { formatProblem } from '../../src/scenario/problem.ts';

const FILES: Record<string, string> = {
  'etc/pgbouncer.ini': `[databases]
%include /etc/pgbouncer/databases.ini
[pgbouncer]
pool_mode = transaction
query_wait_timeout = 7.5
listen_port = 6432
`,
  'etc/databases.ini': 'shop = host=pg2.internal password=hunter2 pool_size=4\n* = pool_size=9\n',
  'bad.ini': '[pgbouncer]\n\npool_mode = sometimes\n',
};

function loaded(pgbouncer: unknown, set: string[] = []) {
  const servers = { pg1: {}, pg2: { standby_of: 'pg1' } };
  const workload = { clients: { app: { connect: 'pgbouncer.main' } } };
  const readFile = (name: string) =>
    name in FILES ? { ok: true as const, text: FILES[name]! } : { ok: false as const, why: 'no' };
  const read = loadScenario(JSON.stringify({ servers, pgbouncer, workload }), { readFile, set });
  return {
    pooler: read.ok ? read.scenario.pgbouncer.get('main') : undefined,
    messages: (read.ok ? read.warnings : read.problems).map(formatProblem).join('\n'),
  };
}

test('a file gives the same pooler as its settings written as keys', () => {
  const keys = { server: 'pg2', pool_mode: 'transaction', query_wait_timeout: '7500ms' };
  const { pooler, messages } = loaded({ file: 'etc/pgbouncer.ini' });
  expect(pooler).toBeDefined();
  const written = loaded({ main: { ...keys, default_pool_size: 4 } }).pooler;
  expect(pooler).toMatchObject({ settings: written?.settings, target: written?.target });
  expect(messages).toContain('ignores in [databases]: *');
  expect(messages).not.toMatch(/listen_port|hunter2/);
});

test('keys and --set override the file, and a database without an entry takes that of *', () => {
  const main = {
    file: 'etc/pgbouncer.ini',
    database: 'other',
    server: 'pg1',
    pool_mode: 'statement',
  };
  const { pooler } = loaded({ main }, ['pgbouncer.main.max_client_conn=5']);
  expect(pooler?.settings).toMatchObject({
    pool_mode: 'statement',
    default_pool_size: 9,
    max_client_conn: 5,
  });
});

test('pasted text needs no section header, and its unknown settings give a warning', () => {
  const { pooler, messages } = loaded({
    main: { server: 'pg1', conf: 'min_pool_size = 2\npool_mdoe = x' },
  });
  expect(pooler?.settings).toMatchObject({ min_pool_size: 2 });
  expect(messages).toContain('pool_mdoe: is not a known setting');
});

test('errors point into the file', () => {
  expect(loaded({ main: { server: 'pg1', file: 'bad.ini' } }).messages).toMatch(
    /^bad\.ini:3:13: .*pool_mode/,
  );
  expect(loaded({ main: { server: 'pg1', conf: '[users]\na =', user: 'b' } }).messages).toContain(
    'is not in [users], which has: a',
  );
});
