/** The headings, SQL and figures on the screen belong to the run that is shown. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { packSource } from '../../src/cli/play/lesson-file.ts';
import { scriptsOf } from '../../src/player/lessons/scripts.ts';
import { type Change, describeRun } from '../../src/player/page/changes.ts';
import { prepareRun } from '../../src/player/prepare.ts';
import { COURSE } from '../helpers/course.ts';
import { bundled, packed, play, questionOf } from './play.ts';

let server: RealPostgres;
beforeAll(async () => {
  server = await RealPostgres.start({ fsync: 'off' });
  server.run('pgbench', ['-iq', server.url('postgres')]);
  server.sql('postgres', 'CREATE TABLE pgherd_idempotency_keys (key int PRIMARY KEY)');
}, 60_000);
afterAll(() => server.stop());

/** Runs the lines in psql, with 1 for every variable and without the waits. */
function send(lines: readonly string[], setup = ''): void {
  const sql = lines
    .filter((line) => !/^\\(set|sleep)/.test(line))
    .join('\n')
    .replace(/(?<!:):[a-z_]+/g, '1')
    .replace(/pg_sleep\(.*?\)/g, 'pg_sleep(0)');
  server.sql('postgres', `\\set ON_ERROR_STOP on\n${setup}\n${sql}`);
}

test('a heading names the last value of each changed setting, and counts added faults', () => {
  const path = 'postgresql.synchronous_commit';
  const settings = ['local', 'on'].map((value): Change => ({ kind: 'setting', path, value }));
  const fault: Change = { kind: 'fault', at: 1, action: { crash: 'pg1' }, text: '' };
  expect(describeRun('off', [])).toBe('off');
  expect(describeRun('off', settings)).toBe('off, but with synchronous_commit = on');
  expect(describeRun('off', [fault])).toBe('off (1 added fault)');

  const earlier: Change = { kind: 'setting', path: 'faults.0.at', value: '2s' };
  const written = [{ at: '5s', power_off: 'pg1' }];
  expect(describeRun('off', [earlier], written)).toBe('off, but with Power off pg1 at 2s');
});

test.each([
  ['false', 2],
  ['true', 1],
])('with idempotency_key changed to %s, two attempts make %i payments', (value, payments) => {
  const changes = [{ path: 'workload.clients.app.retry.idempotency_key', value }];
  const { lines } = play(packed(bundled('retry-twice')), { changes }).start.scripts[0]!;
  send([...lines, ...lines], 'UPDATE pgbench_accounts SET abalance = 0 WHERE aid = 1;');
  const balance = server.sql('postgres', 'SELECT abalance FROM pgbench_accounts WHERE aid = 1');
  expect(Number(balance)).toBe(payments);
});

test.each(sampleOf(COURSE, 3))("a real server accepts the clients' SQL in %s", (name) => {
  const { scenario, lessons } = packSource(bundled(name));
  for (const { variant } of lessons[0]!.sides) {
    const prepared = prepareRun(scenario, { variant, seed: null, changes: [], faults: [] });
    if (!prepared.ok) throw new Error(prepared.problems.join('\n'));
    const { schema = '' } = parse(prepared.saved.text).workload;
    const own = `"${name} ${variant}"`;
    const lines = scriptsOf(prepared.run.scenario.workload).flatMap((script) => script.lines);
    send(lines, `CREATE SCHEMA ${own}; SET search_path = ${own}, public; ${schema};`);
  }
});

test('a report that a lock cancels counts as cancelled', () => {
  const { metric } = questionOf('feedback-on').headline!;
  const { result } = play(packed(bundled('feedback-on')), { variant: 'drop' });
  expect(result.metrics[metric]).toBe(1);
});
