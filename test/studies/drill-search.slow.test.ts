/** A drill's choice of moments, holds and remedies, against failures that follow formulas. */
import { describe, expect, test } from 'vitest';
import { drill } from '../../src/studies/drill/drill.ts';
import { failingSimulator } from './drill-stub.ts';
import { loaded } from './size-stub.ts';

const TTL = 30;
const LOOP_WAIT = 10;
const SCENARIO = `
duration: 5s
network: {zones: {a: eu-west-1, b: eu-west-1, c: eu-west-1}}
servers: {one: {zone: a}, two: {zone: b, standby_of: one}}
patroni: {ttl: ${TTL}, loop_wait: ${LOOP_WAIT}}
etcd: {members: [a, b, c]}
workload:
  pgbench: {scale: 1}
  clients:
    app: {zone: c, rate: 5/s, run: simple-update,
          connect: {hosts: all, target_session_attrs: primary}}
`;

function drilled(effectOf, options = {}, set = []) {
  const all = { only: ['host:one'], moments: 1, ...options };
  return drill(loaded(SCENARIO, set), failingSimulator(effectOf), all);
}

async function rowOf(effectOf, moments = 1) {
  return (await drilled(effectOf, { moments, remedies: false })).failures[0];
}

describe('a failure', () => {
  test('runs at the best and worst moments of a lease, and is saved at the worst', async () => {
    // Each seed renews the lease at another phase of the loop.
    const untilExpiry = (at, seed) => TTL - ((at + 1.7 * seed) % LOOP_WAIT);
    const row = await rowOf(({ at, seed }) => ({ failover: untilExpiry(at, seed) }), 8);
    expect(row).toMatchObject({ moments: 8, recovery: 'automatic' });
    expect(row.writes.least).toBeCloseTo(TTL - LOOP_WAIT, 0);
    expect(row.writes.worst).toBeCloseTo(TTL, 0);
    const { faults, seed } = row.scenario;
    expect(untilExpiry(Number.parseFloat(faults[0].at), seed)).toBeCloseTo(row.writes.worst);
  });

  test('is held for longer, so that a slow failover is not taken for the repair', async () => {
    const row = await rowOf(() => ({ failover: 300, restart: 5 }));
    expect(row).toMatchObject({ recovery: 'automatic', writes: { typical: 300 } });
  });

  test('is followed to its end if only a later moment is slow', async () => {
    const row = await rowOf(
      ({ scenario, seed }) => ({ failover: seed > scenario.seed ? 200 : 9 }),
      2,
    );
    expect(row).toMatchObject({ recovery: 'automatic', writes: { least: 9, worst: 200 } });
  });

  test('waits for its repair even with a slow restart, or else needs a person', async () => {
    const [quick, slow, never] = await Promise.all(
      [5, 205, Infinity].map((restart) => rowOf(() => ({ restart }))),
    );
    expect([quick.recovery, slow.recovery, never.recovery]).toEqual(['waits', 'waits', 'person']);
    expect(slow.writes.typical - quick.writes.typical).toBeCloseTo(200);
  });

  test('includes a person’s response only if that person fails over', async () => {
    const text = SCENARIO.replace(/patroni.*\netcd.*/, 'on_call: {response: 2min}');
    const options = { only: ['host:one'], moments: 1, remedies: false };
    const onCall = async (effect) =>
      (
        await drill(
          loaded(text),
          failingSimulator(() => effect),
          options,
        )
      ).failures[0];

    const promoted = await onCall({ failover: 25 });
    expect(promoted).toMatchObject({ recovery: 'person', writes: { typical: 25 + 120 } });
    expect((await onCall({ restart: 5 })).recovery).toBe('waits');
  });

  test.each([true, false])(
    'can lose commits although no moment did: %s',
    async (isAsynchronous) => {
      const { lossShare, canLoseCommits = false } = await rowOf(() => ({
        failover: 25,
        isAsynchronous,
      }));
      expect([lossShare, canLoseCommits]).toEqual([0, isAsynchronous]);
    },
  );
});

describe('of two remedies for a loss', () => {
  const UNSAFE = ['postgresql.synchronous_commit=off', 'drill.rpo=0'];

  /** `isSafe` says from the two settings whether commits are safe. */
  const remediesIf = (isSafe) =>
    drilled(
      ({ scenario, values }) => {
        const isDurable = scenario.servers.get('one').settings.synchronous_commit === 'on';
        return {
          failover: 25,
          isAsynchronous: !isSafe(isDurable, values.patroni.synchronous_mode),
        };
      },
      {},
      UNSAFE,
    );

  test.each([
    ['durable-commits', (isDurable) => isDurable],
    ['synchronous', (_, isSynchronous) => isSynchronous],
    ['durable-commits+synchronous', (isDurable, isSynchronous) => isDurable && isSynchronous],
  ])('%s is offered if just that ends it', async (name, isSafe) => {
    const { remedies } = await remediesIf(isSafe);
    const better = [{ aspect: 'loss' }];
    expect(remedies).toMatchObject([{ name, better, worse: [], meetsRequirements: true }]);
  });

  test('neither is offered if the loss stays', async () => {
    const { remedies, uselessRemedies } = await remediesIf(() => false);
    expect(remedies).toEqual([]);
    expect(uselessRemedies).toContain('setting synchronous_commit to on');
  });
});

test('a remedy that meets a requirement only at the first moment does not meet it', async () => {
  const effectOf = ({ scenario, values, seed }) =>
    values.patroni.synchronous_mode
      ? { failover: seed > scenario.seed ? 70 : 25 }
      : { failover: 25, isAsynchronous: true };
  const { remedies } = await drilled(effectOf, { moments: 2 }, ['drill={rpo: 0, rto: 60s}']);
  expect(remedies).toMatchObject([{ name: 'synchronous', meetsRequirements: false }]);
});
