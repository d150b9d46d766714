import { catalog } from '../components/language.ts';
import { answerWarnings, linkRuns, referenceProblems } from '../scenario/checks/references.ts';
import { applyOptions } from '../scenario/document/changes.ts';
import {
  documentOf,
  lineStartsOf,
  position,
  type ScenarioDocument,
} from '../scenario/document/document.ts';
import { looksLikeJson } from '../scenario/document/json.ts';
import { readObject, type ScenarioObject } from '../scenario/document/object.ts';
import { readYaml } from '../scenario/document/yaml.ts';
import { unknownAcceptedGaps } from '../scenario/lint/accepted-gaps.ts';
import { unmeasuredMetrics } from '../scenario/lint/metrics.ts';
import { unusedDefinitions } from '../scenario/lint/unused.ts';
import { locateWarning } from '../scenario/lint/warning-names.ts';
import { withCommentedGuesses } from '../scenario/migration/comments.ts';
import type { Scenario } from '../scenario/model.ts';
import { inTextOrder, normalize } from '../scenario/normalize.ts';
import type { Problem, ScenarioWarning, WarningFinding } from '../scenario/problem.ts';
import type { ResolveOptions } from '../scenario/resolve/context.ts';
import { expandRuns, type Run } from '../scenario/variants.ts';

/** Options for loading a scenario. */
export interface LoadOptions extends ResolveOptions {
  /** The file name to show in problems. */
  readonly file?: string;
  /** Changes from the command line, each `path=value`. */
  readonly set?: readonly string[];
}

/** A runnable scenario, or all the problems that prevent it from running. */
export type Loaded =
  | {
      readonly ok: true;
      readonly scenario: Scenario;
      /** The base run, then the variants in file order, then the sweep points. */
      readonly runs: readonly Run[];
      /** The file's values, from which variants and sweeps are derived. */
      readonly document: ScenarioDocument;
      readonly warnings: readonly ScenarioWarning[];
    }
  | { readonly ok: false; readonly problems: readonly Problem[] };

/**
 * Parses and validates a scenario, given as YAML text or as an object, including its variants and
 * sweep points. Never throws, whatever the text. Problems are returned in source order.
 */
export function loadScenario<Check extends string = string>(
  given: string | ScenarioObject<Check>,
  options: LoadOptions = {},
): Loaded {
  if (typeof given !== 'string') {
    const read = readObject(given, options.file ?? 'scenario');
    return read.ok ? loadDocument(read.document, options) : read;
  }
  // The YAML parser does not take a lone CR for a line end.
  const text = given.includes('\n') ? given : given.replaceAll('\r', '\n');
  const file = options.file ?? 'scenario.yaml';
  const yaml = readYaml(text);
  if (!yaml.ok) {
    const lineStarts = lineStartsOf(text);
    const problems = yaml.errors.map(({ offset, why }) => ({
      file,
      ...position(lineStarts, Math.min(offset, text.length)),
      what: looksLikeJson(text) ? 'JSON' : 'YAML',
      why,
    }));
    return { ok: false, problems };
  }
  const { value } = yaml.source;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    const why = 'a scenario is a map of sections such as servers and workload';
    return { ok: false, problems: [{ file, line: 1, column: 1, what: 'the file', why }] };
  }
  const document = documentOf(file, text, yaml.source);
  return loadDocument({ ...document, value: withCommentedGuesses(text, document.value) }, options);
}

/** Returns a warning for each metric that the run's checks name and the run does not measure. */
function metricWarnings(run: Run, runs: readonly Run[]): WarningFinding[] {
  const scenarioOf = (variant: string | null) =>
    (variant === null ? run : runs.find((each) => each.variant === variant)!).scenario;
  return [
    ...unmeasuredMetrics(scenarioOf, ['observe'], run.observe, catalog),
    ...unmeasuredMetrics(scenarioOf, ['slo'], run.scenario.slo, catalog),
    ...unmeasuredMetrics(
      scenarioOf,
      [run.kind === 'point' ? 'sweep_expect' : 'expect'],
      run.expect,
      catalog,
    ),
  ];
}

function withWarnings(run: Run, findings: readonly WarningFinding[]): Run {
  const added = findings.map((each) => locateWarning(run.locate, each));
  return { ...run, warnings: [...run.warnings, ...added] };
}

/** Applies the command line's changes to a document and checks the result. */
export function loadDocument(unchanged: ScenarioDocument, options: LoadOptions = {}): Loaded {
  const changed = applyOptions(unchanged, options.set ?? []);
  if (!changed.ok) return changed;
  const { document } = changed;
  const pipeline = { ...options, catalog };
  const base = normalize(document, pipeline);
  if (!base.ok) return base;
  const runs = expandRuns(document, base, pipeline);
  if (!runs.ok) return runs;
  const problems = referenceProblems(runs.runs, pipeline);
  if (problems.length > 0) return { ok: false, problems: inTextOrder(problems) };
  const unused = unusedDefinitions(runs.runs, catalog);
  const [first, ...others] = runs.runs.map((run, i) =>
    withWarnings(run, [
      ...unused[i]!,
      ...metricWarnings(run, runs.runs),
      ...(i === 0 ? answerWarnings(runs.runs, pipeline) : []),
      ...(i === 0 ? unknownAcceptedGaps(runs.runs, base.warnings) : []),
    ]),
  );
  const warnings = inTextOrder([...base.warnings, ...first!.warnings]);
  const { scenario } = base;
  const linked = linkRuns([{ ...first!, warnings }, ...others]);
  return { ok: true, scenario, runs: linked, document, warnings };
}
