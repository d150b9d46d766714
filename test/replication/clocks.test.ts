import { expect, test } from 'vitest';
import { MILLISECOND, SECOND } from '../../src/kernel/index.ts';
import { COUNT, Pair, REPEATABLE, TELLER } from '../helpers/standby.ts';

test('recovery_min_apply_delay compares the primary’s timestamp with the standby’s clock', () => {
  const pair = new Pair({ recovery_min_apply_delay: 2 * SECOND });
  pair.standby.host.clock.step(1.5 * SECOND); // ahead: the commit seems older than it is
  pair.client('w', 'pg1', [[0, TELLER]]);
  const { array } = pair.standby.procArray;
  const seen: number[] = [];
  for (const at of [490, 510]) {
    pair.world.at(SECOND + at * MILLISECOND, () => seen.push(array.latestCompletedXid));
  }
  pair.run(1000);
  expect(seen).toEqual([2, 3]);
});

test('a forward clock jump on a standby uses up the conflict delay', () => {
  const cancelledAt = (jump: number) => {
    const pair = new Pair({ max_standby_streaming_delay: 30 * SECOND });
    pair.client('reader', 'pg2', [
      [0, REPEATABLE],
      [1, COUNT],
    ]);
    pair.removeVersions(100);
    pair.world.at(5 * SECOND, () => pair.standby.host.clock.step(jump));
    const line = pair.run(40_000).find((each) => each.includes('conflict'))!;
    return Number.parseFloat(line) / 1000;
  };
  expect(cancelledAt(0)).toBeCloseTo(30, 0);
  expect(cancelledAt(30 * SECOND)).toBeLessThan(5.1); // polls are a second apart at most
});

test('a clock jump beyond wal_sender_timeout on the primary ends the stream', () => {
  const pair = new Pair();
  const losses: number[] = [];
  const { world, primary } = pair;
  const [first] = world.instance('pg1').senders;
  world.at(15 * SECOND, () => primary.host.clock.step(61 * SECOND));
  world.at(16 * SECOND, () => primary.wal.requestFlush(primary.wal.insert(100)));
  world.at(17 * SECOND, () => {
    const [now] = world.instance('pg1').senders;
    if (now !== first) losses.push(world.sim.now);
    expect(world.instance('pg2').receiver!.connected, 'it came back at once').toBe(true);
  });
  world.sim.run(18 * SECOND);
  expect(losses).toHaveLength(1);
});
