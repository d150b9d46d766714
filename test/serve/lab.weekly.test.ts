/**
 * Under `serve`, a client gets the kinds of error and loss that it got from real Patroni and
 * HAProxy. `node validation/serve/lab.ts` measures those again.
 */
import { describe, test } from 'vitest';
import { CASES, scenarioOf } from '../../validation/serve/cases.ts';
import { countOf, lossOf, readStoredCases } from '../../validation/serve/outcomes.ts';
import { runServed } from '../../validation/serve/served.ts';

const STORED = readStoredCases();

/** Gives the twins the versions that the lab ran. HAProxy's model has no version. */
function versionsOf(programs) {
  const versions = Object.fromEntries(programs.map((each) => each.split(' ')));
  return [
    `postgresql.version=${Number.parseInt(versions.PostgreSQL, 10)}`,
    `patroni.version=${versions.Patroni}`,
    `etcd.version=${versions.etcd}`,
  ];
}

describe.concurrent('serve agrees with the lab', () => {
  test.for(CASES.map((each) => [each.name, each]))('in %s', async ([name, given], { expect }) => {
    const lab = STORED.find((each) => each.name === name);
    expect(lab?.scenario, 'the case has changed; measure it again').toEqual(scenarioOf(given));

    const { outcome, result } = await runServed(given, versionsOf(lab.programs));

    const kinds = Object.keys(outcome.errors);
    const possible = [...new Set(lab.runs.flatMap(({ errors }) => Object.keys(errors)))];
    const certain = possible.filter((kind) => lab.runs.every(({ errors }) => kind in errors));
    expect(possible, 'serve gave an unknown kind').toEqual(expect.arrayContaining(kinds));
    expect(kinds, 'serve left out a usual kind').toEqual(expect.arrayContaining(certain));
    expect([...new Set(lab.runs.map(lossOf))]).toEqual([lossOf(outcome)]);
    expect(result.commits.lost).toBe(countOf(outcome.lost));
  });
});
