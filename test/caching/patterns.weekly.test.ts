import { describe, expect, it } from 'vitest';
import { run, WRITE } from './support.ts';

const crash = (target: string, duration: string, at = '5.5s') => ({
  faults: [{ at, crash: target, for: duration }],
});

describe('write-behind', () => {
  const cache = { pattern: 'write-behind', flush_interval: '1s' };

  it('loses nothing and serves nothing stale without a fault', () => {
    const { of } = run({ cache });
    expect(of('commits.acknowledged') / 800).toBeCloseTo(1, 0.6);
    expect([of('commits.lost'), of('cache.stale_reads')]).toEqual([0, 0]);
  });

  it('loses exactly the queue in a crash, under its own cause', () => {
    const queued = run({ cache, more: { duration: '5.5s' } }).of('cache.unflushed');
    const { of, result } = run({ cache, more: crash('cache.main', '1s') });
    expect(queued).toBeGreaterThan(10);
    expect(of('commits.lost')).toBe(queued);
    expect(result.losses[0]!.cause).toMatch(/^write-behind, not flushed when cache main crashed/);
  });

  it('keeps the queue if the replica takes over, but not if the primary restarts first', () => {
    const replicated = { ...cache, replica: { failover_after: '1s' } };
    const promoted = run({ cache: replicated, more: crash('cache.main', '3s') });
    expect([promoted.of('cache.failovers'), promoted.of('commits.lost')]).toEqual([1, 0]);
    const restarted = run({ cache: replicated, more: crash('cache.main', '200ms') });
    expect(restarted.of('cache.failovers')).toBe(0);
    expect(restarted.result.losses[0]!.cause).toMatch(/restarted empty/);
  });

  it('keeps the queue while Postgres is down', () => {
    const { of } = run({ cache, more: crash('db', '1s', '3s') });
    expect([of('commits.lost'), of('clients.writers.errors')]).toEqual([0, 0]);
    expect(of('cache.unflushed')).toBeLessThan(150);
  });
});

describe('LISTEN and NOTIFY', () => {
  it('delivers every notification while the listener is connected', () => {
    const { of } = run({ cache: { invalidate: 'notify' } });
    expect(Math.abs(of('cache.invalidations') - of('commits.acknowledged'))).toBeLessThan(2);
    expect(of('cache.lost_notifications')).toBeLessThan(2);
  });

  it('loses those that commit while it is down', () => {
    const more = crash('cache.main.listener', '2s');
    const { of } = run({ cache: { invalidate: 'notify' }, more });
    const missed = of('commits.acknowledged') - of('cache.invalidations');
    expect(Math.abs(of('cache.lost_notifications') - missed)).toBeLessThan(2);
    expect(missed / 200).toBeCloseTo(1, 0.4);
    expect(of('cache.staleness.max')).toBeGreaterThan(2);
  });

  it('sends nothing for a transaction that rolls back', () => {
    const transactions = { write: `\\set aid 1\nBEGIN;\n${WRITE}\nROLLBACK;` };
    const { of } = run({ cache: { invalidate: 'notify' }, transactions });
    expect([of('cache.invalidations'), of('cache.stale_reads')]).toEqual([0, 0]);
  });
});

it('single_flight replaces duplicate loads by waits', () => {
  const clients = { readers: { count: 32, rate: '3000/s', run: 'read' } };
  // With jitter, the reply to a miss can arrive after the load that it should have waited for.
  const more = { network: { rtt: { 'same-zone': '200us' } } };
  const [plain, single] = [false, true].map((single_flight) =>
    run({ cache: { ttl: '50ms', single_flight }, keys: 1, clients, more }),
  );
  expect(plain!.of('cache.duplicate_loads')).toBeGreaterThan(50);
  expect(single!.of('cache.duplicate_loads')).toBe(0);
  expect(single!.of('cache.misses') - single!.of('cache.coalesced')).toBeLessThanOrEqual(8 / 0.05);
});
