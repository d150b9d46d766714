import { expect, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { EXPERIMENTS } from '../../validation/fidelity/experiments/index.ts';
import { guardedImports, importTrials } from '../../validation/fidelity/guard/imports.ts';
import { check, recordedLimits } from '../../validation/fidelity/guard/limits.ts';
import { guardedPoints, runTrial } from '../../validation/fidelity/guard/points.ts';
import { labelOf } from '../../validation/fidelity/labels.ts';
import { workloadNames, workloadOf } from '../../validation/fidelity/workloads/catalog.ts';
import { guardedErrors, workloadLimits } from '../../validation/fidelity/workloads/guard.ts';
import { predictorOf } from '../../validation/fidelity/workloads/predict.ts';
import { measurementsOf } from '../../validation/fidelity/workloads/records.ts';

const POINTS = guardedPoints();
const CHEAP = POINTS.filter(({ takesTurns }) => !takesTurns);
const COSTLY = POINTS.filter(({ takesTurns }) => takesTurns);
const IMPORTS = guardedImports();
const RECORDED = recordedLimits();

test('every run checks a point of every experiment', () => {
  expect(new Set(CHEAP.map(({ experiment }) => experiment))).toEqual(
    new Set(EXPERIMENTS.map(({ name }) => labelOf(name))),
  );
});

test('every point has recorded errors, and every record has its point', () => {
  expect(Object.keys(RECORDED).sort(), 'run `node validation/fidelity/guard/main.ts`').toEqual(
    [...POINTS, ...IMPORTS].map(({ name }) => name).sort(),
  );
  expect(Object.values(RECORDED)).not.toContainEqual({});
});

const WORKLOADS = [18, 15].flatMap((version) => workloadNames().map((name) => ({ name, version })));

test('every workload has recorded errors on both versions', () => {
  const limits = workloadLimits();
  expect(WORKLOADS.filter(({ name, version }) => !limits[name]?.[version])).toEqual([]);
});

for (const { name, version } of sampleOf(WORKLOADS, WORKLOADS.length / 2)) {
  test(`the workload ${name} on version ${version} is as accurate as recorded`, async () => {
    const workload = workloadOf(name);
    const { real } = measurementsOf(workload)[version];
    const { predict } = await predictorOf(workload, version);
    const limits = workloadLimits()[name][version];
    const found = check(limits, (trial) => guardedErrors(real, predict(trial)));
    expect(found, 'see validation/fidelity/workloads/README.md').toEqual([]);
  });
}

for (const point of [...CHEAP, ...sampleOf(COSTLY, 2)]) {
  test(`${point.name} is as accurate as recorded`, () => {
    const found = check(RECORDED[point.name], (trial) => runTrial(point, trial));
    expect(found, 'see "Accuracy" in validation/README.md').toEqual([]);
  });
}

for (const each of sampleOf(IMPORTS, IMPORTS.length)) {
  test(`${each.name} is as accurate as recorded`, async () => {
    const found = check(RECORDED[each.name], await importTrials(each));
    expect(found, 'see "Accuracy" in validation/README.md').toEqual([]);
  });
}
