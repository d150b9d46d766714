/**
 * The most expensive tests run a sample of their cases, which keeps CI within 35 minutes on two
 * slow cores. The sample follows from the commit, so every case has its turn. `EXHAUSTIVE=1`, which
 * `npm run test:all` sets, runs every case.
 */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const DAY = 86_400_000;

/** The environment variable that selects a sample. */
export const SAMPLE_VARIABLE = 'PGHERD_TEST_SAMPLE';

/**
 * Returns the number of the sample: the variable's value if it is set, or else the first four
 * digits of the commit in `folder`, or outside a git checkout the number of the day.
 */
export function sampleNumber(env: NodeJS.ProcessEnv, folder: string, now: number): number {
  const chosen = env[SAMPLE_VARIABLE];
  if (chosen) {
    if (/^\d{1,9}$/.test(chosen)) return Number(chosen);
    throw new Error(`${SAMPLE_VARIABLE} is "${chosen}"; set it to a whole number, such as 7`);
  }
  const { status, stdout } = spawnSync('git', ['rev-parse', 'HEAD'], { cwd: folder, env });
  return status === 0 ? Number.parseInt(String(stdout).slice(0, 4), 16) : Math.floor(now / DAY);
}

export const EXHAUSTIVE = Boolean(process.env['EXHAUSTIVE']);
export const SAMPLE = sampleNumber(process.env, ROOT, Date.now());

/**
 * Divides the cases into `count` shares of about the same cost, and returns the share of `sample`
 * in the original order. Any `count` consecutive samples have every case once.
 */
export function shareOf<Case>(
  cases: readonly Case[],
  count: number,
  sample: number,
  costOf: (each: Case) => number = () => 1,
): readonly Case[] {
  const totals = new Array<number>(count).fill(0);
  const shares = new Array<number>(cases.length);
  const costliestFirst = [...cases.entries()].sort(([, a], [, b]) => costOf(b) - costOf(a));
  for (const [index, each] of costliestFirst) {
    const cheapest = totals.indexOf(Math.min(...totals));
    totals[cheapest] += costOf(each);
    shares[index] = cheapest;
  }
  return cases.filter((_, index) => shares[index] === sample % count);
}

/** Returns this run's share of the cases, which is one of `count`, or all in an exhaustive run. */
export function sampleOf<Case>(
  cases: readonly Case[],
  count: number,
  costOf?: (each: Case) => number,
): readonly Case[] {
  if (cases.length < count) throw new Error(`${cases.length} cases cannot fill ${count} samples`);
  return EXHAUSTIVE ? cases : shareOf(cases, count, SAMPLE, costOf);
}

/** Tests that take up to half a minute each and have no cases to sample. A run has one of them. */
const TAKING_TURNS = [
  'fidelity of a whole directory',
  'updates with sampled buffers',
  'knee of a closed loop',
  'data size on host A',
  'data size on host B',
  'fast estimate on a schema',
  'mean loss of a network cut',
  'fidelity in threads',
  'fsyncs of a checkpoint',
] as const;

/** Whether this run includes the named test. */
export function isTurnOf(name: (typeof TAKING_TURNS)[number]): boolean {
  if (!TAKING_TURNS.includes(name)) throw new Error(`"${name}" is not in TAKING_TURNS; add it`);
  return sampleOf(TAKING_TURNS, TAKING_TURNS.length).includes(name);
}

/** A vitest reporter that says, after a failure, how to run the same cases again. */
export const sampleReporter = {
  onTestRunEnd(_modules: unknown, errors: readonly unknown[], outcome: string): void {
    if (EXHAUSTIVE || (outcome !== 'failed' && errors.length === 0)) return;
    process.stdout.write(`To repeat this sample of the cases, set ${SAMPLE_VARIABLE}=${SAMPLE}\n`);
  },
};
