/** Imports applications whose numbers of sessions, transactions and rows are known. */
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { importTexts, Workspace } from './harness.ts';

const work = new Workspace(planningServer());
const SCHEMA = 'CREATE TABLE pages (id bigint PRIMARY KEY, body text);';
const LOOKUP = 'SELECT body FROM pages WHERE id = ';

/** Writes the log of sessions that start at these milliseconds, and take 1 ms for each query. */
function logOf(starts: number[], queriesOf: (session: number) => number): string {
  const lines = starts.flatMap((start, session) => {
    const queries = Array.from(
      { length: queriesOf(session) },
      (_, i) => `duration: 0.100 ms  statement: ${LOOKUP}${1 + session * 31 + i}`,
    );
    return ['connection authorized: user=u', ...queries, 'disconnection: user=u'].map((text, i) => {
      const time = new Date(Date.UTC(2026, 0, 5) + start + i).toISOString().replace(/[TZ]/g, ' ');
      return `${time}UTC [${1000 + session}] u@wiki LOG:  ${text}\n`;
    });
  });
  return lines.sort().join('');
}

const every = (gap: number, length: number, from = 0) =>
  Array.from({ length }, (_, i) => from + gap * i);
const imported = (log: string) => importTexts({ 's.sql': SCHEMA, 'pg.log': log });
const perConnection = ({ scenario }) =>
  parse(scenario).workload.clients.app.transactions_per_connection;

test('sessions count only while statements are logged, and not if they fill a pool', async () => {
  const requests = await imported(logOf(every(50, 600), (i) => (i < 300 ? 0 : 2 + (i % 2))));
  expect(perConnection(requests)).toBeCloseTo(2.5, 1);
  expect(requests.scenario).not.toContain('busiest');
  expect(perConnection(await imported(logOf(every(30, 30), () => 300)))).toBeUndefined();
});

test("a log's peak stands beside its mean", async () => {
  // 600 transactions in 100 s, of which 420 are in 10 s.
  const starts = [...every(500, 200), ...every(25, 400, 30_000)];
  expect((await imported(logOf(starts, () => 1))).scenario).toMatch(/rate: .*10 s had 7 times/);
});

test("a server's sessions are those of pgbench -C", async () => {
  const real = await RealPostgres.start({ shared_preload_libraries: 'pg_stat_statements' });
  try {
    const reset = 'SELECT pg_stat_reset(), pg_stat_statements_reset();';
    real.sql('postgres', `${SCHEMA} CREATE EXTENSION pg_stat_statements; ${reset}`);
    const script = real.file('request.sql', `${LOOKUP}1;\n`.repeat(3));
    real.run('pgbench', ['-nC', '-t100', '-f', script, real.url('postgres')]);
    const found = perConnection(await importTexts({}, { urls: [real.url('postgres')] }));
    expect(Math.abs(found - 3)).toBeLessThan(0.3);
  } finally {
    real.stop();
  }
});

test('the fit keeps the cost of sessions apart, and finds the measured rows', async () => {
  const counters = { calls: 3000, total_exec_time: 60, rows: 900, shared_blks_hit: 7000 };
  const files = [
    work.write('s.sql', SCHEMA),
    work.write('top.json', JSON.stringify([{ query: `${LOOKUP}$1`, ...counters }])),
    work.write(
      'pg.log',
      logOf(every(10, 300), () => 3),
    ),
  ];
  const options = ['--period', '10s', '--cores', '4', '--cpu', '20%', '-o', work.path('s.yaml')];
  await work.pgherd('import', ...files, ...options);
  const [fitted] = Object.values(parse(work.read('s.yaml')).workload.statements);
  expect(fitted.found_share).toBe('30%');
  const cpu = async (set: string) => {
    const metrics = await work.metrics('s.yaml', [
      'duration=6s',
      'warmup=0s',
      `workload.clients.app.${set}`,
    ]);
    return metrics['servers.pg1.cpu.utilization'];
  };
  const [today, kept] = [await cpu('count=16'), await cpu('connection=session')];
  expect(Math.abs(today / 0.2 - 1)).toBeLessThan(0.1);
  // Three lookups of 20 µs are a small part of the 8 ms that a request takes.
  expect(kept).toBeLessThan(0.25 * today);
  const rarer = await cpu('transactions_per_connection=7.5');
  expect((rarer - kept) / (today - kept)).toBeCloseTo(3 / 7.5, 1);
});

test.each([
  ['425a6839314159265359', 'bunzip2'],
  ['fd377a585a000004', 'unxz'],
  ['28b52ffd0458', 'unzstd'],
])('a log that starts with %s needs %s', async (start, command) => {
  const { stderr } = await work.pgherd('import', work.write('old.log', Buffer.from(start, 'hex')));
  expect(stderr).toContain(command);
});
