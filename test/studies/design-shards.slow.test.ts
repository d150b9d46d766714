/** What the number of workers changes in a comparison of designs, and what it leaves alone. */
import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { builtInBasis } from '../../src/studies/designs/basis/built-in.ts';
import { partsOf } from '../../src/studies/designs/choice/entries.ts';
import { compareDesigns } from '../../src/studies/designs/comparison/compare.ts';
import { Study } from '../../src/studies/designs/study/study.ts';

const GIB = 1024 ** 3;
const SHOP = { workload: 'shop', load: 200, reads: 0.8, dataBytes: GIB, region: 'us-east-1' };
const outlines = new Map();

test('among named designs, a number of workers is no wish for shards', async () => {
  const { designs, recommendation } = await compareDesigns(applicationRun(SHOP), builtInSimulator, {
    ...{ application: SHOP, designs: ['citus', 'single'], workers: 2, outlines },
    ...{ isEstimate: true, scaling: false },
  });
  const [sharded, single] = designs.map(({ figures }) => figures);
  expect([sharded.workers, sharded.hasMargin, single.hasMargin]).toEqual([2, true, true]);
  expect(recommendation.design).toBe('single');
});

test("a worker's max_wal_size follows its own share of the load", async () => {
  const walOf = async (load: number, workers: number) => {
    const application = { ...SHOP, load };
    const run = applicationRun(application);
    const basis = builtInBasis(run, application, builtInSimulator, { seed: 1 });
    const study = new Study(run, basis, builtInSimulator, { application, outlines, workers });
    const [{ examined }] = await study.estimate([
      { name: 'citus', parts: partsOf('citus', false) },
    ]);
    return examined.chosen.need.current.walBytes / GIB;
  };
  const [usual, doubled, spread] = [await walOf(200, 2), await walOf(400, 2), await walOf(400, 4)];
  expect(doubled).toBeGreaterThan(usual);
  expect(spread).toBe(usual);
});
