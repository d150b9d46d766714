/** `size` of a design that `compare` has saved gives the same machine and bill at its margin. */

import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { parseDesign } from '../../src/components/wiring/catalog.ts';
import { compareDesigns, findSize } from '../../src/index.ts';
import { candidatesOf, USAGE } from '../../src/studies/choose/candidate.ts';
import { suitableTypes } from '../../src/studies/choose/common/suitability.ts';
import { familyOf } from '../../src/studies/choose/instance-types.ts';
import { findUnfitness } from '../../src/studies/choose/standing.ts';
import { builtInBasis } from '../../src/studies/designs/basis/built-in.ts';
import { needOf, orderOf } from '../../src/studies/designs/choice/appraisal.ts';
import { cheapestOffer } from '../../src/studies/designs/choice/choose.ts';
import { designRun, outlineOf } from '../../src/studies/designs/choice/outline.ts';
import { sumOf } from '../../src/studies/estimate/demand.ts';
import { marginFor } from '../../src/studies/review/margin.ts';
import { planSizing } from '../../src/studies/size/plan.ts';
import { choicesOf } from '../../src/studies/size/space.ts';

const WEB = { workload: 'web', reads: 0.8, region: 'us-east-1' };

test.each([['single', 150, 1]])(
  '%s at %d requests a second on %d GB',
  async (name, load, gigabytes) => {
    const application = { ...WEB, load, dataBytes: gigabytes * 1024 ** 3 };
    const question = applicationRun(application);
    const options = { application, designs: [name], availability: false, scaling: false };
    const [{ scenario, figures }] = (await compareDesigns(question, builtInSimulator, options))
      .designs;
    const { variants: _, ...values } = scenario;
    const margin = { 'size.max_utilization': '50%' };
    const { run } = await builtInSimulator.derive({ ...question, values }, margin);
    const { recommended } = await findSize(run, builtInSimulator);
    expect(recommended.scenario.hardware.db).toEqual(scenario.hardware.db);
    expect(Math.abs(recommended.load.monthly / figures.monthly - 1)).toBeLessThan(0.02);
  },
);

test.each([
  ['rds', 20, 200],
  ['aurora', 10, 5],
  ['cloud-sql', 20, 5],
])('%s at %d requests a second on %d GB has the same candidates', async (name, load, gigabytes) => {
  const application = { ...WEB, load, dataBytes: gigabytes * 1024 ** 3 };
  const basis = builtInBasis(applicationRun(application), application, builtInSimulator, {
    seed: 1,
  });
  const parts = parseDesign(name);
  const outline = await outlineOf(parts, basis, builtInSimulator, new Map());
  const need = needOf(outline, basis, marginFor(null, 0.5));
  const chosen = cheapestOffer(need);
  const saved = await designRun(basis.run, parts, basis, orderOf(chosen), builtInSimulator);
  const { run } = await builtInSimulator.derive(saved.run, { 'size.max_utilization': '50%' });
  const plan = await planSizing(run, builtInSimulator, 1);
  const all = await candidatesOf(plan, choicesOf(plan.current, plan.section));
  const fit = all.filter((each) => each.setup && !findUnfitness(plan, each, 0));
  // A scenario that names a type also gets the other sizes of its family.
  const offered = [...need.instances, ...familyOf(chosen.machine.instance)];
  const suitable = suitableTypes(need.current, offered).map((each) => each.name);
  const types = new Set(fit.map(({ choice }) => choice.instance));
  expect([...types].filter((each) => !suitable.includes(each))).toEqual([]);
  const { fixed } = fit.find(({ choice }) => choice.instance === chosen.offer.instance);
  const items = chosen.bill.items.filter(({ category }) => !USAGE.includes(category));
  expect(fixed / sumOf(items, ({ monthly }) => monthly)).toBeCloseTo(1, 2);
});
