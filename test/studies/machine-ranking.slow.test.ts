/** Given the same candidates and verdicts, `size` and `compare` buy one machine at one price. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { parseDesign } from '../../src/components/wiring/catalog.ts';
import { candidatesOf, USAGE } from '../../src/studies/choose/candidate.ts';
import { suitableTypes } from '../../src/studies/choose/common/suitability.ts';
import { byCost } from '../../src/studies/choose/costs.ts';
import { choiceAsWritten } from '../../src/studies/choose/current.ts';
import { Reviews } from '../../src/studies/choose/reviews.ts';
import { builtInBasis } from '../../src/studies/designs/basis/built-in.ts';
import { needOf, orderOf, priced } from '../../src/studies/designs/choice/appraisal.ts';
import { bestOn, cheapestOffer } from '../../src/studies/designs/choice/choose.ts';
import { designRun, outlineOf } from '../../src/studies/designs/choice/outline.ts';
import { sumOf } from '../../src/studies/estimate/demand.ts';
import { marginFor } from '../../src/studies/review/margin.ts';
import { planSizing } from '../../src/studies/size/plan.ts';

const REGIONS = [
  ['rds', ['us-east-1', 'eu-central-1']],
  ['single', ['ap-southeast-2', 'sa-east-1', 'europe-west1']],
  ['azure-single', ['eastus', 'westeurope']],
];
const QUESTIONS = await Array.fromAsync(REGIONS, async ([name, regions], seed) => {
  const question = fc.record({
    region: fc.constantFrom(...regions),
    load: fc.integer({ min: 200, max: 2000 }),
    dataBytes: fc.integer({ min: 1, max: 4 }).map((gigabytes) => gigabytes * 2 ** 30),
  });
  const [drawn] = await fc.sample(question, { seed, numRuns: 1, plugins: [fc.unbiased()] });
  return [name, drawn];
});

test.each(QUESTIONS)('%s for %j', async (name, drawn) => {
  const application = { workload: 'lookups', reads: 0.95, ...drawn };
  const basis = builtInBasis(applicationRun(application), application, builtInSimulator, {
    seed: 1,
  });
  const parts = parseDesign(name);
  const outline = await outlineOf(parts, basis, builtInSimulator, new Map());
  const need = needOf(outline, basis, marginFor(null, 0.5));
  const offers = suitableTypes(need.current, need.instances)
    .filter(({ vcpus }) => vcpus <= 8)
    .map((each) => priced(bestOn(need, each)))
    .filter(({ shortfall }) => shortfall === null);

  const { run } = await designRun(basis.run, parts, basis, orderOf(offers[0]), builtInSimulator);
  const plan = await planSizing(run, builtInSimulator, 1);
  const choices = offers.map(({ offer }) => ({ ...choiceAsWritten(plan.current), ...offer }));
  const candidates = await candidatesOf(plan, choices);
  const billOf = ({ choice }) =>
    offers.find(({ offer }) => offer.instance === choice.instance).bill;
  const usageOf = (each) =>
    sumOf(billOf(each).items, ({ category, monthly }) => (USAGE.includes(category) ? monthly : 0));
  for (const each of candidates)
    expect(each.fixed + usageOf(each)).toBeCloseTo(billOf(each).monthly, 1);

  const unitPrices = (items) =>
    Object.fromEntries(items.map((each) => [each.priceKey, each.unitPrice]));
  // A run has no item for usage within a free allowance.
  expect(unitPrices(offers[0].bill.items)).toMatchObject(unitPrices(plan.peaks[0].result.bill));

  // Each verdict is a failure, or a pass with some cents of noise in the usage of its run.
  const verdicts = fc.array(fc.option(fc.nat(5), { freq: 3 }), { minLength: 6, maxLength: 6 });
  const agree = (first, noises) => {
    const reviews = new Reviews(plan, false, () => {});
    for (const [i, each] of candidates.slice(first, first + noises.length).entries()) {
      const monthly = each.fixed + usageOf(each) + noises[i] / 100;
      if (noises[i] !== null) reviews.done.set(each, { review: { depth: 'confirm', monthly } });
    }
    const passed = [...reviews.done.keys()];
    const hasFailed = ({ instance }) => !passed.some(({ choice }) => choice.instance === instance);
    const [sized] = byCost(reviews, passed);
    expect(sized?.choice.instance).toBe(cheapestOffer(need, hasFailed)?.offer.instance);
  };
  await fc.assert(fc.property(fc.nat(candidates.length - 1), verdicts, agree), {
    seed: 1,
    numRuns: 60,
  });
});
