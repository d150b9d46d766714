import { loadScenarioFile } from '../../src/plans.ts';
import { formatProblem } from '../../src/scenario/problem.ts';
import type { Run } from '../../src/scenario/variants.ts';
import { agreementOf } from './agreement.ts';
import { comparisonText } from './comparison-text.ts';
import { ignoredKeys } from './ignored-keys.ts';
import { Installation } from './installation.ts';
import { planOf } from './plan/plan.ts';
import { predict } from './predict.ts';
import { runForReal } from './real-run.ts';
import { Refusal } from './refusal.ts';
import { firstPrimaryOf, rehearsalOf } from './rehearsal.ts';

export interface FileOptions {
  readonly variant?: string;
  readonly patroni?: string;
  readonly logs?: string;
}

/** Prints the comparison, and returns whether the real run agrees with the simulated ones. */
export async function rehearseFile(file: string, options: FileOptions): Promise<boolean> {
  const installed = new Installation(options.patroni);
  installed.requireNamespaces();
  const given = await loadRun(file, options.variant);
  const { run, programs } = rehearsalOf(given, installed);
  const plan = planOf(run.scenario, installed);
  const ignored = ignoredKeys(given.values).map((path) => path.join('.'));
  console.log(`Rehearsing ${file} for ${plan.duration} s, after up to a minute of setup.
Both sides use ${programs.join(', ')}.
Each client group that writes becomes one session with 5 inserts a second. Readers are left out.
The real servers have almost no data, and ignore ${['the hardware', ...ignored].join(', ')}.
`);
  const simulated = predict(run);
  const real = await runForReal(plan, options.logs);
  const agreement = agreementOf(real, simulated, firstPrimaryOf(run));
  console.log(comparisonText(real, simulated, agreement));
  return agreement.isRight && agreement.isOnTime;
}

export async function loadRun(file: string, variant?: string): Promise<Run> {
  const loaded = await loadScenarioFile(file).catch((error: Error) => {
    throw new Refusal(`${file} cannot be read: ${error.message}`);
  });
  if (!loaded.ok) throw new Refusal(loaded.problems.map(formatProblem).join('\n'));
  const run = loaded.runs.find((each) => variant === undefined || each.variant === variant);
  if (run) return run;
  const names = loaded.runs.map((each) => each.variant).join(', ');
  throw new Refusal(`${file} has no variant ${variant}. Choose one of ${names}.`);
}
