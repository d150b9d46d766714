/** Proves the harm of each mistake with ordinary runs, in which the search has no part. */
import { expect, test } from 'vitest';
import '../../src/components/language.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { MANAGERS, managerOf } from '../../src/components/managers/catalog.ts';
import { toSeconds } from '../../src/kernel/time.ts';
import { recoveryBound } from '../../src/run/build/recovery-bound.ts';
import { loadScenario } from '../../src/run/load.ts';
import { simulateAlone } from '../../src/run/simulate.ts';
import type { Run } from '../../src/scenario/variants.ts';
import {
  BASE,
  type Configuration,
  MISTAKES,
  type Mistake,
  SOUND,
} from '../../validation/mistakes/catalog.ts';

/** The seconds for which a run continues after recovery is due. */
const AFTERWARDS = 30;

function load({ options }: Configuration, ...set: string[]): Run {
  const loaded = loadScenario(BASE, { ...options, set: [...options.set, ...set] });
  if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
  return loaded.runs[0];
}

/** Returns the invariants and checks that a configuration violates under a schedule. */
function violations(configuration: Configuration, faults: Mistake['proof']): string[] {
  const { scenario } = load(configuration);
  const seconds = (time: unknown = '0s') => Number.parseFloat(String(time));
  const end = Math.max(...faults.map((fault) => seconds(fault['at']) + seconds(fault['for'])));
  const run = load(
    configuration,
    `duration=${end + toSeconds(recoveryBound(scenario)) + AFTERWARDS}s`,
    'warmup=0s',
    `faults=${JSON.stringify(faults)}`,
    `slo=${JSON.stringify(scenario.hunt?.slo.map(({ text }) => text) ?? [])}`,
  );
  const result = simulateAlone(run, { isBrief: true });
  if ('refused' in result) throw new Error(JSON.stringify(result.refused));
  expect(result.lawsBroken).toEqual([]);
  return [
    ...result.invariants.filter(({ verdict }) => verdict === 'broken').map(({ name }) => name),
    ...(result.slo ?? []).filter(({ holds }) => !holds).map(({ text }) => text),
  ];
}

test('the catalog has every HA manager, every kind of fencing and at least 40 mistakes', () => {
  const scenarios = SOUND.map((each) => load(each).scenario);
  const managers = scenarios.map((each) => managerOf(each).manager.name);
  expect(new Set(managers)).toEqual(new Set(MANAGERS.map(({ name }) => name)));
  expect(scenarios.flatMap(({ fencing }) => fencing)).toEqual(
    expect.arrayContaining(['lease', 'watchdog', 'stonith', 'storage']),
  );
  expect(MISTAKES.length).toBeGreaterThanOrEqual(40);
});

for (const mistake of sampleOf(MISTAKES, 8)) {
  test(`${mistake.name} violates ${mistake.violates}, and its sound parent does not`, () => {
    expect(violations(mistake, mistake.proof)).toContain(mistake.violates);
    expect(violations(mistake.parent, mistake.proof)).toEqual([]);
  });
}
