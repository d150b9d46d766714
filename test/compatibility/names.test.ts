/** Programs keep working: every public name of a released version still exists. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ROOT } from '../helpers/source.ts';
import { surfaceOf } from './surface.ts';

const released = JSON.parse(readFileSync(new URL('v1/surface.json', import.meta.url), 'utf8'));
const current = await surfaceOf(ROOT);

test.each(Object.keys(released))('all %s of format version 1 still exist', (kind) => {
  const names = new Set(current[kind]);
  expect(released[kind].length).toBeGreaterThan(0);
  expect(released[kind].filter((name) => !names.has(name))).toEqual([]);
});
