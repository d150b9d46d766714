/** The oracles are each scenario's own figures, and the effects that its clients feel. */
import { describe, expect, it } from 'vitest';
import { MILLISECOND, SECOND } from '../../src/kernel/time.ts';
import { causesOf } from '../../src/player/page/diagram/causes.ts';
import { liveEdges } from '../../src/player/page/diagram/edges.ts';
import { bundled, packed, play } from './play.ts';

function watch(source: Parameters<typeof packed>[0], variant = 'base', set: string[] = []) {
  const { frames, start, result } = play(packed(source, set), { variant });
  const at = (seconds: number) => frames.find((frame) => frame.at >= seconds * SECOND)!;
  const causes = (seconds: number) =>
    causesOf(start.topology, at(seconds))
      .map(({ text }) => text)
      .join('\n');
  const steps = (seconds: number) =>
    at(seconds).commit!.steps.map(({ kind, state }) => `${kind} ${state}`);
  return {
    at,
    causes,
    steps,
    result,
    topology: start.topology,
    events: frames.flatMap((frame) => frame.events),
  };
}

const small = (rest: string, clients = '') =>
  watch({
    file: 'small.yaml',
    text: `name: small
duration: 9s
warmup: 0s
network: {zones: {a: r, b: r, c: r}, rtt: {same-zone: 0.2ms, same-region: 10ms}}
workload:
  pgbench: {scale: 1}
  transactions:
    write: UPDATE pgbench_branches SET bbalance = bbalance + 1 WHERE bid = 1;
    nap: SELECT pg_sleep(3);
    hold: |
      BEGIN;
      UPDATE pgbench_branches SET bbalance = bbalance + 1 WHERE bid = 1;
      \\sleep 3 s
      COMMIT;
  clients:
    app: {zone: a, count: 3, think: 200ms, run: write, connect: pg1}
    ${clients}
${rest}`,
  });
const ONE = 'servers: {pg1: {zone: a}}\n';
const THREE =
  'servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}, pg3: {zone: c, standby_of: pg1}}\n';

describe('degradation', () => {
  it('marks only the slow shard, whose delay appears twice in the latency', () => {
    const { at, causes, topology } = watch(bundled('slowest-shard'), 'every-shard', [
      'workload.clients.app.rate=10/s',
      'workload.clients.app.count=4',
    ]);
    const slow = liveEdges(topology, at(8)).filter(({ impairment }) => impairment);
    expect(slow.map(({ edge }) => edge.to)).toEqual(['shard-2']);
    expect(causes(4)).toBe('');
    expect(causes(8)).toMatch(/^Slow network between app and shard-2: \+50(\.0)? ms each way$/);
    expect((at(15).latency!.p50 - at(4).latency!.p50) / MILLISECOND).toBeCloseTo(100, -1);
  });

  it('names a slow disk while its fault lasts', () => {
    const { causes } = small(`${ONE}faults: [{at: 2s, for: 2s, slow_disk: pg1}]`);
    expect([1, 3, 5].map(causes)).toEqual(['', 'Slow disk on pg1', '']);
  });
});

describe('quorums', () => {
  it.each([
    ['base', 2, 1],
    ['four', 3, 0],
  ])('of the DCS decide the failover in %s', (variant, needed, failovers) => {
    const { causes, result } = watch(bundled('quorum-table'), variant, [
      'workload.clients.app.rate=1/s',
    ]);
    expect(result.metrics['failover.count']).toBe(failovers);
    expect(causes(31)).toContain(`2 of ${needed + 1} reachable, ${needed} needed`);
    expect([29, 31].map((second) => causes(second).includes('QUORUM LOST'))).toEqual([
      false,
      failovers === 0,
    ]);
  });

  it.each([
    ['standbys', 'standby', `${THREE}postgresql: {synchronous_standby_names: "ANY 1 (pg2, pg3)"}`],
    ...['aurora', 'neon', 'alloydb'].map((kind) => [
      kind,
      'storage',
      `servers: {pg1: {zone: a, storage: {kind: ${kind}}}}`,
    ]),
  ])('of %s are lost when commits stop', (_, step, servers) => {
    const { at, causes, steps } = small(
      `${servers}\nfaults: [{at: 2s, zone_outage: c}, {at: 5s, partition: [[a], [b]]}]`,
    );
    expect(causes(0)).not.toContain('LOST');
    expect(at(4.5).tps).toBeGreaterThan(0);
    expect(causes(4.5)).toContain('quorum: ');
    expect(steps(4.5).slice(-2)).toEqual([`${step} done`, 'acknowledgement done']);
    expect(at(7).tps).toBe(0);
    expect(causes(7)).toContain('QUORUM LOST');
    expect(steps(7).slice(-2)).toEqual([`${step} waiting`, 'acknowledgement ahead']);
  });
});

describe('the sampled commit', () => {
  it('takes half a round trip to a synchronous standby, and half of one back', () => {
    const { at } = small(`${THREE}postgresql: {synchronous_standby_names: pg2}`);
    const [, flush, standby, acknowledged] = at(3).commit!.steps.map(
      (step) => step.at! / MILLISECOND,
    );
    expect(Math.abs(standby - flush - 5)).toBeLessThan(2);
    expect(Math.abs(acknowledged - standby - 5)).toBeLessThan(2);
  });

  it('is acknowledged but never replicated if an isolated primary fails', () => {
    const { steps } = small(
      `${THREE}faults: [{at: 2s, partition: [[a], [b, c]]}, {at: 5s, power_off: pg1}]`,
    );
    const done = ['record done', 'flush done', 'acknowledgement done'];
    expect([4, 6].map(steps)).toEqual([
      [...done, 'standby waiting'],
      [...done, 'standby failed'],
    ]);
  });
});

describe('long transactions', () => {
  const batch = (run: string) =>
    `batch: {zone: a, count: 1, run: ${run}, connect: pg1, starts: 2s, ends: 3s, think: 1h}`;

  it.each([
    ['hold', '', 'ends', 5],
    ['nap', '', 'ends', 5],
    ['nap', 'postgresql: {statement_timeout: 2s}', 'is cancelled', 4],
    ['hold', 'postgresql: {idle_in_transaction_session_timeout: 2s}', 'is terminated', 4],
    ['nap', 'faults: [{at: 4s, power_off: pg1}]', 'is terminated', 4],
  ])('log the start and end of %s with %j', (run, more, ending, second) => {
    const { events, at } = small(ONE + more, batch(run));
    expect(events.filter(({ text }) => text.includes('batch'))).toMatchObject([
      { t: expect.closeTo(2, 1), text: expect.stringContaining('starts') },
      { t: expect.closeTo(second, 1), text: expect.stringContaining(ending) },
    ]);
    expect(at(3.5).longTransactions[0]).toMatchObject({
      name: run,
      blockedSessions: run === 'hold' ? 3 : 0,
    });
    expect(at(6).longTransactions).toEqual([]);
  });

  it('block replay until the conflict, or else hold back vacuum through feedback', () => {
    const [off, on] = ['off', 'base'].map((variant) =>
      watch(bundled('feedback-on'), variant, ['workload.clients.app.rate=20/s']),
    );
    const { t } = off.result.events.find(({ kind }) => kind === 'conflict')!;
    expect(off.events[1]).toMatchObject({ t, text: expect.stringContaining('recovery conflict') });
    expect(off.at(t - 1).longTransactions).toMatchObject([
      { blocksReplay: true, holdsHorizonOn: null },
    ]);
    expect(on.at(t - 1).longTransactions).toMatchObject([
      { blocksReplay: false, holdsHorizonOn: 'pg1' },
    ]);
  });
});
