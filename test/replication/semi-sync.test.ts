import { describe, expect, test } from 'vitest';
import { MILLISECOND, type Process, SECOND } from '../../src/kernel/index.ts';
import { SemiSync, type SemiSyncSettings } from '../../src/replication/semi-sync.ts';
import { FSYNC, ONE_WAY, World } from '../helpers/world.ts';

/** A source that commits by MySQL's rule, and a replica; a client that commits once a second. */
function play(settings: Partial<SemiSyncSettings>, cutAt: number, healAt: number) {
  const world = new World({ servers: [{ name: 'pg1' }, { name: 'pg2', of: 'pg1' }] });
  const source = world.instance('pg1');
  const rule = new SemiSync(
    source.server,
    {
      rpl_semi_sync_source_timeout: 300 * MILLISECOND,
      rpl_semi_sync_source_wait_for_replica_count: 1,
      rpl_semi_sync_source_wait_point: 'AFTER_SYNC',
      ...settings,
    },
    () => source.senders,
  );
  source.syncRep.instead = rule;
  source.server.synchronousReplication = rule;
  world.at(cutAt, () => world.at(healAt, world.cut('pg1', 'pg2')));
  const took: number[] = [];
  const client = world.client('a');
  const body = function* (): Process {
    yield* client.connect(['pg1']);
    for (let second = 1; second <= 5; second++) {
      yield world.sim.holdUntil(second * SECOND);
      yield* client.say('begin');
      yield* client.say('update', 1);
      const sent = world.sim.now;
      yield* client.say('commit');
      took.push(Math.round((world.sim.now - sent) / MILLISECOND));
      expect(client.commit.unreplicated, 'nobody is warned').toBe(false);
    }
  };
  world.play(body());
  return { world, took, rule };
}

const LOCAL = Math.round((2 * ONE_WAY + FSYNC) / MILLISECOND);
const RECEIVED = Math.round((4 * ONE_WAY + FSYNC) / MILLISECOND);

describe('semi-synchronous replication', () => {
  test('waits for receipt until the timeout, then stays off until the replica is back', () => {
    const { world, took, rule } = play({}, 1.5 * SECOND, 2.7 * SECOND);
    world.sim.run(3.2 * SECOND);
    expect(rule.isOn).toBe(false);
    world.sim.run(6 * SECOND);
    expect(rule.isOn).toBe(true);
    expect(took).toEqual([RECEIVED, LOCAL + 300, LOCAL, RECEIVED, RECEIVED]);
  });

  test('with too few replicas, commits wait until the timeout and then stop waiting', () => {
    const two = { rpl_semi_sync_source_wait_for_replica_count: 2 };
    const { world, took } = play(two, 9 * SECOND, 9 * SECOND);
    world.sim.run(6 * SECOND);
    expect(took).toEqual([LOCAL + 300, LOCAL, LOCAL, LOCAL, LOCAL]);
  });

  test.each([
    ['AFTER_SYNC', 1],
    ['AFTER_COMMIT', 0],
  ] as const)('%s: while it waits, %i transactions hide what they did', (point, hidden) => {
    const wait = { rpl_semi_sync_source_wait_point: point };
    const { world, took } = play(wait, 1.5 * SECOND, 9 * SECOND);
    world.sim.run(2.1 * SECOND);
    expect(took, 'the second one waits').toHaveLength(1);
    expect(world.server('pg1').activeTransactions).toBe(hidden);
  });
});
