import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { sourceFiles } from '../../scripts/shared/source.ts';

const TEXTS = new Map(sourceFiles('src').map(({ path, uncommented }) => [path, uncommented]));
const STATIC_IMPORT = /^(?:import|export) (?!type )(?:[^;'=]*? from )?'([^']+)';/gm;

/** Returns the files and packages that must load before `entry` can run. */
function loadedBy(entry) {
  const loaded = new Set([entry]);
  for (const path of loaded)
    for (const [, target] of (TEXTS.get(path) ?? '').matchAll(STATIC_IMPORT))
      loaded.add(target.startsWith('.') ? join(dirname(path), target) : target);
  return [...loaded];
}

const SIMULATOR = ['src/components/catalog.ts', 'src/run/load.ts', 'src/run/simulate.ts'];

test('the model loads the components, so the search for imports works', () => {
  expect(loadedBy('src/workers/simulator-model.ts')).toContain('src/components/catalog.ts');
});

test('the version and the help load no part of the simulator, and no package but commander', () => {
  const loaded = loadedBy('src/cli/main.ts');
  expect(loaded.filter((path) => !/^(src\/|node:)/.test(path))).toEqual(['commander']);
  expect(loaded.filter((path) => /^src\/(components|postgres|run|sql)\//.test(path))).toEqual([]);
});

// The designs and the faults are declared by the components, so their listings need those.
test.each([
  'cli/commands/list',
  'cli/claims/list-claims',
  'report/reference/hardware',
  'report/reference/metrics',
  'report/reference/settings',
  'report/reference/summary',
  'report/reference/terminal',
])('%s does not load the components', (name) => {
  expect(TEXTS.has(`src/${name}.ts`)).toBe(true);
  expect(loadedBy(`src/${name}.ts`).filter((path) => SIMULATOR.includes(path))).toEqual([]);
});
