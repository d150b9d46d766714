import { describe, expect, test } from 'vitest';
import { MILLISECOND, type Nanoseconds, type Process, SECOND } from '../../src/kernel/index.ts';
import { FSYNC, ONE_WAY, World } from '../helpers/world.ts';

/** A grid that misses the instants at which something happens by at least 0.1 ms. */
const GRID: readonly Nanoseconds[] = Array.from(
  { length: 18 },
  (_, i) => i * (MILLISECOND / 2) + 0.25 * MILLISECOND,
);

/** COMMIT's transit, the local flush, transit to the standby, its flush, and the replies. */
const ARRIVES = ONE_WAY;
const FLUSHED = ARRIVES + FSYNC;
const WRITTEN_THERE = FLUSHED + ONE_WAY;
const FLUSHED_THERE = WRITTEN_THERE + FSYNC;
const ANSWERED = FLUSHED_THERE + ONE_WAY;

interface Fate {
  /** On the primary's disk after its recovery, on the standby's, and whether the client knows. */
  readonly here: boolean;
  readonly there: boolean;
  readonly told: boolean;
}

/** Sends COMMIT at second 1 and injects the failure `after` nanoseconds later. */
function fateOf(level: string, after: Nanoseconds, disturb: (world: World) => void): Fate {
  const settings = { synchronous_standby_names: 'pg2', synchronous_commit: level };
  const servers = [
    { name: 'pg1', settings },
    { name: 'pg2', of: 'pg1' },
  ];
  const world = new World({ servers });
  const client = world.client('a');
  const body = function* (): Process {
    yield* client.connect(['pg1']);
    yield* client.say('begin');
    yield* client.say('update', 1);
    yield world.sim.holdUntil(SECOND);
    yield* client.say('commit');
  };
  world.play(body());
  world.at(SECOND + after, () => disturb(world));
  world.sim.run(1.1 * SECOND);
  const { lsn, branch } = client.commit;
  const told = client.answers.length === 4 && client.answers.at(-1) === 'complete';
  const has = (name: string) => branch !== null && world.server(name).wal.insertLsn >= lsn;
  return { here: has('pg1'), there: has('pg2'), told };
}

const crash = (world: World) => world.server('pg1').crash();
const powerOff =
  (...names: string[]) =>
  (world: World) => {
    for (const name of names) world.host(name).powerOff();
  };

describe('the primary fails at each instant of a commit', () => {
  test.each(GRID)('a crash %i ns after COMMIT was sent', (after) => {
    expect(fateOf('on', after, crash)).toEqual({
      here: after > ARRIVES, // written, if not flushed: the system has it
      there: after > FLUSHED,
      told: after > ANSWERED,
    });
  });

  test.each(GRID)('a power loss %i ns after COMMIT was sent', (after) => {
    expect(fateOf('on', after, powerOff('pg1'))).toEqual({
      here: after > FLUSHED,
      there: after > FLUSHED,
      told: after > ANSWERED,
    });
  });
});

describe('both lose power', () => {
  test.each(GRID)('on: an acknowledged commit is on both disks, %i ns after COMMIT', (after) => {
    expect(fateOf('on', after, powerOff('pg1', 'pg2'))).toEqual({
      here: after > FLUSHED,
      there: after > FLUSHED_THERE,
      told: after > ANSWERED,
    });
  });

  test.each(GRID)(
    'remote_write: an acknowledged commit may be on one disk only, %i ns',
    (after) => {
      expect(fateOf('remote_write', after, powerOff('pg1', 'pg2'))).toEqual({
        here: after > FLUSHED,
        there: after > FLUSHED_THERE,
        told: after > WRITTEN_THERE + ONE_WAY,
      });
    },
  );
});

test('between replay and the acknowledgement, a row is visible on the standby only', () => {
  const seen: [boolean, boolean][] = [];
  for (const after of [FLUSHED_THERE - MILLISECOND / 2, FLUSHED_THERE + MILLISECOND / 2]) {
    fateOf('on', after, (world) => {
      const { wal, activeTransactions } = world.server('pg1');
      const { position } = world.instance('pg2').replay;
      seen.push([position.value >= wal.insertLsn, activeTransactions === 0]);
    });
  }
  expect(seen).toEqual([
    [false, false],
    [true, false],
  ]);
});
