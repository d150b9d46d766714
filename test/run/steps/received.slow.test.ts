/** A server shows only what its own WAL contains. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../helpers/folder.ts';
import { pgherdInProcess } from '../../helpers/in-process.ts';

const folder = temporaryFolder();

const WORKLOAD =
  'workload: {pgbench: {scale: 1}, clients: {app: {count: 1, rate: 5/s, connect: pg1}}}';
const SHARE_ROW =
  'BEGIN; SELECT v FROM t FOR SHARE; SAVEPOINT s; SELECT v FROM t FOR UPDATE; SELECT xmax FROM t';
const DELAY = "ALTER SYSTEM SET recovery_min_apply_delay = '30s'; SELECT pg_reload_conf()";

/** Without a workload, the opening step uses the transaction IDs 3 and 4. */
async function runSteps(steps: string, workload = ''): Promise<string> {
  const file = join(folder, 'steps.yaml');
  const opening = `servers: {pg1: {}, pg2: {standby_of: pg1}}
${workload}
steps:
- a: CREATE TABLE t (v serial); INSERT INTO t DEFAULT VALUES`;
  writeFileSync(file, `${opening}${steps}`);
  const { status, out, err } = await pgherdInProcess(['run', file]);
  expect(status, out + err).toBe(0);
  return out;
}

it('assigns the IDs of lost transactions again after a promotion', async () => {
  const out = await runSteps(`
- partition: [[pg1], [pg2]]
- {a: INSERT INTO t VALUES (2) RETURNING xmin, expect: 5}
- {pg2: SELECT txid_status(5), expect: {error: 22023}}
- promote: pg2
- {pg2: SELECT pg_current_snapshot(), expect: '5:5:'}
- {pg2: SELECT txid_status(5), expect: {error: 22023}}
- {pg2: INSERT INTO t VALUES (3) RETURNING xmin, expect: 5}`);
  expect(out).not.toContain('share one counter');
});

it('assigns the IDs of lost multixacts again', () =>
  runSteps(`
- partition: [[pg1], [pg2]]
- {a: ${SHARE_ROW}, expect: 1}
- promote: pg2
- {pg2: ${SHARE_ROW}, expect: 1}`));

it('says that a workload keeps lost IDs from being assigned again', async () => {
  const steps = '\n- promote: pg2\n- pg2: DELETE FROM t; SELECT txid_current()';
  expect((await runSteps(steps, WORKLOAD)).match(/share one counter/g)).toHaveLength(1);
});

it('keeps the IDs that a checkpoint has logged, and loses later ones in a crash', () =>
  runSteps(`
- a: BEGIN; SELECT txid_current(); CHECKPOINT
- {pg2: SELECT txid_status(5), expect: in progress}
- {b: BEGIN; SELECT txid_current(), expect: 6}
- {crash: pg1, for: 1s}
- wait: 10s
- {pg2: SELECT txid_status(5), expect: aborted}
- {c: SELECT txid_current(), expect: 6}
- {pg2: SELECT txid_status(6), expect: committed}`));

it("keeps running subtransactions out of a standby's snapshot", () =>
  runSteps(`
- a: BEGIN; SAVEPOINT s; DELETE FROM t; CHECKPOINT
- {pg2: SELECT pg_current_snapshot(), expect: '5:5:'}
- a: COMMIT
- {pg2: SELECT pg_current_snapshot(), expect: '7:7:'}`));

it('ends the open transactions of the old primary at a promotion', () =>
  runSteps(`
- a: BEGIN; LOCK t; CHECKPOINT
- {pg2: SELECT pg_current_snapshot(), expect: '5:5:'}
- promote: pg2
- {pg2: SELECT pg_current_snapshot(), expect: '6:6:'}
- {pg2: SELECT txid_status(5) FROM t, expect: aborted}`));

it('has no sequence values, statistics, tables or locks of lost transactions', () =>
  runSteps(`
- partition: [[pg1], [pg2]]
- a: ${'INSERT INTO t DEFAULT VALUES;'.repeat(40)} CREATE TABLE u (v int); BEGIN; LOCK t
- promote: pg2
- {pg2: SELECT n_tup_ins FROM pg_stat_user_tables, expect: [0]}
- {pg2: INSERT INTO t DEFAULT VALUES RETURNING v, expect: 34}`));

it.each([
  ['restart: pg2', ''],
  ['restart: pg2', WORKLOAD],
  ['{crash: pg2, for: 1s}', ''],
  ['{crash: pg2, for: 1s}', WORKLOAD],
])('keeps an apply delay across %s %s', (fault, workload) =>
  runSteps(
    `
- pg2: CHECKPOINT; ${DELAY}
- a: DELETE FROM t
- ${fault}
- wait: 10s
- {pg2: SELECT 1; SELECT count(*) FROM t, expect: 1}
- {pg2: SELECT pg_last_wal_receive_lsn() IS NULL, expect: true}
- wait: 20s
- {pg2: SELECT count(*) FROM t, expect: 0}`,
    workload,
  ),
);

it.each([
  ['pg2: CHECKPOINT', 1],
  ['a: TRUNCATE t', 0],
])('delays the commits after %s again when the standby crashes', (step, rows) =>
  runSteps(`
- ${step}
- a: INSERT INTO t VALUES (2)
- pg2: ${DELAY}
- {crash: pg2, for: 1s}
- wait: 5s
- {pg2: SELECT 1; SELECT count(*) FROM t, expect: ${rows}}
- promote: pg2
- {pg2: SELECT count(*) FROM t, expect: ${rows + 1}}`),
);

it('keeps a transaction read-only across a promotion', () =>
  runSteps(`
- pg2: BEGIN; SELECT count(*) FROM t
- promote: pg2
- {pg2: SHOW transaction_read_only, expect: 'on'}
- {pg2: DELETE FROM t, expect: {error: 25006}}
- {pg2: ROLLBACK; DELETE FROM t, expect: {tag: DELETE 1}}`));

it.each([
  "b: SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'",
  'restart: pg1',
])('warns of the local commit when a synchronous wait ends by %s', async (step) => {
  const out = await runSteps(`
- a: ALTER SYSTEM SET synchronous_standby_names = 'absent'; SELECT pg_reload_conf()
- {a: DELETE FROM t, expect: {waiting: true, error: '08006'}}
- ${step}`);
  expect(out).toMatch(/WARNING: +canceling the wait for synchronous replication and terminating/);
  expect(out).toContain('already committed locally');
});
