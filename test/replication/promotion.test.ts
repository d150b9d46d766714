import { describe, expect, test } from 'vitest';
import { MILLISECOND, type Process, SECOND } from '../../src/kernel/index.ts';
import { costsOf, DEFAULT_COSTS } from '../../src/postgres/costs.ts';
import { SERVER_STATES } from '../../src/postgres/events.ts';
import { watchPositions } from '../helpers/positions.ts';
import { FSYNC, ONE_WAY, World } from '../helpers/world.ts';

const COSTS = costsOf(DEFAULT_COSTS);
/** PostgreSQL 15.18 under strace: 16 fsyncs; 9 us for each of 2,048 pages, 10 ms for the rest. */
const PROMOTION = 16 * FSYNC + 2048 * 9000 + 10 * MILLISECOND;

function cluster(settings = {}) {
  const world = new World({
    servers: [
      { name: 'pg1', settings },
      { name: 'pg2', of: 'pg1', settings },
      { name: 'pg3', of: 'pg2' },
    ],
  });
  const promotedAt: number[] = [];
  world.events.state.observe((at, server, state) => {
    if (server === 1 && SERVER_STATES[state] === 'primary') promotedAt.push(at);
  });
  return { world, promotedAt, standby: world.instance('pg2') };
}

/** Writes `bytes` of WAL on the primary, in separately flushed pieces. */
function load(world: World, at: number, bytes: number): void {
  const { wal } = world.server('pg1');
  world.at(at, () => wal.requestFlush(wal.insert(bytes)));
}

describe('promotion', () => {
  test('a caught-up standby copies a segment; its timeline begins where its WAL ended', () => {
    const { world, promotedAt, standby } = cluster();
    load(world, SECOND, 10_000);
    world.at(2 * SECOND, () => world.server('pg1').crash());
    world.at(3 * SECOND, () => standby.promote());
    world.sim.run(4 * SECOND);
    expect(promotedAt).toEqual([3 * SECOND + PROMOTION]);
    const { branch } = standby.server.wal;
    expect([branch.timeline, branch.server]).toEqual([2, 'pg2']);
    expect(branch.forkLsn).toBe(world.server('pg1').wal.insertLsn);
    expect(branch.parent).toBe(world.server('pg1').wal.branch);
    expect(standby.checkpointedSincePromotion).toBe(true);
  });

  /** From `received promote request` to `ready to accept connections`, six times each. */
  test.each([
    ['its files in memory', { settings: { fsync: false } }, 23, 26],
    ['a disk of 430 MB/s', { fsync: MILLISECOND / 10, bytesPerSecond: 430e6 }, 57, 76],
  ])('takes as long as PostgreSQL 15.18 does with %s', (_, plan, least, most) => {
    const world = new World({ servers: [{ name: 'pg1' }, { name: 'pg2', of: 'pg1', ...plan }] });
    let took = 0;
    world.events.promoted.observe((at) => {
      took = (at - SECOND) / MILLISECOND;
    });
    world.at(SECOND, () => world.instance('pg2').promote());
    world.sim.run(2 * SECOND);
    expect(took).toBeGreaterThan(least);
    expect(took).toBeLessThan(most);
  });

  test('all WAL that was received is flushed and replayed first', () => {
    const { world, promotedAt, standby } = cluster();
    load(world, SECOND, 40_000_000);
    let received = 0;
    let outstanding = 0;
    const receiving = function* (): Process {
      yield world.sim.hold(SECOND + MILLISECOND);
      const { wal } = world.server('pg1');
      while (standby.server.wal.written < wal.insertLsn) yield world.sim.hold(MILLISECOND / 10);
      received = world.sim.now;
      world.server('pg1').crash();
      outstanding = standby.server.wal.written - standby.replay.position.value;
      standby.promote();
    };
    world.play(receiving());
    world.sim.run(4 * SECOND);
    const end = standby.server.wal.branch.forkLsn;
    expect(end).toBe(world.server('pg1').wal.flushed.value);
    const took = promotedAt[0]! - received - PROMOTION;
    const replay = COSTS.replay(0, outstanding);
    const underWay = standby.server.host.cpu.slice; // at most: what is replayed at a time
    expect(outstanding).toBeGreaterThan(1_000_000);
    expect(took).toBeGreaterThan(replay - underWay);
    expect(took).toBeLessThan(1.02 * replay + 2 * FSYNC);
  });

  test('with hot_standby off, no reads are served before promotion', () => {
    const { world, standby } = cluster({ hot_standby: false });
    const answers: string[] = [];
    const body = function* (): Process {
      const client = world.client('a');
      answers.push(yield* client.connect(['pg2']));
      standby.promote();
      yield world.sim.hold(SECOND);
      answers.push(yield* client.connect(['pg2']));
    };
    world.play(body());
    world.sim.run(3 * SECOND);
    expect(answers).toEqual(['57P03', 'complete']);
  });

  test('reading sessions survive it and can write from then on', () => {
    const { world, standby } = cluster();
    const client = world.client('a');
    const body = function* (): Process {
      yield* client.connect(['pg2']);
      yield* client.say('update', 1);
      world.server('pg1').crash();
      standby.promote();
      yield world.sim.hold(SECOND);
      yield* client.write(1);
    };
    world.play(body());
    world.sim.run(3 * SECOND);
    expect(client.answers).toEqual(['complete', '25006', 'complete', 'complete', 'complete']);
    expect(client.commit.branch).toBe(standby.server.wal.branch);
  });

  test('cascading standbys follow the new timeline; positions stay in order', () => {
    const { world, standby } = cluster();
    const checked = watchPositions(world);
    load(world, SECOND, 5_000_000);
    world.at(SECOND + 16 * MILLISECOND, () => {
      world.server('pg1').crash();
      standby.promote();
    });
    world.at(2 * SECOND, () => {
      const { wal } = standby.server;
      wal.requestFlush(wal.insert(10_000));
    });
    world.sim.run(4 * SECOND);
    const { wal } = world.server('pg3');
    expect(wal.branch).toBe(standby.server.wal.branch);
    expect(wal.flushed.value).toBe(standby.server.wal.flushed.value);
    expect(world.instance('pg3').replay.position.value).toBe(wal.flushed.value);
    expect(checked.count).toBeGreaterThan(100);
  });

  test('a primary, a stopped server and one that is being promoted are not promoted', () => {
    const { world, promotedAt, standby } = cluster();
    world.instance('pg1').promote();
    standby.promote();
    standby.promote();
    world.sim.run(SECOND);
    expect(promotedAt).toHaveLength(1);
    expect(world.server('pg1').wal.branch.timeline).toBe(1);
    world.server('pg3').crash();
    world.instance('pg3').promote();
    world.sim.run(2 * SECOND);
    expect(world.server('pg3').state).toBe('crashed');
  });

  test('the old primary is refused as a standby if it has more, and rewinds to the fork', () => {
    const { world, standby } = cluster({ wal_log_hints: true });
    const old = world.instance('pg1');
    world.at(SECOND, () => {
      world.cut('pg1', 'pg2');
    });
    load(world, 2 * SECOND, 10_000);
    const body = function* (): Process {
      yield world.sim.holdUntil(3 * SECOND);
      standby.promote();
      old.server.crash();
      yield world.sim.hold(SECOND);
      expect(old.divergedFrom(standby)).toBe(true);
      expect(yield* old.rewind(standby)).toBeNull();
      expect(old.server.wal.insertLsn).toBe(standby.server.wal.flushed.value);
      expect(old.divergedFrom(standby)).toBe(false);
    };
    world.play(body());
    world.sim.run(20 * SECOND);
  });

  // 15.18: within the segment of the fork the first, from the next one on the second
  test.each([
    [10_000, 'new timeline 2 forked off current database system timeline 1 before'],
    [20_000_000, "on timeline 1 is not in this server's history"],
  ])('a standby with %d diverged bytes is rejected, and logs why', (bytes, reason) => {
    const { world, standby } = cluster();
    world.at(SECOND, () => {
      const reopen = world.cut('pg1', 'pg2');
      world.at(4 * SECOND, reopen);
    });
    load(world, 2 * SECOND, bytes);
    const old = world.instance('pg1');
    world.at(3 * SECOND, () => {
      standby.promote();
      old.server.crash();
    });
    world.at(5 * SECOND, () => old.start('standby', standby));
    world.sim.run(20 * SECOND);
    expect(old.receiver?.connected).toBe(false);
    const log = world.sim.trace.notes.map(({ text }) => text);
    expect(log.filter((line) => line.includes(reason)).length).toBeGreaterThan(0);
    expect(old.server.wal.branch.timeline).toBe(1);
  });

  test('after a rewind and a second promotion, commits wait for standbys again', () => {
    const { world, standby } = cluster({ synchronous_standby_names: '*' });
    const first = world.instance('pg1');
    const client = world.client('a');
    const body = function* (): Process {
      yield* client.connect(['pg1']);
      first.server.wal.insert(5_000); // so that the positions recur below
      yield* client.write(1);
      first.server.crash();
      standby.promote();
      yield world.sim.hold(SECOND);
      first.server.wal.cutTo(standby.server.wal.branch.forkLsn - 4_000, first.server.wal.branch);
      first.start('standby', null);
      yield world.sim.hold(SECOND);
      first.promote();
      yield world.sim.hold(SECOND);
      yield* client.connect(['pg1']);
      yield* client.write(1);
    };
    world.play(body());
    world.sim.run(60 * SECOND);
    expect(first.server.state).toBe('primary');
    expect(client.answers.at(-1), 'BEGIN and UPDATE are answered, COMMIT is not').toBe('complete');
    expect(client.answers).toHaveLength(4 + 3);
    expect(first.server.locks.rows.size).toBe(1);
  });
});

describe('clean shutdown', () => {
  test('loses nothing: the primary waits for its standbys to flush the shutdown checkpoint', () => {
    const { world, standby } = cluster({ wal_keep_size: 64 * 2 ** 20 }); // what is not sent yet
    load(world, SECOND, 20_000_000);
    world.at(SECOND + 3 * MILLISECOND, () => world.instance('pg1').stop());
    world.sim.run(5 * SECOND);
    const { wal, state } = world.server('pg1');
    expect(state).toBe('shut down');
    expect(standby.server.wal.flushed.value).toBe(wal.insertLsn);
    standby.promote();
    world.sim.run(6 * SECOND);
    expect(world.instance('pg1').divergedFrom(standby)).toBe(false);
  });

  test('a silent standby delays shutdown until its walsender times out', () => {
    const { world } = cluster();
    world.at(15 * SECOND, () => {
      world.cut('pg1', 'pg2');
    });
    world.at(20 * SECOND, () => world.instance('pg1').stop());
    world.sim.run(69 * SECOND);
    expect(world.server('pg1').state).toBe('shutting down');
    world.sim.run(71 * SECOND);
    expect(world.server('pg1').state).toBe('shut down');
  });

  test('a standby stops without waiting', () => {
    const { world, standby } = cluster();
    world.at(SECOND, () => standby.stop());
    world.sim.run(SECOND + 50 * MILLISECOND);
    expect(standby.server.state).toBe('shut down');
    world.sim.run(3 * SECOND);
    expect(world.instance('pg1').senders).toEqual([]);
  });
});

describe('commits waiting for a standby that fails', () => {
  const sync = { synchronous_standby_names: 'FIRST 1 (pg2, pg3)' };

  test('FIRST 1 (a, b): released when a’s walsender has ended and b next replies', () => {
    const servers = [
      { name: 'pg1', settings: sync },
      { name: 'pg2', of: 'pg1' },
      { name: 'pg3', of: 'pg1' },
    ];
    const world = new World({ servers });
    const client = world.client('a');
    let answered = -1;
    const body = function* (): Process {
      yield* client.connect(['pg1']);
      yield world.sim.holdUntil(15 * SECOND);
      world.cut('pg1', 'pg2');
      yield* client.write(1);
      answered = world.sim.now / SECOND;
    };
    world.play(body());
    world.sim.run(200 * SECOND);
    // pg2 last replied at second 10; pg3 reported the commit at 15 and then every 10 s
    expect(answered).toBeGreaterThan(75);
    expect(answered, 'or a little later: running transactions are logged').toBeLessThan(75.3);
    const { lsn } = client.commit;
    expect(world.server('pg3').wal.flushed.value).toBeGreaterThanOrEqual(lsn);
  });

  test('a standby crash is noticed after the one-way delay; a power loss is not', () => {
    for (const [ending, expected] of [
      ['crash', 0],
      ['power', 1],
    ] as const) {
      const { world } = cluster();
      world.at(SECOND, () => {
        if (ending === 'crash') world.server('pg2').crash();
        else world.host('pg2').powerOff();
      });
      world.sim.run(SECOND + ONE_WAY + MILLISECOND);
      expect(world.instance('pg1').senders.length, ending).toBe(expected);
    }
  });
});
