import { expect, test } from 'vitest';
import { ExecutorLock } from '../../../src/ha/patroni/lock.ts';
import { type Process, SECOND, Simulation } from '../../../src/kernel/index.ts';

// threading.RLock between cycles that follow each other at once (async_executor.py:run).
test('a thread waiting for the lock runs before the next cycle', () => {
  const sim = new Simulation();
  const lock = new ExecutorLock(sim);
  const story: string[] = [];
  const tell = (what: string) => story.push(`${sim.now / SECOND} ${what}`);
  const beside = function* (name: string, time: number): Process {
    yield* lock.acquire();
    tell(name);
    if (time > 0) yield sim.hold(time);
    lock.release();
  };
  sim.spawn(
    (function* loop(): Process {
      for (let cycle = 1; cycle <= 3; cycle++) {
        yield* lock.acquire();
        yield* lock.acquire(); // the loop releases the leader key itself
        lock.release();
        tell(`cycle ${cycle}`);
        if (cycle === 1) sim.spawn(beside('action', 0));
        yield sim.hold(SECOND);
        if (cycle === 2) sim.spawn(beside('release of the key', 2 * SECOND));
        lock.release();
        yield sim.hold(0);
      }
    })(),
  );
  sim.run(10 * SECOND);
  expect(story).toEqual([
    '0 cycle 1',
    '1 action',
    '1 cycle 2',
    '2 release of the key',
    '4 cycle 3',
  ]);
});
