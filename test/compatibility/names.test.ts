/** Programs keep working: every released name still exists, unless it is listed as removed. */
import { expect, test } from 'vitest';
import { LISTS, readList, withRelease } from '../../scripts/compatibility/released.ts';
import { surfaceOf } from '../../scripts/compatibility/surface.ts';
import { ROOT } from '../../scripts/shared/source.ts';
import { REMOVED_NAMES } from './removed.ts';

const current = await surfaceOf(ROOT);
const released = readList(LISTS.names);

test.each(Object.keys(released))('of the released %s, exactly the listed ones are gone', (kind) => {
  const names = new Set(current[kind]);
  const entries = Object.entries(released[kind]);
  expect(entries.length).toBeGreaterThan(0);
  const gone = entries.map(([name]) => name).filter((name) => !names.has(name));
  expect(gone).toEqual(REMOVED_NAMES[kind] ?? []);
});

test('recording a release adds its new names, and neither removes nor changes an entry', () => {
  const list = { commands: { gone: '1.0.0', run: '1.0.0' }, views: { locks: '1.0.0' } };
  const found = { commands: ['run', 'constructor'], metrics: ['errors'] };
  expect(withRelease(list, '2.0.0', found)).toEqual({
    commands: { constructor: '2.0.0', gone: '1.0.0', run: '1.0.0' },
    views: { locks: '1.0.0' },
    metrics: { errors: '2.0.0' },
  });
});
