/**
 * Searches for checks that pass falsely, or that a healthy run leaves undecided. Exits with 1 if it
 * finds one.
 *
 *   npm run check:verdicts -- --cases 1000 --seed 1    the scenarios with seeds 1 to 1000
 *   npm run check:verdicts -- --law longerRun 7 12     one law, on two seeds
 *   npm run -s check:verdicts -- --show 7              the scenario file of a seed
 */
import { parseArgs } from 'node:util';
import { stringify } from 'yaml';
import { drawRun, LAWS, newTally } from './laws.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    cases: { type: 'string', default: '100' },
    seed: { type: 'string', default: '1' },
    law: { type: 'string' },
    show: { type: 'string' },
  },
});

function search(seeds: readonly number[]): void {
  const tally = newTally();
  const laws = Object.entries(LAWS).filter(([name]) => name === (options.law ?? name));
  if (laws.length === 0) throw new Error(`--law takes ${Object.keys(LAWS).join(' or ')}`);
  let violated = 0;
  for (const seed of seeds) {
    const messages = laws.flatMap(([, law]) => law(seed, tally));
    for (const message of messages) console.log(`seed ${seed}: ${message}`);
    violated += Number(messages.length > 0);
  }
  console.log(
    `${violated} of ${seeds.length} scenarios violate a law. The laws judged ${tally.cutChecks} ` +
      `checks of cut runs, ${tally.healthyRuns} healthy runs, and ${tally.covered.size} kinds of ` +
      `metric and invariant with a broken subject. ` +
      `The naive judge decided ${tally.naiveChecks} checks.`,
  );
  process.exitCode = violated > 0 ? 1 : 0;
}

if (options.show) console.log(stringify(drawRun(Number(options.show)).file));
else if (positionals.length > 0) search(positionals.map(Number));
else search(Array.from({ length: Number(options.cases) }, (_, i) => Number(options.seed) + i));
