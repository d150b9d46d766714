import { describe, expect, test } from 'vitest';
import { rejoined } from '../../src/ha/postgres-control.ts';
import { MILLISECOND, type Process, SECOND } from '../../src/kernel/index.ts';
import { type ArchiveTarget, WalArchive } from '../../src/postgres/wal/archive.ts';
import { WAL_SEGMENT_BYTES } from '../helpers/wal-segment.ts';
import { World } from '../helpers/world.ts';

const SMALL = { max_wal_size: 10 * WAL_SEGMENT_BYTES, min_wal_size: 2 * WAL_SEGMENT_BYTES };
const LATENCY = 100 * MILLISECOND;
const COPY = 160 * MILLISECOND;
const TARGET: ArchiveTarget = {
  latency: LATENCY,
  bytesPerSecond: WAL_SEGMENT_BYTES / 0.16,
  failures: [],
};

/** Notes each call of a command: when it ends, and the bytes that it brings. */
class NotedArchive extends WalArchive {
  readonly calls: number[] = [];

  override duration(bytes: number): number {
    this.calls.push(bytes);
    return super.duration(bytes);
  }
}

function cluster(standby: Record<string, string | number> = {}, target = TARGET) {
  const settings = { fsync: false, ...SMALL };
  const archive = new NotedArchive(target);
  const world = new World({
    servers: [
      { name: 'pg1', archive, settings: { ...settings, archive_mode: 'on' } },
      {
        ...{ name: 'pg2', of: 'pg1', archive },
        settings: { ...settings, restore_command: 'cp', ...standby },
      },
    ],
  });
  return { world, archive, primary: world.instance('pg1'), standby: world.instance('pg2') };
}

/** Writes `segments` segments of WAL at 100 MB/s, starting at `from`. */
function load(world: World, from: number, segments: number, server = 'pg1'): void {
  const { wal } = world.server(server);
  const body = function* (): Process {
    yield world.sim.holdUntil(from);
    for (let i = 0; i < 16 * segments; i++) {
      yield world.sim.hold(SECOND / 100);
      wal.requestFlush(wal.insert(1 << 20));
    }
  };
  world.play(body());
}

describe('archive recovery', () => {
  test('a standby that fell behind catches up segment by segment', () => {
    const { world, standby, primary } = cluster();
    world.at(SECOND, () => standby.stop());
    load(world, 2 * SECOND, 40);
    const { wal } = primary.server;
    world.at(20 * SECOND, () => {
      expect(wal.segments.first, 'the primary has removed some').toBeGreaterThan(20);
      standby.start('standby', primary);
    });
    const restored: number[] = [];
    world.events.restored.observe((at) => restored.push(at));
    world.sim.run(60 * SECOND);
    expect(standby.replay.position.value).toBe(wal.flushed.value);
    expect(standby.receiver?.connected, 'and streams').toBe(true);
    expect(standby.source.restored).toBeGreaterThanOrEqual(39);
    const each = (restored.at(-1)! - restored[5]!) / (restored.length - 6);
    const replay = standby.server.costs.replay(0, WAL_SEGMENT_BYTES);
    expect(each).toBeGreaterThan(LATENCY + COPY + replay);
    expect(each).toBeLessThan(1.05 * (LATENCY + COPY + replay));
  });

  test('without restore_command the standby keeps retrying without success', () => {
    const { world, standby, primary } = cluster({ restore_command: '' });
    world.at(SECOND, () => standby.stop());
    load(world, 2 * SECOND, 40);
    world.at(20 * SECOND, () => standby.start('standby', primary));
    world.sim.run(60 * SECOND);
    expect(standby.receiver?.lastError).toContain('has already been removed');
    expect(standby.source.restored).toBe(0);
  });

  // 15.18: a segment and a history file in each round
  test('a standby that is not streaming polls the archive every 5 s', () => {
    const { world, archive, primary } = cluster();
    world.at(10 * SECOND, () => primary.server.crash());
    world.sim.run(10.5 * SECOND);
    const first = archive.calls.length;
    world.sim.run(60.5 * SECOND);
    expect(archive.calls.length - first).toBe(2 * 10);
  });

  // 15.18: 00000002.history, the next segment twice, 00000002.history, 00000001.history
  test('a promotion calls restore_command five times', () => {
    const { world, archive, standby } = cluster();
    let promotedAt = 0;
    world.events.promoted.observe((at) => {
      promotedAt = at;
    });
    world.at(10 * SECOND, () => standby.promote());
    world.sim.run(12 * SECOND);
    expect(archive.calls).toEqual([0, 0, 0, 0, 0]);
    const copied = 10 * MILLISECOND + 2048 * 7000; // without any fsync here
    expect(promotedAt).toBe(10 * SECOND + 5 * LATENCY + copied);
  });

  test('an archive-only standby follows a promotion through the archive', () => {
    const archive = new WalArchive(TARGET);
    const settings = { fsync: false, ...SMALL, archive_mode: 'on' };
    const world = new World({
      servers: [
        { name: 'pg1', archive, settings },
        { name: 'pg2', of: 'pg1', archive, settings },
        { name: 'pg3', of: 'pg1', archive, settings: { ...settings, restore_command: 'cp' } },
        {
          ...{ name: 'pg4', of: 'pg1', archive },
          settings: { ...settings, restore_command: 'cp', recovery_target_timeline: 'current' },
        },
      ],
    });
    const instance = (name: string) => world.instance(name);
    world.at(SECOND, () => {
      instance('pg3').follow(null);
      instance('pg4').follow(null);
    });
    load(world, 2 * SECOND, 4);
    world.at(10 * SECOND, () => {
      instance('pg1').server.crash();
      instance('pg2').promote();
    });
    load(world, 12 * SECOND, 4, 'pg2');
    world.sim.run(40 * SECOND);
    const { wal } = world.server('pg2');
    const behind = (name: string) => wal.flushed.value - instance(name).replay.position.value;
    expect(world.server('pg3').wal.branch).toBe(wal.branch);
    expect(behind('pg3')).toBeLessThan(WAL_SEGMENT_BYTES);
    expect(world.server('pg4').wal.branch.timeline).toBe(1);
    expect(behind('pg4')).toBeGreaterThan(4 * WAL_SEGMENT_BYTES);
  });

  test('a starting standby refetches WAL since its last restartpoint', () => {
    const { world, archive, standby, primary } = cluster({ max_wal_size: 1 << 30 });
    load(world, SECOND, 6);
    world.at(10 * SECOND, () => standby.server.crash());
    world.at(11 * SECOND, () => standby.start('standby', primary));
    world.sim.run(11 * SECOND);
    const before = archive.calls.length;
    world.sim.run(30 * SECOND);
    const fetched = archive.calls.slice(before).filter((bytes) => bytes > 0);
    expect(fetched.length).toBeGreaterThanOrEqual(5);
    expect(standby.receiver?.connected).toBe(true);
  });

  // 15.18: 00000003.history, 00000002.history, two segments of timeline 1 and two of timeline 2
  test('a rewound server asks an empty archive for its history and for every segment', () => {
    const archive = new NotedArchive(TARGET);
    const kept = { wal_log_hints: true, wal_keep_size: 16 * WAL_SEGMENT_BYTES };
    const settings = { fsync: false, restore_command: 'cp', ...kept };
    const world = new World({
      servers: [
        { name: 'pg1', archive, settings },
        { name: 'pg2', of: 'pg1', archive, settings },
      ],
    });
    const [former, promoted] = [world.instance('pg1'), world.instance('pg2')];
    load(world, SECOND, 2);
    world.at(5 * SECOND, () => promoted.promote());
    load(world, 10 * SECOND, 1, 'pg2');
    world.at(15 * SECOND, () => former.stop());
    world.sim.run(400 * SECOND);
    let calls = 0;
    const rejoin = function* (): Process {
      archive.calls.length = 0;
      expect(yield* rejoined(former, promoted, { rewind: true, copy: false })).toBeNull();
      calls = archive.calls.length;
    };
    world.play(rejoin());
    world.sim.run(420 * SECOND);
    expect(calls).toBe(6);
  });
});
