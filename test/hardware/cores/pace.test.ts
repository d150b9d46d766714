import { describe, expect, test } from 'vitest';
import { SCHEDULERS } from '../../../src/hardware/cores/cores.ts';
import { EevdfCores } from '../../../src/hardware/cores/eevdf-cores.ts';
import { FifoCores } from '../../../src/hardware/cores/fifo-cores.ts';
import {
  distanceSlowdown,
  type Pace,
  SMT_GAIN,
  slowdownOf,
} from '../../../src/hardware/cores/pace.ts';
import { FREE_SWITCHING } from '../../../src/hardware/cores/switch-costs.ts';
import { cpuSpeedOf } from '../../../src/hardware/presets/cpu-speeds.ts';
import { findInstance, instanceNames } from '../../../src/hardware/presets/index.ts';
import { MILLISECOND, type Process, Simulation } from '../../../src/kernel/index.ts';

describe.each(SCHEDULERS)('the pace of %s', (scheduler) => {
  /** The work that `tasks` busy loops complete on four CPUs, in reference cores. */
  function work(tasks: number, pace: Pace, burst = 100_000): number {
    const sim = new Simulation();
    const rules = { slice: MILLISECOND, delayZero: true };
    const cpu =
      scheduler === 'fifo'
        ? new FifoCores(sim, 4, MILLISECOND, FREE_SWITCHING)
        : new EevdfCores(sim, 4, rules, FREE_SWITCHING, sim.random('cores'));
    cpu.pace = pace;
    let done = 0;
    function* loop(): Process {
      for (;;) {
        yield cpu.serve(burst);
        done += burst;
        yield sim.hold(1); // without a sleep, short bursts would be pieces of a long one
      }
    }
    for (let i = 0; i < tasks; i++) sim.spawn(loop());
    sim.run(2_000 * burst);
    expect(cpu.served + cpu.idle).toBe(cpu.offered);
    return done / (2_000 * burst);
  }

  test('speed scales short and sliced bursts', () => {
    const pace = { speed: 0.5, threadsPerCore: 1 } as const;
    expect(work(1, pace)).toBeCloseTo(0.5, 2);
    expect(work(8, pace, 3 * MILLISECOND)).toBeCloseTo(2, 1);
  });

  test('threads run at full speed until they have to share a core', () => {
    const pace = { speed: 1, threadsPerCore: 2 } as const;
    expect(work(2, pace)).toBeCloseTo(2, 1);
    expect(work(3, pace)).toBeCloseTo(1 + SMT_GAIN.short, 1);
    expect(work(8, pace)).toBeCloseTo(2 * SMT_GAIN.short, 1);
    expect(work(8, pace, 3 * MILLISECOND)).toBeCloseTo(2 * SMT_GAIN.long, 1);
  });
});

describe('a large host', () => {
  test('does not slow a lone thread, or any thread if caches cost nothing', () => {
    expect(distanceSlowdown(1, 128, 1, 100_000)).toBe(1);
    expect(distanceSlowdown(128, 128, 0, 100_000)).toBe(1);
    expect(distanceSlowdown(32, 32, 1, 100_000)).toBe(1);
  });

  test.each([1, 2] as const)('does more work when it is larger: %i threads a core', (perCore) => {
    const pace = { speed: 1, threadsPerCore: perCore };
    const capacity = (servers: number) =>
      servers / slowdownOf({ servers, pace, slice: MILLISECOND, refill: 1 }, servers, 100_000);
    for (let threads = 2; threads < 400; threads += 2) {
      expect(capacity(threads + 2)).toBeGreaterThan(capacity(threads));
    }
    expect(capacity(96)).toBeLessThan(0.8 * 3 * capacity(32));
  });

  test.each(SCHEDULERS)('slows saturated cores under %s', (scheduler) => {
    const sim = new Simulation();
    const costs = { ...FREE_SWITCHING, refill: 1 };
    const cpu =
      scheduler === 'fifo'
        ? new FifoCores(sim, 64, MILLISECOND, costs)
        : new EevdfCores(sim, 64, { slice: MILLISECOND, delayZero: true }, costs, sim.random('a'));
    let bursts = 0;
    function* loop(): Process {
      for (; ; bursts++) {
        yield cpu.serve(100_000);
        yield sim.hold(1);
      }
    }
    for (let i = 0; i < 128; i++) sim.spawn(loop());
    sim.run(20 * MILLISECOND);
    expect(cpu.served / (bursts * 100_000)).toBeCloseTo(distanceSlowdown(64, 64, 1, 100_000), 1);
  });
});

describe('family speeds', () => {
  test('every instance type has one', () => {
    expect(instanceNames.filter((name) => cpuSpeedOf(findInstance(name)!) === null)).toEqual([]);
  });

  test('variants and managed classes have the speed of their base family', () => {
    const aws = (name: string) => cpuSpeedOf({ name, provider: 'aws' });
    const azure = (name: string) => cpuSpeedOf({ name, provider: 'azure' });
    expect(aws('db.r6gd.large')).toBe(aws('r6g.xlarge'));
    expect(aws('r6g.large')).toBeLessThan(aws('r7g.large')!);
    expect(azure('E8ads_v5')).toBe(azure('D4as_v5'));
    expect(azure('E8ads_v5')).not.toBe(azure('E8ds_v5'));
    // Amazon gives these sizes a newer CPU, with a higher clock.
    expect(aws('c5d.24xlarge')).toBeGreaterThan(aws('c5.18xlarge')!);
    expect(aws('q1.large')).toBeNull();
  });
});
