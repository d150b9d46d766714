/** The chosen machine is a sensible purchase at every load. The oracle estimates every type. */

import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { currentInstances } from '../../src/components/wiring/hosting.ts';
import { suitableTypes } from '../../src/studies/choose/common/suitability.ts';
import { builtInBasis } from '../../src/studies/designs/basis/built-in.ts';
import { needOf, priced } from '../../src/studies/designs/choice/appraisal.ts';
import { bestOn, cheapestOffer } from '../../src/studies/designs/choice/choose.ts';
import { partsOf } from '../../src/studies/designs/choice/entries.ts';
import { outlineOf } from '../../src/studies/designs/choice/outline.ts';
import { changedNeed } from '../../src/studies/designs/choice/what-if.ts';
import { limitOf } from '../../src/studies/estimate/estimate.ts';
import { marginFor } from '../../src/studies/review/margin.ts';

const WEB = { workload: 'web', load: 2050, reads: 0.8, dataBytes: 200 * 1024 ** 3 };
/** From a tenth of the load to three times the load, in steps of 4%. */
const FACTORS = Array.from({ length: 90 }, (_, step) => 1.04 ** (step - 60));

test.each([
  ['rds-multi-az', 'us-east-1'],
  ['aurora', 'us-east-1'],
  ['single', 'eu-central-1'],
  ['azure', 'eastus'],
])('a few percent more do not nearly double the capacity of %s in %s', async (name, region) => {
  const application = { ...WEB, region };
  const run = applicationRun(application);
  const basis = builtInBasis(run, application, builtInSimulator, { seed: 1 });
  const outline = await outlineOf(partsOf(name, false), basis, builtInSimulator, new Map());
  const usual = needOf(outline, basis, marginFor(null, 0.5));
  const onSale = currentInstances(outline.parts.design.hosting, region);
  const betterBuys = FACTORS.flatMap((load) => {
    const need = changedNeed(usual, basis, { load });
    const { machine, monthly, busiest } = cheapestOffer(need);
    const capacity = limitOf(busiest).factor;
    return suitableTypes(need.current, onSale)
      .filter(({ hourlyPrice }) => Math.abs(hourlyPrice / machine.instance.hourlyPrice - 1) < 0.25)
      .flatMap((each) => bestOn(need, each) ?? [])
      .filter((each) => !each.shortfall && priced(each).monthly <= 1.06 * monthly)
      .filter((each) => limitOf(each.busiest).factor >= 1.75 * capacity)
      .map(({ offer }) => `${offer.instance} beats ${machine.instance.name}`);
  });
  expect([...new Set(betterBuys)]).toEqual([]);
});
