import { removeConfirmed } from './assumptions/stored.ts';
import { type ScenarioDocument, valueAt } from './document/document.ts';
import { Expansion, type Locate, type Unsimulated, type Values } from './expand/expansion.ts';
import { inlineFiles } from './expand/files.ts';
import { recordFileOrder } from './file-order.ts';
import { ambiguousRates } from './lint/ambiguous-rates.ts';
import { gapsOf, withoutClosedGaps } from './lint/gaps.ts';
import { lint } from './lint/lint.ts';
import { withoutMinorGuesses } from './lint/minor-guesses.ts';
import { unseenWrites } from './lint/unseen-writes.ts';
import { locateWarning } from './lint/warning-names.ts';
import { migrateValues } from './migration/values.ts';
import type { Scenario } from './model.ts';
import { type Finding, MOST_PROBLEMS, type Problem, type ScenarioWarning } from './problem.ts';
import { contextOf, type PipelineOptions } from './resolve/context.ts';
import { resolveScenario } from './resolve/scenario.ts';
import { findingsOf } from './schema/issues.ts';
import { type Vocabulary, vocabularyOf } from './schema/vocabulary.ts';

/** One document resolved into a scenario, ignoring its variants. */
export type Normalized =
  | {
      readonly ok: true;
      readonly scenario: Scenario;
      readonly warnings: readonly ScenarioWarning[];
      /** The document's values with the content of the files that they name. */
      readonly values: Values;
      readonly written: Values;
      readonly unsimulated: Unsimulated;
      readonly locate: Locate;
    }
  | { readonly ok: false; readonly problems: readonly Problem[] };

/**
 * Validates and resolves the values of one document, which `--set` and a variant have already
 * changed. Files and pasted configuration are expanded before the schema is checked.
 */
export function normalize(document: ScenarioDocument, options: PipelineOptions): Normalized {
  const { catalog } = options;
  const expansion = new Expansion(document, options);
  recordFileOrder(expansion);
  inlineFiles(expansion);
  catalog.expand(expansion);
  removeConfirmed(expansion);
  const { value: values, unsimulated, locate } = expansion;
  if (expansion.problems.length > 0)
    return { ok: false, problems: inTextOrder(expansion.problems.slice(0, MOST_PROBLEMS)) };
  const complete = 'steps' in values ? { workload: {}, ...values } : values;
  const parsed = catalog.schema.safeParse(complete, { reportInput: true });
  const known = vocabularyOf(catalog);
  if (!parsed.success) return failed(expansion, findingsOf(parsed.error.issues, [], known), known);
  const context = contextOf(
    { name: nameOf(document.file), ...migrateValues(parsed.data) },
    options,
  );
  const resolved = resolveScenario(context);
  const { problems, warnings } = context.findings;
  if (problems.length > 0) return failed(expansion, problems, known);
  const linted = [
    ...warnings,
    ...lint(resolved, parsed.data, catalog),
    ...ambiguousRates(resolved, values),
  ];
  const found = withoutClosedGaps([...linted, ...unseenWrites(resolved, linted)], resolved);
  const all = [
    ...expansion.warnings,
    ...withoutMinorGuesses(found, resolved.measured).map((each) => locateWarning(locate, each)),
  ];
  const scenario = { ...resolved, gaps: gapsOf(resolved, all, values) };
  return {
    ok: true,
    scenario,
    warnings: all,
    values,
    written: document.value,
    unsimulated,
    locate,
  };
}

/** Returns the default scenario name: the file name without directory or extension. */
function nameOf(file: string): string {
  return file.replace(/^.*[\\/]/, '').replace(/\.ya?ml$/, '');
}

/** Locates the findings. A wrong value that is a synonym gets the value that it stands for. */
function failed(expansion: Expansion, findings: readonly Finding[], known: Vocabulary): Normalized {
  const problems = findings.slice(0, MOST_PROBLEMS).map((each) => {
    const given = each.atKey ? undefined : valueAt(expansion.value, each.path);
    const meant = typeof given === 'string' ? known.valueMeant(each.path, given) : undefined;
    return expansion.locate(meant === undefined ? each : { ...each, nearest: meant });
  });
  return { ok: false, problems: inTextOrder(problems) };
}

/** Problems file by file, each in the order of its text. */
export function inTextOrder<T extends Problem>(problems: readonly T[]): T[] {
  const files = [...new Set(problems.map(({ file }) => file))];
  return [...problems].sort(
    (a, b) =>
      files.indexOf(a.file) - files.indexOf(b.file) || a.line - b.line || a.column - b.column,
  );
}
