import { expect, test } from 'vitest';
import { pageGroups } from '../../../src/postgres/steady/page-groups.ts';

const heap = { definition: { relation: 1 }, pages: 100 };
const table = { definition: {}, heap, indexes: [], gins: [] };

function useOf(weight: number, range: object, blocks = new Map()) {
  return { weight, files: new Map([[1, { ranges: [{ accesses: 1, ...range }], blocks }]]) };
}

test.each([
  [0, false],
  [0.4, false],
  [0.6, true],
  [1, true],
])('a span is skewed only if most of its accesses are: a share of %d', (share, isSkewed) => {
  const skewed = useOf(share, { from: 0, to: 60, isSkewed: true }, new Map([[7, 5]]));
  const uniform = useOf(1 - share, { from: 0, to: 100 });
  const groups = pageGroups([table], [skewed, uniform], 1000);
  const [popular, others, outside] = [1, 59, 40].map(
    (size) => groups.find((group) => group.size === size).skewedSpan,
  );
  expect(others !== null).toBe(isSkewed);
  expect(popular, 'the groups of a span share one object').toBe(others);
  expect(outside).toBeNull();
});
