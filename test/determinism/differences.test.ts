import { expect, test } from 'vitest';
import { differences } from '../../scripts/digests/differences.ts';

test('a run differs if its digest does, or if one build lacks it', () => {
  const [a, b] = ['a', 'b'].map((digest) => ({ digest, isCut: false }));
  const [here, there] = [
    { same: a, changed: a, added: a },
    { same: a, changed: b, removed: b },
  ];
  expect(differences(here, here, 'main')).toEqual([]);
  expect(differences(here, there, 'main')).toEqual([
    'changed: a here, b at main',
    'added: a here, no such run at main',
    'removed: no such run here, b at main',
  ]);
});
