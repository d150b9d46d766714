/**
 * `build-digests.ts FOLDER SECONDS NAME...` prints as JSON the `Digests` of bundled scenarios, with
 * the build in FOLDER. A scenario whose recorded run time exceeds SECONDS is shortened to match.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { bundledScenarios, runTimes } from '../../src/cli/bundled.ts';
import type { Run } from '../../src/run/index.ts';
import { ROOT } from '../shared/source.ts';
import type { Digests, RunDigest } from './differences.ts';

const [folder = '', seconds, ...names] = process.argv.slice(2);
const built = (path: string) => import(pathToFileURL(join(folder, 'dist', path)).href);
const { model }: typeof import('../../src/workers/simulator-model.ts') = await built(
  'workers/simulator-model.js',
);
const { simulateAlone }: typeof import('../../src/run/simulate.ts') =
  await built('run/simulate.js');

/** Simulates `share` of the run's duration. */
function digestOf(run: Run, share: number): RunDigest {
  const isCut = share < 1;
  const end = isCut ? { until: Math.ceil(run.scenario.duration * share) } : {};
  const outcome = simulateAlone(run, { isBrief: true, ...end });
  return { digest: 'refused' in outcome ? 'refused' : outcome.digest, isCut };
}

// Both builds take the times of this checkout, so that their runs end at the same point.
const times = runTimes(join(ROOT, 'scenarios'));
const digests: Digests = {};
for (const [name, file] of bundledScenarios(join(folder, 'scenarios'))) {
  if (!names.includes(name)) continue;
  const loaded = await model.load({ file, text: readFileSync(file, 'utf8') }, []);
  if (!loaded.ok) throw new Error(`${file} does not load: ${loaded.problems[0]?.message}`);
  const share = Number(seconds) / (times.get(name) ?? 0);
  for (const { variant, run } of loaded.scenario.runs)
    digests[`${name} ${variant}`] = digestOf(run!, share);
}
process.stdout.write(JSON.stringify(digests));
