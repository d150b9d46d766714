/** Schedules follow the roles, and their coverage agrees with plain runs of the same faults. */

import { describe, expect, test } from 'vitest';
import { loadScenario, simulate } from '../../src/index.ts';
import { always, eventually, invariants, scenarioUnderTest } from '../../src/testing/index.ts';
import { spanOf } from '../../src/testing/rounder.ts';
import { scheduleNumber } from '../../src/testing/schedules/patterns.ts';

const { eventuallyWritable, noAcknowledgedLoss, noSplitBrain } = invariants;
const connect = { hosts: 'all', target_session_attrs: 'read-write', connect_timeout: 2 };
const PATRONI = { ttl: 20, loop_wait: 2, retry_timeout: 3, use_pg_rewind: true };
const SYNCHRONOUS = { ...PATRONI, synchronous_mode: 'on', synchronous_mode_strict: true };
const SERVERS = ['pg1', 'pg2', 'pg3'];

const valuesOf = (more = {}, app = {}) => ({
  network: { zones: { a: 'us-east-1', b: 'us-east-1', c: 'us-east-1' } },
  servers: {
    pg1: { zone: 'a' },
    pg2: { zone: 'b', standby_of: 'pg1' },
    pg3: { zone: 'c', standby_of: 'pg1' },
  },
  postgresql: { wal_log_hints: 'on' },
  patroni: PATRONI,
  etcd: { members: ['a', 'b', 'c'] },
  workload: {
    pgbench: { scale: 1 },
    clients: {
      app: { count: 1, rate: '2/s', run: 'simple-update', socket_timeout: '5s', connect, ...app },
    },
  },
  ...more,
});
const huntOf = (more = {}, app = {}) => scenarioUnderTest(valuesOf(more, app));
const patternOf = (hunt, turn) => hunt.trial(scheduleNumber(hunt.space, 'schedules', turn));
const isolate = (at) => ({ at, partition: [['pg1'], ['pg2', 'pg3']], for: '80s' });
const isPermanent = (fault) => fault.power_off && !fault.for;

test('the first schedule replaces every server, as a plain run of it confirms', () => {
  const hunt = huntOf({ fencing: 'stonith' });
  const { faults, duration } = hunt.trial(0);
  const property = always(hunt, noSplitBrain);
  property(faults);
  const plain = valuesOf({ fencing: 'stonith', faults, duration: `${duration / 1e9}s` });
  const { outages, events } = simulate(loadScenario(plain).runs[0]);
  const replaced = outages.filter(({ kind }) => kind === 'failover').map(({ from }) => from);
  const fenced = SERVERS.filter((name) =>
    events.some(({ text }) => text.includes(`cycles ${name}`)),
  );
  expect(new Set(replaced)).toEqual(new Set(SERVERS));
  expect(property.coverage()).toMatchObject({
    schedules: 1,
    failovers: replaced.length,
    led: SERVERS,
    fenced,
    never: { led: [], replaced: [], lostHosts: SERVERS },
  });
});

test('faults hit the roles that last only for a moment', () => {
  const limits = { faults: ['partition', 'power_off'], at_most: 2, duration: '140s' };
  const hunt = huntOf({ patroni: SYNCHRONOUS, hunt: limits });
  const missing = new Set(['synchronous-standby', 'dcs-leader', 'promoting', 'rebuilding']);
  for (let n = 0; n < 100 && missing.size > 0; n++)
    for (const role of hunt.subject.attempt(hunt.plan(n)).covered.rolesHit) missing.delete(role);
  expect([...missing]).toEqual([]);
});

describe('a permanent loss', () => {
  const NO_PATRONI = { patroni: undefined, etcd: undefined };

  test.each([
    [{}, {}, SERVERS],
    [{}, { permanent_losses: false }, []],
    [{}, { except: [{ power_off: ['pg2'] }] }, ['pg1', 'pg3']],
    [NO_PATRONI, {}, []],
    [{ ...NO_PATRONI, repmgr: { failover: 'manual' } }, {}, SERVERS],
  ])('is drawn only under an HA manager, if `hunt` allows it: %#', (more, section, lost) => {
    const hunt = huntOf({ ...more, hunt: { at_most: 1, ...section } });
    const faults = Array.from({ length: 33 }, (_, n) => hunt.trial(n).faults).flat();
    expect(new Set(faults.filter(isPermanent).flatMap((each) => each.power_off))).toEqual(
      new Set(lost),
    );
  });

  test('follows a switchover although a client group is idle and a standby is delayed', () => {
    const values = valuesOf();
    values.workload.clients.rare = { ...values.workload.clients.app, rate: '0.003/s' };
    values.servers.pg3.recovery_min_apply_delay = '1h';
    const { faults } = patternOf(scenarioUnderTest(values), 15);
    expect(faults).toMatchObject([{ switchover: 'pg2' }, { power_off: 'pg2' }]);
  });

  test('waits for the first commits even in a short schedule', () => {
    const [fault] = patternOf(huntOf({ hunt: { duration: '70s' } }), 2).faults;
    expect([isPermanent(fault), spanOf(fault.at) > 0]).toEqual([true, true]);
  });

  test('of a majority neither passes nor breaks progress', () => {
    const property = eventually(huntOf(), eventuallyWritable);
    const faults = ['pg1', 'pg2'].map((name) => ({ at: '5s', power_off: name }));
    expect(() => property(faults)).toThrow('not measured: pg1 and pg2 were lost for good');
    expect(() => property(faults.slice(0, 1))).not.toThrow();
  });
});

describe('`always`', () => {
  test.each(['90s', '5min'])('follows a fault at %s to its end', (at) => {
    const property = always(huntOf({ fencing: 'none' }), noSplitBrain);
    expect(() => property([isolate(at)])).toThrow(/noSplitBrain is violated.*becomes a primary/s);
  });

  test('waits until progress is due', () => {
    const property = always(huntOf({}, { connect: 'pg1' }), eventuallyWritable);
    expect(() => property([isolate('15s')])).toThrow('eventuallyWritable is violated');
  });

  test('lets a restart wait for a standby that was cut off', () => {
    const property = always(huntOf({ patroni: undefined, etcd: undefined }), eventuallyWritable);
    const cut = { at: '10s', cut: { from: 'pg1', to: 'pg2' }, for: '30s' };
    expect(() => property([cut, { at: '20s', restart: 'pg1' }])).not.toThrow();
  });

  test('fails if a commit is lost whose wait for the standby was cancelled', () => {
    const hunt = huntOf({ patroni: SYNCHRONOUS }, { query_timeout: '1s' });
    expect(() => always(hunt, noAcknowledgedLoss)([isolate('15s')])).toThrow(/query_timeout/);
  });

  test('counts the harm that an invariant exempts', () => {
    const property = always(huntOf(), noSplitBrain);
    for (const faults of [[], [{ at: '15s', pause: 'pg1' }]]) property(faults);
    expect(property.coverage().exempted).toMatchObject([
      { invariant: 'noSplitBrain', schedules: 1 },
    ]);
  });
});
