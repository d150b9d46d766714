import { describe, expect, test } from 'vitest';
import { constant, MILLISECOND, SECOND } from '../../src/kernel/index.ts';
import { World } from '../helpers/world.ts';
import { clients } from './fixtures.ts';

const EVERY = 100 * MILLISECOND;

function beginnings(world: World): number[] {
  const begun: number[] = [];
  world.workload.invoked.observe((at) => begun.push(at));
  return begun;
}

describe('a periodic job', () => {
  test('begins at each tick, however long the one before took', () => {
    const world = new World({ servers: [{ name: 'pg1' }] });
    const begun = beginnings(world);
    clients(world, { every: EVERY, starts: SECOND, cpu: constant(30 * MILLISECOND) });
    world.sim.run(3 * SECOND);
    expect(begun.length).toBeGreaterThan(18);
    expect(begun.slice(1)).toEqual(begun.slice(1).map((_, i) => SECOND + (i + 1) * EVERY));
  });

  test('an overrun delays the next run, which replaces all missed ticks', () => {
    const world = new World({ servers: [{ name: 'pg1' }] });
    const begun = beginnings(world);
    clients(world, { every: EVERY, starts: SECOND, cpu: constant(250 * MILLISECOND) });
    world.sim.run(3 * SECOND);
    const gaps = begun.slice(2).map((at, i) => (at - begun[i + 1]!) / MILLISECOND);
    expect(gaps.length).toBeGreaterThan(4);
    for (const gap of gaps) expect(gap).toBeCloseTo(250, -1);
  });

  test('sessions that start with the run have independent ticks', () => {
    const world = new World({ servers: [{ name: 'pg1' }] });
    const begun = beginnings(world);
    clients(world, { sessions: 20, every: EVERY });
    world.sim.run(SECOND);
    expect(new Set(begun.map((at) => at % EVERY)).size).toBeGreaterThan(15);
  });
});
