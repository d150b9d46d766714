import { describe, expect, test } from 'vitest';
import { NEVER, type Process, SECOND } from '../../src/kernel/index.ts';
import { World } from '../helpers/world.ts';

const MIB = 1 << 20;
const SMALL = { fsync: false, max_wal_size: 64 * MIB, min_wal_size: 32 * MIB };

function cluster(settings: Record<string, number> = {}, slot = false) {
  const world = new World({
    servers: [
      { name: 'pg1', settings: { ...SMALL, ...settings } },
      { name: 'pg2', of: 'pg1', slot },
      { name: 'pg3', of: 'pg1' },
    ],
  });
  const [primary, second, third] = ['pg1', 'pg2', 'pg3'].map((name) => world.instance(name));
  return { world, primary: primary!, second: second!, third: third! };
}

/** Writes WAL at `rate` MB/s, starting at `from`. */
function load(world: World, from: number, rate: number): void {
  const { wal } = world.server('pg1');
  const body = function* (): Process {
    yield world.sim.holdUntil(from);
    for (;;) {
      wal.requestFlush(wal.insert(MIB));
      yield world.sim.hold(SECOND / rate);
    }
  };
  world.play(body());
}

describe('admission of standbys', () => {
  test('rejects standbys beyond max_wal_senders until one is free', () => {
    const { world, second, third } = cluster({ max_wal_senders: 1 });
    world.sim.run(12 * SECOND);
    expect(third.receiver?.lastError).toBe(
      'number of requested standby connections exceeds "max_wal_senders" (currently 1)',
    );
    second.stop();
    world.sim.run(20 * SECOND);
    expect(third.receiver?.connected).toBe(true);
  });

  test('a missing slot is an error every 5 s until it is created', () => {
    const { world, primary, second } = cluster();
    second.primarySlotName = 'two';
    world.at(SECOND, () => second.follow(null));
    world.at(2 * SECOND, () => second.follow(primary));
    world.sim.run(10 * SECOND);
    expect(second.receiver?.lastError).toBe('replication slot "two" does not exist');
    primary.slots.create('two');
    world.sim.run(16 * SECOND);
    expect(second.receiver?.connected).toBe(true);
    expect(primary.slots.find('two')?.restartLsn).toBe(primary.server.wal.flushed.value);
  });

  test('a slot serves one standby at a time', () => {
    const { world, primary, third } = cluster({}, true);
    third.primarySlotName = 'pg2';
    world.at(SECOND, () => third.follow(null));
    world.at(2 * SECOND, () => third.follow(primary));
    world.sim.run(10 * SECOND);
    expect(third.receiver?.lastError).toMatch(/^replication slot "pg2" is active for PID \d+$/);
  });
});

describe('a slot that is lost', () => {
  const capped = { max_slot_wal_keep_size: 32 * MIB };

  // 15.18: "terminating process 14654 to release replication slot", and then as below
  test('its walsender is terminated, and the standby gets the error and keeps failing', () => {
    const { world, primary } = cluster(capped, true);
    const slow = world.host('pg2').disk.degrade({
      ...{ until: NEVER, factor: 2000, read: null, write: null, fsync: null },
      limits: [],
    });
    load(world, SECOND, 50);
    world.events.slotInvalidated.observe(slow);
    world.sim.run(30 * SECOND);
    const told = world.sim.trace.notes.map(({ text }) =>
      text.replace(/\b[0-9A-F]{24}\b|\b0\/[0-9A-F]+\b/, 'X'),
    );
    expect(told.filter((text) => text.includes('pg2'))).toEqual([
      expect.stringMatching(/^pg1: terminating process \d+ to release .*; the checkpoint waits/),
      'pg1: invalidating obsolete replication slot "pg2": the slot\'s restart_lsn X exceeds the ' +
        'limit by 28311552 bytes',
      'pg2: terminating connection due to administrator command',
      'pg2: requested WAL segment X has already been removed',
    ]);
    expect(primary.slots.statusOf(primary.slots.find('pg2')!)).toBe('lost');
  });

  // 15.18: with its receiver stopped the walsender hung, and with it the checkpoint, for 127 s
  test('a walsender whose standby is not reading hangs, and so does the checkpoint', () => {
    const { world, primary } = cluster({ ...capped, wal_sender_timeout: 0 }, true);
    load(world, SECOND, 20);
    world.at(2 * SECOND, () => {
      const reopen = world.cut('pg1', 'pg2');
      world.at(60 * SECOND, reopen);
    });
    world.sim.run(60 * SECOND);
    const slot = primary.slots.find('pg2')!;
    expect(primary.slots.statusOf(slot)).toBe('unreserved');
    expect(primary.server.wal.segments.bytes, 'beyond the cap').toBeGreaterThan(1000 * MIB);
    world.sim.run(130 * SECOND);
    expect(primary.slots.statusOf(slot)).toBe('lost');
    expect(primary.server.wal.segments.bytes).toBeLessThan(200 * MIB);
  });
});
