/** PGlite and the parser decide the plans, so every installation needs the tested versions. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../scripts/shared/source.ts';

const readJson = (path: string) => JSON.parse(readFileSync(join(ROOT, path), 'utf8'));

test.each(['@electric-sql/pglite', 'libpg-query'])('%s is pinned to its locked version', (name) => {
  const { version } = readJson('package-lock.json').packages[`node_modules/${name}`];
  expect(readJson('package.json').dependencies[name]).toBe(version);
});
