import { describe, expect, test } from 'vitest';
import { simulate } from '../../src/run/simulate.ts';
import { load, problems, warnings } from '../scenario/support.ts';

type Job = readonly [at: string, server: string, sql: string];

/** A primary with a standby under light load, and jobs that each run one statement once. */
function scenario(jobs: readonly Job[], settings = '') {
  const lines = (line: (job: Job, name: string) => string) =>
    jobs.map((job, i) => `    ${line(job, `job${i}`)}`).join('\n');
  return `
duration: 6s
warmup: 0s
postgresql: {${settings}}
servers: {pg1: {}, pg2: {standby_of: pg1}}
workload:
  pgbench: {scale: 1}
  transactions:
    pay: {builtin: simple-update}
${lines(([, , sql], name) => `${name}: "${sql};"`)}
  clients:
    app: {count: 1, rate: 20/s, run: pay, connect: pg1}
${lines(([at, to], name) => `${name}: {at: ${at}, run: ${name}, connect: ${to}}`)}
`;
}

function metricsOf(text: string) {
  const result = simulate(load(text).runs[0]!);
  if ('refused' in result) throw new Error(JSON.stringify(result.refused));
  return result.metrics;
}

const SEGMENT = 16 * 1024 * 1024;
const SWITCH = 'SELECT pg_switch_wal()';

describe('functions that act on the server', () => {
  test('each switch archives a segment, also inside another call', () => {
    const jobs: Job[] = [
      ['1s', 'pg1', SWITCH],
      ['3s', 'pg1', 'SELECT pg_walfile_name(pg_catalog.pg_switch_wal())'],
    ];
    const metrics = metricsOf(scenario(jobs, 'archive_mode: on, archive_command: copy'));
    expect(metrics['servers.pg1.archiver.archived']).toBe(2);
  });

  test('a slot retains WAL from its reservation until it is dropped', () => {
    const jobs: Job[] = [
      ['1s', 'pg1', "SELECT pg_create_physical_replication_slot('lazy')"],
      ['1s', 'pg1', "SELECT pg_create_physical_replication_slot('a', immediately_reserve => true)"],
      ['1s', 'pg1', "SELECT * FROM pg_create_logical_replication_slot('b', 'pgoutput')"],
      ['2s', 'pg1', SWITCH],
      ['3s', 'pg1', SWITCH],
      ['4s', 'pg1', "SELECT pg_drop_replication_slot('b')"],
    ];
    const check = 'expect: [servers.pg1.slots.a.retained_bytes.end > 0]';
    const metrics = metricsOf(scenario(jobs, 'wal_level: logical') + check);
    const retained = (name: string) => metrics[`servers.pg1.slots.${name}`];
    expect(retained('lazy.retained_bytes.max')).toBe(0);
    expect(retained('a.retained_bytes.end')).toBeGreaterThan(SEGMENT);
    expect(retained('b.retained_bytes.max')).toBeGreaterThan(SEGMENT);
    expect(retained('b.retained_bytes.end')).toBe(0);
  });

  test('replay lags by the length of a pause, and then catches up', () => {
    const metrics = metricsOf(
      scenario([
        ['1s', 'pg2', 'SELECT pg_wal_replay_pause()'],
        ['4s', 'pg2', 'SELECT pg_wal_replay_resume()'],
      ]),
    );
    expect(metrics['servers.pg2.replication.replay_lag.max']).toBeCloseTo(3, 0);
    expect(metrics['servers.pg2.replication.replay_lag.end']).toBeLessThan(0.1);
  });

  test('a promotion ends a pause', () => {
    const metrics = metricsOf(
      scenario([
        ['1s', 'pg2', 'SELECT pg_wal_replay_pause()'],
        ['2s', 'pg2', 'SELECT pg_promote(wait => false)'],
      ]),
    );
    expect(metrics['promotions.count']).toBe(1);
  });

  test('a standby is a primary when pg_promote() returns', () => {
    const metrics = metricsOf(scenario([['2s', 'pg2', `SELECT pg_promote(); ${SWITCH}`]]));
    expect([metrics['promotions.count'], metrics['errors']]).toEqual([1, 0]);
  });

  test.each([
    ['pg2', SWITCH, '55000'],
    ['pg1', 'SELECT pg_promote()', '55000'],
    ['pg1', 'SELECT pg_wal_replay_pause()', '55000'],
    ['pg1', "SELECT pg_create_logical_replication_slot('a', 'pgoutput')", '55000'],
    ['pg1', "SELECT pg_drop_replication_slot('a')", '42704'],
    ['pg1', "SELECT pg_prewarm('nothing')", '42P01'],
  ])('on %s, %s fails with %s', (server, sql, sqlstate) => {
    expect(metricsOf(scenario([['1s', server, sql]]))[`errors.${sqlstate}`]).toBe(1);
  });

  test('a prewarmed range of blocks is read once', () => {
    const sql = "SELECT pg_prewarm('pgbench_accounts', 'buffer', 'main', 100, 599)";
    const text = scenario(
      [
        ['1s', 'pg2', sql],
        ['4s', 'pg2', sql],
      ],
      '',
    ).replace('{standby_of: pg1}', '{standby_of: pg1, start: {buffers: cold}}');
    const metrics = metricsOf(text.replace('run: pay', 'run: select-only'));
    expect(metrics['servers.pg2.buffers.reads']).toBe(500);
    expect(metrics['servers.pg2.buffers.hits']).toBe(500);
  });

  test('pg_prewarm within an expression takes effect without a warning', () => {
    const text = scenario([['1s', 'pg1', "SELECT 1 + pg_prewarm('nothing')"]]);
    expect(warnings(text).join()).not.toContain('pg_prewarm');
    expect(metricsOf(text)['errors.42P01']).toBe(1);
  });

  test.each([
    ['SELECT pg_terminate_backend(7)', 'is not simulated'],
    ["SELECT nextval('ids') FROM pgbench_tellers", 'always writes WAL'],
    ["SELECT pg_create_physical_replication_slot('a', true, true)", 'temporary slots'],
    ["SELECT pg_drop_replication_slot('a' || 'b')", 'slot_name is not a literal'],
    ["SELECT pg_prewarm('pgbench_accounts', 'read')", "only the mode 'buffer'"],
  ])('%s gets a warning', (sql, why) => {
    expect(warnings(scenario([['1s', 'pg1', sql]])).join()).toContain(why);
  });

  test.each([
    ['SELECT pg_switch_wal(1)', 'write pg_switch_wal()'],
    ["SELECT pg_create_physical_replication_slot('A-b')", 'contains invalid character'],
  ])('%s is refused', (sql, why) => {
    expect(problems(scenario([['1s', 'pg1', sql]])).join()).toContain(why);
  });
});
