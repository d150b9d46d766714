/**
 * `npm run generate:profiles` simulates the demands of the built-in workloads and the failures of
 * the built-in designs, and writes them into the source. `-- demands` or `-- failures` selects one.
 * `-- agreement [FIRST [COUNT]]` compares estimates with runs instead.
 */
import { execSync } from 'node:child_process';
import { ROOT } from '../../src/platform/assets.ts';
import { printAgreement } from './agreement.ts';
import { writeDemandProfiles } from './demands.ts';
import { writeFailureProfiles } from './failures.ts';

const [part, ...words] = process.argv.slice(2);
if (part === 'agreement') await printAgreement(Number(words[0] ?? 1000), Number(words[1] ?? 42));
else if (part === undefined || part === 'demands' || part === 'failures') {
  if (part !== 'failures') writeDemandProfiles();
  if (part !== 'demands') await writeFailureProfiles(words.length > 0 ? words : undefined);
  execSync('npx biome format --write src/studies/designs', { cwd: ROOT, stdio: 'inherit' });
} else {
  process.stderr.write(`unknown part ${part}; use demands, failures or agreement\n`);
  process.exitCode = 2;
}
