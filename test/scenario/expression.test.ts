import { describe, expect, test } from 'vitest';
import { metricNames } from '../../src/measure/catalog.ts';
import { evaluate, knownMetric, metricsOf, parseComparison } from '../../src/run/index.ts';
import { examples, load, minimal, problems } from './support.ts';

/** The outcome of a comparison over a few metrics. */
function outcome(text: string, metrics: Record<string, number | null> = {}) {
  const parsed = parseComparison(text);
  if (!parsed.ok) throw new Error(parsed.error.why);
  return evaluate(parsed.comparison, (name) => metrics[name]);
}

describe('comparisons', () => {
  test.each([
    ['1 + 2 * 3', 7],
    ['(1 + 2) * 3', 9],
    ['10 - 4 - 3', 3],
    ['8 / 4 / 2', 1],
    ['-2 * -3', 6],
    ['20ms', 0.02],
    ['62ms', 0.062],
    ['2min', 120],
    ['35s', 35],
    ['8MB', 8 * 1024 * 1024],
    ['5k', 5000],
    ['2B', 2e9],
    ['20%', 0.2],
    ['1500/s', 1500],
    ['90/min', 1.5],
    ['1k/s', 1000],
    ['1e3', 1000],
    ['.5', 0.5],
    ['1_000', 1000],
  ])('%s is %d', (text, value) => {
    expect(outcome(`${text} == 0`).left).toBe(value);
  });

  test.each([
    ['1 < 2', true],
    ['2 < 2', false],
    ['2 <= 2', true],
    ['3 > 2', true],
    ['2 >= 3', false],
    ['2 == 2', true],
    ['2 != 2', false],
  ])('%s: %s', (text, holds) => {
    expect(outcome(text).holds).toBe(holds);
  });

  test('arithmetic over several metrics, as in the examples', () => {
    const text = 'transactions.a.latency.p50 > 5 * (b.c + d)';
    const metrics = { 'transactions.a.latency.p50': 16, 'b.c': 1, d: 2 };
    expect(outcome(text, metrics)).toEqual({ text, left: 16, right: 15, holds: true });
  });

  test('a hyphen inside a name is part of it; one between spaces subtracts', () => {
    const metrics = { 'servers.replica-1.wal.bytes': 7, a: 3, b: 1 };
    expect(outcome('servers.replica-1.wal.bytes == 7', metrics).holds).toBe(true);
    expect(outcome('a - b == 2', metrics).holds).toBe(true);
    expect(outcome('a -b == 2', metrics).holds).toBe(true);
  });

  test('a metric without observations fails the comparison, with an explanation', () => {
    const none = outcome('reads.stale < 5', { 'reads.stale': null });
    expect(none).toMatchObject({ left: null, right: 5, holds: false });
    expect(none.why).toBe('reads.stale has no samples in this run');
    expect(outcome('reads.stale != 5', { 'reads.stale': null }).holds).toBe(false);
  });

  test('a division by zero has no value', () => {
    expect(outcome('1 / a > 0', { a: 0 })).toMatchObject({ holds: false, left: null });
    expect(outcome('1 / a > 0', { a: 0 }).why).toContain('division by zero');
  });

  test('metric names are found with their offsets', () => {
    const parsed = parseComparison('2 * aa.b < -cc');
    if (!parsed.ok) throw new Error('does not parse');
    expect(metricsOf(parsed.comparison)).toEqual([
      { name: 'aa.b', offset: 4 },
      { name: 'cc', offset: 12 },
    ]);
  });

  test('a unit may be separated from its number', () => {
    const metrics = { a: 0.02, b: 3 };
    for (const text of ['a == 20 ms', 'a == 2 %', 'b == 180 /min', 'a <= 0.5 MB/s + b'])
      expect(outcome(text, metrics), text).toMatchObject({ holds: true });
  });

  test.each([
    ['a = 1', 2, '"=" is not a comparison operator'],
    ['a', 1, 'expected one of <, <=, >, >=, == or !='],
    ['a <', 3, 'expected a metric or a number'],
    ['a < 1 < 2', 6, 'expected the end of the comparison'],
    ['(a < 1', 3, 'expected a closing parenthesis'],
    ['a < 3 bananas', 6, 'expected the end of the comparison'],
    ['a < 3parsec', 4, '"parsec" is not a known unit'],
    ['a < ?', 4, 'expected a metric or a number'],
    ['', 0, 'expected a metric or a number'],
    [`${'('.repeat(40)}1`, 32, 'nested too deeply'],
  ])('%s is refused at %d', (text, offset, why) => {
    const parsed = parseComparison(text);
    if (parsed.ok) throw new Error('parses');
    expect(parsed.error.offset).toBe(offset);
    expect(parsed.error.why).toContain(why);
  });
});

describe('expectations in a scenario', () => {
  test('an error points into the text', () => {
    expect(problems(minimal('expect:\n  - failover.count = 1'))).toEqual([
      'x.yaml:4:20: "failover.count = 1": "=" is not a comparison operator; did you mean ==?',
    ]);
  });

  test.each([
    ['latency.wirte.p99 < 1s', 'latency.write.p99'],
    ['comits.lost == 0', 'commits.lost'],
    ['servers.pg1.wal.byte > 0', 'servers.pg1.wal.bytes'],
    ['servers.pg.wal.bytes > 0', 'servers.pg1.wal.bytes'],
    ['transactions.tcpb-like.latency.p50 > 0', 'transactions.tpcb-like.latency.p50'],
    ['clients.apps.outage.write < 1s', 'clients.app.outage.write'],
  ])('%s names an unknown metric; %s is suggested', (text, near) => {
    expect(problems(minimal(`expect: ["${text}"]`))).toEqual([
      expect.stringMatching(new RegExp(`^x\\.yaml:3:11: .*did you mean ${near}\\?$`)),
    ]);
  });

  test.each([
    [
      'outage.write < 60GB',
      '60GB',
      'outage.write is a duration, such as 30s, and "GB" is for a size',
    ],
    [
      '16kB > latency.p99',
      '16kB',
      'latency.p99 is a duration, such as 30s, and "kB" is for a size',
    ],
    ['outage.write < 1min + 2 * 5MB', '5MB', 'is a duration, such as 30s, and "MB" is for a size'],
    ['servers.pg1.wal.bytes < 500B', '500B', 'is a size, such as 16MB, and "B" counts billions'],
    ['servers.pg1.wal.bytes / 2s < 5MB', '5MB', 'is a throughput, such as 16MB/s, and "MB"'],
    ['commits.lost < 5%', '5%', 'commits.lost is a plain number, and "%" is for fractions'],
    [
      'throughput.tps > latency.p99',
      'latency',
      'a rate, such as 100/s, and latency.p99 is a duration',
    ],
  ])('%s compares incompatible units', (text, wrong, why) => {
    const told = problems(minimal(`expect: ["${text}"]`));
    expect(told).toEqual([expect.stringContaining(why)]);
    expect(told[0]).toContain(`x.yaml:3:${11 + text.indexOf(wrong)}: `);
  });

  test('units propagate through products and quotients; plain numbers match any unit', () => {
    const fine = [
      ...['outage.write < 60', 'throughput.tps > 1k', 'latency.count > 1M', 'cost.monthly < 2k'],
      ...['commits.lost < 43s * 40/s', 'servers.pg1.cpu.utilization * 4 / throughput.tps < 50us'],
      ...['latency.max > 0.9 * 4s * (1 - throughput.tps / 6k)', 'errors / commits.lost < 5%'],
      ...['servers.pg1.cpu.utilization > servers.pg1.wal.bytes * 6.1ns / 7s'],
      ...['servers.pg1.wal.bytes / 10s < 5MB/s', 'servers.pg1.wal.bytes / commits.lost < 8kB'],
    ];
    load(minimal(`expect: [${fine.map((each) => `"${each}"`).join(', ')}]`));
    const alert = (when: string) => minimal(`alerts: {late: {when: ${when}}}`);
    load(alert('servers.pg1.disk.used > 1GB'));
    expect(problems(alert('servers.pg1.disk.used > 1min')).join()).toContain('"min" is for');
  });

  test('every documented metric is known', () => {
    const names = [
      ...['throughput.tps', 'latency.p99', 'latency.read.mean', 'latency.service.write.p999'],
      ...['transactions.tpcb-like.errors.40001', 'clients.app.commits.acknowledged'],
      ...['transactions.tpcb-like.buffers_hit.mean', 'clients.app.availability.write'],
      ...['failover.reconnect.max', 'promotions.count', 'switchover.count', 'reads.staleness.p50'],
      ...['servers.pg1.cpu.utilization', 'servers.pg1.buffers.written_by.bgwriter'],
      ...['servers.pg1.replication.replay_lag.bytes.max', 'servers.pg1.conflicts.bufferpin'],
      ...[
        'servers.pg1.tables.pgbench_history.dead_tuples.max',
        'servers.pg1.slots.pg2.retained_bytes.end',
      ],
      ...['waits.IPC.SyncRep', 'waits.CPU', 'servers.pg1.connections.max', 'cost.monthly'],
    ];
    const servers = '{pg1: {}, pg2: {standby_of: pg1, slot: true}}';
    load(minimal(`expect: [${names.map((name) => `${name} >= 0`).join(', ')}]`, servers));
  });

  test('an incomplete name gets a suggested completion', () => {
    const told = problems(minimal('expect: [cost < 3, outage < 1s]')).join();
    expect(told).toMatch(/did you mean cost\.monthly\?.*did you mean outage\.write\?/);
  });

  test('every measured metric can be used in an expectation', () => {
    const named = { servers: ['pg1'], transactions: ['tpcb-like'], clients: ['app'] };
    const subjects = { ...named, alerts: ['late'] };
    const scope = { ...subjects, pools: [], members: [] };
    const names = metricNames(subjects).filter((name) => !name.includes('<'));
    expect(names.length).toBeGreaterThan(200);
    expect(names.filter((name) => !knownMetric(name, scope).known)).toEqual([]);
  });

  test('another set of metrics can be given', () => {
    const knownMetric = (name: string) =>
      name === 'x' ? ({ known: true } as const) : ({ known: false, nearest: 'x' } as const);
    load(minimal('expect: [x > 1]'), { knownMetric });
    expect(problems(minimal('expect: [y > 1]'), { knownMetric }).join()).toContain(
      'did you mean x?',
    );
  });

  test('invariants are known by name', () => {
    const wrong = problems(minimal('invariants: [noSplitBrian]')).join();
    expect(wrong).toContain('did you mean noSplitBrain?');
    expect(load(minimal('invariants: [noSplitBrain]')).scenario.invariants).toEqual([
      { name: 'noSplitBrain', limit: 0 },
    ]);
  });

  test('an invariant may have its own limit', () => {
    const { invariants } = load(minimal('invariants: [boundedLag: 5s]')).scenario;
    expect(invariants).toEqual([{ name: 'boundedLag', limit: 5e9 }]);
    const [usual] = load(minimal('invariants: [boundedLag]')).scenario.invariants;
    expect(usual!.limit).toBe(10e9);
    const why = problems(minimal('invariants: [boundedLag: 5, noSplitBrain: 1s]')).join();
    expect(why).toContain('a duration needs a unit');
    expect(why).toContain('noSplitBrain does not take a limit');
  });

  test('claims are read with their comparisons', () => {
    const { scenario } = load(
      minimal('claims: [{id: D1, says: it is fast, source: a book, expect: latency.p50 < 1ms}]'),
    );
    expect(scenario.claims).toMatchObject([
      { id: 'D1', says: 'it is fast', source: 'a book', variant: null },
    ]);
    expect(scenario.claims[0]!.expect[0]!.text).toBe('latency.p50 < 1ms');
    const twice = minimal('claims: [{id: A, says: x, expect: []}, {id: A, says: y, expect: []}]');
    expect(problems(twice).join()).toContain('another claim already has the id A');
  });

  test('the examples use only known metrics', () => {
    for (const text of examples.values()) load(text);
  });
});
