import { expect, test } from 'vitest';
import { type Process, SECOND } from '../../../src/kernel/index.ts';
import { WAL_PAGE_BYTES } from '../../../src/postgres/lsn.ts';
import { FSYNC, World } from '../../helpers/world.ts';

const settings = { wal_buffers: 4 * WAL_PAGE_BYTES };
const SERVERS = [
  { name: 'pg1', settings },
  { name: 'pg2', of: 'pg1', settings },
];

test('a standby moves minRecoveryPoint by one fsync, to the end of what it has replayed', () => {
  const world = new World({ servers: SERVERS });
  const { storage, wal, replayPosition } = world.server('pg2');
  const { walBeforePages } = storage;
  const took: number[] = [];
  const client = world.client('a');
  world.play(
    (function* (): Process {
      yield* client.connect(['pg1']);
      for (let key = 1; key <= 100; key++) yield* client.write(key);
    })(),
  );
  const first = wal.flushed.value;
  const evict = function* (): Process {
    yield* walBeforePages.flush(first + 100, null);
    took.push(world.sim.now - 2 * SECOND);
  };
  world.at(2 * SECOND, () => {
    expect(replayPosition()).toBeGreaterThan(first + 100);
    for (let i = 0; i < 3; i++) world.play(evict());
  });
  world.sim.run(3 * SECOND);
  expect(took).toEqual([FSYNC, FSYNC, FSYNC]); // the others wait for its lock, and find it done
  expect(walBeforePages.minRecoveryPoint).toBe(replayPosition());
  expect(walBeforePages.needsFlush(replayPosition())).toBe(false);
  expect(wal.flushes).toBe(0);
});

test('readers on a standby write no WAL, however much is replayed', () => {
  const world = new World({ servers: SERVERS });
  const [writer, reader] = [world.client('a'), world.client('b')];
  world.play(
    (function* (): Process {
      yield* writer.connect(['pg1']);
      yield* reader.connect(['pg2']);
      for (let key = 1; key <= 100; key++) {
        yield* writer.write(key * 900); // each with an image of its page
        yield* reader.say('select', key);
      }
    })(),
  );
  world.sim.run(3 * SECOND);
  const { wal } = world.server('pg2');
  expect(wal.insertLsn - wal.branch.forkLsn).toBeGreaterThan(50 * WAL_PAGE_BYTES);
  expect([wal.buffersFull, wal.flushes]).toEqual([0, 0]);
});
