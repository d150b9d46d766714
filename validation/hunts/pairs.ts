/**
 * `npm run validate:hunts -- pairs` counts the default hunts that name both of two planted
 * mistakes.
 */
import { spawnSync } from 'node:child_process';
import { devNull } from 'node:os';
import { parseArgs } from 'node:util';
import { built } from '../../scripts/shared/built.ts';
import { ROOT } from '../../src/platform/assets.ts';
import { drawPairs, isNamed } from '../mistakes/pairs.ts';

const { scenarioUnderTest }: typeof import('../../src/testing/promises.ts') =
  await built('testing/promises.js');

const { values } = parseArgs({
  args: process.argv.slice(3),
  options: {
    count: { type: 'string', default: '30' },
    seed: { type: 'string', default: '1' },
    jobs: { type: 'string', default: '1' },
  },
});

interface Listed {
  readonly name: string;
  readonly remedy: { readonly set: readonly string[] } | null;
}

function hunt(set: readonly string[]): Listed[] {
  const words = [
    ...['dist/bin/main.js', 'hunt', 'validation/mistakes/base.yaml', '--runs', '100'],
    ...['--jobs', values.jobs, '--out', devNull, '--json', '-'],
    ...set.flatMap((each) => ['--set', each]),
  ];
  const { stdout, stderr } = spawnSync(process.execPath, words, { cwd: ROOT, encoding: 'utf8' });
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout).counterexamples ?? [];
}

let [tried, complete] = [0, 0];
for (const { cluster, mistakes, set } of drawPairs(scenarioUnderTest, Number(values.seed))) {
  const findings = hunt(set);
  const changes = findings.flatMap(({ remedy }) => remedy?.set ?? []);
  const planted = mistakes.map((each) => `${each.name}${isNamed(each, changes) ? '' : ' MISSED'}`);
  const causes = findings.map(({ name }) => name).join(', ');
  process.stdout.write(`${cluster.name} with ${planted.join(' and ')}: ${causes}\n`);

  if (mistakes.every((each) => isNamed(each, changes))) complete++;
  if (++tried >= Number(values.count)) break;
}
process.stdout.write(`${complete} of ${tried} hunts named both mistakes.\n`);
