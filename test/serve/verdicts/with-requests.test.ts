/** The verdicts of a test with requests, and the rows that a drill makes of them. */
import { inspect } from 'node:util';
import { describe, expect, test } from 'vitest';
import { SECOND } from '../../../src/kernel/time.ts';
import { plainStyle } from '../../../src/report/terminal/style.ts';
import { renderServeJunit } from '../../../src/serve/drill/junit.ts';
import { lastLinesOf } from '../../../src/serve/drill/output.ts';
import { renderServeHtml } from '../../../src/serve/drill/page.ts';
import { concludeDrill, rowOf, skippedRow } from '../../../src/serve/drill/rows.ts';
import { describeDrill } from '../../../src/serve/drill/text.ts';
import { notChecked } from '../../../src/serve/requests/data-check.ts';
import { describeResult } from '../../../src/serve/text.ts';
import { END, errorOf, failover, hangs, opens, reconnects } from './events.ts';
import { resultOf } from './replay.ts';

const SQL = [...failover(), ...reconnects()];
const CHECKED = {
  ...notChecked(''),
  whyNotChecked: null,
  isUnread: false,
  tables: [{ name: 'orders', rows: 1 }],
};
const NOT_STORED = notChecked('no table keeps the tokens', false);
const SILENT_LISTENER = { channels: new Set(['jobs']), isPeerSilent: true };
const deviation = (rows, table = 'orders') => [{ token: 't9', table, rows, expected: 1 }];
const inOutage = (at) => at > 5 && at < 11;

/** Four requests a second, each of which takes an eighth of a second. */
function requestsOf(fails, message = 'HTTP 500') {
  return Array.from({ length: 80 }, (_, i) => {
    const [at, endedAt] = [i / 4, i / 4 + 1 / 8];
    const ending = fails(at) ? { outcome: 'failed', message } : { outcome: 'succeeded' };
    return { token: `t${i}`, at: at * SECOND, endedAt: endedAt * SECOND, ...ending };
  });
}

async function judge(
  fails = inOutage,
  data = {},
  { events = SQL, message, isSettled = true, channels = [], ...end } = {},
) {
  const requests = {
    sent: requestsOf(fails, message),
    hasBegun: true,
    data: { ...CHECKED, ...data },
    isSettled,
    channels,
  };
  const result = await resultOf(events, { ...END, outageAt: 5 * SECOND, requests, ...end });
  const ofCluster = {
    serving: [{ at: 0, server: 'pg1' }],
    events: [{ t: 5, kind: 'fault', text: 'a fault' }],
  };
  return { ...result, ...ofCluster, postgres: 15, notes: [] };
}

describe('recovery', () => {
  test('the requests give the downtime, and count the failures', async () => {
    const { verdict, application, requests } = await judge();
    expect([verdict, application.downtime]).toEqual(['held', 6]);
    expect(requests).toMatchObject({ failed: 23, failedAfterRecovery: 3 });
  });

  const login = [[10.6, 'received', 3, { cancelKey: 'key' }]];
  const cut = [
    [10.6, 'connection', 3, { isBroken: true }],
    [10.6, 'closed', 3, false],
  ];
  test.for([
    ['a proxy still routes to the former primary', true, login, 1],
    ['a proxy only now closes its connections there', true, cut, 1],
    ['the application itself tries the former primary', false, login, 3],
    ['the application keeps its connection there', true, [], 3],
  ])('the failures after the recovery, if %s', async ([, isProxied, rest, count]) => {
    const events = [...SQL, ...opens(9, 3, 'pg1', { isProxied }), ...rest];
    expect((await judge(inOutage, {}, { events })).requests.failedAfterRecovery).toBe(count);
  });

  test.for([
    ['never succeed again', (at) => at > 5, 'failed'],
    ['fail now and then', (at) => inOutage(at) || (at > 11 && at % 2 === 0), 'failed'],
    ['fail rarely, but again', (at) => at === 10.25 || at === 14, 'failed'],
    ['fail once more', (at) => inOutage(at) || at === 12, 'held'],
  ])('requests that %s decide, although the SQL works', async ([, fails, verdict]) => {
    expect((await judge(fails)).verdict).toBe(verdict);
  });

  test('a rare failure is explained by the error that it had', async () => {
    const kept = [...opens(9, 3, 'pg1'), [14, 'received', 3, errorOf('25006')]];
    const { names } = await judge(
      (at) => at === 10.25 || at === 14,
      {},
      { events: [...SQL, ...kept] },
    );
    expect(names[0]).toBe('application-read-only-connection');
  });

  test('the cause of a leak does not deny the errors that began it', async () => {
    const events = [...SQL, [5.05, 'received', 1, errorOf('57P01')]];
    const { application, causes } = await judge((at) => at > 5, {}, { events });
    expect([application.errors.length, causes[0].name]).toEqual([1, 'application-no-reconnect']);
    expect(causes[0].why).toContain('without a new database error');
  });

  test('a kept connection on which a write has failed leaves the test undecided', async () => {
    const events = [...SQL, ...opens(9, 3, 'pg1'), [10, 'received', 3, errorOf('25006')]];
    expect((await judge(inOutage, {}, { events })).verdict).toBe('inconclusive');
  });

  test('a hung connection does not matter while the requests work', async () => {
    const events = [...SQL, ...opens(1, 3, 'pg1'), ...hangs(5.1, 3)];
    expect((await judge(inOutage, {}, { events })).verdict).toBe('held');
  });

  test.for([
    ['on the same channel', ['jobs'], 'held', []],
    ['on a channel with a new name', ['jobs_2'], 'held', []],
    ['on none', [], 'failed', ['application-stopped-listening']],
  ])('a listener that then listens %s is %s', async ([, later, verdict, names]) => {
    const events = [...SQL, [12, 'received', 2, { channels: later }]];
    const result = await judge(inOutage, {}, { events, channels: ['jobs'] });
    expect([result.verdict, result.names]).toEqual([verdict, names]);
  });

  test.for([
    ['has closed', [], false],
    ['leads to a silent host', opens(1, 3, 'pg1', SILENT_LISTENER), true],
  ])('the remedy fits a listener whose connection %s', async ([, rest, needsKeepalives]) => {
    const result = await judge(inOutage, {}, { events: [...SQL, ...rest], channels: ['jobs'] });
    expect(result.names).toEqual(['application-stopped-listening']);
    expect(/keepalives or a heartbeat/.test(result.causes[0].title)).toBe(needsKeepalives);
  });

  test('a lost listener fails, also if the outage touched no request', async () => {
    expect((await judge(() => false, NOT_STORED, { channels: ['jobs'] })).verdict).toBe('failed');
  });

  test('a worker that never touches the rows of a request is not tested', async () => {
    const requests = {
      sent: requestsOf(() => false),
      hasBegun: false,
      isIgnored: true,
      data: NOT_STORED,
    };
    const { verdict, checks } = await resultOf(SQL, { ...END, requests });
    expect([verdict, checks[0].reason]).toEqual([
      'inconclusive',
      expect.stringContaining('never changed'),
    ]);
  });

  test('a server that exits fails, whatever its status', async () => {
    expect((await judge(inOutage, {}, { exit: { at: 20, status: 0, signal: null } })).verdict).toBe(
      'failed',
    );
  });

  test('requests that never worked are undecided, with their last error', async () => {
    const requests = { sent: requestsOf(() => true), hasBegun: false, data: notChecked('no') };
    const { verdict, checks } = await resultOf(SQL, { ...END, requests });
    expect([verdict, checks[0].reason]).toEqual([
      'inconclusive',
      expect.stringContaining('HTTP 500'),
    ]);
  });

  test('requests that fail while a replica lags name the stale read', async () => {
    const lag = { from: 5 * SECOND, until: 11 * SECOND };
    expect((await judge(inOutage, {}, { lag })).names).toEqual(['application-stale-read']);
    expect((await judge(() => false, {}, { lag })).verdict).toBe('held');
  });
});

describe('a half-written request', () => {
  const tables = [
    { name: '"Lines"', rows: 0, expected: 2 },
    { name: 'orders', rows: 1, expected: 1 },
  ];
  const half = (own = {}) => ({
    halfWritten: [{ ...deviation(0, '"Lines"')[0], tables, belongTogether: false, ...own }],
  });
  const torn = half({ belongTogether: true });
  const waited = { patience: 5 };

  test('is undecided, and each report has its rows and the options', async () => {
    const result = await judge(inOutage, half(), waited);
    const row = rowOf({ id: 'crash', title: 'a crash' }, '', { result, output: [] });
    expect([row.outcome, row.harm]).toEqual(['undecided', '1 request half written']);

    const drill = concludeDrill({ result }, {}, [row]);
    for (const report of [
      describeResult(result, plainStyle()),
      describeDrill(drill, plainStyle()),
      renderServeJunit(drill),
      renderServeHtml(drill, '1', ''),
    ])
      expect(report.replace(/\s+/g, ' ')).toMatch(
        /1 row in orders, and lacks 2 rows in Lines.*--together Lines,orders .*--optional Lines/,
      );
  });

  test('fails if its tables belong together', async () => {
    const result = await judge(inOutage, torn, waited);
    expect([result.verdict, result.names]).toEqual(['failed', ['application-half-written']]);
    expect(rowOf({ id: 'crash' }, '', { result }).harm).toBe('1 request half written');
  });

  test.for([
    ['rows still change', torn, { ...waited, isSettled: false }, 'had its time'],
    ['--wait has not passed', torn, { patience: 60 }, 'had its time'],
    ['the worker has stopped', { ...torn, isStalled: true }, waited, 'a worker may be late'],
    ['a queue holds it', half({ queue: 'jobs' }), waited, 'raise --wait'],
    ['a table has no tokens', { unknownTables: ['itmes'] }, waited, '--together names itmes'],
  ])('is undecided if %s', async ([, data, end, reason]) => {
    const { verdict, checks } = await judge(inOutage, data, end);
    expect([verdict, checks.find(({ holds }) => !holds).reason]).toEqual([
      'inconclusive',
      expect.stringContaining(reason),
    ]);
  });
});

describe('data', () => {
  const stalled = { incomplete: deviation(1, 'jobs'), isStalled: true };
  const other = { tables: [...CHECKED.tables, { name: 'runs', rows: 1 }] };

  test.for([
    [{ duplicated: deviation(2) }, 'failed', ['client-no-idempotency-key']],
    [{ missing: deviation(0) }, 'failed', ['application-dropped-work']],
    [{ missing: deviation(0), isUnlogged: true }, 'failed', ['application-unlogged-table']],
    [stalled, 'failed', ['application-stopped-worker']],
    [{ missing: deviation(0), isStalled: true }, 'failed', ['application-dropped-work']],
    [{ incomplete: deviation(0), isStalled: true }, 'failed', ['application-dropped-work']],
    [{ waiting: deviation(1, 'jobs') }, 'inconclusive', []],
    [{ retried: deviation(2) }, 'inconclusive', []],
    [{ retried: deviation(2, 'runs'), ...other }, 'held', []],
    [{ lostByCluster: deviation(0) }, 'held', []],
    [NOT_STORED, 'held', []],
    [notChecked('the tables could not be read'), 'inconclusive', []],
  ])('%j is %s', async ([data, verdict, names]) => {
    const result = await judge(inOutage, data);
    expect([result.verdict, result.names]).toEqual([verdict, names]);
  });

  test('unfinished work is undecided before its time, or behind undeclared timeouts', async () => {
    expect((await judge(inOutage, stalled, { isSettled: false })).verdict).toBe('inconclusive');
    const events = [...SQL, ...opens(1, 3, 'pg1'), ...hangs(5.1, 3)];
    expect((await judge(inOutage, stalled, { events, declaresTcp: false })).verdict).toBe(
      'inconclusive',
    );
  });

  test('requests that never notice the outage pass only if they store their tokens', async () => {
    expect((await judge(() => false)).verdict).toBe('held');
    expect((await judge(() => false, NOT_STORED)).verdict).toBe('inconclusive');
  });
});

describe('a drill', async () => {
  const row = async (id, ...given) =>
    rowOf({ id, title: `the ${id}` }, `repeat ${id}`, {
      result: await judge(...given),
      output: ['<b>log</b>'],
    });
  const passed = await row('crash');
  const twice = await row('lost-reply:1', inOutage, { duplicated: deviation(2) });
  const stuck = await row('switchover', (at) => at > 5, {}, { message: '<script>x</script>' });
  const untouched = await row('restart', () => false, NOT_STORED);
  const skipped = skippedRow(
    { id: 'lagging-replica', title: 'lag', obstacle: 'no replica is read' },
    '',
  );
  const unreached = skippedRow({ id: 'dead-host', title: 'host', obstacle: null }, '');
  const drillOf = (...rows) => concludeDrill(passed, {}, rows);

  test.for([
    [[passed, untouched, skipped], 'held'],
    [[untouched, skipped], 'inconclusive'],
    [[passed, unreached], 'inconclusive'],
    [[passed, twice, unreached], 'failed'],
  ])('passes only if something was tested, and nothing is open (%#)', ([rows, verdict]) => {
    expect(drillOf(...rows).verdict).toBe(verdict);
  });

  const drill = drillOf(passed, twice, stuck, untouched, skipped);

  test('the text has a row for each failure, and the cause and command of each that failed', () => {
    const text = describeDrill(drill, plainStyle()).replace(/\s+/g, ' ');
    expect(text).toContain('fails 2 of 3 tests');
    expect(text).toMatch(/crash passed 6.0 s 23 requests fail, 3 after the cluster is back lost/);
    expect(text).toContain('lost-reply:1 failed 6.0 s 1 request written twice');
    expect(text).toMatch(/restart no effect .* lagging-replica skipped no replica is read/);
    expect(text).toMatch(/2 rows in orders instead of 1.* idempotency key.* repeat lost-reply:1/);
    expect(text).not.toContain('repeat crash');
  });

  test('the text has the last output of a failed application that still runs', () => {
    const text = describeDrill(drillOf({ ...twice, output: ['pool is empty'] }), plainStyle());
    expect([twice.result.application.exit, text]).toEqual([
      null,
      expect.stringContaining('pool is empty'),
    ]);
  });

  const exited = await row('a', inOutage, {}, { exit: { at: 20, status: 1, signal: null } });

  test('each exit has its output, or names the row that shows the same', () => {
    const rows = [
      { ...twice, output: [] },
      { ...stuck, output: ['first'] },
      { ...stuck, id: 'still-runs', output: ['left out'] },
      { ...exited, id: 'b', output: ['second'] },
      { ...exited, id: 'c', output: ['second'] },
    ];
    const text = describeDrill(drillOf(...rows), plainStyle());
    expect(text.match(/first|second|left out|output is the same as in \w+/g)).toEqual([
      'first',
      'second',
      'output is the same as in b',
    ]);
  });

  test('the last output leaves out the stack and the properties of an error', () => {
    const error = Object.assign(new Error('broken'), { code: '57P01' });
    expect(lastLinesOf(Buffer.from(`${inspect(error)}\n`))).toEqual(['Error: broken']);
  });

  test('the text names each test that has no verdict', () => {
    const open = [2, 7].map((number) => ({ ...unreached, id: `late-answer:${number}` }));
    const text = describeDrill(drillOf(twice, ...open), plainStyle()).replace(/\s+/g, ' ');
    expect(text).toContain('--failure: late-answer:2, late-answer:7.');
  });

  test('JUnit has the same outcomes', () => {
    expect(renderServeJunit(drill)).toMatch(/tests="5" failures="2" errors="0" skipped="2"/);
  });

  test("the page draws each request, and keeps the application's text as text", () => {
    const page = renderServeHtml(drillOf(stuck), '0', 'pgherd');
    // It begins two seconds before the fault.
    expect([
      page.match(/class="succeeded"/g).length,
      page.match(/rect class="failed"/g).length,
    ]).toEqual([9, 59]);
    expect(page).not.toMatch(/<script>|<b>log/);
  });
});
