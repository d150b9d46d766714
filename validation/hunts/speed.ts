/**
 * `npm run validate:hunts -- speed FOLDER [--pairs N] [--only PATTERN]` compares the CPU time of
 * properties and hunts with that of another built checkout. The two take turns at going first.
 */
import { spawnSync } from 'node:child_process';
import { devNull } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';

const HERE = fileURLToPath(new URL('../..', import.meta.url));
const LOAD = 'workload: {clients: {app: {rate: 1/s, run: simple-update}}}';

/** Returns the arguments of a Node.js process that ends its standard error with its CPU time. */
type Work = (root: string) => string[];

/** Times a hundred schedules of a property, without the imports. */
function property(scenario: string, invariant: string): Work {
  return (root) => {
    const library = pathToFileURL(join(root, 'dist/testing/index.js')).href;
    const program = `
      import * as fc from 'fast-check';
      import { always, arbitraryFaults, invariants, scenarioUnderTest } from '${library}';
      const before = process.cpuUsage();
      const cluster = scenarioUnderTest(${JSON.stringify(`${scenario}\n${LOAD}`)});
      const holds = always(cluster, invariants.${invariant});
      await fc.assert(fc.property(arbitraryFaults(cluster), holds), { numRuns: 100, seed: 1 });
      console.error(JSON.stringify(process.cpuUsage(before)));`;
    return ['--input-type=module', '--eval', program];
  };
}

/** Times a whole command. */
function hunt(...words: string[]): Work {
  const report = `
    import { isMainThread } from 'node:worker_threads';
    if (isMainThread) process.on('exit', () => console.error(JSON.stringify(process.cpuUsage())));`;
  return (root) => [
    ...['--import', `data:text/javascript,${encodeURIComponent(report)}`],
    ...[join(root, 'dist/bin/main.js'), 'hunt', ...words, '--jobs', '1', '--out', devNull],
  ];
}

const FENCED = 'design: patroni\nfencing: watchdog';
const WORK: Readonly<Record<string, Work>> = {
  'README property': property(
    `${FENCED}\nhunt: {faults: [{pause: [pg1.patroni]}]}`,
    'noSplitBrain',
  ),
  'all faults property': property(
    `${FENCED}\npatroni: {watchdog: {kind: hardware}}`,
    'noSplitBrain',
  ),
  'synchronous property': property(
    `${FENCED}\npatroni: {synchronous_mode: on, synchronous_mode_strict: true}`,
    'noAcknowledgedLoss',
  ),
  'hunt patroni': hunt('patroni'),
  'hunt cloudnative-pg --runs 40': hunt('cloudnative-pg', '--runs', '40'),
};

function cpuSeconds(work: Work, root: string): number {
  const { status, stderr } = spawnSync(process.execPath, work(root), {
    cwd: HERE,
    env: { ...process.env, PGHERD_RESULT_CACHE: 'off' },
    encoding: 'utf8',
  });
  const last = stderr.trimEnd().split('\n').at(-1)!;
  // A hunt that finds a violation exits with status 1.
  if ((status !== 0 && status !== 1) || !last.startsWith('{"user"')) throw new Error(stderr);
  const { user, system }: NodeJS.CpuUsage = JSON.parse(last);
  return (user + system) / 1e6;
}

function median(values: readonly number[]): string {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)]! + sorted[Math.ceil(middle)]!) / 2).toFixed(2);
}

const { values, positionals } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: { pairs: { type: 'string', default: '5' }, only: { type: 'string', default: '' } },
});
const length = Number(values.pairs);
if (positionals.length !== 1 || !Number.isInteger(length) || length < 1)
  throw new Error('usage: npm run validate:hunts -- speed FOLDER [--pairs N] [--only PATTERN]');
const other = resolve(positionals[0]!);

console.log('| Median CPU seconds | Other | This | Ratio |\n| --- | --: | --: | --: |');
for (const [name, work] of Object.entries(WORK)) {
  if (!new RegExp(values.only).test(name)) continue;
  const pairs = Array.from({ length }, (_, i) => {
    const early = i % 2 === 0 ? cpuSeconds(work, other) : null;
    const own = cpuSeconds(work, HERE);
    const theirs = early ?? cpuSeconds(work, other);
    return [theirs, own, own / theirs];
  });
  const medians = [0, 1, 2].map((column) => median(pairs.map((pair) => pair[column]!)));
  console.log(`| ${[name, ...medians].join(' | ')} |`);
}
