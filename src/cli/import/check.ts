/** Checks an imported scenario before it is written: loads it and runs it briefly. */
import type { CheckResult, ScenarioFiles } from '../../import/import.ts';
import { read } from '../../measure/reading.ts';
import type { KnownPlans } from '../../sql/planner/plans.ts';
import type { FinishedRun, Model, Source } from '../../workers/model.ts';

const TRIAL_TRANSACTIONS = 1000;
const MAX_TRIAL_SECONDS = 10;
const MAX_WARNINGS = 8;

/** Returns a function that makes unwritten files loadable. The sources share their plans. */
export function sourcesWith(schemaFile: string | null): (files: ScenarioFiles) => Source {
  const plans: KnownPlans = new Map();
  return ({ scenario, schema }) => {
    const source: Source = { file: 'scenario.yaml', text: scenario, plans, files: new Map() };
    if (schema !== null)
      source.files!.set(schemaFile!, { ok: true, text: schema, path: schemaFile! });
    return source;
  };
}

/** Returns the `check` of an import. */
export function checkWith(model: Model, sourceOf: (files: ScenarioFiles) => Source) {
  return async (files: ScenarioFiles, rate: number): Promise<CheckResult> => {
    const source = sourceOf(files);
    const seconds = Math.ceil(Math.min(MAX_TRIAL_SECONDS, TRIAL_TRANSACTIONS / rate));
    const loaded = await model.load(source, [`duration=${seconds}s`]);
    if (!loaded.ok) return { problems: loaded.problems, warnings: [] };
    const [base] = loaded.scenario.runs;
    const result = await base!.simulate(base!.seed, () => {});
    if ('refused' in result) return { problems: result.refused, warnings: [] };
    return { problems: [], warnings: trialWarnings(result, rate, seconds).slice(0, MAX_WARNINGS) };
  };
}

/** Warns about transactions that often fail in a trial run, or else about a rate that it missed. */
export function trialWarnings({ metrics }: FinishedRun, rate: number, seconds: number): string[] {
  const failures = read(metrics).ranked('transactions.<transaction>.errors.<sqlstate>');
  const warnings = failures.flatMap(({ parts: [name, state], value: errors }) => {
    const completed = read(metrics).amount(`transactions.${name}.latency.count`);
    if (errors < 0.05 * completed) return [];
    const times = `${errors} of ${errors + completed} times`;
    return [`in a trial run, ${name} failed ${times} with SQLSTATE ${state}; edit its parameters`];
  });
  const throughput = read(metrics).amount('throughput.tps');
  if (warnings.length === 0 && rate * seconds >= 200 && throughput < 0.7 * rate) {
    const reached = `${Math.round(throughput)} of ${Math.round(rate)} transactions/s`;
    warnings.push(`a trial run reached ${reached}; check the hardware and the number of clients`);
  }
  return warnings;
}
