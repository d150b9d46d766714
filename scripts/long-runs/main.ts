/**
 * Compares short runs of drawn systems with long plain runs, and exits with 1 if a target is
 * missed.
 *
 *   npm run check:long-runs -- --cases 40 --seed 1     every score, on the systems 1 to 40
 *   npm run check:long-runs -- --score steady      only that score
 *   npm run check:long-runs -- --iops 600          only systems with a volume of at most 600 IOPS
 *   npm run check:long-runs -- --keep FOLDER       reuses long runs; empty it if the model changes
 */
import { parseArgs } from 'node:util';
import { removePlans } from '../shared/ladder-harness.ts';
import { scoreCapacity } from './capacity.ts';
import { scoreDefaultStart } from './default-start.ts';
import { drawSystem } from './draw-system.ts';
import { scoreSteadyStart } from './steady-start.ts';

const SCORES = {
  steady: scoreSteadyStart,
  default: scoreDefaultStart,
  capacity: scoreCapacity,
};

const { values: options } = parseArgs({
  options: {
    cases: { type: 'string', default: '1' },
    seed: { type: 'string', default: '1' },
    score: { type: 'string', multiple: true, default: Object.keys(SCORES) },
    iops: { type: 'string' },
    keep: { type: 'string' },
  },
});

const systems = new Map();
for (let seed = Number(options.seed); systems.size < Number(options.cases); seed++) {
  const system = drawSystem(seed);
  const { iops } = system.values.hardware.db.disk;
  if (options.iops === undefined || iops <= Number(options.iops)) systems.set(seed, system);
}
let isMet = true;
for (const score of options.score) isMet = (await SCORES[score](systems, options.keep)) && isMet;
removePlans();
process.exit(isMet ? 0 : 1); // the planner's thread stays open
