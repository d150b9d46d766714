/** The sweep empties a leaking pool, and lets no fault repair the harm of an earlier one. */
import { expect, test } from 'vitest';
import { MILLISECOND, SECOND } from '../../../src/kernel/time.ts';
import { learnStatements } from '../../../src/serve/requests/request-statements.ts';
import { planSweep } from '../../../src/serve/sweep/plan.ts';
import { Sweeper } from '../../../src/serve/sweep/sweeper.ts';
import { transactionOf } from '../requests/session.ts';

/**
 * Sweeps a pool of ten, in which a request takes 200 ms, and a break at `leakAt` leaks if `leaks`
 * accepts its trap. `harm` sees each trap, and may set a `state` of the application.
 */
async function sweep(
  length,
  leakAt,
  { leaks = (_) => true, harm = () => {}, only = 'lost-' } = {},
) {
  const state = { failsEvery: Infinity, isWorkerStopped: false };
  const reads = Array.from({ length }, (_, i) => `SELECT FROM table${i}`);
  const request = transactionOf('BEGIN', ...reads, "INSERT INTO t VALUES ('pgtoken1')", 'COMMIT');
  const rows = planSweep(learnStatements([{ ...request, at: 0 }], 1, 0, 0), SECOND, true);
  let free = 10;
  const cluster = {
    ...{ now: 0, account: { receivedChannels: [] }, evidence: () => ({ patience: 5 * SECOND }) },
    faults: { disturbedUntil: 0, note() {} },
  };
  const requester = {
    ...{ sent: [], isIdle: true, interval: 250 * MILLISECOND },
    sendOne() {
      const [token, at] = [`t${this.sent.length}`, cluster.now];
      cluster.now += 200 * MILLISECOND;
      const works = free > 0 && (this.sent.length + 1) % state.failsEvery !== 0;
      this.sent.push({ token, at, endedAt: cluster.now, outcome: works ? 'succeeded' : 'failed' });
      return this.sent.at(-1);
    },
  };
  const waitUntil = async (isDone) => {
    while (!isDone()) cluster.now += SECOND;
    return true;
  };
  const watch = {
    sessions: new Set(Array.from({ length: 10 }).keys()),
    arm(trap) {
      if (trap === null || free === 0) return;
      const { token } = Object.assign(requester.sent.at(-1), { outcome: 'failed' });
      trap.onSpring({ ...trap.statement, token });
      if (trap.mishap === 'before' && trap.statement.name === leakAt && leaks(trap)) free--;
      harm(trap, state);
    },
  };
  const trial = {
    requester,
    watch,
    evidence: { channels: [] },
    awaitWork: async () => !state.isWorkerStopped,
  };
  const sweeper = new Sweeper({ cluster, trial, waitUntil });
  await sweeper.run(rows.filter(({ id }) => id.startsWith(only)));
  return sweeper;
}

test.for([
  [1, 'BEGIN'],
  [60, 'BEGIN'],
  [60, 'COMMIT'],
])('with %i reads, a leak at %s ends the sweep', async ([length, leakAt]) => {
  expect((await sweep(length, leakAt)).isHealed).toBe(false);
});

test('a correct pool survives, and only a long request cuts the repeats short', async () => {
  expect(await sweep(1, null)).toMatchObject({ isHealed: true, isCutShort: false });
  expect(await sweep(60, null)).toMatchObject({ isHealed: true, isCutShort: true });
});

test.for([true, false])('a pool that leaks only if isFatal is %s is emptied', async (isFatal) => {
  const leaks = (trap) => trap.isFatal === isFatal;
  expect((await sweep(1, 'COMMIT', { leaks })).isHealed).toBe(false);
});

test('no FATAL takes the place of the reply to a commit', async () => {
  const traps = [];
  await sweep(1, null, { harm: (trap) => traps.push(trap), only: 'lost-reply' });
  expect(new Set(traps.map(({ isFatal }) => isFatal))).toEqual(new Set([false]));
});

test.for([
  ['one broken connection', (isHit) => ({ failsEvery: isHit ? 10 : Infinity })],
  ['a stopped worker', (isHit) => ({ isWorkerStopped: isHit })],
])('%s ends the sweep at its row, although the next fault would repair it', async ([, stateOf]) => {
  const harm = ({ statement }, state) => Object.assign(state, stateOf(statement.name === 'BEGIN'));
  const { isHealed, turns } = await sweep(1, null, { harm });
  expect([isHealed, turns.at(-1).row.id]).toEqual([false, 'lost-begin:1']);
});
