/** The parts of a report agree with the checks, and so with each other, on each quantity. */
import { expect, test } from 'vitest';
import { outageDelays } from '../../src/cli/commands/delays.ts';
import { Random } from '../../src/kernel/random.ts';
import { answer } from '../../src/report/answer/answer.ts';
import { explanation } from '../../src/report/answer/cause.ts';
import { DERIVED } from '../../src/report/figures.ts';
import { plainText } from '../../src/report/html/markup.ts';
import { renderHtml } from '../../src/report/html/page.ts';
import { mainResultTable } from '../../src/report/result-table.ts';
import { mainTable } from '../../src/report/terminal/main-table.ts';
import { plainStyle } from '../../src/report/terminal/style.ts';
import { simulate } from '../../src/run/simulate.ts';
import { formatValue, unitOf } from '../../src/scenario/checks/display.ts';
import { load } from '../scenario/support.ts';
import { failover } from './fixtures.ts';

const BASE = `
duration: 20s
servers: {pg1: {}}
workload:
  pgbench: {scale: 1}
  clients: {app: {count: 6, rate: 10/s, run: simple-update, connect: pg1}}`;
const APP = 'workload.clients.app';
const TIME = String.raw`(?:at least )?([\d.]+ (?:µs|ms|s))`;

/** The words with which sentences state a metric. */
const PHRASES: Readonly<Record<string, string>> = {
  'outage.write': `(?:write downtime[a-z ]* is|(?:stop|\\)) for) ${TIME}`,
  'latency.write.p99': String.raw`(?<!normal running, .*)write latency \(p99\) is ${TIME}`,
  'latency.mean': `take ${TIME} on average`,
};

function screenOf(...set: string[]) {
  const run = simulate(load(BASE, { set }).runs[0], { samplesWaits: true });
  const report = { ...failover, runs: [run] };
  const table = mainResultTable([run]);
  const prose = [plainText(answer(report, table)), explanation(run, false), ...run.warnings];
  const rows = mainTable(table, plainStyle()).join('\n');
  const delays = outageDelays(
    run,
    run.outages.map(() => ({})),
  );
  const phases = delays.flatMap((each) => each.lines(plainStyle())).join('\n');
  return { run, report, rows, phases, column: table.columns[0]!, prose: prose.join('\n') };
}

function draw(seed: number): string[] {
  const random = new Random(`one-figure/${seed}`);
  const pick = (...all: string[]) => all[Math.floor(random.uniform() * all.length)];
  const pace = pick('rate: 10/s', 'think: 500ms', 'rate: 10/s, pool: {preset: hikaricp}');
  const length = pick('for: 2s,', 'for: 7s,', 'for: 10s,', '');
  const fault = `{at: ${pick('3s', '6s')}, ${length} ${pick('pause', 'power_off')}: pg1}`;
  return [
    `seed=${seed}`,
    `${APP}={count: ${pick('3', '12')}, ${pace}, run: simple-update}`,
    `faults=[${pick(fault, fault, fault, '')}]`,
    `slo=[latency.mean < ${pick('100us', '1min')}, outage.write < ${pick('1s', '1min')}, ` +
      'latency.write.p99 < 1s, latency.p95 < 1s, availability.write > 99.9%]',
  ];
}

test.each(Array.from({ length: 16 }, (_, i) => i + 1))('drawn scenario %i', (seed) => {
  const { run, report, rows, column, prose, phases } = screenOf(...draw(seed));
  const page = renderHtml(report);
  for (const { text, left, basis } of run.slo!) {
    const metric = text.split(' ')[0]!;
    const row = metric === 'outage.write' ? DERIVED.writeDowntime : metric;
    const figure = formatValue(column.value(row), unitOf(metric));
    if (left !== null) expect(column.value(row), text).toBe(left);
    if (basis === 'unserved-requests')
      expect(column.cell(row)).toMatch(/successes only|some failed/);
    expect(rows, text).toContain(figure);
    expect(page, text).toContain(figure);

    const phrase = PHRASES[metric];
    for (const [, stated] of phrase ? prose.matchAll(new RegExp(phrase, 'gi')) : [])
      expect(stated, prose).toBe(figure);
  }

  expect(rows).not.toMatch(/successful requests\) +≥/);
  expect(prose).not.toContain('missing from the latency');
  for (const [, stated] of phases.matchAll(new RegExp(`${TIME} of write downtime`, 'g')))
    expect(stated).toBe(formatValue(column.value('outage.write'), 'seconds'));

  const [, failed] = /(\d+) failed/.exec(run.slo!.at(-1)!.counting ?? '') ?? [];
  const ofRequests = column.value('errors')! - column.value(DERIVED.failedAttempts)!;
  if (failed) expect(ofRequests).toBe(Number(failed));
  for (const [, count] of prose.matchAll(/(\d+) requests of \S+ \S+ clients fail/g))
    expect(Number(count), prose).toBeLessThanOrEqual(ofRequests);
});

test("a pool's failures to open idle connections are not failed requests", () => {
  const { run, prose, rows } = screenOf(
    'postgresql.max_connections=10',
    `${APP}.count=20`,
    `${APP}.pool={preset: hikaricp, maximumPoolSize: 15}`,
  );
  expect(run.metrics['availability.write']).toBe(1);
  expect(prose).toContain('Connection attempts fail with');
  expect(prose).not.toMatch(/requests fail/i);
  expect(rows).toMatch(new RegExp(`errors that are connection attempts +${run.metrics['errors']}`));
});

test.each([
  ['for: 5s,', false],
  ['', true],
])("a shard's downtime is a lower bound only if it has not returned (%s)", (length, isOpen) => {
  const { column, prose, phases } = screenOf(
    'servers={pg1: {}, w1: {}, w2: {}}',
    'citus={coordinator: pg1, workers: [w1, w2]}',
    'workload.distribute={pgbench_accounts: aid}',
    `${APP}.run=select-only`,
    `faults=[{at: 3s, ${length} power_off: w1}]`,
    'slo=[outage.read < 1s]',
  );
  expect(column.cell('outage.read').includes('≥')).toBe(isOpen);
  expect(phases.includes('ongoing')).toBe(isOpen);
  if (!isOpen) expect(prose).not.toMatch(/has written|kept failing/);
  const [, stated] = new RegExp(`reads of .*? for ${TIME}`).exec(prose) ?? [];
  expect(stated, prose).toBe(formatValue(column.value('outage.read'), 'seconds'));
});

test('a missing failover is not explained by an earlier switchover', () => {
  const { run, phases } = screenOf(
    'duration=40s',
    'servers.pg2={standby_of: pg1}',
    'patroni={}',
    `${APP}.connect={hosts: [pg1, pg2], target_session_attrs: read-write}`,
    'faults=[{at: 2s, switchover: pg2}, {at: 20s, power_off: pg1}, {at: 20s, power_off: pg2}]',
    'slo=[failover.total.max < 15s]',
  );
  expect(phases).not.toContain('expired');
  expect(run.slo![0]!.basis).toBe('missed-failover');
  expect(run.checkDiagnoses![0]!.cause?.at).toBe(20);
});

test('a server that stays off is neither back nor restarting', () => {
  const { prose, phases } = screenOf(
    `${APP}.socket_timeout=10s`,
    'faults=[{at: 8s, power_off: pg1}]',
  );
  expect(prose).toContain('pg1 stays down');
  expect(prose + phases).not.toMatch(/is back|restarts/);
});

test('failures end when each session has found its dead connection', () => {
  const { run } = screenOf(
    'duration=30s',
    `${APP}={count: 20, rate: 20/s, run: simple-update}`,
    'faults=[{at: 1s, restart: pg1}, {at: 5s, for: 6s, power_off: pg1}]',
  );
  expect(run.unfinished ?? []).toEqual([]);
});

test('a wait for a connection is qualified while clients still wait', () => {
  const { column } = screenOf(
    'pgbouncer.p={server: pg1, pool_mode: transaction}',
    `${APP}.connect=pgbouncer.p`,
    'faults=[{at: 9s, pooler_command: {target: pgbouncer.p, command: pause}}]',
    'slo=[pgbouncer.p.wait.p99 < 100ms]',
  );
  expect(column.cell('pgbouncer.p.wait.p99')).not.toBe('0 s');
});

test("one group's downtime does not turn the gaps between other requests into downtime", () => {
  const { rows } = screenOf(
    'postgresql.max_connections=12',
    'workload.clients.job={at: 9s, run: simple-update}',
    'faults=[{at: 5s, connection_storm: {target: pg1, count: 15}}]',
  );
  expect(rows.match(/^!.*/gm)).toEqual([expect.stringContaining('(job)')]);
});

test('cancelled queries are all counted, and are not blamed on their sleep', () => {
  const { run, prose } = screenOf(
    'duration=60s',
    'servers.pg2={standby_of: pg1}',
    'postgresql.max_standby_streaming_delay=2s',
    'workload.transactions.hot=UPDATE pgbench_accounts SET abalance = 1 WHERE aid = 1',
    'workload.transactions.hold=BEGIN ISOLATION LEVEL REPEATABLE READ; ' +
      'SELECT sum(abalance) FROM pgbench_accounts; SELECT pg_sleep(15); COMMIT;',
    `${APP}.run=hot`,
    'workload.clients.bi={every: 20s, run: hold, connect: pg2}',
    'slo=[clients.bi.latency.p95 < 30s]',
  );
  expect(prose).toContain(`${run.metrics['errors']} requests of the`);
  expect(prose).not.toContain('transactions sleep');
});

const MANAGED = [
  'servers.pg2={standby_of: pg1}',
  'patroni={ttl: 20s, loop_wait: 2s, retry_timeout: 3s}',
  'slo=[failover.total.max < 25s]',
];

test('a refused switchover is named, and meets no limit on failovers', () => {
  const { prose } = screenOf(
    ...MANAGED,
    'duration=70s',
    `${APP}.rate=1/s`,
    'faults=[{at: 1s, power_off: pg2}, {at: 3s, patronictl: {switchover: pg2}}]',
  );
  expect(prose).toMatch(/is undecided.*switchover.* was refused/s);
});

test('a failover that no client has followed counts at its age', () => {
  const { prose } = screenOf(...MANAGED, 'duration=50s', 'faults=[{at: 2s, power_off: pg1}]');
  expect(prose).toContain('fails the check `failover.total.max < 25s`');
});

test('a standby without queries meets no limit on conflicts', () => {
  const set = [
    'duration=3s',
    'servers.pg2={standby_of: pg1}',
    'slo=[servers.pg2.conflicts.snapshot == 0]',
  ];
  const reads = 'workload.clients.bi={rate: 2/s, run: select-only, connect: pg2}';
  expect(screenOf(...set).prose).toContain('no queries on this server');
  expect(screenOf(...set, reads).prose).toContain('passes its check');
});

test('the warning of an open outage gives its start, and no second length', () => {
  const { prose } = screenOf(
    `${APP}.count=8`,
    'postgresql.restart_after_crash=off',
    'faults=[{at: 10s, crash: pg1.backend}]',
  );
  expect(prose).toMatch(/of the run, in an outage that began at 10\.\d s: /);
});

test('a fixed sleep is not taken for luck', () => {
  const { prose } = screenOf(
    'duration=40s',
    'workload.transactions.nap=SELECT pg_sleep(9)',
    'workload.clients.job={count: 2, think: 2s, run: nap}',
    'slo=[clients.job.latency.p99 < 15s]',
  );
  expect(prose).not.toContain('--seeds');
});

test.each([
  ['pg1', 1],
  ['pg2', 0],
])('with clients on %s, a cutover from pg1 leaves %i delays to explain', (server, count) => {
  const { run } = screenOf(
    'servers={pg1: {postgresql: {wal_level: logical}}, pg2: {}}',
    'logical.up={publisher: pg1, subscribers: pg2, cutover: {at: 8s}}',
    `${APP}.connect=${server}`,
  );
  expect(run.outages).toHaveLength(1);
  expect(outageDelays(run, [{}])).toHaveLength(count);
});
