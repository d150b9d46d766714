/** The startup process's wait events (monitoring-stats, "Wait Events"). */
import { describe, expect, test } from 'vitest';
import { MILLISECOND, type Nanoseconds, type Process, SECOND } from '../../src/kernel/index.ts';
import { tablePage } from '../../src/postgres/heap/relation.ts';
import { STARTUP_WAITS } from '../../src/replication/startup-time.ts';
import { ACCOUNTS, COUNT, Pair, REPEATABLE, TELLER } from '../helpers/standby.ts';

type Event = keyof typeof STARTUP_WAITS;

/** Milliseconds of each event up to now, those of no time left out. */
function spent(pair: Pair): Partial<Record<Event, number>> {
  const { time } = pair.world.instance('pg2').replay.redo!;
  time.wait.settle();
  const all = Object.entries(STARTUP_WAITS).map(([event, place]) => [
    event,
    Math.round(time.total[place]! / MILLISECOND),
  ]);
  return Object.fromEntries(all.filter(([, milliseconds]) => Number(milliseconds) > 0));
}

describe('the time of the startup process', () => {
  test('an idle standby waits for WAL', () => {
    const pair = new Pair();
    pair.run(1000);
    expect(spent(pair)).toEqual({ 'Activity.RecoveryWalStream': 2000 });
  });

  test('a snapshot conflict lasts from the record until the query ends', () => {
    const pair = new Pair({ max_standby_streaming_delay: -1 });
    pair.client('report', 'pg2', [
      [0, REPEATABLE],
      [10, COUNT],
      [1500, 'COMMIT'],
    ]);
    pair.removeVersions(500).run(3000);
    const { 'IPC.RecoveryConflictSnapshot': conflict, ...rest } = spent(pair);
    expect(conflict).toBeGreaterThan(990);
    expect(conflict, 'it looks again after up to a second').toBeLessThan(2000);
    expect(rest['Activity.RecoveryWalStream']).toBeCloseTo(4000 - conflict!, -1);
  });

  test('counts lock waits and apply delay', () => {
    const locked = new Pair({ max_standby_streaming_delay: -1 });
    locked.client('reader', 'pg2', [
      [0, 'BEGIN'],
      [10, COUNT],
      [1000, 'COMMIT'],
    ]);
    locked.exclusiveLocks({ [ACCOUNTS]: 300 }, 1200).run(2000);
    expect(spent(locked)['Lock.relation']).toBeCloseTo(700, -1);
    const delayed = new Pair({ recovery_min_apply_delay: 400 * MILLISECOND });
    delayed.client('writer', 'pg1', [[0, TELLER]]).run(2000);
    expect(spent(delayed)['Timeout.RecoveryApplyDelay']).toBeGreaterThan(390);
  });

  test('counts page reads', () => {
    const start = { buffers: 'cold', osCache: 'cold' } as const;
    const pair = new Pair({}, { start, version: 14 });
    const { storage, wal } = pair.primary;
    const table = storage.tables[ACCOUNTS]!;
    const { relation } = table.definition;
    pair.world.at(SECOND, () => {
      storage.log(table, [table.hintRecord(tablePage(relation, 0))]);
      wal.requestFlush(wal.insertLsn);
    });
    pair.run(1000);
    expect(spent(pair)['IO.DataFileRead']).toBe(2);
  });

  test('counts run queue delay on a busy core', () => {
    const pair = new Pair({}, { cores: 1 });
    const { host } = pair.standby;
    const busy = function* (): Process {
      for (;;) yield host.cpu.serve(3 * MILLISECOND);
    };
    const delays: Nanoseconds[] = [];
    pair.client('writer', 'pg1', [
      [0, TELLER],
      [500, TELLER],
    ]);
    const { time } = pair.world.instance('pg2').replay.redo!;
    pair.world.at(1.4 * SECOND, () => {
      delays.push(time.coreDelay);
      for (let i = 0; i < 10; i++) host.spawn(busy());
    });
    pair.run(1000);
    expect(delays[0]).toBeLessThan(0.1 * MILLISECOND);
    expect(time.coreDelay, 'nine slices of 0.75 ms').toBeGreaterThan(6 * MILLISECOND);
  });

  test('gets a fair share of a core while behind, and replays at that rate', () => {
    const others = 9;
    const pair = new Pair({}, { cores: 1, costs: { replayPerByte: 6 } });
    const { host, costs } = pair.standby;
    const { wal } = pair.primary;
    const busy = function* (): Process {
      for (;;) yield host.cpu.serve(host.cpu.slice);
    };
    const { position } = pair.world.instance('pg2').replay;
    pair.world.at(SECOND, () => {
      for (let i = 0; i < others; i++) host.spawn(busy());
      wal.requestFlush(wal.insert(100e6));
    });
    pair.run(200);
    const before = position.value;
    pair.world.sim.run(2 * SECOND);
    const share = ((position.value - before) * costs.replayPerByte) / (0.8 * SECOND);
    expect(share).toBeGreaterThan(0.95 / (others + 1));
    expect(share).toBeLessThan(1.05 / (others + 1));
  });

  test('stops counting after promotion', () => {
    const pair = new Pair();
    const { world } = pair;
    world.at(1.5 * SECOND, () => pair.primary.crash());
    world.at(2 * SECOND, () => world.instance('pg2').promote());
    pair.run(4000);
    const total = Object.values(spent(pair)).reduce((sum, each) => sum + each, 0);
    expect(total).toBeGreaterThanOrEqual(2000);
    expect(total).toBeLessThan(2100);
  });
});
