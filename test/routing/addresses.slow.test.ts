import { describe, expect, test } from 'vitest';
import { MILLISECOND, type Process, SECOND } from '../../src/kernel/index.ts';
import type { Address, Target } from '../../src/routing/address.ts';
import { DnsName } from '../../src/routing/dns.ts';
import { VipManager } from '../../src/routing/vip-manager.ts';
import { VirtualAddress } from '../../src/routing/virtual-address.ts';
import { ONE_WAY, World } from '../helpers/world.ts';

const PROMOTED = 100 * SECOND;

function pair(): World {
  return new World({
    servers: [{ name: 'pg1' }, { name: 'pg2', of: 'pg1' }],
    clientHosts: ['client', 'other'],
  });
}

const ASKS_EVERY = 10 * MILLISECOND;

/** When a host is first told of pg2, if it asks each 10 ms; the address itself says the same. */
function switchOf(world: World, address: Address, host = 'client'): () => number {
  let at = Number.POSITIVE_INFINITY;
  const ask = function* (): Process {
    while (address.lookUp(world.host(host))?.host.name !== 'pg2') {
      yield world.sim.hold(ASKS_EVERY);
    }
    at = world.sim.now;
    const since = address.leadsSince(world.host('pg2'))!;
    expect(since).toBeLessThanOrEqual(at);
    expect(since).toBeGreaterThan(at - ASKS_EVERY);
  };
  world.sim.spawn(ask());
  return () => at;
}

describe('a name in the DNS', () => {
  const ttl = 60 * SECOND;
  const update = 2 * SECOND;

  function delays(resolverCache: number): number[] {
    const world = pair();
    const options = { ttl, update, resolverCache };
    const switches = Array.from({ length: 200 }, (_, i) => {
      const name = new DnsName(world.sim, `${i}`, world.target('pg1'), options);
      name.follow(world.instances.values());
      return switchOf(world, name);
    });
    world.at(PROMOTED, () => world.instances.get('pg2')!.promote());
    world.sim.run(1000 * SECOND);
    return switches.map((at) => (at() - PROMOTED) / SECOND);
  }

  test('the old answer lasts for its remaining TTL, which is uniformly distributed', () => {
    const found = delays(0);
    expect(Math.min(...found)).toBeGreaterThanOrEqual(2);
    expect(Math.max(...found)).toBeLessThan(62.2);
    const mean = found.reduce((sum, each) => sum + each, 0) / found.length;
    const error = 60 / Math.sqrt(12 * found.length);
    expect(Math.abs(mean - 32.1)).toBeLessThan(3 * error);
  });

  test('an application that caches forever never sees the change', () => {
    const forEver = 1_000_000 * SECOND;
    expect(Math.max(...delays(forEver))).toBe(Number.POSITIVE_INFINITY);
  });
});

describe('a virtual address', () => {
  const interval = SECOND;
  const takeover = 200 * MILLISECOND;

  function managed(): { world: World; address: VirtualAddress } {
    const world = pair();
    const address = new VirtualAddress(world.network, world.target('pg1'));
    for (const instance of world.instances.values())
      new VipManager(world.network, address, instance, {
        interval,
        takeover,
        check: null,
        dcsType: 'none',
      });
    return { world, address };
  }

  test('moves within one polling interval plus the takeover time', () => {
    const { world, address } = managed();
    const at = switchOf(world, address);
    world.at(PROMOTED, () => world.host('pg1').powerOff());
    world.at(PROMOTED, () => world.instances.get('pg2')!.promote());
    world.sim.run(200 * SECOND);
    const delay = at() - PROMOTED;
    expect(delay).toBeGreaterThan(takeover);
    expect(delay).toBeLessThan(interval + takeover + 100 * MILLISECOND);
  });

  /** RFC 826: an answer or an announcement is heard by whoever a packet reaches. */
  test('on each side of a partition, clients reach the holder on that side', () => {
    const { world, address } = managed();
    const cuts = ['pg1', 'other'].flatMap((a) => ['pg2', 'client'].map((b) => [a, b] as const));
    const seen = () => ['client', 'other'].map((a) => address.lookUp(world.host(a))?.host.name);
    let heal: readonly (() => void)[] = [];
    world.at(PROMOTED, () => {
      heal = cuts.map(([a, b]) => world.cut(a, b));
      world.instances.get('pg2')!.promote();
    });
    world.sim.run(PROMOTED + 10 * SECOND);
    expect(seen()).toEqual(['pg2', 'pg1']);
    for (const end of heal) end();
    expect(seen(), 'nobody has announced it anew').toEqual(['pg2', 'pg1']);
    world.server('pg1').crash();
    world.sim.run(PROMOTED + 20 * SECOND);
    expect(seen(), 'pg1 has given it up').toEqual(['pg2', 'pg2']);
  });

  /** A client has a connection to pg1, which loses power; what it says then is answered when? */
  function conversation(through: (world: World, address: VirtualAddress) => Target | Address) {
    const { world, address } = managed();
    const client = world.client('a');
    const heard: [string, number][] = [];
    const body = function* (): Process {
      yield* client.connect([], { targets: [through(world, address)] });
      heard.push([yield* client.say('select'), world.sim.now]);
      yield world.sim.holdUntil(PROMOTED + 10 * SECOND);
      heard.push([yield* client.say('select'), world.sim.now - PROMOTED - 10 * SECOND]);
    };
    world.play(body());
    world.at(PROMOTED, () => world.host('pg1').powerOff());
    world.at(PROMOTED, () => world.instances.get('pg2')!.promote());
    world.sim.run(3000 * SECOND);
    return heard;
  }

  test('the new host resets unknown connections after one round trip', () => {
    const [before, after] = conversation((_, address) => address);
    expect(before![0]).toBe('complete');
    expect(after).toEqual(['reset', 2 * ONE_WAY]);
  });

  test('a connection stalls if the address is released during its login', () => {
    const world = pair();
    const address = new VirtualAddress(world.network, world.target('pg1'));
    const client = world.client('a');
    let answer: string | undefined;
    const body = function* (): Process {
      answer = yield* client.connect([], { targets: [address], connectTimeout: 2 * SECOND });
    };
    world.play(body());
    world.at(3 * ONE_WAY, () => address.withdraw(world.target('pg1')));
    world.sim.run(3 * SECOND);
    expect(answer).toBe('08001 timed out');
  });

  test('without it the client waits for its kernel to give up, after a quarter of an hour', () => {
    const [, after] = conversation((world) => world.target('pg1'));
    expect(after![0]).toBe('timed out');
    expect(after![1] / SECOND).toBeGreaterThan(900);
  });
});
