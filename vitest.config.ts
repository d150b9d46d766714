import { defineConfig } from 'vitest/config';
import { UNCACHED } from './scripts/shared/program.ts';
import { seedReporter } from './scripts/shared/seeds.ts';
import { compileFirst } from './scripts/tests/compile.ts';
import { WORKERS } from './scripts/tests/durations.ts';
import { durationRecorder, LongestFirst } from './scripts/tests/recording.ts';
import { retiringPool } from './scripts/tests/retiring-pool.ts';

// A command that a test starts must simulate, whatever ran before it.
Object.assign(process.env, UNCACHED);

const SLOW = 'test/**/*.slow.test.ts';
const WEEKLY = 'test/**/*.weekly.test.ts';

/** npm names the script that it runs. */
const RECORDERS = process.env['npm_lifecycle_event'] === 'test:record' ? [durationRecorder()] : [];

/** Most objects live for one message, so a large young generation saves a quarter of the time. */
const NURSERY = '--max-semi-space-size=64';

/** Most tests are short, so less inlining saves more compilation than it costs in speed. */
const INLINING = '--max-inlined-bytecode-size-cumulative=300';

const HOOKS = new URL('scripts/tests/from-dist.ts', import.meta.url).href;
const FROM_DIST = process.env['SKIP_BUILD'] ? [] : ['--import', HOOKS];

/**
 * `npm test` runs `fast`; `npm run test:all` runs all three projects.
 *
 * Node imports the modules itself, because they run a quarter faster than the ones that vitest
 * rewrites. The modules keep no state, so the files of a process share them.
 */
export default defineConfig({
  plugins: [compileFirst],
  test: {
    testTimeout: 180_000,
    hookTimeout: 180_000,
    // By default, a poll would require its condition within a second, which a slow host can miss.
    expect: { poll: { timeout: 90_000 } },
    maxWorkers: WORKERS,
    reporters: ['default', seedReporter(process.env, console.log), ...RECORDERS],
    sequence: { sequencer: LongestFirst },
    execArgv: [NURSERY, INLINING, ...FROM_DIST],
    experimental: { viteModuleRunner: false, nodeLoader: false },
    isolate: false,
    setupFiles: ['scripts/tests/seed-properties.ts'],
    pool: retiringPool,
    projects: [
      {
        extends: true,
        test: { name: 'fast', include: ['test/**/*.test.ts'], exclude: [SLOW, WEEKLY] },
      },
      { extends: true, test: { name: 'slow', include: [SLOW] } },
      { extends: true, test: { name: 'weekly', include: [WEEKLY] } },
    ],
  },
});
