/** The names in the bundled scenarios of every release still exist, unless listed as removed. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { LISTS, readList } from '../../scripts/compatibility/released.ts';
import {
  checksumOf,
  missingNames,
  namesByRun,
  type ReleasedScenarios,
  releasedByRun,
  withScenario,
} from '../../scripts/compatibility/scenario-names.ts';
import { bundledScenarios } from '../../src/cli/bundled.ts';
import { BUNDLED } from '../helpers/in-process.ts';
import { REMOVED_PARTS, RENAMED_SCENARIOS } from './removed.ts';

const read = (file: string): string => readFileSync(new URL(file, import.meta.url), 'utf8');
const files = bundledScenarios(BUNDLED);
const textOf = (name: string): string => readFileSync(files.get(name)!, 'utf8');

test('every released name is in the runs that had it, except for exactly the listed ones', () => {
  const scenarios = Object.entries(readList<ReleasedScenarios>(LISTS.scenarioNames));
  expect(scenarios.length).toBeGreaterThan(100);

  const derivedKinds = new Set<string>();
  const missing = scenarios.flatMap(([scenario, { checksum, releases }]) => {
    const name = RENAMED_SCENARIOS[scenario] ?? scenario;
    if (!files.has(name)) return [`${name}: the scenario`];
    const text = textOf(name);
    const released = releasedByRun(releases);

    // Loading every scenario takes 20 s, so a file that has not changed is skipped. The loader
    // derives some names, such as those of slots, so one file is loaded for each such kind.
    const known = derivedKinds.size;
    for (const [kind, word] of [...released.values()].flat().map((each) => each.split(' ')))
      if (!text.includes(word)) derivedKinds.add(kind);
    if (checksum === checksumOf(text) && derivedKinds.size === known) return [];

    return missingNames(released, namesByRun(text)).map((each) => `${name}: ${each}`);
  });
  const removed = REMOVED_PARTS.flatMap(({ scenario, names, runs }) =>
    names.flatMap((name) => runs.map((run) => `${scenario}: ${name} in ${run}`)),
  );
  expect(missing.sort()).toEqual(removed.sort());
});

describe('a release that renames a group, moves a server and drops a variant', () => {
  const FIRST = `
servers: {a: {}, b: {standby_of: a}}
workload: {clients: {app: {connect: a}}}
variants: {quick: {set: {duration: 20s}}}
`;
  const SECOND = `
servers: {a: {}}
workload: {clients: {web: {connect: a}}}
variants: {two: {set: {servers.b: {standby_of: a}}}}
`;
  const first = withScenario(undefined, '1.0.0', FIRST);

  test('is noticed', () => {
    const missing = missingNames(releasedByRun(first.releases), namesByRun(SECOND));
    expect(missing).toEqual(['clients app in base', 'servers b in base', 'variants quick']);
  });

  test('adds its new names to the list, removes none, and is never skipped', () => {
    const { checksum, releases } = withScenario(first, '2.0.0', SECOND);
    expect([first.checksum, checksum]).toEqual([checksumOf(FIRST), null]);
    expect(releases['1.0.0']).toEqual(first.releases['1.0.0']);
    const added = releasedByRun({ '2.0.0': releases['2.0.0'] });
    expect(added.get('base')).toEqual(['clients web']);
    expect(added.get('two').sort()).toEqual(namesByRun(SECOND).get('two'));
  });

  test('keeps the names of its candidate', () => {
    const { releases } = withScenario(first, '1.0.0', SECOND);
    for (const text of [FIRST, SECOND])
      expect(missingNames(namesByRun(text), releasedByRun(releases))).toEqual([]);
  });
});

test.each([
  ['58192ad0', 'github-2018'],
  ['b6086cd7', 'durability-levels'],
  ['b6086cd7', 'idle-in-transaction'],
])('the copy that %s has of %s still has the removed names', (commit, name) => {
  const stored = namesByRun(read(`v1/${commit}/bundled/${name}.yaml`));
  const parts = REMOVED_PARTS.filter(({ scenario }) => scenario === name);
  const found = [...stored.values()].flat();
  expect(found).toEqual(expect.arrayContaining(parts.flatMap(({ names }) => names)));
});
