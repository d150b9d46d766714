import { expect, test } from 'vitest';
import { Simulation } from '../../../src/kernel/index.ts';
import { BufferPool, MISS } from '../../../src/postgres/buffers/buffer-pool.ts';
import { OperatingSystemCache } from '../../../src/postgres/buffers/operating-system-cache.ts';
import { fileOf, pageOf } from '../../../src/postgres/buffers/page.ts';
import { CachedPages } from '../../../src/postgres/steady/cached-pages.ts';

// Each lookup reads one random page of each file.
test.each([
  [2620, [940, 270_000, 540_000]],
  [6550, [5500, 32_800]],
  [1000, [200, 2000, 8000]],
])('%i warm buffers hold as much of files of %j pages as the sweep leaves', (size, files) => {
  const pool = new BufferPool(size);
  const random = new Simulation(1).random('pages');
  for (let i = 0; i < 20 * size; i++) {
    for (const [file, pages] of files.entries())
      pool.load(pageOf(file, Math.floor(random.uniform() * pages)));
  }
  const groups = files.map((pages, relation) => {
    let block = 0;
    const rates = { rate: 1 / pages, bufferedRate: 1 / pages };
    return { relation, size: pages, ...rates, skewedSpan: null, next: () => block++ };
  });
  const warm = new CachedPages(groups, (relation) => relation, 1, null).inBuffers(size);
  for (const file of files.keys()) {
    const held = warm.filter((page) => fileOf(page) === file).length;
    expect(Math.abs(held - pool.pagesByFile().get(file)) / size).toBeLessThan(0.02);
  }
});

test('popular pages that start in shared buffers need no disk read after their eviction', () => {
  const sizes = [900, 9000];
  const skewedSpan = {};
  const groups = sizes.map((size, relation) => {
    let block = 0;
    const rates = { rate: 1 / size, bufferedRate: 1 / size };
    return { relation, size, ...rates, skewedSpan, next: () => block++ };
  });
  const cached = new CachedPages(groups, (relation) => relation, 1, null);
  const [pool, cache] = [new BufferPool(1000), new OperatingSystemCache(8000)];
  pool.warm(cached.inBuffers(pool.size));
  expect(pool.pagesByFile().get(0)).toBe(sizes[0]);
  cache.warm(cached.belowBuffers(cache.capacity));

  const random = new Simulation(1).random('pages');
  const diskReads = (lookups) => {
    const before = cache.misses;
    for (let i = 0; i < lookups; i++) {
      for (const [file, size] of sizes.entries()) {
        const page = pageOf(file, Math.floor(random.uniform() * size));
        if (pool.find(page) === MISS) cache.read(page);
        pool.load(page);
      }
    }
    return (cache.misses - before) / lookups;
  };
  const first = diskReads(3000);
  diskReads(20_000);
  expect(Math.abs(first / diskReads(10_000) - 1)).toBeLessThan(0.2);
});
