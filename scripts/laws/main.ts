/**
 * Checks the laws of `laws.ts` on drawn cases, and prints each disagreement with its scenario.
 * Exits with 1 if there is one.
 *
 *   npm run check:laws -- --cases 50 --seed 1    every law on the seeds 1 to 50
 *   npm run check:laws -- --law fast --seed 7    one law on one seed
 */
import { parseArgs } from 'node:util';
import { removePlans } from '../shared/ladder-harness.ts';
import { checkLaw, LAWS } from './laws.ts';

const { values: options } = parseArgs({
  options: {
    cases: { type: 'string', default: '1' },
    seed: { type: 'string', default: '1' },
    law: { type: 'string', multiple: true, default: Object.keys(LAWS) },
  },
});

let failures = 0;
for (let done = 0; done < Number(options.cases); done++) {
  for (const law of options.law) {
    const seed = Number(options.seed) + done;
    const { messages, values } = await checkLaw(law, seed);
    console.log(`${law}, seed ${seed}: ${messages.join('; ') || 'holds'}`);
    if (messages.length === 0) continue;
    console.log(JSON.stringify(values));
    failures++;
  }
}
removePlans();
process.exit(failures > 0 ? 1 : 0); // the planner's thread stays open
