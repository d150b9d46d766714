import { describe, expect, test } from 'vitest';
import type { World } from '../../src/run/build/world.ts';
import { loadScenario } from '../../src/run/load.ts';
import { simulate } from '../../src/run/simulate.ts';

const SECONDS_PER_MONTH = 730 * 3600;

function run(key, timing, settings = '') {
  const loaded = loadScenario(`
${timing}
network: {zones: {a: us-east-1, b: us-east-1}}
postgresql: {checkpoint_timeout: 30s, autovacuum: off, shared_buffers: 1GB${settings}}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}}
workload:
  pgbench: {scale: 10, fillfactor: 80}
  transactions:
    write: |
      \\set a ${key}
      UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :a;
  clients: {app: {zone: a, count: 4, rate: 150/s, run: write, connect: pg1}}
`);
  if (!loaded.ok) throw new Error(loaded.problems[0].why);
  let world: World;
  let before: { bytes: number; at: number };
  const crossing = () =>
    world.network
      .usedPaths()
      .reduce((sum, { from, to, wireBytes }) => sum + (from.zone === to.zone ? 0 : wireBytes), 0);
  const { warmup, duration } = loaded.scenario;
  const { bill } = simulate(loaded.runs[0], {
    onBuilt: (built) => {
      world = built;
    },
    onSample: () => {
      if (world.sim.now >= warmup) before ??= { bytes: crossing(), at: world.sim.now };
    },
  });
  const perSecond = (crossing() - before.bytes) / ((duration - before.at) / 1e9);
  return {
    billed: bill.find(({ category }) => category === 'zone_traffic').quantity,
    sent: (perSecond * SECONDS_PER_MONTH) / 2 ** 30,
  };
}

describe.each([
  ['a few pages', 'random(1, 30000)'],
  ['a range of a table', 'random(500000, 650000)'],
  ['many pages', 'random(1, 1000000)'],
  ['skewed keys', 'random_exponential(1, 1000000, 20)'],
])('replication traffic of updates to %s', (_, key) => {
  test('is billed as three whole checkpoint cycles send it, whatever the run', () => {
    const long = run(key, 'duration: 120s\nwarmup: 30s');
    const error = ({ billed }) => Math.abs(billed / long.sent - 1);
    expect(error(long)).toBeLessThan(0.05);
    for (const timing of [
      'duration: 8s\nwarmup: 1s',
      'duration: 28s\nwarmup: 20s',
      'duration: 45s\nwarmup: 5s',
      'duration: 8s\nwarmup: 1s\nstart: {steady: true}',
    ]) {
      const short = run(key, timing);
      expect.soft(error(short), timing).toBeLessThan(0.15);
    }
  });
});

test('the padding of archive_timeout is billed as a long run sends it, whatever the run', () => {
  const padded = (timing) => run('random(1, 30000)', timing, ', archive_timeout: 10s');
  const { sent } = padded('duration: 125s\nwarmup: 5s');
  for (const seconds of [8, 10, 12, 19, 215]) {
    const { billed } = padded(`duration: ${seconds}s\nwarmup: 1s`);
    expect.soft(Math.abs(billed / sent - 1), `${seconds} s`).toBeLessThan(0.05);
  }
});
