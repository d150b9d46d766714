import { describe, expect, test } from 'vitest';
import { type Process, SECOND } from '../../src/kernel/index.ts';
import { safeWalBytes, segmentOf, walStatus } from '../../src/postgres/wal/retention.ts';
import { type SlotOwner, slotNameError } from '../../src/postgres/wal/slots.ts';
import { WAL_SEGMENT_BYTES } from '../helpers/wal-segment.ts';
import { settingsOf, World } from '../helpers/world.ts';

const MIB = 1 << 20;
const at = (segment: number, offset = 5) => segment * WAL_SEGMENT_BYTES + offset;

interface Plan {
  readonly settings?: Record<string, number>;
  readonly version?: number;
}

/** A primary alone, with `slots` on it; WAL comes by `write`. */
function stage({ settings = {}, version = 15 }: Plan = {}) {
  const sizes = { max_wal_size: 64 * MIB, min_wal_size: 32 * MIB };
  const world = new World({
    servers: [{ name: 'pg1', version, settings: { fsync: false, ...sizes, ...settings } }],
  });
  const server = world.server('pg1');
  const { wal, slots, checkpointer } = server;
  const run = (seconds: number) => world.sim.run(world.sim.now + seconds * SECOND);
  return {
    world,
    server,
    slots,
    run,
    slot: (name: string) => slots.find(name)!,
    reserve: (name: string) => slots.reserve(slots.create(name) as never),
    write: (segments: number) => {
      const body = function* (): Process {
        for (let i = 0; i < 16 * segments; i++) {
          wal.requestFlush(wal.insert(MIB));
          yield world.sim.hold(SECOND / 1000);
        }
      };
      world.play(body());
      run(2);
    },
    checkpoint: () => {
      checkpointer.request();
      run(2);
    },
  };
}

/** A slot owner that exits the given number of seconds after it is terminated. */
function owner({ world, slots }: ReturnType<typeof stage>, name: string, seconds: number) {
  const told: number[] = [];
  const self: SlotOwner = {
    pid: 4711,
    terminate: () => {
      told.push(world.sim.now);
      if (told.length > 1) return;
      world.at(world.sim.now + seconds * SECOND, () => slots.release(slots.find(name)!));
    },
  };
  return { self, told };
}

describe('slot operations', () => {
  test('invalid requests get Postgres’s error messages', () => {
    const { slots } = stage({ settings: { max_replication_slots: 2 } });
    expect(slots.create('a')).toMatchObject({ name: 'a', restartLsn: 0, kind: 'physical' });
    expect(slots.create('a')).toBe('replication slot "a" already exists');
    expect(slots.create('b')).toMatchObject({ name: 'b' });
    expect(slots.create('c')).toBe('all replication slots are in use');
    expect(slots.drop('c')).toBe('replication slot "c" does not exist');
    expect(slots.advance('a', 1)).toBe('replication slot "a" cannot be advanced');
    expect(slotNameError('pg-2')).toBe('replication slot name "pg-2" contains invalid character');
    const self = { pid: 7, terminate: () => {} };
    slots.acquire('a', self);
    expect(slots.acquire('a', self)).toBe('replication slot "a" is active for PID 7');
    expect(slots.drop('a')).toBe('replication slot "a" is active for PID 7');
    expect(slots.drop('b')).toBeNull();
    expect([...slots].map(({ name }) => name)).toEqual(['a']);
  });

  test('a slot advances only forward and not beyond the flushed position', () => {
    const { slots, server, reserve, slot, write } = stage();
    reserve('a');
    const start = slot('a').restartLsn;
    expect(start).toBe(server.wal.redoLsn);
    write(1);
    expect(slots.advance('a', start + 100)).toBe(start + 100);
    expect(slots.advance('a', start)).toMatch(
      /^cannot advance replication slot to 0\/\w+, minimum/,
    );
    expect(slots.advance('a', start + 1e9)).toBe(server.wal.flushed.value);
  });
});

describe('wal_status', () => {
  // measured per segment on a 15.18 pair with max_slot_wal_keep_size = 48 MB
  test('reserved within max_wal_size, extended, unreserved beyond the cap, lost', () => {
    const settings = settingsOf({ max_wal_size: 64 * MIB });
    const status = (slot: number, written: number, oldest: number, changed = {}) =>
      walStatus(at(slot), at(written), at(slot), oldest, { ...settings, ...changed });
    expect(status(45, 50, 1)).toBe('reserved');
    expect(status(44, 50, 1)).toBe('extended');
    const capped = { max_slot_wal_keep_size: 48 * MIB };
    expect(status(47, 50, 1, capped)).toBe('reserved');
    expect(status(46, 50, 46, capped)).toBe('unreserved');
    expect(status(46, 50, 47, capped)).toBe('lost');
    const kept = { ...capped, wal_keep_size: 160 * MIB };
    expect(status(40, 50, 1, kept)).toBe('extended');
  });

  test('safe_wal_size is the WAL that can be written before the slot is at risk', () => {
    const settings = settingsOf({ max_slot_wal_keep_size: 48 * MIB });
    expect(safeWalBytes(4 * 16 * MIB, 4 * 16 * MIB, settings)).toBe(67_108_864); // as measured
    expect(safeWalBytes(at(4), at(9), settings)).toBeLessThan(0);
    expect(safeWalBytes(at(4), at(9), settingsOf())).toBe(Number.POSITIVE_INFINITY);
  });

  test('all four states in turn; the invalidating checkpoint removes the WAL', () => {
    const own = stage({
      settings: { max_slot_wal_keep_size: 160 * MIB, checkpoint_timeout: 1e15 },
    });
    const { slots, server, reserve, slot, write, checkpoint, world } = own;
    reserve('a');
    const first = segmentOf(slot('a').restartLsn, WAL_SEGMENT_BYTES);
    const seen: (string | null)[] = [];
    let atStart: string | null = null;
    world.events.checkpoint.observe(() => {
      atStart = slots.statusOf(slot('a'));
    });
    for (const segments of [2, 4, 3]) {
      write(segments);
      checkpoint();
      seen.push(slots.statusOf(slot('a')));
      expect(server.wal.segments.first).toBe(first);
    }
    expect(seen).toEqual(['reserved', 'extended', 'extended']);
    write(3);
    expect(atStart, 'until the end of the checkpoint').toBe('unreserved');
    expect(slots.statusOf(slot('a'))).toBe('lost');
    expect(slot('a')).toMatchObject({ restartLsn: 0, invalidation: 'wal_removed' });
    expect(server.wal.segments.first).toBe(segmentOf(server.wal.redoLsn, WAL_SEGMENT_BYTES));
    expect(slots.safeBytesOf(slot('a'))).toBeNull();
  });
});

describe('slots and checkpoints', () => {
  test('a checkpoint saves restart_lsn, and a crash reverts to it', () => {
    const own = stage();
    const { slots, server, reserve, slot, write, checkpoint } = own;
    reserve('a');
    write(1);
    slots.advance('a', server.wal.flushed.value);
    checkpoint();
    const saved = slot('a').restartLsn;
    write(1);
    slots.advance('a', server.wal.flushed.value);
    expect(slot('a').restartLsn).toBeGreaterThan(saved);
    server.crash();
    expect(slot('a').restartLsn).toBe(saved);
    expect(server.wal.slotsLsn).toBe(saved);
  });

  test('WAL removal follows the slot positions saved at the checkpoint’s start', () => {
    const own = stage({ settings: { checkpoint_timeout: 1e15 } });
    const { slots, server, reserve, slot, write, checkpoint, world } = own;
    reserve('a');
    const first = segmentOf(slot('a').restartLsn, WAL_SEGMENT_BYTES);
    write(3);
    // while it writes and fsyncs, the standby comes up
    const storage = server.checkpointer;
    storage.request('spread');
    world.at(world.sim.now + 1, () => slots.advance('a', server.wal.flushed.value));
    own.run(2);
    expect(server.wal.segments.first).toBe(first);
    checkpoint();
    expect(server.wal.segments.first).toBeGreaterThan(first);
  });

  test('invalidating an active slot terminates its owner and waits for it', () => {
    const own = stage({ settings: { max_slot_wal_keep_size: 32 * MIB, checkpoint_timeout: 1e15 } });
    const { slots, server, reserve, slot, write, checkpoint } = own;
    reserve('a');
    const { self, told } = owner(own, 'a', 100);
    slots.acquire('a', self);
    write(3);
    checkpoint();
    expect(told).toHaveLength(1);
    expect(slots.statusOf(slot('a')), 'while he is there').toBe('unreserved');
    const kept = server.wal.segments.first;
    write(8);
    expect(server.wal.segments.first, 'the checkpoint hangs: the cap does not hold').toBe(kept);
    own.run(100);
    expect(slots.statusOf(slot('a'))).toBe('lost');
    expect(server.wal.segments.first).toBeGreaterThan(kept + 2);
  });

  test('a slot that catches up while its owner exits is not invalidated', () => {
    const own = stage({ settings: { max_slot_wal_keep_size: 32 * MIB, checkpoint_timeout: 1e15 } });
    const { slots, server, reserve, slot, write, checkpoint, world } = own;
    reserve('a');
    const { self } = owner(own, 'a', 1);
    slots.acquire('a', self);
    write(5);
    world.at(world.sim.now + 0.5 * SECOND, () => slots.confirm(slot('a'), server.wal.written));
    checkpoint();
    expect(slot('a').invalidation).toBeNull();
  });

  test('idle_replication_slot_timeout (18) ends unused slots at a checkpoint', () => {
    const own = stage({ settings: { idle_replication_slot_timeout: 60 * SECOND }, version: 18 });
    const { slots, reserve, slot, checkpoint, run, write } = own;
    reserve('used');
    reserve('idle');
    slots.create('unreserved');
    slots.acquire('used', { pid: 1, terminate: () => {} });
    run(50);
    write(1);
    checkpoint();
    expect(slot('idle').invalidation).toBeNull();
    run(20);
    expect(slot('idle').invalidation).toBeNull();
    write(1);
    checkpoint();
    const causes = ['used', 'idle', 'unreserved'].map((name) => slot(name).invalidation);
    expect(causes).toEqual([null, 'idle_timeout', null]);
    expect(own.server.wal.slotsLsn).toBe(slot('used').restartLsn);
  });

  // START_REPLICATION of 13.23 to 15.18, 16.14 to 17.10 and 18.6, which refuses physical ones, too
  test.each([
    [15, 'cannot read from logical replication slot "a"'],
    [16, 'can no longer get changes from replication slot "a"'],
    [17, 'can no longer get changes from replication slot "a"'],
    [18, 'can no longer access replication slot "a"'],
  ])('version %d: acquiring a lost logical slot fails with: %s', (version, says) => {
    const own = stage({ settings: { max_slot_wal_keep_size: 32 * MIB }, version });
    const slot = own.slots.create('a', 'logical');
    if (typeof slot === 'string') throw new Error(slot);
    own.slots.reserve(slot);
    own.write(4);
    own.checkpoint();
    expect(own.slots.acquire('a', { pid: 1, terminate: () => {} })).toBe(says);
  });

  // 13.23 to 15.18; 16.14 to 18.6, where the second half is the DETAIL; 18.6
  const obsolete = 'invalidating obsolete replication slot "a": the slot\'s';
  test.each([
    [15, {}, 'invalidating slot "a" because its restart_lsn X exceeds max_slot_wal_keep_size'],
    [16, {}, `${obsolete} restart_lsn X exceeds the limit by 28311552 bytes`],
    [
      18,
      { idle_replication_slot_timeout: SECOND },
      `${obsolete} idle time of 7s exceeds the configured "idle_replication_slot_timeout" ` +
        'duration of 1s',
    ],
  ])('version %d with %j logs: %s', (version, settings, says) => {
    const isIdle = Object.keys(settings).length > 0;
    const cap = isIdle ? {} : { max_slot_wal_keep_size: 32 * MIB };
    const own = stage({ settings: { ...cap, ...settings }, version });
    own.reserve('a');
    own.run(5);
    own.write(isIdle ? 1 : 4);
    own.checkpoint();
    const told = own.server.context.sim.trace.notes.map(({ text }) => text);
    const found = told.find((text) => text.includes('invalidating'));
    expect(found?.replace(/0\/[0-9A-F]+/, 'X')).toBe(`${own.server.name}: ${says}`);
  });

  test.each([
    [15, 'reserved', null],
    [17, 'unreserved', 'wal_removed'],
    [18, 'refused', 'wal_removed'],
  ])('version %d: a lost physical slot that is used again is %s', (version, status, left) => {
    const own = stage({ settings: { max_slot_wal_keep_size: 32 * MIB }, version });
    const { slots, server, reserve, slot, write, checkpoint } = own;
    reserve('a');
    write(6);
    checkpoint();
    expect(slots.statusOf(slot('a'))).toBe('lost');
    const acquired = slots.acquire('a', { pid: 1, terminate: () => {} });
    if (typeof acquired === 'string') {
      expect([acquired, status]).toEqual(['can no longer access replication slot "a"', 'refused']);
    } else {
      slots.confirm(acquired, server.wal.flushed.value); // the archive has brought it back
      expect(slots.statusOf(acquired)).toBe(status);
    }
    expect(slot('a').invalidation).toBe(left);
  });
});
