/** A drill finds each planted mistake of the shop by its cause, and passes the correct shop. */
import { describe, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { program, start } from './command.ts';
import { drillShop, folderFor } from './drilled.ts';

const MISTAKES = [
  ['swallows', 'single', 'lost-commit:1', 'application-dropped-work'],
  ['resumes', 'single', 'lost-write:1', 'application-dropped-work'],
  ['unlogged', 'single', 'crash', 'application-unlogged-table'],
  ['dies', 'single', 'crash', 'application-stopped-worker'],
  ['deaf', 'single', 'restart', 'application-stopped-listening'],
  ['leaks', 'single', 'lost-commit:1', 'application-no-reconnect'],
  ['leaks', 'single', 'late-answer:1', 'application-no-reconnect'],
  ['fatal', 'single', 'lost-commit:1', 'application-no-reconnect'],
  ['idle', 'single', 'restart', 'application-unhandled-error'],
  ['sticky', 'aurora', 'switchover', 'application-read-only-connection'],
  ['replica', 'patroni', 'lagging-replica', 'application-stale-read'],
];

describe.concurrent('a drill', { timeout: 400_000 }, () => {
  test.for(sampleOf(MISTAKES, 2))(
    'finds the mistake %s',
    async ([mistake, design, id, cause], context) => {
      const { status, rows } = await drillShop(context, design, [id], [mistake]);
      context
        .expect([status, rows])
        .toEqual([1, [context.expect.stringContaining(`${id} failed ${cause}`)]]);
    },
  );

  test('fails two commits of tables that belong together', async ({ expect }) => {
    const insert = (table) => `-c "INSERT INTO ${table} VALUES ('$PGHERD_TOKEN')"`;
    const { status, out } = await start([
      ...['single', '--failure', 'lost-commit:2', '--wait', '10s', '--json', '-'],
      ...['--setup', 'psql -qc "CREATE TABLE orders (ref text); CREATE TABLE lines (ref text)"'],
      ...['--request', `psql -q ${insert('orders')} ${insert('lines')}`],
      ...['--together', 'orders,lines'],
    ]).ended;
    const { causes } = JSON.parse(out).failures[0].result;
    expect([status, causes.map(({ name }) => name)]).toEqual([1, ['application-half-written']]);
  });

  test('finds an order without the lines that refer to it', async ({ expect }) => {
    const tables = 'CREATE TABLE orders (id serial PRIMARY KEY, ref text); CREATE TABLE lines';
    const order = `-c "INSERT INTO orders (ref) VALUES ('$PGHERD_TOKEN')"`;
    const { status, out } = await start([
      ...['single', '--failure', 'lost-commit', '--wait', '10s', '--json', '-'],
      ...['--setup', `psql -qc "${tables} (id int REFERENCES orders)"`],
      ...['--request', `psql -q ${order} -c "INSERT INTO lines VALUES (lastval())"`],
    ]).ended;
    const [first, second] = JSON.parse(out).failures;
    expect([status, first.outcome, second.outcome]).toEqual([3, 'passed', 'undecided']);
    expect(second.result.data.halfWritten[0]).toMatchObject({ table: 'lines', rows: 0 });
  });

  test('lets requests fail in stalls and in a refusal', async (context) => {
    const ids = ['late-answer:1', 'idle-closed', 'refused'];
    const { rows, failures } = await drillShop(context, 'single', ids, [], ['--stall', '8s']);
    const [late, , refused] = failures.map(({ result }) => result.requests);
    context.expect(rows).toEqual(ids.map((id) => `${id} passed`));
    // The shop gives up after 4 s, while the answers are still on their way.
    context.expect(late.failed).toBeGreaterThan(1);
    context.expect(refused.failed).toBeGreaterThan(1);
  });

  test('waits for a worker that starts late, although the requests succeed', async (context) => {
    const folder = folderFor(context);
    const words = [
      ...['single', '--failure', 'lost-reply:2', '--json', '-'],
      ...['--setup', 'psql -qc "CREATE TABLE jobs (ref text); CREATE TABLE parcels (ref text)"'],
      ...['--request', `psql -qc "INSERT INTO jobs VALUES ('$PGHERD_TOKEN')"`],
      ...['--', 'sh', '-c', 'sleep 12; exec "$@"', 'sh', ...program('shop.mjs')],
    ];
    const { status, out } = await start(words, { SOCKET: `${folder}/shop` }).ended;
    const [{ title, result }] = JSON.parse(out).failures;
    context.expect([status, result.data.tables]).toEqual([0, [{ name: 'parcels', rows: 1 }]]);
    context.expect(title).toContain('DELETE FROM jobs');
  });

  test.for(
    sampleOf(
      [
        ['aurora', ['switchover', 'hung-server']],
        ['patroni', ['dead-host', 'crash']],
      ],
      2,
    ),
  )('passes the correct shop on %s', async ([design, ids], context) => {
    const { status, failures } = await drillShop(context, design, [...ids, 'lagging-replica']);
    const outcomes = failures.map(({ outcome }) => outcome);
    context.expect([status, outcomes]).toEqual([0, ['passed', 'passed', 'passed']]);
  });
});
