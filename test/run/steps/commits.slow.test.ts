/** The commits of steps in the ledger. The oracle is the rows that the final primary returns. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loadScenarioFile } from '../../../src/plans.ts';
import { simulate } from '../../../src/run/simulate.ts';
import { temporaryFolder } from '../../helpers/folder.ts';

const folder = temporaryFolder();

const SYNCHRONOUS = 'postgresql: {synchronous_standby_names: pg2}';
const WORKLOAD =
  'workload: {clients: {job: {count: 1, at: 10ms, run: simple-update, connect: pg1}}}';
const CUT = '- partition: [[pg1], [pg2]]';
const INSERT = '- a: INSERT INTO t VALUES (1)';
const FAIL_OVER = '- power_off: pg1\n- promote: pg2';

/** Runs the steps after a CREATE TABLE, and then counts the table's rows on `survivor`. */
async function run(steps: readonly string[], more = '', survivor = 'pg2') {
  const file = join(folder, 'steps.yaml');
  writeFileSync(
    file,
    `servers: {pg1: {}, pg2: {standby_of: pg1}}
slo: [commits.lost == 0]
invariants: [noAcknowledgedLoss, noPhantomCommit]
${more}
steps:
- a: CREATE TABLE t (v int)
${steps.join('\n')}
- ${survivor}: SELECT count(*) FROM t`,
  );
  const loaded = await loadScenarioFile(file);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const result = simulate(loaded.runs[0]);
  if ('refused' in result) throw new Error(JSON.stringify(result.refused));
  expect(result.lawsBroken).toEqual([]);
  const [loss, phantom] = result.invariants.map(({ verdict }) => verdict);
  const rows = Number(result.transcript.at(-1).result.rows[0][0]);
  return { result, metrics: result.metrics, rows, loss, phantom };
}

it.each([
  ['alone', '', 0],
  ['beside a workload', `duration: 10s\n${WORKLOAD}`, 1],
])('counts the commits that a failover loses, %s', async (_, more, ofWorkload) => {
  const { result, metrics, rows, loss } = await run([INSERT, CUT, INSERT, INSERT, FAIL_OVER], more);
  expect(rows).toBe(1);
  expect(metrics['commits.acknowledged']).toBe(4 + ofWorkload);
  expect(metrics['commits.lost']).toBe(3 - rows);
  expect(metrics['clients.job.commits.lost'] ?? 0).toBe(0);
  expect(result.losses.map(({ session }) => session)).toEqual(['a', 'a']);
  expect([loss, result.verdict]).toEqual(['broken', 'failed']);
  expect(result.warnings.join()).not.toContain('another seed');
});

it('passes if every commit survives, and counts only transactions that wrote', async () => {
  const { result, metrics, rows } = await run([
    '- a: BEGIN; INSERT INTO t VALUES (1); INSERT INTO t VALUES (2); COMMIT',
    CUT,
    '- a: BEGIN; INSERT INTO t VALUES (3); ROLLBACK',
    '- a: BEGIN; INSERT INTO t VALUES (4); SELECT 1 / 0; COMMIT',
    '- a: TABLE t; SELECT pg_current_xact_id()',
    '- a: BEGIN; INSERT INTO t VALUES (5)',
    FAIL_OVER,
    '- a: INSERT INTO t VALUES (6)',
  ]);
  expect(rows).toBe(2);
  expect([metrics['commits.acknowledged'], metrics['commits.unknown']]).toEqual([2, 0]);
  expect(result.verdict).toBe('held');
});

it('counts a commit that a crash loses before its flush', async () => {
  const slowWriter = 'postgresql: {synchronous_commit: off, wal_writer_delay: 10s}';
  const steps = ['- a: CHECKPOINT', INSERT, '- crash: pg1', '- start: pg1'];
  const { metrics, rows } = await run(steps, slowWriter, 'pg1');
  expect([rows, metrics['commits.lost']]).toEqual([0, 1]);
});

it('counts a commit whose wait for the standby was cancelled', async () => {
  const { metrics, rows, loss } = await run([CUT, INSERT, '- cancel: a', FAIL_OVER], SYNCHRONOUS);
  expect([rows, metrics['commits.unreplicated'], metrics['commits.lost']]).toEqual([0, 1, 1]);
  expect(loss).toBe('broken');
});

it.each([
  ['pg1', '- crash: pg1\n- start: pg1', 1, 'broken'],
  ['pg2', FAIL_OVER, 0, 'held'],
])('counts an unanswered commit as unknown, if %s survives', async (name, end, kept, verdict) => {
  const { metrics, rows, phantom } = await run([CUT, INSERT, end], SYNCHRONOUS, name);
  expect([metrics['commits.unknown'], metrics['commits.lost']]).toEqual([1, 0]);
  expect([rows, metrics['commits.phantom'], phantom]).toEqual([kept, kept, verdict]);
});

it('counts the commits of both primaries in a split brain', async () => {
  const { metrics } = await run([CUT, '- promote: pg2', INSERT, '- pg2: INSERT INTO t VALUES (2)']);
  expect([metrics['split_brain.commits'], metrics['commits.lost']]).toEqual([2, 1]);
});
