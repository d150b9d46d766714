/** The picture of typed sessions agrees with what their queries return. */
import { expect, test } from 'vitest';
import { Simulation } from '../../src/kernel/index.ts';
import { runPictured } from './pictured.ts';

const READ = 'SELECT ctid, xmin, xmax, * FROM t';

function runSteps(rows: number, steps: object[]) {
  const a = `CREATE TABLE t (id int, v int); INSERT INTO t SELECT generate_series(1, ${rows}), 0`;
  const scenario = {
    servers: { pg1: {}, pg2: { standby_of: 'pg1' } },
    sessions: { c: 'pg2' },
    steps: [{ a }, { b: 'SELECT 1' }, { c: 'SELECT 1', expect: 1 }, ...steps],
  };
  return runPictured(JSON.stringify(scenario))[0]!;
}

test.each([1, 2, 3, 4, 5, 6])('a session reads the versions with its name, seed %i', (seed) => {
  const random = new Simulation(seed).random('steps');
  const pick = (choices: string[]) => choices[Math.floor(random.uniform() * choices.length)]!;
  const faults = new Map<number, object>([
    [15, { partition: [['pg1'], ['pg2']] }],
    [22, { crash: 'pg1', for: '0.1s' }],
    [28, { promote: 'pg2' }],
  ]);
  const steps = Array.from({ length: 40 }, (_, index) => {
    const session = pick(['a', 'b', 'c']);
    const where = `WHERE id % 2 = ${session === 'a' ? 0 : 1}`;
    const sql = pick([
      'COMMIT; BEGIN',
      'COMMIT; BEGIN ISOLATION LEVEL REPEATABLE READ',
      'ROLLBACK; VACUUM t',
      `UPDATE t SET v = ${index} ${where}`,
      `UPDATE t SET v = v + 1 ${where}`,
      `SELECT v FROM t ${where} FOR UPDATE`,
      `SAVEPOINT s; DELETE FROM t ${where} AND id > 2; ROLLBACK TO s`,
    ]);
    return [faults.get(index) ?? { [session]: sql }, { a: READ }, { b: READ }, { c: READ }];
  });
  const { transcript, pictures } = runSteps(4, steps.flat());
  const reads = transcript.filter(({ sql, result }) => sql === READ && result);
  expect(reads.length).toBeGreaterThan(50);
  for (const { step, session, result } of reads) {
    const { servers, sessions } = pictures[step]!;
    if (sessions.find(({ name }) => name === session)!.state === 'disconnected') continue;
    const seen = servers
      .flatMap(({ tables }) => tables[0]?.versions ?? [])
      .filter(({ seenBy }) => seenBy.includes(session))
      .map(({ ctid, xmin, xmax, values }) => [ctid, xmin, xmax, ...values].join());
    expect(seen.sort(), `step ${step}`).toEqual(result!.rows.map(String).sort());
  }
});

test('a large table shows its changed and locked rows, and the WAL that a cut holds up', () => {
  const { pictures } = runSteps(100, [
    { partition: [['pg1'], ['pg2']] },
    { a: 'UPDATE t SET v = 1 WHERE id = 50; DELETE FROM t WHERE id = 60' },
    { a: 'BEGIN; SELECT v FROM t WHERE id = 70 FOR UPDATE' },
    { b: 'BEGIN; LOCK t' },
  ]);
  const { servers, cuts, sessions } = pictures.at(-1)!;
  const { tables, locks } = servers[0]!;
  const shown = tables[0]!.versions
    .filter(({ rank }) => rank === 0)
    .map(({ values, lockedBy }) => [...values, ...lockedBy].join());
  expect(shown).toEqual(['50,0', '50,1', '60,0', '70,0,a']);
  expect(tables[0]).toMatchObject({ omitted: 101 - tables[0]!.versions.length, live: 99, dead: 2 });
  expect(locks.filter(({ isGranted }) => !isGranted)).toMatchObject([{ session: 'b' }]);
  expect(sessions[1]).toMatchObject({ state: 'waiting', blockers: ['a'] });
  expect(cuts).toEqual([['pg1', 'pg2']]);
  const unsent = servers[1]!.wal!.records.filter(({ stage }) => stage === 'flushed');
  expect(unsent.map(({ text }) => text.split(',')[0]).join()).toBe('UPDATE,COMMIT,DELETE,COMMIT');
});

test('it links all versions of a row, tells a lock from an update, and has the time', () => {
  const update = { a: 'UPDATE t SET v = v + 1 WHERE id = 1 RETURNING ctid' };
  const { pictures, transcript } = runSteps(8, [
    ...Array.from({ length: 6 }, () => update),
    { a: 'SELECT v FROM t WHERE id = 2 FOR UPDATE' },
    { wait: '30s' },
  ]);
  const { at, servers } = pictures.at(-1)!;
  const { versions } = servers[0]!.tables[0]!;
  const written = transcript.filter(({ sql }) => sql === update.a);

  expect(versions).toHaveLength(8 + 6);
  expect(versions.flatMap(({ next }) => next ?? [])).toEqual(
    written.map(({ result }) => result!.rows[0]![0]),
  );
  expect(versions.filter(({ isLockOnly }) => isLockOnly)).toMatchObject([{ values: ['2', '0'] }]);
  expect(at - pictures.at(-2)!.at).toBeCloseTo(30, 0);
});

test('a commit waits only for the listed standby that has not confirmed it', () => {
  const standby = { standby_of: 'pg1' };
  const scenario = {
    postgresql: { synchronous_standby_names: 'ANY 2 (pg2, pg3)' },
    servers: { pg1: {}, pg2: standby, pg3: standby, pg4: standby },
    steps: [
      { a: 'SELECT 1', expect: 1 },
      { partition: [['pg1'], ['pg3', 'pg4']] },
      { a: 'CREATE TABLE t (n int)' },
    ],
  };
  const { servers, sessions } = runPictured(JSON.stringify(scenario))[0]!.pictures.at(-1)!;

  expect(sessions).toMatchObject([{ waitsFor: 'standby' }]);
  expect(servers.filter(({ wal }) => wal?.isAwaited)).toMatchObject([{ name: 'pg3' }]);
});

test('it shows paused replay, unflushed WAL and a split brain', () => {
  const { pictures } = runSteps(1, [
    { c: 'SELECT pg_wal_replay_pause()' },
    { a: 'BEGIN; UPDATE t SET v = 1' },
    { promote: 'pg2' },
    { crash: 'pg1' },
  ]);
  expect(pictures.at(-3)!.servers[1]!.wal).toMatchObject({
    isPaused: true,
    records: [{ stage: 'unflushed' }],
  });
  const marked = pictures.map(({ servers }) => servers.filter((each) => each.hasSplitBrain).length);
  expect(marked.slice(-3)).toEqual([0, 2, 0]);
});

test('`cancel` ends a wait or a sleep, and leaves an idle session alone', () => {
  runSteps(1, [
    { a: 'BEGIN; LOCK t' },
    { b: READ, expect: { error: '57014' } },
    { cancel: 'b' },
    { b: 'SELECT pg_sleep(60)', expect: { error: '57014' } },
    { cancel: 'b' },
    { cancel: 'a' },
    { a: 'COMMIT', expect: { tag: 'COMMIT' } },
  ]);
  expect(() => runSteps(1, [{ cancel: 'z' }])).toThrow('the session of an earlier step');
});

test('a leader that is cut off from the servers and the hosts of the DCS steps down', () => {
  const cluster = {
    servers: { pg1: {}, pg2: { standby_of: 'pg1' } },
    patroni: {},
    etcd: { members: [{ name: 'e1', dedicated: true }] },
  };
  const run = (...steps: object[]) => runPictured(JSON.stringify({ ...cluster, steps }))[0]!;
  const { dcsHosts } = run({ a: 'SELECT 1', expect: 1 });
  run(
    { partition: [['pg1'], ['pg2', ...dcsHosts]] },
    { wait: '1min' },
    { a: 'SELECT pg_is_in_recovery()', expect: true },
  );
});

test('a crashed server shows its committed rows, and no reader', () => {
  const { pictures } = runSteps(1, [{ a: 'BEGIN; UPDATE t SET v = 1' }, { crash: ['pg1', 'pg2'] }]);
  for (const { isUp, tables } of pictures.at(-1)!.servers) {
    expect(isUp).toBe(false);
    const live = tables[0]!.versions.filter(({ status }) => status === 'current');
    expect(live).toMatchObject([{ values: ['1', '0'], seenBy: [] }]);
  }
});
