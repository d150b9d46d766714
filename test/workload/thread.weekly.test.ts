import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { EevdfCores } from '../../src/hardware/cores/eevdf-cores.ts';
import { FREE_SWITCHING } from '../../src/hardware/cores/switch-costs.ts';
import { MILLISECOND, type Process, Random, Simulation } from '../../src/kernel/index.ts';
import { ClientThread } from '../../src/workload/thread.ts';
import { calibrate } from '../../validation/fidelity/calibrate.ts';
import { readCalibrationData } from '../../validation/fidelity/calibration-data.ts';
import { v1 } from '../../validation/fidelity/experiments/v1.ts';
import { predict } from '../../validation/fidelity/predict.ts';

/** A thread on a host without scheduling overhead. */
function threadOn(cores: number) {
  const sim = new Simulation();
  const rules = { slice: MILLISECOND, delayZero: true };
  const cpu = new EevdfCores(sim, cores, rules, FREE_SWITCHING, sim.random('cores'));
  const thread = new ClientThread(sim, cpu);
  thread.start();
  return { sim, cpu, thread };
}

/** Sessions of one thread that ask at the given instants; when each was served. */
function ask(asks: readonly { readonly at: number; readonly time: number }[], cores = 2) {
  const { sim, cpu, thread } = threadOn(cores);
  const served: number[] = [];
  asks.forEach(({ at, time }, i) => {
    const session = function* (): Process {
      yield sim.hold(at);
      yield thread.serve(i, time);
      served[i] = sim.now;
    };
    sim.spawn(session());
  });
  sim.run(1_000 * MILLISECOND);
  return { served, cpu };
}

describe('a thread that serves many sessions (pgbench -j)', () => {
  test('serves sessions one at a time, like a naive queue', () => {
    const random = new Random('asks');
    let at = 0;
    const asks = Array.from({ length: 400 }, () => {
      at += random.integer(1, 9_000);
      return { at, time: random.integer(1_000, 8_000) };
    });
    const { served, cpu } = ask(asks);
    let free = 0;
    const expected = asks.map((each) => {
      free = Math.max(free, each.at) + each.time;
      return free;
    });
    expect(served).toEqual(expected);
    expect(cpu.served).toBe(asks.reduce((sum, { time }) => sum + time, 0));
  });

  test('however many cores there are, a thread uses one', () => {
    const asks = Array.from({ length: 10 }, () => ({ at: 0, time: 5_000 }));
    expect(Math.max(...ask(asks, 8).served)).toBe(50_000);
  });

  test('replies found by a poll are read in session order', () => {
    const asks = [3, 2, 1, 0].map((at) => ({ at, time: 1_000 }));
    expect(ask(asks).served).toEqual([2_000, 3_000, 4_000, 1_000]);
  });

  test('transactions start in a separate pass, before the next poll', () => {
    const { sim, thread } = threadOn(1);
    const turns: string[] = [];
    const session = function* (name: string, number: number): Process {
      yield sim.hold(number);
      yield thread.serve(number, 1_000);
      turns.push(`${name} ends ${sim.now}`);
      yield thread.begin(number);
      turns.push(`${name} begins ${sim.now}`);
      yield thread.serve(number, 1_000);
      yield sim.hold(500); // its answer is there while the others begin
      yield thread.serve(number, 1_000);
      turns.push(`${name} again ${sim.now}`);
    };
    for (const [i, name] of ['a', 'b', 'c'].entries()) sim.spawn(session(name, i));
    sim.run(MILLISECOND);
    // The first poll finds only a. Then come b and c, which had to wait until a had begun.
    expect(turns).toEqual([
      ...['a ends 1000', 'a begins 1000'],
      ...['b ends 3000', 'c ends 4000'],
      ...['b begins 4000', 'c begins 5000'],
      ...['a again 7000', 'b again 8000', 'c again 9000'],
    ]);
  });

  test('a reply that is ready right after sending is read without a poll', () => {
    const { sim, thread } = threadOn(1);
    const ends: string[] = [];
    const session = function* (name: string, number: number, messages: number): Process {
      for (let i = 0; i < messages; i++) {
        yield thread.serve(number, 1_000, 1_000);
        ends.push(`${name} ${sim.now}`);
      }
    };
    sim.spawn(session('a', 0, 3));
    sim.spawn(session('b', 1, 1));
    sim.run(MILLISECOND);
    expect(ends).toEqual(['a 1000', 'a 1710', 'a 2420', 'b 3420']);
  });
});

test('16 pgbench clients on two cores match the measurement within its targets', () => {
  const folder = join(import.meta.dirname, '../../validation/fidelity/data');
  const points = v1.points(folder, calibrate(readCalibrationData(folder)));
  const point = points.find(({ name }) => /^select-only.* 16 clients/.test(name))!;
  // One seed can move this p99 by a sixth, so the point keeps the three that its report uses.
  const { rows } = predict('V1', point);
  const error = (metric: string) => Math.abs(rows.find((row) => row.metric === metric)!.error!);
  expect(error('tps')).toBeLessThan(0.1);
  expect(error('p50_ms')).toBeLessThan(0.15);
  expect(error('p99_ms')).toBeLessThan(0.35);
});
