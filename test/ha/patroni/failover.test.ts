import { describe, expect, test } from 'vitest';
import { decide } from '../../../src/ha/patroni/decide.ts';
import { isFailoverPossible } from '../../../src/ha/patroni/failover.ts';
import { SECOND } from '../../../src/kernel/time.ts';
import { answer, answers, cluster, input, primary, progress, settings } from './fixtures.ts';

const leading = { postgres: primary(), progress: progress({ renewal: 'renewed' }) };

describe('failover candidates (ha.py:is_failover_possible)', () => {
  const possible = (
    list: Parameters<typeof answers>[0],
    view = cluster('b'),
    shutdownLsn?: number,
  ) => {
    const given = input({ settings: settings({ synchronous_mode: 'quorum' }), cluster: view });
    return isFailoverPossible(given, view, answers(list), false, shutdownLsn).possible;
  };

  test('must be within the lag limit, or have all WAL after the shutdown', () => {
    expect(possible({ a: answer(999), c: 'unreachable' })).toBe(true);
    expect(possible({ a: answer(999), c: 'unreachable' }, cluster('b'), 1000)).toBe(false);
    expect(possible({ a: answer(1000), c: 'unreachable' }, cluster('b'), 1000)).toBe(true);
  });

  test('must be known to be on the latest timeline', () => {
    const second = cluster('b', { history: [{ timeline: 1, switchpoint: 500 }] });
    const on = (timeline: number | null) =>
      isFailoverPossible(
        input({ settings: settings({ check_timeline: true }) }),
        second,
        answers({ a: answer(1000, { timeline }) }),
      ).possible;
    expect([on(2), on(1), on(null)]).toEqual([true, false, false]);
  });

  test('must outnumber the quorum in quorum mode, unless one is named', () => {
    const sync = { leader: 'b', standbys: ['a', 'c'], quorum: 1 };
    const failover = { leader: 'b', candidate: 'c' };
    const both = { a: answer(1000), c: answer(1000) };
    expect(possible(both, cluster('b', { sync }))).toBe(true);
    expect(possible({ ...both, a: 'unreachable' }, cluster('b', { sync }))).toBe(false);
    expect(possible({ ...both, a: 'unreachable' }, cluster('b', { sync, failover }))).toBe(true);
  });
});

/** ha.py:should_run_scheduled_action; it is 100 s, and a loop takes 10 s. */
test.each([
  [111, 'lead'],
  [110, 'wait'],
  [100, 'ask'],
  [85, 'ask'],
  [84, 'clear failover'],
])('a switchover for %i s: %s', (at, kind) => {
  const failover = { leader: 'b', candidate: 'c', scheduledAt: at * SECOND };
  expect(decide(input({ ...leading, cluster: cluster('b', { failover }) })).kind).toBe(kind);
});

test('crash recovery gets primary_start_timeout before a failover is considered', () => {
  const acting = { ...leading, cluster: cluster('b'), asyncAction: 'crash recovery' } as const;
  const after = (seconds: number) => decide(input({ ...acting, now: seconds * SECOND })).kind;
  expect([after(299), after(300)]).toEqual(['nothing', 'ask']);
});
