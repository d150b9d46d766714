import { describe, expect, it } from 'vitest';
import { AdHocClient } from '../../src/faults/ad-hoc-client.ts';
import { PAGE_BYTES } from '../../src/hardware/sizes.ts';
import { MINUTE, type Process, SECOND } from '../../src/kernel/index.ts';
import { commitRecord, statement } from '../../src/workload/script.ts';
import { WAL_SEGMENT_BYTES } from '../helpers/wal-segment.ts';
import { type FaultyWorld, fault, faultyWorld, play, story } from './fixtures.ts';

const PG1 = { server: 'pg1' };

/** An existing session writes twice a second, and a new one tries to connect every second. */
function clientsOf(made: FaultyWorld) {
  const heard: string[] = [];
  const visitor = () => new AdHocClient(made, made.clientHost('b'), made.sim.random('visitor'));
  const note = (what: string) => {
    heard.push(`${Math.round(made.sim.now / SECOND)} ${what}`);
  };
  const writes = function* (): Process {
    const session = visitor();
    yield* session.connect('pg1');
    const { wal } = made.instance('pg1').server;
    for (;;) {
      yield made.sim.hold(SECOND / 2);
      wal.requestFlush(wal.insert(100));
      const error = yield* session.say(statement('commit', null, 0, false, commitRecord()));
      if (error !== null) return note(`writer: ${error}`);
    }
  };
  const comes = function* (): Process {
    for (let was = true; ; yield made.sim.hold(SECOND)) {
      const session = visitor();
      const isIn = yield* session.connect('pg1');
      session.leave();
      if (isIn !== was) note(isIn ? 'let in' : 'turned away');
      was = isIn;
    }
  };
  made.sim.spawn(writes());
  made.sim.spawn(comes());
  return heard;
}

describe('a removed data directory', () => {
  it('serves existing sessions until the lock file check, within a minute', () => {
    const made = faultyWorld(1, true);
    const heard = clientsOf(made);
    play(made, fault('remove_data_directory', 10_000, null, PG1));
    made.sim.run(2 * MINUTE);
    expect(heard[0]).toBe('11 turned away');
    const [at, ...what] = heard[1]!.split(' ');
    expect(what).toEqual(['writer:', '08006']);
    expect(Number(at)).toBeGreaterThan(11);
    expect(Number(at)).toBeLessThanOrEqual(70);
    expect(heard).toHaveLength(2);
    const why = 'performing immediate shutdown because data directory lock file is invalid';
    expect(story(made).at(-1)).toMatch(new RegExp(`${why}$`));
    expect(made.instance('pg1').server.state).toBe('crashed');
  });

  it('causes a PANIC when the server needs the next WAL segment', () => {
    const made = faultyWorld(1, true);
    const { server } = made.instance('pg1');
    play(made, fault('remove_data_directory', 1_000, null, PG1));
    made.sim.run(SECOND + SECOND / 10);
    server.wal.requestFlush(server.wal.insert(WAL_SEGMENT_BYTES));
    made.sim.run(20 * SECOND);
    const why = 'could not create file "pg_wal/xlogtemp": No such file or directory';
    expect(server.panicReason).toBe(why);
    expect(server.state).toBe('crashed'); // a start finds no data directory
  });
});

describe('a snapshot that is restored', () => {
  const restore = (bytesPerSecond: number) => {
    const made = faultyWorld(1, true);
    const instance = made.instance('pg1');
    const { server } = instance;
    const write = () => server.wal.requestFlush(server.wal.insert(1e6));
    play(
      made,
      fault('snapshot', 1_000, null, PG1),
      fault('remove_data_directory', 10_000, null, PG1),
      fault('restore', 80_000, null, { ...PG1, bytesPerSecond }),
    );
    write();
    made.sim.run(SECOND);
    const then = server.wal.flushed.value;
    write();
    made.sim.run(80 * SECOND);
    const end = server.wal.flushed.value;
    const lasts = (server.storage.database.pages * PAGE_BYTES) / bytesPerSecond;
    made.sim.run((80 + lasts) * SECOND - 1);
    const before = server.state;
    made.sim.run((85 + lasts) * SECOND);
    return { made, then, end, before, instance };
  };

  it('restores the server at the copy rate, on a new timeline', () => {
    const { instance, then, end, before } = restore(1e6);
    const { state, wal } = instance.server;
    expect(end).toBeGreaterThan(then);
    expect([before, state]).toEqual(['crashed', 'primary']);
    expect([wal.branch.timeline, wal.branch.forkLsn]).toEqual([2, then]);
  });

  it('needs a snapshot and a stopped server', () => {
    const told = (...earlier: Parameters<typeof play>[1][]) => {
      const made = faultyWorld(1, true);
      play(made, ...earlier, fault('restore', 2_000, null, { ...PG1, bytesPerSecond: null }));
      made.sim.run(3 * SECOND);
      return story(made).at(-1);
    };
    expect(told()).toBe('2000 pg1: there is no snapshot to restore');
    expect(told(fault('snapshot', 1_000, null, PG1))).toBe(
      '2000 pg1: restore skipped because the server is running',
    );
  });
});
