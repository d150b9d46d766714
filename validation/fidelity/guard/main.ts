/**
 * `node validation/fidelity/guard/main.ts [PREFIX]...`: records the errors of the guarded points,
 * or of those whose names start with a prefix. It adds and lowers errors, and never raises one. The
 * exit status is 1 if an error has grown beyond its noise, and 2 for an unknown prefix.
 */
import { writeFileSync } from 'node:fs';
import { guardedImports, importTrials } from './imports.ts';
import { limitsOf, lowered, RECORD, recordedLimits, regressions, TRIALS } from './limits.ts';
import { guardedPoints, runTrial } from './points.ts';

const prefixes = process.argv.slice(2);
const points = [
  ...guardedPoints().map((point) => ({
    ...point,
    prepare: async () => (trial: number) => runTrial(point, trial),
  })),
  ...guardedImports().map((each) => ({
    ...each,
    experiment: 'imports',
    prepare: () => importTrials(each),
  })),
];
const unknown = prefixes.find((prefix) => !points.some(({ name }) => name.startsWith(prefix)));
if (unknown !== undefined) {
  const names = new Set(points.map(({ experiment }) => experiment));
  console.error(`no point starts with "${unknown}"; use one of ${[...names].join(', ')}`);
  process.exit(2);
}

const record = recordedLimits();
for (const point of points) {
  const { name } = point;
  if (prefixes.length > 0 && !prefixes.some((prefix) => name.startsWith(prefix))) continue;
  const run = await point.prepare();
  const started = process.cpuUsage();
  const trials = Array.from({ length: TRIALS }, (_, trial) => run(trial));
  const seconds = process.cpuUsage(started).user / 1e6 / TRIALS;
  console.log(`${name} (${seconds.toFixed(1)} CPU seconds per trial)`);
  const before = record[name] ?? {};
  for (const message of regressions(before, trials)) {
    console.error(`  ${message}; fix the model, because a recorded error is never raised`);
    process.exitCode = 1;
  }
  record[name] = lowered(before, limitsOf(trials));
  writeFileSync(RECORD, `${JSON.stringify(record, null, 2)}\n`);
}
