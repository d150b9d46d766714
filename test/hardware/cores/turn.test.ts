import { describe, expect, test } from 'vitest';
import { DAEMON, PROCESS } from '../../../src/hardware/cores/cores.ts';
import { FifoCores } from '../../../src/hardware/cores/fifo-cores.ts';
import { FREE_SWITCHING } from '../../../src/hardware/cores/switch-costs.ts';
import { MICROSECOND, MILLISECOND, SECOND, Simulation } from '../../../src/kernel/index.ts';

const SLICE = MILLISECOND;
const BURST = 100 * MICROSECOND;
const STEP = 10 * MICROSECOND;

/** Cores on which `others` processes are always runnable. */
function busyCores(cores, others) {
  const sim = new Simulation();
  const cpu = new FifoCores(sim, cores, SLICE, FREE_SWITCHING);
  const done = { work: 0 };
  function* other() {
    for (;;) {
      yield cpu.serve(BURST);
      done.work += BURST;
    }
  }
  for (let i = 0; i < others; i++) sim.spawn(other());
  /** Starts a process that takes `count` steps without sleeping. Returns their end times. */
  const work = (role, count) => {
    const ends = [];
    const body = function* () {
      while (ends.length < count) {
        yield cpu.serve(STEP, null, 0, role);
        done.work += STEP;
        ends.push(sim.now);
      }
    };
    return { ends, process: sim.spawn(body()) };
  };
  return { sim, done, work };
}

describe('a daemon that does not sleep', () => {
  test('queues once, then keeps its core for one slice', () => {
    const { sim, work } = busyCores(2, 100);
    const { ends } = work(DAEMON, 1000);
    sim.run(SECOND);
    expect(ends[0]).toBe((100 * BURST) / 2 + STEP);
    const inOneTurn = ends.findIndex((end, i) => end !== ends[0] + i * STEP);
    expect(Math.abs(inOneTurn * STEP - SLICE)).toBeLessThanOrEqual(STEP);
  });

  test.each([
    [1, 30],
    [2, 100],
    [8, 200],
  ])('gets an equal share of %i cores beside %i processes', (cores, others) => {
    const { sim, done, work } = busyCores(cores, others);
    const { ends } = work(DAEMON, Number.POSITIVE_INFINITY);
    sim.run(SECOND);
    const fair = (SECOND * cores) / (others + 1);
    expect((ends.length * STEP) / fair).toBeCloseTo(1, 1);
    expect(done.work / (cores * SECOND)).toBeCloseTo(1, 2);
  });

  test('queues like any process while it has waited less than a slice', () => {
    const [daemon, plain] = [DAEMON, PROCESS].map((role) => {
      const { sim, work } = busyCores(1, 2);
      const { ends } = work(role, 4);
      sim.run(10 * MILLISECOND);
      return ends;
    });
    expect(daemon).toEqual(plain);
  });

  test('does not pass its role on with its process ID', () => {
    const { sim, work } = busyCores(1, 30);
    const daemon = work(DAEMON, 1);
    sim.run(10 * MILLISECOND);
    const { ends, process } = work(undefined, 2);
    sim.run(20 * MILLISECOND);
    expect(process).toBe(daemon.process);
    expect(ends[1] - ends[0]).toBe(30 * BURST + STEP);
  });
});
