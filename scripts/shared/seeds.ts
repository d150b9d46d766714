/** A law holds for any seed, so the scheduled run gives the laws new ones. */
import type { Reporter } from 'vitest/node';

const SEED_VARIABLE = 'PGHERD_TEST_SEED';

/**
 * Returns the seed of a law in this run: `usual` plus the variable's value. Statistical tests
 * and the seeds of known regressions must not use it.
 */
export function lawSeed(usual: number, env: NodeJS.ProcessEnv = process.env): number {
  const offset = env[SEED_VARIABLE] || '0';
  if (/^\d{1,9}$/.test(offset)) return usual + Number(offset);
  throw new Error(`${SEED_VARIABLE} is "${offset}"; set it to at most nine digits, such as 4711`);
}

/** Returns the seeds that this run uses in place of 1 to `count`. */
export function lawSeeds(count: number, env: NodeJS.ProcessEnv = process.env): number[] {
  return Array.from({ length: count }, (_, i) => lawSeed(i + 1, env));
}

/** Returns a reporter that prints a new seed, and the command that repeats each failed file. */
export function seedReporter(env: NodeJS.ProcessEnv, print: (line: string) => void): Reporter {
  const offset = lawSeed(0, env);
  const settings = ['EXHAUSTIVE', SEED_VARIABLE]
    .filter((name) => env[name])
    .map((name) => `${name}=${env[name]}`);
  return {
    onTestRunEnd(modules) {
      if (offset === 0) return;
      print(`The laws added ${offset} to their seeds.`);
      for (const { relativeModuleId } of modules.filter((module) => !module.ok()))
        print(`To repeat a failure: ${settings.join(' ')} npx vitest run ${relativeModuleId}`);
    },
  };
}
