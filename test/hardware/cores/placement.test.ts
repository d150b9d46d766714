import { describe, expect, test } from 'vitest';
import {
  idleNear,
  isDrawn,
  noteWakeup,
  takenByBusy,
  takenByIdle,
} from '../../../src/hardware/cores/placement.ts';
import { Entity, RunQueue } from '../../../src/hardware/cores/run-queue.ts';
import { MICROSECOND, MILLISECOND, SECOND } from '../../../src/kernel/index.ts';

/** Queues with the given numbers of tasks runnable since time 0. The first of each runs. */
function queuesOf(...runnable: number[]): RunQueue[] {
  return runnable.map((count) => {
    const queue = new RunQueue({ now: 0 }, { slice: MILLISECOND, delayZero: true });
    for (let i = 0; i < count; i++) queue.wake(new Entity());
    queue.pick();
    return queue;
  });
}

describe('select_idle_sibling', () => {
  test('prefers the target, then the previous core, at any utilization', () => {
    const [busy, idle, other] = queuesOf(1, 0, 0) as [RunQueue, RunQueue, RunQueue];
    expect(idleNear([busy, idle, other], [other, idle], 1)).toBe(other);
    expect(idleNear([busy, idle, other], [busy, other], 1)).toBe(other);
  });

  // fair.c, update_idle_cpu_scan: of 112 cores 108, 93, 47 and 1 are looked at with 15 to 85 %
  test.each([
    [0.15, 108],
    [0.35, 93],
    [0.65, 47],
    [0.85, 1],
  ])('SIS_UTIL: at a utilization of %d it scans %d of 112 cores', (utilization, depth) => {
    const finds = (place: number) => {
      const queues = queuesOf(...Array.from({ length: 112 }, (_, i) => (i === place ? 0 : 1)));
      return idleNear(queues, [queues[0]!], utilization) !== null;
    };
    expect([finds(depth), finds(depth + 1)]).toEqual([true, false]);
  });
});

describe('wake_affine', () => {
  const drawn = (onWaker: number, onPrevious: number, task = new Entity()) => {
    const [waker, previous] = queuesOf(onWaker, onPrevious) as [RunQueue, RunQueue];
    if (task.flips > 0) waker.current!.flips = 100;
    return isDrawn(task, previous, waker, 2, SECOND);
  };

  test('moves to a waker that is alone or whose core is otherwise less loaded', () => {
    expect([drawn(1, 0), drawn(3, 3), drawn(4, 2)]).toEqual([true, true, false]);
  });

  test('not if both have woken several, and the waker many more (wake_wide)', () => {
    const task = new Entity();
    const [a, b] = [new Entity(), new Entity()];
    for (const wakee of [a, a, a]) noteWakeup(task, wakee, 0);
    expect(drawn(1, 0, task)).toBe(true);
    noteWakeup(task, b, 0);
    expect(drawn(1, 0, task)).toBe(false);
    noteWakeup(task, b, 2 * SECOND); // half of it has decayed
    expect(drawn(1, 0, task)).toBe(true);
  });
});

describe('balancing', () => {
  test('an idle core pulls a cache-hot task only after two failures', () => {
    const [queue] = queuesOf(2) as [RunQueue];
    const taken = (now: number, failures: number) => takenByIdle(queue, now, failures).length;
    const [hot, cold] = [499 * MICROSECOND, 500 * MICROSECOND];
    expect([taken(hot, 0), taken(hot, 1), taken(hot, 2), taken(cold, 0)]).toEqual([0, 0, 1, 1]);
  });

  test.each([
    [9, 2, 3],
    [3, 2, 0],
    [23, 20, 0],
  ])('of %d against %d a busy core takes %d', (more, less, taken) => {
    const [from, to] = queuesOf(more, less) as [RunQueue, RunQueue];
    expect(takenByBusy(from, to, SECOND)).toHaveLength(taken);
  });
});
