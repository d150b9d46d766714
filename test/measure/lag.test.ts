import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { lawSeed } from '../../scripts/shared/seeds.ts';
import { Lag } from '../../src/measure/metrics/replication/lag.ts';
import { TimedPositions } from '../../src/measure/metrics/replication/timed-positions.ts';
import { metric, play } from '../published/run.ts';
import { play as playStage } from './stage.ts';

/** After a pause, either the primary flushes more WAL or the standby advances. */
const step = fc.record({
  pause: fc.nat(40),
  kind: fc.constantFrom('flush', 'arrival'),
  bytes: fc.integer({ min: 1, max: 50 }),
  isRead: fc.boolean(),
});

const mean = (values: number[]) => values.reduce((sum, value) => sum + value, 0) / values.length;
const p90 = (values: number[]) =>
  values.toSorted((a, b) => a - b)[Math.ceil((9 * values.length) / 10) - 1]!;

test('lag computed in batches matches sampling every nanosecond', async () => {
  const property = fc.property(fc.array(step, { minLength: 20, maxLength: 80 }), (steps) => {
    const clock = { now: 0 };
    const flushes = new TimedPositions(2);
    const lag = new Lag(flushes, clock, 0);
    const unread: number[] = [];
    const read = () => {
      const numbers = Float64Array.from(unread.splice(0));
      lag.arrive({ numbers, first: 0, end: numbers.length, stride: 2 });
      lag.settle();
      flushes.dropBefore(lag.next);
    };
    const all = [{ lsn: 0, at: 0 }];
    const [ages, sizes]: [number[], number[]] = [[], []];
    let position = 0;
    for (const { pause, kind, bytes, isRead } of steps) {
      const flushed = all.at(-1)!.lsn;
      const oldest = all.find(({ lsn }) => lsn > position);
      for (const end = clock.now + pause; clock.now < end; clock.now++) {
        ages.push(oldest ? clock.now + 0.5 - oldest.at : 0);
        sizes.push(flushed - position);
      }
      if (kind === 'flush') {
        all.push({ lsn: flushed + bytes, at: clock.now });
        flushes.push(flushed + bytes, clock.now);
      } else {
        position = Math.min(flushed, position + bytes);
        unread.push(clock.now, position);
      }
      if (isRead) read();
    }
    fc.pre(clock.now > 0);
    read();
    const [seconds, bytes] = [lag.inSeconds(), lag.inBytes()];
    expect(seconds.mean! * 1e9).toBeCloseTo(mean(ages), 6);
    expect(Math.abs(seconds.p90! * 1e9 - p90(ages))).toBeLessThanOrEqual(1 + p90(ages) / 128);
    expect(bytes.mean).toBeCloseTo(mean(sizes), 6);
    expect(Math.abs(bytes.p90! - p90(sizes))).toBeLessThanOrEqual(p90(sizes) / 128);
    expect(bytes.end).toBe(all.at(-1)!.lsn - position);
  });
  await fc.assert(property, { seed: lawSeed(1), numRuns: 300 });
});

test('a standby that has the old history of a restored primary lacks all of the new one', () => {
  const result = play(`
duration: 60s
servers: {main: {}, standby: {standby_of: main}}
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: simple-update}}
  clients: {app: {count: 1, every: 100ms, run: write, connect: main}}
faults:
  - {at: 1s, snapshot: main}
  - {at: 48s, crash: main}
  - {at: 50s, restore: {target: main, rate: 100GB/s}}
`);
  const of = (name: string) => metric(result, `servers.${name}`);
  const restoredAt = result.events.findLast(({ kind }) => kind === 'fault')!.t;
  expect(of('main.wal.lsn.steps_back')).toBe(1);
  expect(of('standby.wal.lsn.replayed')).toBeGreaterThan(of('main.wal.lsn.last'));
  expect(of('standby.replication.replay_lag.end')).toBeCloseTo(60 - restoredAt, 0);
  expect(of('standby.replication.replay_lag.bytes.end')).toBeGreaterThan(90 * 200); // its commits
});

test.each([10, 50, 300])('a slot’s retained WAL is right to 64 kB, with flushes of %i kB', (kB) => {
  const [restartLsn, bytes] = [2 ** 24, kB * 1024];
  const { get } = playStage({}, (stage) => {
    stage.flush(0, restartLsn);
    stage.addSlot({ name: 'feed', restartLsn });
    for (let second = 1; second <= 100; second++)
      stage.at(second).flush(0, restartLsn + second * bytes);
  });
  // Over the 100 seconds, the slot retains 0 to 99 flushes.
  const error = 49.5 * bytes - get('servers.pg1.slots.feed.retained_bytes.mean');
  expect(Math.abs(error)).toBeLessThan(64 * 1024);
  expect(get('servers.pg1.slots.feed.retained_bytes.end')).toBe(100 * bytes);
});
