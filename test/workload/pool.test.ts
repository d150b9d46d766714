import { describe, expect, it } from 'vitest';
import { LINUX_SOCKET } from '../../src/hardware/tcp.ts';
import { constant, MILLISECOND, MINUTE, SECOND } from '../../src/kernel/index.ts';
import type { Address, Target } from '../../src/routing/address.ts';
import type { PoolOptions } from '../../src/workload/pool.ts';
import { World } from '../helpers/world.ts';
import { clients, outcomes, WRITE } from './fixtures.ts';

const POOL: PoolOptions = {
  maxLifetime: 0,
  lifeTimeVarianceFactor: 4,
  keepaliveTime: 0,
  validationTimeout: 5 * SECOND,
  connectionTimeout: 30 * SECOND,
};
const mix = [{ script: WRITE, weight: 1 }];

const plain = (targets: readonly (Target | Address)[]) => ({
  targets,
  targetSessionAttrs: 'any' as const,
  loadBalanceHosts: false,
  connectTimeout: 0,
  socket: LINUX_SOCKET,
});

describe('maxLifetime', () => {
  it('replaces connections at a steady rate of n / mean lifetime from the start', () => {
    const world = new World({ servers: [{ name: 'pg1' }] });
    const minutes = Array<number>(10).fill(0);
    world.workload.connected.observe((at) => {
      if (at > SECOND) minutes[Math.floor(at / MINUTE)]!++;
    });
    const pool = { ...POOL, maxLifetime: 2 * MINUTE };
    clients(world, { sessions: 80, rate: 0.01, pool });
    world.sim.run(10 * MINUTE);
    const expected = 80 / (2 * 0.875); // a life is between 3/4 and all of it
    const mean = minutes.reduce((a, b) => a + b) / minutes.length;
    expect(Math.abs(mean / expected - 1)).toBeLessThan(0.05);
    expect(Math.min(...minutes)).toBeGreaterThan(0.6 * expected);
    expect(Math.max(...minutes)).toBeLessThan(1.4 * expected);
  });

  it('moves an application off a primary that has become a standby', () => {
    const world = new World({ servers: [{ name: 'pg1' }, { name: 'pg2', of: 'pg1' }] });
    let name = 'pg2'; // the record changes after a minute; pg2 takes no writes all the time
    const record: Address = {
      lookUp: () => world.target(name),
      connected: () => {},
      leadsSince: () => null,
    };
    const log = outcomes(world);
    const pool = { ...POOL, maxLifetime: 2 * MINUTE };
    const rate = 10;
    clients(world, { sessions: 90, rate, mix, pool, connection: plain([record]) });
    world.at(MINUTE, () => {
      name = 'pg1';
    });
    world.sim.run(4 * MINUTE);
    const refused = log.filter(({ what }) => what === 'failed 25006');
    const later = refused.filter(({ at }) => at > MINUTE);
    const last = refused.at(-1)!.at - MINUTE;
    expect(last).toBeLessThan(2 * MINUTE);
    expect(last).toBeGreaterThan(MINUTE);
    const rest = (1 - 0.75 ** 3) / (3 * (1 - 0.75 ** 2)); // E[L^2] / (2 E[L]) of a life
    expect(Math.abs(later.length / (rate * 120 * rest) - 1)).toBeLessThan(0.2);
    expect(new Set(log.map(({ what }) => what))).toEqual(new Set(['acknowledged', 'failed 25006']));
  });
});

describe('an idle connection is validated before it is borrowed', () => {
  const restarted = (idle: number, pool: PoolOptions | null) => {
    const world = new World({ servers: [{ name: 'pg1' }] });
    const log = outcomes(world);
    clients(world, { think: constant(idle), mix, pool });
    const instance = world.instance('pg1');
    world.at(10 * SECOND + MILLISECOND, () => instance.server.crash());
    world.at(10 * SECOND + 2 * MILLISECOND, () => instance.start('primary', null));
    world.sim.run(20 * SECOND);
    return log.filter(({ what }) => what !== 'acknowledged').map(({ what }) => what);
  };

  it('so the application does not notice a restart', () => {
    expect(restarted(3 * SECOND, POOL)).toEqual([]);
    expect(restarted(3 * SECOND, null)).toEqual(['failed 08006 closed']);
  });

  it('but not within 500 ms', () => {
    expect(restarted(300 * MILLISECOND, POOL)).toEqual(['failed 08006 closed']);
  });
});

it('a transaction without a connection fails after connectionTimeout', () => {
  const world = new World({ servers: [{ name: 'pg1' }] });
  const log = outcomes(world);
  clients(world, {
    think: constant(SECOND),
    mix,
    pool: { ...POOL, connectionTimeout: 4 * SECOND },
  });
  world.at(10 * SECOND, () => world.instance('pg1').server.crash());
  world.sim.run(30 * SECOND);
  const failed = log.filter(({ what }) => what === 'failed 08001 refused');
  const [first, second] = failed.map(({ at }) => at / SECOND);
  expect(failed.length).toBe(log.filter(({ what }) => what !== 'acknowledged').length);
  expect(second! - first!).toBeCloseTo(4 + 1, 3); // it waits, and then thinks
});
