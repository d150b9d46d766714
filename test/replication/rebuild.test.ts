import { describe, expect, test } from 'vitest';
import { PAGE_BYTES } from '../../src/hardware/sizes.ts';
import { MILLISECOND, type Process, SECOND } from '../../src/kernel/index.ts';
import type { BaseBackupOptions } from '../../src/replication/base-backup.ts';
import { WAL_SEGMENT_BYTES } from '../helpers/wal-segment.ts';
import { World } from '../helpers/world.ts';

const MIB = 1 << 20;
const GIGABIT = 1e9;
const FAST = { checkpoint: 'fast' } as const;

type Settings = Record<string, string | number | boolean>;

function cluster(settings: Settings = {}, version = 15, bits = GIGABIT) {
  const common = { wal_log_hints: true, ...settings };
  const world = new World({
    nicBitsPerSecond: bits,
    servers: [
      { name: 'pg1', version, settings: common },
      { name: 'pg2', of: 'pg1', version, settings: common },
    ],
  });
  return { world, primary: world.instance('pg1'), standby: world.instance('pg2') };
}

/** Writes WAL on a server at `rate` MB/s for `seconds`. */
function load(world: World, server: string, from: number, rate: number, seconds: number): void {
  const { wal } = world.server(server);
  const body = function* (): Process {
    yield world.sim.holdUntil(from);
    for (let i = 0; i < rate * seconds; i++) {
      if (!world.server(server).isRunning) return;
      wal.requestFlush(wal.insert(MIB));
      yield world.sim.hold(SECOND / rate);
    }
  };
  world.play(body());
}

/** Rebuilds the standby with a base backup at second 2, and records the outcome. */
function backup(stage: ReturnType<typeof cluster>, options: BaseBackupOptions = FAST) {
  const { world, primary, standby } = stage;
  const outcome = { error: '' as string | null, took: 0 };
  const body = function* (): Process {
    standby.server.crash();
    yield world.sim.holdUntil(2 * SECOND);
    outcome.error = yield* standby.copyFrom(primary, options);
    outcome.took = (world.sim.now - 2 * SECOND) / SECOND;
    standby.start('standby', primary);
  };
  world.at(SECOND, () => world.play(body()));
  return outcome;
}

const databaseBytes = (world: World) => world.server('pg1').storage.database.pages * PAGE_BYTES;

describe('pg_basebackup', () => {
  test('takes as long as the network for its bytes, and then the standby streams', () => {
    const stage = cluster();
    const outcome = backup(stage);
    stage.world.sim.run(10 * SECOND);
    expect(outcome.error).toBeNull();
    const transfer = (databaseBytes(stage.world) * 8) / GIGABIT;
    expect(outcome.took).toBeGreaterThan(transfer);
    expect(outcome.took).toBeLessThan(1.1 * transfer + 0.1);
    expect(stage.standby.receiver?.connected).toBe(true);
    const { value } = stage.standby.replay.position;
    expect(value).toBe(stage.primary.server.wal.flushed.value);
  });

  test('leaves a directory in use untouched, even if it came into use meanwhile', () => {
    const stage = cluster();
    const { world, primary, standby } = stage;
    const slow = backup(stage, { ...FAST, maxRate: 10 * MIB });
    const quick = backup(stage);
    let late: string | null = null;
    const body = function* (): Process {
      yield world.sim.holdUntil(25 * SECOND);
      late = yield* standby.copyFrom(primary, FAST);
    };
    world.play(body());
    world.sim.run(30 * SECOND);
    const inUse = 'directory exists but is not empty';
    expect([quick.error, slow.error, late]).toEqual([null, inUse, inUse]);
    expect(standby.receiver?.connected).toBe(true);
  });

  test('--max-rate', () => {
    const stage = cluster();
    const outcome = backup(stage, { ...FAST, maxRate: 10 * MIB });
    stage.world.sim.run(20 * SECOND);
    expect(outcome.took).toBeCloseTo(databaseBytes(stage.world) / (10 * MIB), 0);
  });

  test('waits for a checkpoint, which is spread unless asked otherwise', () => {
    const stage = cluster();
    const { storage, wal } = stage.primary.server;
    const [table] = storage.tables;
    stage.world.at(1.9 * SECOND, () => {
      for (let block = 0; block < 100; block++) {
        storage.log(table!, [table!.hintRecord(table!.definition.relation * 2 ** 32 + block)]);
      }
      wal.requestFlush(wal.insertLsn);
    });
    const outcome = backup(stage, {});
    stage.world.sim.run(300 * SECOND);
    expect(outcome.took, '100 pages, ten a second').toBeGreaterThan(9);
    expect(outcome.error).toBeNull();
  });

  test('a temporary slot retains the WAL that is streamed alongside', () => {
    const stage = cluster({ max_wal_size: 4 * WAL_SEGMENT_BYTES, min_wal_size: 32 * MIB });
    const { world, primary, standby } = stage;
    load(world, 'pg1', 2 * SECOND, 50, 3);
    const outcome = backup(stage, { ...FAST, maxRate: 5 * MIB });
    let most = 0;
    world.events.walFiles.observe((_, server, bytes) => {
      if (server === 0) most = Math.max(most, bytes);
    });
    world.sim.run(30 * SECOND);
    expect(outcome.error).toBeNull();
    expect(outcome.took).toBeGreaterThan(4);
    expect(most, 'it lets go what has been streamed').toBeLessThan(10 * WAL_SEGMENT_BYTES);
    expect(primary.slots.all.map(({ isTemporary, owner }) => [isTemporary, owner])).toEqual([
      [true, null],
    ]);
    expect([...primary.slots], 'and is gone').toEqual([]);
    expect(standby.replay.position.value).toBe(primary.server.wal.flushed.value);
  });

  test('a source that crashes leaves no data directory, and nothing to start', () => {
    const stage = cluster();
    const { world, primary, standby } = stage;
    const outcome = backup(stage, { ...FAST, maxRate: 10 * MIB });
    world.at(3 * SECOND, () => primary.server.crash());
    world.sim.run(5 * SECOND);
    expect(outcome.error).toBe(
      'could not read COPY data: server closed the connection unexpectedly',
    );
    expect([standby.data.isEmpty, standby.server.isRunning]).toEqual([true, false]);
  });

  test('it needs two of max_wal_senders', () => {
    const outcome = backup(cluster({ max_wal_senders: 1 }));
    expect(outcome.error).toBe('');
    const stage = cluster({ max_wal_senders: 1 });
    const refused = backup(stage);
    stage.world.sim.run(3 * SECOND);
    expect(refused.error).toContain('exceeds max_wal_senders (currently 1)');
  });
});

/** Without this, the shutdown checkpoint removes the WAL that pg_rewind needs. */
const KEEPS = { wal_keep_size: 1024 * MIB };

/** pg1 is cut off, keeps writing at 20 MB/s for `seconds`, and is then rewound to pg2. */
function diverged(settings: Settings = {}, version = 15, seconds = 2) {
  const stage = cluster({ ...KEEPS, ...settings }, version);
  const { world, primary, standby } = stage;
  const outcome = { error: '' as string | null, took: 0, bytes: 0, diverged: 0 };
  world.events.rebuilt.observe((_, __, ___, bytes) => {
    outcome.bytes = bytes;
  });
  world.events.diverged.observe((_, __, bytes) => {
    outcome.diverged = bytes;
  });
  load(world, 'pg1', SECOND, 20, 1 + seconds);
  world.at(2 * SECOND, () => {
    const reopen = world.cut('pg1', 'pg2');
    world.at((2 + seconds) * SECOND, reopen);
    standby.promote();
  });
  const body = function* (): Process {
    yield world.sim.holdUntil((2 + seconds) * SECOND + MILLISECOND);
    primary.stop();
    while (primary.server.isRunning) yield primary.changed.wait();
    const began = world.sim.now;
    outcome.error = yield* primary.rewind(standby);
    outcome.took = (world.sim.now - began) / SECOND;
    primary.start('standby', standby);
  };
  world.play(body());
  return { ...stage, outcome };
}

describe('pg_rewind', () => {
  test('discards diverged WAL, copies pages and all of pg_wal, and follows', () => {
    const { world, primary, standby, outcome } = diverged();
    world.sim.run(200 * SECOND);
    expect(outcome.error).toBeNull();
    expect(outcome.diverged).toBeGreaterThan(39 * MIB);
    expect(outcome.diverged).toBeLessThan(42 * MIB);
    const { segments } = standby.server.wal;
    expect(outcome.bytes).toBeGreaterThanOrEqual(segments.bytes);
    expect(outcome.bytes).toBeLessThan(segments.bytes + 2 * MIB);
    const transfer = (outcome.bytes * 8) / GIGABIT;
    expect(outcome.took).toBeGreaterThan(transfer);
    expect(outcome.took).toBeLessThan(1.2 * transfer + 0.2);
    expect(primary.receiver?.connected).toBe(true);
    expect(primary.replay.position.value).toBe(standby.server.wal.flushed.value);
  });

  test('needs checksums or wal_log_hints', () => {
    const { world, outcome } = diverged({ wal_log_hints: false });
    world.sim.run(100 * SECOND);
    expect(outcome.error).toBe(
      'target server needs to use either data checksums or "wal_log_hints = on"',
    );
    const { world: newer, outcome: checked } = diverged({ wal_log_hints: false }, 18);
    newer.sim.run(100 * SECOND);
    expect(checked.error, 'initdb turns checksums on from 18 on').toBeNull();
  });

  test('needs the target’s WAL since the last common checkpoint', () => {
    const { world, outcome } = diverged({ wal_keep_size: 0 });
    world.sim.run(100 * SECOND);
    expect(outcome.error).toMatch(/^could not find previous WAL record at 0\/[0-9A-F]+$/);
  });

  // pg_rewind.c compares the timelines of the control files' checkpoints
  test.each([
    [15, false],
    [16, true],
  ])('version %d, before the checkpoint after a promotion: rewound %s', (version, does) => {
    const stage = diverged({}, version);
    stage.standby.checkpointedSincePromotion = false;
    stage.world.events.promoted.observe(() => {
      stage.world.at(stage.world.sim.now + SECOND, () => {
        stage.standby.checkpointedSincePromotion = false;
      });
    });
    stage.world.sim.run(100 * SECOND);
    expect(stage.outcome.error).toBeNull();
    expect(stage.outcome.diverged > 0).toBe(does);
    expect(stage.primary.receiver?.connected).toBe(does);
  });
});
