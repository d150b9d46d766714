/** Runs each interleaving on a table with values and on a counted table, which must agree. */
import { beforeAll, expect, it, vi } from 'vitest';
import { sampleOf } from '../../../scripts/tests/sample.ts';
import { SECOND } from '../../../src/kernel/index.ts';
import { Vacuum } from '../../../src/postgres/heap/vacuum-plan.ts';
import type { Instance } from '../../../src/replication/instance.ts';
import { buildWorld } from '../../../src/run/build/world.ts';
import { loadSteps } from '../../../src/workers/load-steps.ts';
import { FAILURES } from '../../../src/workload/events.ts';
import { planned } from '../../helpers/planned.ts';
import { plannedResult } from '../../helpers/planned-metrics.ts';
import { planningServer } from '../../helpers/planning-server.ts';

const postgres = planningServer();
beforeAll(loadSteps);

/** `session: SQL`, or PAUSE. Session `s` is on the standby. Only a session's last turn may wait. */
type Turn = string;

interface Outcome {
  /** The sessions on the primary that waited for a lock. */
  readonly waits: string[];
  readonly errors: string[];
  readonly conflicts: string[];
  readonly dead: number;
}

const PAUSE = 'pause';
const PAUSE_SECONDS = 12;
const TURN_SECONDS = 2;
const ROWS = 60;
const SCHEMA = `CREATE TABLE t (id int PRIMARY KEY, v int); CREATE TABLE u (id int PRIMARY KEY);
  CREATE TABLE log (v int);`;
const CLUSTER = {
  servers: { pg1: {}, pg2: { standby_of: 'pg1' } },
  postgresql: { autovacuum: 'off', max_standby_streaming_delay: '8s' },
};

function listConflicts(count: (kind: string) => number): string[] {
  return ['snapshot', 'lock', 'bufferpin', 'deadlock'].flatMap((kind) =>
    Array<string>(count(kind)).fill(kind),
  );
}

async function runWithValues(turns: readonly Turn[]): Promise<Outcome> {
  const steps = [
    { z: `${SCHEMA} INSERT INTO t SELECT g, 0 FROM generate_series(1, ${ROWS}) g; VACUUM t` },
    { s: 'SELECT 1' },
    ...turns.map((turn) =>
      turn === PAUSE ? { wait: `${PAUSE_SECONDS}s` } : { [turn[0]!]: turn.slice(3) },
    ),
    { z: "SELECT n_dead_tup FROM pg_stat_user_tables WHERE relname = 't'" },
  ];
  const scenario = { ...CLUSTER, sessions: { s: 'pg2' }, steps };
  const { transcript = [], metrics } = await plannedResult(postgres(), scenario);

  const waited = transcript.filter(({ waits, server }) => waits.length > 0 && server === 'pg1');
  return {
    waits: waited.map(({ session }) => session),
    errors: transcript.flatMap(({ error }) => error?.sqlstate ?? []).sort(),
    conflicts: listConflicts((kind) => metrics[`servers.pg2.conflicts.${kind}`]!),
    dead: Number(transcript.at(-1)!.result!.rows[0]![0]),
  };
}

/** Each session becomes a client that runs one script, and sleeps between its turns. */
function scriptTurns(turns: readonly Turn[], rows = ROWS) {
  const sessions = new Map<string, { first: number; last: number; script: string }>();
  let now = 0;
  for (const turn of turns) {
    now += turn === PAUSE ? PAUSE_SECONDS : TURN_SECONDS;
    if (turn === PAUSE) continue;
    const known = sessions.get(turn[0]!);
    const before = known ? `${known.script}\\sleep ${now - known.last} s\n` : '';
    const script = `${before}${turn.slice(3).replaceAll('; ', ';\n')};\n`;
    sessions.set(turn[0]!, { first: known?.first ?? now, last: now, script });
  }

  const transactions: Record<string, string> = {};
  const clients: Record<string, object> = {};
  for (const [name, { first, script }] of sessions) {
    transactions[name] = script;
    clients[name] = { at: `${first}s`, run: name, connect: name === 's' ? 'pg2' : 'pg1' };
  }
  const statistics = { t: { rows }, u: { rows: 1 }, log: { rows: 1 } };
  const workload = { schema: SCHEMA, statistics, transactions, clients };
  const scenario = { ...CLUSTER, duration: `${now + 5}s`, workload };
  return { scenario, sessions, now };
}

async function runCounted(turns: readonly Turn[], rows = ROWS): Promise<Outcome> {
  const { scenario, sessions, now } = scriptTurns(turns, rows);
  const { sim, observed } = buildWorld(await planned(postgres(), JSON.stringify(scenario)), 1);

  const waits: string[] = [];
  const errors: string[] = [];
  observed.workload.failed.observe((_at, _session, _transaction, failure) => {
    errors.push(FAILURES[failure]!);
  });
  observed.workload.acknowledged.observe((at, _session, _transaction, latency) => {
    const began = Math.round((at - latency) / SECOND);
    for (const [name, { first, last }] of sessions)
      if (name !== 's' && first === began && at > (last + 1) * SECOND) waits.push(name);
  });
  sim.run((now + 5) * SECOND);

  const [primary, standby] = (observed.instances as Instance[]).map(({ server }) => server);
  const table = primary!.storage.tables.find(({ definition }) => definition.name === 't');
  return {
    waits,
    errors: errors.sort(),
    conflicts: listConflicts((kind) => standby!.rows.conflicts.get(kind) ?? 0),
    dead: table!.heap.deadInStatistics,
  };
}

async function compare(turns: readonly Turn[], expected: Partial<Outcome>): Promise<void> {
  const outcome = await runWithValues(turns);
  expect(outcome, 'with values').toMatchObject(expected);
  expect(await runCounted(turns), 'counted').toEqual(outcome);
}

const update = (id: number): string => `UPDATE t SET v = 1 WHERE id = ${id}`;
const PIN = 'BEGIN; DECLARE k CURSOR FOR SELECT * FROM t; FETCH 1 FROM k';
const READ = 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT * FROM t';
const DELETE = 'd: DELETE FROM t WHERE id = 9';
/** The commit sends the WAL before it to the standby. */
const FLUSH = 'f: INSERT INTO log VALUES (1)';
const VACUUM = 'v: VACUUM t; INSERT INTO log VALUES (1)';
const LOCKED = [DELETE, 'a: BEGIN; LOCK TABLE u', FLUSH, `s: ${PIN}`];
const BLOCK = 's: SELECT * FROM u; COMMIT';
/** Three rounds nearly fill the page, so that its next reader prunes it. */
const FILL = `d: BEGIN; ${'UPDATE t SET v = 2 WHERE id <= 50; '.repeat(3)}COMMIT`;

const INTERLEAVINGS: [string, Turn[], Partial<Outcome>][] = [
  ['a snapshot', [`a: ${READ}`, DELETE, VACUUM, 'a: COMMIT'], { dead: 1 }],
  ['a later snapshot', [DELETE, `a: ${READ}`, VACUUM, 'a: COMMIT'], { dead: 0 }],
  [
    'a rollback',
    [`a: ${READ}`, `b: BEGIN; ${update(1)}; ROLLBACK`, VACUUM, 'a: COMMIT'],
    { dead: 0 },
  ],
  ['a cursor', [DELETE, `a: ${PIN}`, VACUUM, 'a: COMMIT'], { dead: 1 }],
  ['a closed cursor', [DELETE, `a: ${PIN}; CLOSE k`, VACUUM, 'a: COMMIT'], { dead: 0 }],
  [
    'a wait for a row',
    [DELETE, `a: BEGIN; ${update(1)}`, `b: ${update(1)}`, VACUUM, 'a: COMMIT'],
    { waits: ['b'], dead: 3 },
  ],
  ['pruning', [FILL, 'b: SELECT * FROM t'], { dead: 0 }],
  [
    'pruning under a cursor',
    [`c: ${READ}`, FILL, `a: ${PIN}`, 'c: COMMIT', 'b: SELECT * FROM t', 'a: COMMIT'],
    { dead: 150 },
  ],
  [
    'a lost update',
    [`a: ${READ}`, `b: ${update(1)}`, `a: ${update(1)}; COMMIT`],
    { errors: ['40001'] },
  ],
  [
    'a snapshot conflict',
    [`s: ${READ}`, DELETE, VACUUM, PAUSE, 's: COMMIT'],
    { conflicts: ['snapshot'] },
  ],
  [
    'a lock conflict',
    [`s: ${READ}`, 'a: BEGIN; LOCK TABLE t; COMMIT', PAUSE, 's: COMMIT'],
    { conflicts: ['lock'] },
  ],
  [
    'a pin conflict',
    [DELETE, `s: ${PIN}`, VACUUM, PAUSE, 's: COMMIT'],
    { conflicts: ['bufferpin'] },
  ],
  [
    'a deadlock that replay finds',
    [...LOCKED, BLOCK, VACUUM, PAUSE, 'a: COMMIT'],
    { conflicts: ['deadlock'] },
  ],
  [
    'a deadlock that the query finds',
    [...LOCKED, VACUUM, BLOCK, 'a: COMMIT'],
    { errors: ['40P01'], conflicts: [] },
  ],
];

it.each(sampleOf(INTERLEAVINGS, 2))('agrees on %s', (_name, turns, expected) =>
  compare(turns, expected),
);

it('lets an aggressive vacuum of a counted table wait for a pin', async () => {
  const next = vi.spyOn(Vacuum.prototype, 'next');
  const outcome = await runCounted([DELETE, `a: ${PIN}`, 'v: VACUUM FREEZE t', 'a: COMMIT']);
  const sleeps = next.mock.results.filter(({ value }) => value?.phase === 'pin wait').length;
  next.mockRestore();

  expect(outcome).toMatchObject({ waits: ['v'], dead: 0 });
  expect(sleeps).toBe(1);
});

it.each(['timeout', 'cancel request'])('ends the wait for a pin at a %s', async (kind) => {
  const limit = kind === 'timeout' ? "SET statement_timeout = '500ms'; " : '';
  const turns = [DELETE, `a: ${PIN}`, `v: ${limit}VACUUM FREEZE t`, PAUSE, 'a: COMMIT'];
  const { scenario, sessions } = scriptTurns(turns);
  const { sim, observed } = buildWorld(await planned(postgres(), JSON.stringify(scenario)), 1);
  const errors: string[] = [];
  observed.workload.rejected.observe((_group, sqlstate) => errors.push(sqlstate));

  const began = sessions.get('v')!.first;
  sim.run((began + 1) * SECOND);
  const { server } = observed.instances[0] as Instance;
  if (kind === 'cancel request') for (const backend of server.backends) backend.cancel();
  sim.run((began + 2) * SECOND);
  expect(errors).toEqual(['57014']);
});

it('pins the page of a deleted row that a cursor still sees', async () => {
  const cursor = 'DECLARE k CURSOR FOR SELECT * FROM t WHERE id = 5; FETCH 1 FROM k';
  const deletion = 'e: DELETE FROM t WHERE id = 5';
  // Session c keeps queries from pruning the page, and session a keeps row 5 from vacuum.
  const before = [`c: ${READ}`, DELETE, `s: ${READ}`, `a: ${READ}`, deletion];
  const turns = [...before, `s: ${cursor}`, 'c: COMMIT', VACUUM, PAUSE];
  // The table is large enough for an index scan.
  const { conflicts } = await runCounted([...turns, 's: COMMIT', 'a: COMMIT'], 10_000);
  expect(conflicts).toEqual(['bufferpin']);
});

it('diagnoses a deadlock with a pin as a recovery conflict', async () => {
  const { scenario } = scriptTurns([...LOCKED, VACUUM, BLOCK, 'a: COMMIT']);
  const text = JSON.stringify((await plannedResult(postgres(), scenario)).diagnoses);
  expect(text).toContain('conflict with recovery on pg2');
  expect(text).not.toMatch(/different orders|deadlock detected/);
});

/** Each range has a key that it locks, and one that it does not. */
const RANGES: [string, number, number][] = [
  ['id >= 50 ORDER BY id', 50, 49],
  ['id > 50 ORDER BY id DESC', 60, 50],
  ['id < 20 ORDER BY v', 19, 20],
  ['50 <= id ORDER BY id', 55, 2],
  ['id >= 50 AND v IS NOT NULL ORDER BY id', 51, 2],
  ['id >= 50 ORDER BY id LIMIT 5', 54, 55],
  ['id >= 50 ORDER BY id DESC LIMIT 5', 56, 50],
  ['id <= 10 ORDER BY id DESC LIMIT 1', 10, 1],
  ['id BETWEEN 20 AND 30 ORDER BY id', 30, 31],
];

it.each(sampleOf(RANGES, 2))('locks the same rows for %s', (range, inside, outside) => {
  const lock = `a: BEGIN; SELECT v FROM t WHERE ${range} FOR SHARE`;
  const turns = [lock, `b: ${update(inside)}`, `c: ${update(outside)}`, 'a: COMMIT'];
  return compare(turns, { waits: ['b'] });
});

it('locks a new row in an open range', () => {
  const lock = 'a: BEGIN; SELECT v FROM t WHERE id >= 50 ORDER BY id FOR SHARE';
  const turns = ['d: INSERT INTO t VALUES (61, 0)', lock, `b: ${update(61)}`, 'a: COMMIT'];
  return compare(turns, { waits: ['b'] });
});
