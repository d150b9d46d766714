/** Prints the simulated and the measured ratios as a Markdown table. `--fitted` hides the rest. */
import { signedError, table } from '../markdown.ts';
import { compareRatios } from './compare.ts';

const isBlind = process.argv.includes('--fitted');
const ratios = (await compareRatios()).filter(({ shape }) => shape.isFitted || !isBlind);
const versions = [...ratios[0]!.real.keys()].map((version) => `PostgreSQL ${version}`);
const rows = ratios.map(({ shape, protocol, simulated, real }) => [
  shape.name,
  shape.isFitted ? 'fitted' : 'held out',
  protocol,
  simulated.toFixed(2),
  ...[...real.values()].map((each) => `${each.toFixed(2)} (${signedError(simulated, each)})`),
]);
console.log(table(['Shape', 'Half', 'Protocol', 'pgherd', ...versions], rows));
