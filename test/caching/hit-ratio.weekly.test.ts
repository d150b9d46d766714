import { describe, expect, it } from 'vitest';
import { Keyspace, Value } from '../../src/caching/keyspace.ts';
import type { CacheSettings } from '../../src/caching/settings.ts';
import { Random } from '../../src/kernel/index.ts';
import { run } from './support.ts';

const readers = { count: 8, rate: '1000/s', run: 'read' };

describe('closed forms', () => {
  it('with a TTL, one miss is followed by rate * TTL hits', () => {
    const { of } = run({ cache: { ttl: '300ms' }, clients: { readers } });
    const hits = (1000 / 100) * 0.3;
    expect(of('cache.hit_ratio')).toBeCloseTo(hits / (hits + 1), 1.7);
    expect(of('cache.offload')).toBeCloseTo(of('cache.hit_ratio'), 3);
    expect(of('cache.stale_reads')).toBe(0);
  });

  it('with invalidation, a read hits if the last access to its key was a read', () => {
    const { of } = run({ cache: {} });
    expect(of('cache.hit_ratio')).toBeCloseTo(1000 / 1100, 1.7);
  });

  it('without invalidation, a hit is stale if a write followed the fill', () => {
    const { of } = run({ cache: { ttl: '1s', invalidate: 'none' } });
    const writesPerTtl = 100 / 100;
    const stale = 1 - (1 - Math.exp(-writesPerTtl)) / writesPerTtl;
    expect(Math.abs(of('cache.stale_fraction') - stale)).toBeLessThan(0.04);
    expect(of('cache.staleness.max')).toBeLessThan(1.01);
  });

  it('serves no more commands than its capacity', () => {
    const clients = { readers: { count: 16, run: 'read' } };
    const { of } = run({ cache: { capacity: '2000/s' }, clients });
    expect(of('cache.hits') / 8 / 2000).toBeCloseTo(1, 2);
    expect(of('cache.utilization')).toBeCloseTo(1, 2);
  });
});

describe('a cache that is too small', () => {
  const clients = { readers: { count: 2, rate: '100/s', run: 'read' } };
  const outcome = (policy: object) => {
    const cache = { memory: '10kB', entry_size: '1kB', ...policy };
    const { result, of } = run({ cache, clients, more: { duration: '3s' } });
    const isFull = result.codedWarnings?.some(({ code }) => code === 'full-cache') ?? false;
    return { isFull, evicts: of('cache.evictions') > 0 };
  };

  it('rejects new entries by default, with a warning', () => {
    expect(outcome({})).toEqual({ isFull: true, evicts: false });
    expect(outcome({ policy: 'allkeys-lru' })).toEqual({ isFull: false, evicts: true });
  });
});

describe('eviction under Zipf-distributed reads', () => {
  const [KEYS, CAPACITY, READS] = [2000, 200, 100_000];
  const weights = Array.from({ length: KEYS }, (_, i) => (i + 1) ** -0.9);
  const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0);
  const shares = weights.map((weight) => weight / sum(weights));

  function hitRatio(policy: CacheSettings['policy'], ttl: number | null = null): number {
    const clock = { now: 0 };
    const random = new Random('reads');
    const keys = new Keyspace({ policy, ttl, memoryBytes: CAPACITY }, clock, new Random('evict'));
    let hits = 0;
    for (; clock.now < READS; clock.now++) {
      let row = 0;
      for (let at = random.uniform(); row < KEYS - 1 && at >= shares[row]!;) at -= shares[row++]!;
      const value = new Value(row, 1);
      if (keys.get(row)) hits++;
      else if (keys.makeSpace(value, () => {})) keys.put(value);
    }
    expect(keys.size).toBe(CAPACITY);
    return hits / READS;
  }

  /** Che's approximation. `held` is the probability that a key with `rate * time` is cached. */
  function che(held: (load: number) => number): number {
    let [low, high] = [0, 1e6];
    while (high - low > 0.01) {
      const time = (low + high) / 2;
      if (sum(shares.map((share) => held(share * time))) > CAPACITY) high = time;
      else low = time;
    }
    return sum(shares.map((share) => share * held(share * low)));
  }
  const lru = che((load) => 1 - Math.exp(-load));

  it('LRU follows Che’s approximation', () => {
    expect(Math.abs(hitRatio('allkeys-lru') - lru)).toBeLessThan(0.015);
  });

  it('volatile-ttl follows the approximation for FIFO', () => {
    const fifo = che((load) => load / (1 + load));
    expect(Math.abs(hitRatio('volatile-ttl', 1e9) - fifo)).toBeLessThan(0.015);
  });

  it('random eviction has the hit ratio of FIFO', () => {
    const fifo = che((load) => load / (1 + load));
    expect(Math.abs(hitRatio('allkeys-random') - fifo)).toBeLessThan(0.015);
  });

  it.each(['lfu', 'random'] as const)('volatile-%s is allkeys when all keys expire', (how) => {
    expect(hitRatio(`volatile-${how}`, 1e9)).toBe(hitRatio(`allkeys-${how}`));
  });

  it('LFU lies between LRU and holding the most popular keys', () => {
    const lfu = hitRatio('allkeys-lfu');
    expect(lfu).toBeGreaterThan(lru);
    expect(lfu).toBeLessThan(sum(shares.slice(0, CAPACITY)));
  });

  it('volatile-lru evicts nothing without a TTL', () => {
    expect(hitRatio('volatile-lru')).toBe(hitRatio('noeviction'));
  });
});
