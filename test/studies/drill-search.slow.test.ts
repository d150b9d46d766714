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

describe('without a number of moments', () => {
  const untilExpiry = ({ at, seed }) => TTL - ((at + 1.7 * seed) % LOOP_WAIT);
  /** Returns the default row of a hang, and that of all moments. The lease is that of Patroni. */
  async function hangOf(downtimeOf, set = []) {
    const effectOf = (injected) => {
      const isHang = 'pause' in injected.values.faults.at(-1);
      return { failover: (isHang ? downtimeOf : untilExpiry)(injected) };
    };
    const rowAt = async (moments) =>
      (await drilled(effectOf, { only: ['hang:one'], moments, remedies: false }, set)).failures[0];
    return [await rowAt(undefined), await rowAt(8)];
  }

  test.each([
    ['after', untilExpiry],
    ['before', (injected) => 2 * TTL - LOOP_WAIT - untilExpiry(injected)],
  ])('a failure that is worst %s a renewal runs at half of them', async (_, downtimeOf) => {
    const [usual, all] = await hangOf((injected) => downtimeOf(injected) + injected.seed / 100);
    expect(usual.moments).toBe(4);
    expect(usual.writes.worst).toBe(all.writes.worst);
    expect(usual.writes.typical).toBeCloseTo(TTL - LOOP_WAIT / 2, 0);
    expect(usual.meanDowntime).toBeCloseTo(TTL - LOOP_WAIT / 2, 0);
  });

  test.each([
    ['drill={rto: 35s}', 8],
    ['slo=[outage.write < 35s]', 8],
    ['drill={survive: {loss: host, rto: 35s}}', 8],
    ['drill={rto: 45s}', 8],
    ['drill={rto: 65s}', 4],
    ['drill={rto: 15s}', 4],
  ])('with %s, a hang of up to 30 s, which may come twice, runs at %d', async (limit, moments) => {
    expect((await hangOf(untilExpiry, [limit]))[0].moments).toBe(moments);
  });

  test('a failure that is worst within the cycle runs at all', async () => {
    const [usual, all] = await hangOf((injected) => 30 - Math.abs(untilExpiry(injected) - 25));
    expect(usual).toEqual(all);
  });

  test('the review is that of all moments, even if a seed ignores the cycle', async () => {
    const effectOf = (injected) => {
      const { values, scenario, seed } = injected;
      const left = untilExpiry(injected);
      // The zone takes the DCS's leader along, and the next one restarts the lease.
      const isExtended = values.faults.at(-1).power_off !== 'one' && seed === scenario.seed + 2;
      return { failover: isExtended ? TTL + (TTL - left) / 2 : left };
    };
    const reviewAt = async (moments) =>
      (await drilled(effectOf, { only: ['zone'], moments, remedies: false })).review;
    const all = await reviewAt(8);
    expect(all[0].downtime.worst).toBeGreaterThan(TTL);
    expect(await reviewAt(undefined)).toEqual(all);
  });

  test('the loss of the primary’s host runs at all, and a wait for a repair at one', async () => {
    const effectOf = (injected) =>
      injected.values.faults.at(-1).power_off
        ? { failover: untilExpiry(injected) }
        : { restart: 5 };
    const options = { only: ['host:one', 'disk-stall:one'], moments: undefined, remedies: false };
    const { failures } = await drilled(effectOf, options);
    const counts = Object.fromEntries(failures.map(({ id, moments }) => [id, moments]));
    expect(counts).toEqual({ 'host:one': 8, 'disk-stall:one': 1 });
  });

  test.each([
    ['nothing needs', [], {}, [], ['two']],
    ['a client uses', [], { 'servers.three.connections.max': 1 }, [], ['two', 'three']],
    ['commits wait for', ['patroni.synchronous_mode=quorum'], {}, [], ['two', 'three']],
    ['do harm', [], {}, ['two'], ['two', 'three']],
  ])('of standbys that %s, the drill hangs', async (_, set, calm, harmful, expected) => {
    const hung = new Set();
    const effectOf = ({ values }) => {
      const { pause } = values.faults.at(-1);
      if (pause) hung.add(pause);
      return pause && !harmful.includes(pause) ? { isHarmless: true } : { failover: 20 };
    };
    const run = loaded(SCENARIO, ['servers.three={zone: a, standby_of: one}', ...set]);
    const options = { only: ['hang:two', 'hang:three'], remedies: false };
    const { failures } = await drill(run, failingSimulator(effectOf, calm), options);
    expect([...hung]).toEqual(expected);
    const { isHarmless, scenario } = failures.find(({ id }) => id === 'hang:three');
    expect([isHarmless, scenario.faults[0].pause]).toEqual([true, 'three']);
  });

  test('no two second failures share a run if only one loses the quorum', async () => {
    const effectOf = ({ values }) => {
      const lost = values.faults.map((each) => each.power_off);
      const voters = lost.filter((each) => ['one', 'two', 'etcd.c'].includes(each));
      return voters.length > 1 ? { restart: 5 } : { isHarmless: true };
    };
    const set = ['servers.three={zone: a, standby_of: one}'];
    const harmfulAt = async (moments) => {
      const { failures } = await drilled(
        effectOf,
        { only: ['host'], moments, remedies: false },
        set,
      );
      return failures
        .filter((row) => !row.isHarmless)
        .map(({ id }) => id)
        .sort();
    };
    const all = await harmfulAt(8);
    expect(all).toContain('host:two+etcd.c');
    expect(await harmfulAt(undefined)).toEqual(all);
  });
});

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
