import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { buildSync } from 'esbuild';
import { expect, test } from 'vitest';
import { ROOT } from '../scripts/shared/source.ts';
import { loadScenario, simulate } from '../src/index.ts';

const read = (path) => readFileSync(join(ROOT, path), 'utf8');

test("the library runs without Node's modules and globals, and gives the source's digest", () => {
  const { outputFiles } = buildSync({
    stdin: { contents: "export * from 'pgherd';", resolveDir: ROOT },
    ...{ bundle: true, write: false, platform: 'browser', globalName: 'pgherd' },
  });
  const webGlobals = { performance, structuredClone, TextDecoder, TextEncoder, URL };
  const library = runInNewContext(`${outputFiles[0].text}; pgherd`, webGlobals);
  const text = read('test/compatibility/v1/d0f6d8b8/played.yaml');
  expect(library.simulate(library.loadScenario(text).runs[0]).digest).toBe(
    simulate(loadScenario(text).runs[0]).digest,
  );
});

test('the bundle carries the licences of its libraries', () => {
  const licences = read('dist/lib/LICENSES.txt');
  for (const library of ['commander', 'immer', 'yaml', 'zod'])
    expect(licences.includes(read(`node_modules/${library}/LICENSE`).trim()), library).toBe(true);
});

test('no library is both bundled and installed', () => {
  const { dependencies } = JSON.parse(read('package.json'));
  const bundled = read('dist/lib/LICENSES.txt').split('\n');
  expect(bundled).toContain('zod');
  expect(Object.keys(dependencies).filter((name) => bundled.includes(name))).toEqual([]);
});

test('NOTICE names every library that the package bundles or installs', () => {
  const { dependencies } = JSON.parse(read('package.json'));
  const scripts = ['player', 'player-worker', 'report'].map((name) => `dist/assets/${name}.js`);
  const bundled = ['dist/lib/LICENSES.txt', ...scripts]
    .map((path) => read(path).split('/*! Bundled libraries:').at(-1))
    .flatMap((licences) => licences.match(/(?<=\n\n)[@a-z][\w/.-]*(?=\n\n)/g));
  expect(bundled).toContain('preact');
  const named = read('NOTICE').split(/[\s,.]+/);
  const libraries = [...bundled, ...Object.keys(dependencies)];
  expect(libraries.filter((name) => !named.includes(name))).toEqual([]);
});
