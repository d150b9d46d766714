/**
 * Runs random scenarios and prints those with a defect. Exits with 1 if there is one.
 *
 *   npm run check:fuzz -- --cases 5000 --seed 1    the cases with seeds 1 to 5000
 *   npm run check:fuzz -- --long --cases 500       light cases whose faults outlast the timers
 *   npm run check:fuzz -- --sites --cases 500      cases with standbys in a distant site
 *   npm run -s check:fuzz -- --shrink 681          a minimal scenario with that case's defect
 */
import { parseArgs } from 'node:util';
import { stringify } from 'yaml';
import type { PlainValues } from '../../src/testing/draw-settings.ts';
import { simplerValues } from '../../src/testing/simpler-values.ts';
import { defectsOf } from './check-case.ts';
import { drawCase, drawTwoSiteCase, runOf } from './draw-case.ts';
import { drawLongCase } from './draw-long-case.ts';

const { values: options } = parseArgs({
  options: {
    cases: { type: 'string', default: '100' },
    seed: { type: 'string', default: '1' },
    long: { type: 'boolean', default: false },
    sites: { type: 'boolean', default: false },
    shrink: { type: 'string' },
  },
});

const draw = options.long ? drawLongCase : options.sites ? drawTwoSiteCase : drawCase;

function search(first: number, cases: number): void {
  for (let done = 1; done <= cases; done++) {
    const seed = first + done - 1;
    const [defect] = defectsOf(draw(seed).run);
    if (defect !== undefined) {
      console.log(`seed ${seed}: ${defect}`);
      process.exitCode = 1;
    }
    if (done % 50 === 0 || done === cases) console.error(`${done} of ${cases} cases run`);
  }
}

/** Removes parts of a case for as long as its first defect stays the same, apart from numbers. */
function shrink(seed: number): void {
  const kindOf = (values: PlainValues) => {
    const run = runOf(values);
    return run ? defectsOf(run)[0]?.replace(/\n.*|[\d.]+/gs, '') : undefined;
  };
  let { values } = draw(seed);
  const kind = kindOf(values);
  for (let index = 0; kind !== undefined;) {
    const simpler = [...simplerValues(values)][index] as PlainValues | undefined;
    if (simpler === undefined) break;
    if (kindOf(simpler) === kind) values = simpler;
    else index++;
  }
  console.log(`# ${kind ?? 'no defect'}\n${stringify(values, { collectionStyle: 'flow' })}`);
}

if (options.shrink === undefined) search(Number(options.seed), Number(options.cases));
else shrink(Number(options.shrink));
