import { describe, expect, test } from 'vitest';
import { DecayingMean } from '../../../src/hardware/cores/decaying-mean.ts';
import { Entity, RunQueue } from '../../../src/hardware/cores/run-queue.ts';
import { MICROSECOND, MILLISECOND, Random } from '../../../src/kernel/index.ts';

const SLICE = MILLISECOND;

/** A queue in which tasks of these weights have just woken, and the first of them runs. */
function queueOf(weights: readonly number[], delayZero = true) {
  const queue = new RunQueue({ now: 0 }, { slice: SLICE, delayZero });
  const tasks = weights.map((weight) => Object.assign(new Entity(), { weight }));
  for (const task of tasks) queue.wake(task);
  queue.pick();
  return { queue, tasks };
}

describe('EEVDF on one core', () => {
  test('every task stays within a slice of a fluid server (the paper’s theorem 1)', () => {
    const weights = [1024, 1024, 512, 2048, 256];
    const all = weights.reduce((sum, each) => sum + each);
    const { queue, tasks } = queueOf(weights);
    const served = tasks.map(() => 0);
    const step = 50 * MICROSECOND;
    let worst = 0;
    for (let now = step; now < 500 * MILLISECOND; now += step) {
      served[tasks.indexOf(queue.current!)]! += step;
      queue.charge(step);
      if (queue.mustPick) queue.pick();
      const behind = served.map((own, i) => (now * weights[i]!) / all - own);
      worst = Math.max(worst, ...behind.map(Math.abs));
    }
    expect(worst).toBeLessThanOrEqual(SLICE);
    expect(worst).toBeGreaterThan(SLICE / 2);
  });

  test('weighted lags sum to zero as tasks join and leave (lemma 2)', () => {
    const random = new Random('lags');
    const { queue, tasks } = queueOf([1024, 512, 1024, 1024, 512, 1024], false);
    let sleeps = 0;
    for (let turn = 0; turn < 5_000; turn++) {
      const task = tasks[random.integer(0, tasks.length - 1)]!;
      if (task.state !== 'runnable') queue.wake(task);
      if (queue.mustPick) queue.pick();
      queue.charge(random.integer(1, 40) * MICROSECOND);
      if (queue.runnable > 1 && random.uniform() < 0.6) {
        queue.sleep();
        queue.pick();
        sleeps++;
      }
      const weight = queue.tasks.reduce((sum, each) => sum + each.weight, 0);
      const lags = queue.tasks.reduce((sum, each) => sum + each.weight * queue.lagOf(each), 0);
      expect(Math.abs(lags / weight)).toBeLessThan(1);
    }
    expect(sleeps).toBeGreaterThan(1_000);
  });

  test('a task that sleeps while behind keeps its lag, though the mean moves on joining', () => {
    const { queue, tasks } = queueOf([1024, 1024, 1024]);
    queue.charge(SLICE);
    const second = queue.pick()!;
    const lag = queue.lagOf(second);
    expect([second, lag]).toEqual([tasks[1], Math.floor(SLICE / 3)]);
    queue.sleep();
    expect(second.state).toBe('asleep');
    queue.pick();
    queue.charge(SLICE / 2);
    queue.wake(second);
    expect(Math.abs(queue.lagOf(second) - lag)).toBeLessThanOrEqual(1);
  });

  test.each([
    [true, 0],
    [false, 200 * MICROSECOND],
  ])('a task that sleeps while ahead stays queued; DELAY_ZERO %s: lag %d', (zero, lag) => {
    const { queue, tasks } = queueOf([1024, 1024], zero);
    const [sleeper, other] = tasks as [Entity, Entity];
    queue.charge(600 * MICROSECOND);
    queue.sleep();
    expect([sleeper.state, queue.runnable, queue.pick()]).toEqual(['delayed', 1, other]);
    queue.charge(SLICE);
    queue.pick();
    expect([sleeper.state, sleeper.lag]).toEqual(['asleep', lag]);
  });

  test('the kernel worker keeps no lag', () => {
    const { queue, tasks } = queueOf([1024, 1024]);
    tasks[0]!.isWorker = true;
    queue.charge(600 * MICROSECOND);
    queue.sleep();
    expect([tasks[0]!.state, tasks[0]!.lag]).toEqual(['asleep', 0]);
  });

  test.each([
    [0, false],
    [10 * MICROSECOND, true],
  ])('a task that wakes %d ns behind preempts: %s (RUN_TO_PARITY)', (lag, preempts) => {
    const { queue } = queueOf([1024]);
    queue.charge(100 * MICROSECOND);
    queue.wake(Object.assign(new Entity(), { lag }));
    expect(queue.mustPick).toBe(preempts);
  });
});

test('load halves after 32 periods of 2^20 ns (pelt.c)', () => {
  const load = new DecayingMean();
  load.set(1024, 0);
  expect(load.at(32 * 2 ** 20)).toBeCloseTo(512, 6);
  load.set(0, 64 * 2 ** 20);
  expect(load.at(96 * 2 ** 20)).toBeCloseTo(384, 6);
});
