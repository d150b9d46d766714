import { defineConfig } from 'vitest/config';
import { compile } from './test/compile.ts';

compile();

/** Files that simulate for long: each in a process of its own, compiled for nothing but it. */
const LONG = [
  'test/**/*.slow.test.ts',
  'test/bench/fidelity.test.ts',
  'test/determinism/**/*.test.ts',
  'test/figures/lost-commits.test.ts',
  'test/kernel/queueing/**/*.test.ts',
  'test/postgres/storage/sampled.test.ts',
  'test/published/{connections,data-size,wal-distance}.test.ts',
  'test/scenario/damage.test.ts',
  'test/scenarios/**/*.test.ts',
];

/** Most of what a run allocates lives for a message: a large nursery saves a quarter of the time. */
const NURSERY = '--max-semi-space-size=64';

/**
 * Node itself imports all modules: they run a quarter faster than those that vitest rewrites. All
 * but the long files share them: nothing in them keeps state, so that importing some 500 of them
 * anew for each file would only take time.
 */
export default defineConfig({
  test: {
    testTimeout: 60_000,
    maxWorkers: 2,
    execArgv: [NURSERY, '--import', 'tsx'],
    experimental: { viteModuleRunner: false, nodeLoader: false },
    projects: [
      { extends: true, test: { name: 'long', include: LONG } },
      {
        extends: true,
        test: { name: 'short', include: ['test/**/*.test.ts'], exclude: LONG, isolate: false },
      },
    ],
  },
});
