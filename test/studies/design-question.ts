/** Asks a question of `pgherd compare` in the words of its options. */
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { compareDesigns } from '../../src/index.ts';
import { builtInBasis } from '../../src/studies/designs/basis/built-in.ts';
import { partsOf } from '../../src/studies/designs/choice/entries.ts';
import {
  applicationToday,
  poseOnServer,
  readInputs,
  wishesOf,
} from '../../src/studies/designs/inputs/inputs.ts';
import { Study } from '../../src/studies/designs/study/study.ts';
import { withMeasured } from '../../src/studies/designs/today/server.ts';

const outlines = new Map();

function accepted(checked) {
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems));
  return checked.value;
}

async function pose({ availability, designs, postgresql, slo, drill, ...texts }) {
  const inputs = accepted(readInputs(texts, String));
  const before = accepted(applicationToday(inputs, designs));
  const posed = accepted(await poseOnServer(inputs, before, designs, outlines));
  const { application, scenario, derivations, today } = posed;
  const run = applicationRun(application, {
    ...scenario,
    postgresql: { ...scenario.postgresql, ...postgresql },
    ...(slo && { slo: [slo] }),
    ...((availability || drill) && {
      drill: { ...scenario.drill, ...drill, ...(availability && { availability }) },
    }),
  });
  const options = {
    ...{ application, derivations, meanLoad: application.meanLoad, designs, outlines },
    ...wishesOf(inputs, today, designs),
    overrides: Object.keys(postgresql ?? {}).map((key) => `postgresql.${key}`),
  };
  return { run, options };
}

export async function ask(question, more = {}) {
  const { run, options } = await pose(question);
  const asked = { ...options, scaling: false, sensitivity: false, ...more };
  return compareDesigns(run, builtInSimulator, asked);
}

export function estimate(question, more = {}) {
  return ask(question, { isEstimate: true, ...more });
}

/** Returns the study's entry for each design, with what the search for its machine has chosen. */
export async function estimateEach(question, designs) {
  const { run, options } = await pose({ ...question, designs });
  const { application, meanLoad, today } = options;
  const asked = { meanLoad, seed: 1, server: today?.server };
  const basis = withMeasured(builtInBasis(run, application, builtInSimulator, asked), options);
  const study = new Study(run, basis, builtInSimulator, { ...options, availability: false });
  const named = designs.map((name) => ({ name, parts: partsOf(name, false, undefined) }));
  return (await study.estimate(named)).map((entry) => ({ ...entry, target: study.margin.cpu }));
}

export async function estimateOne(question, name) {
  return (await estimateEach(question, [name]))[0];
}
