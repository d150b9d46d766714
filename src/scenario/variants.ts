import type { Patch } from 'immer';
import type { Comparison } from './checks/expression.ts';
import { applyOptions } from './document/changes.ts';
import {
  appendValues,
  Locator,
  type ScenarioDocument,
  type SetResult,
  setValue,
} from './document/document.ts';
import { maskedOptions, overriddenPaths, withValuesOf } from './document/overrides.ts';
import { pointName, sweepPoints } from './document/sweep.ts';
import type { Unsimulated } from './expand/expansion.ts';
import type { Claim, Scenario } from './model.ts';
import { type Normalized, normalize } from './normalize.ts';
import {
  type Finding,
  MOST_PROBLEMS,
  type Path,
  type Problem,
  problemText,
  type ScenarioWarning,
} from './problem.ts';
import type { PipelineOptions } from './resolve/context.ts';

/** One scenario to simulate: the base, one of its variants or a point of its sweep. */
export interface Run {
  /** `base`, the variant's name, or `path=value,...`. */
  readonly variant: string;
  /** The base's name for people, from `base.name`. Absent in other runs. */
  readonly name?: string;
  /** Other names that select this run: `name`, or the sweep points that `--set` turned into it. */
  readonly aliases?: readonly string[];
  readonly kind: 'base' | 'variant' | 'point';
  readonly title: string;
  /** The overridden values, by path; null means removed. */
  readonly set: Readonly<Record<string, unknown>>;
  /** The differences from the base file, as immer patches. */
  readonly patches: readonly Patch[];
  readonly scenario: Scenario;
  /** The values of a self-contained file for only this run, so without checks that name a run. */
  readonly values: Readonly<Record<string, unknown>>;
  /** Its values as the user wrote them, before `builtin`, `design` and files are expanded. */
  readonly written: Readonly<Record<string, unknown>>;
  /** The settings that `values` omits, which only a real program can apply. */
  readonly unsimulated?: Unsimulated;
  readonly observe: readonly Comparison[];
  readonly expect: readonly Comparison[];
  /** The base's `expect`, for a variant or point. It only causes a warning in an unchecked run. */
  readonly baseExpect?: readonly Comparison[];
  /** The runs that its checks and claims name, by variant. Absent if they name none. */
  readonly references?: ReadonlyMap<string, Run>;
  /** Its metrics that the conclusion names, or a check or claim of any run with a prefix. */
  readonly referencedMetrics?: readonly string[];
  /** Warnings about valid but probably unintended configuration. */
  readonly warnings: readonly ScenarioWarning[];
  /** Maps a finding to its source location. */
  readonly locate: (finding: Finding) => Problem;
}

/** Returns the claims that a run's simulation tests. */
export function claimsFor({ scenario, variant }: Run): Claim[] {
  return scenario.claims
    .filter((claim) => claim.command === undefined && claim.notSimulated === undefined)
    .filter((claim) => (claim.variant ?? 'base') === variant);
}

/** Returns every comparison that is evaluated for a run, including those of its claims. */
export function comparisonsOf(run: Run): Comparison[] {
  const claimed = claimsFor(run).flatMap((claim) => claim.expect);
  return [...run.scenario.slo, ...run.expect, ...run.observe, ...claimed];
}

/** `set` has the command line's changes, which the document already includes. */
type Options = PipelineOptions & { readonly set?: readonly string[] };

/** The runs, or the problems in any variant or sweep point. */
export type Runs =
  | { readonly ok: true; readonly runs: readonly Run[] }
  | { readonly ok: false; readonly problems: readonly Problem[] };

/**
 * Expands a scenario into its runs: the base, the variants in file order, and the sweep points. The
 * base's `expect` applies only to the base; variants without an `observe` inherit the base's.
 * Points use `sweep_expect` instead. `slo` and invariants apply to every run.
 */
export function expandRuns(
  document: ScenarioDocument,
  normalized: Extract<Normalized, { ok: true }>,
  options: Options,
): Runs {
  const { scenario } = normalized;
  const base = plainDocument(document);
  const runs: Run[] = [baseRun(normalized, document)];
  const problems: Problem[] = [];
  const keep = (result: MadeRun) => {
    if (result.ok) runs.push({ ...result.run, baseExpect: scenario.expect });
    else problems.push(...result.problems);
  };
  for (const [name, variant] of Object.entries(variantsOf(document))) {
    if (name === baseOf(document).name) {
      const why = 'is also the name of a variant; rename one of them';
      problems.push(new Locator(document).problem({ path: ['base', 'name'], why }));
    }
    const make = (changes: RunChanges) =>
      variantRun(base, scenario, name, variant, changes, options);
    const { design } = variant;
    const set = { ...(design !== undefined && { design }), ...variant.set };
    keep(withOptions(base, set, options, ['variants', name, 'set'], make));
  }
  const { sweep } = document.value;
  const points = sweepPoints(sweep as Record<string, unknown[]> | undefined);
  if (!points.ok) {
    const problem = new Locator(document).problem({ path: ['sweep'], why: points.why });
    return { ok: false, problems: [problem] };
  }
  const aliasesOf = new Map<string, string[]>();
  for (const point of points.points) {
    const result = withOptions(base, point.values, options, ['sweep'], (changes) =>
      pointRun(base, scenario, changes, options),
    );
    if (!result.ok || overriddenPaths(point.values, options.set ?? []).length === 0) {
      keep(result);
      continue;
    }
    // Points that differed only in an overridden path are now the same run.
    const known = aliasesOf.get(result.run.variant);
    const aliases = known ?? [];
    aliases.push(point.name);
    aliasesOf.set(result.run.variant, aliases);
    if (!known) keep({ ok: true, run: { ...result.run, aliases } });
  }
  return problems.length > 0 ? { ok: false, problems: unique(problems) } : { ok: true, runs };
}

interface VariantFile {
  readonly title?: string;
  readonly design?: string;
  readonly set?: Readonly<Record<string, unknown>>;
  readonly 'faults+'?: readonly unknown[];
  readonly observe?: readonly string[];
  readonly expect?: readonly string[];
}

function baseOf(document: ScenarioDocument): { readonly name?: string; readonly title?: string } {
  const { base } = document.value;
  return base ?? {};
}

function variantsOf(document: ScenarioDocument): Readonly<Record<string, VariantFile>> {
  const { variants } = document.value;
  return (variants ?? {}) as Record<string, VariantFile>;
}

/** Returns the document without the sections that describe several runs. */
function plainDocument(document: ScenarioDocument): ScenarioDocument {
  const { base, variants, sweep, claims, questions, exercises, ...rest } = document.value;
  const { figures, conclusion, ...value } = rest;
  return { ...document, value };
}

function baseRun(made: Extract<Normalized, { ok: true }>, document: ScenarioDocument): Run {
  const { scenario, locate } = made;
  const { observe, expect } = scenario;
  const { name, title = scenario.title } = baseOf(document);
  const judged = { observe, expect, warnings: [], locate };
  const { value: values } = plainDocument({ ...document, value: made.values });
  return {
    variant: 'base',
    ...(name !== undefined && { name, aliases: [name] }),
    kind: 'base',
    title,
    set: {},
    patches: [],
    scenario,
    values,
    written: made.written,
    unsimulated: made.unsimulated,
    ...judged,
  };
}

type MadeRun = { ok: true; run: Run } | { ok: false; problems: readonly Problem[] };

/** The changes of a variant or sweep point. */
interface RunChanges {
  readonly set: Readonly<Record<string, unknown>>;
  /** Paths of `set` that are left as the base has them. */
  readonly overridden: readonly string[];
  /** `--set` options to apply after `set`. */
  readonly again: readonly string[];
}

/**
 * Makes a run in which `--set` wins over the run's own changes, which are written at `at`. If that
 * run is invalid, its own changes win instead. Either way the run gets a warning.
 */
function withOptions(
  base: ScenarioDocument,
  set: RunChanges['set'],
  { set: options = [] }: Options,
  at: Path,
  make: (changes: RunChanges) => MadeRun,
): MadeRun {
  const overridden = overriddenPaths(set, options);
  const again = maskedOptions(set, options);
  const own = { set, overridden: [], again: [] };
  if (overridden.length + again.length === 0) return make(own);
  const preferred = make({ set: withValuesOf(base, set, overridden), overridden, again });
  const result = preferred.ok ? preferred : make(own);
  if (!result.ok) return result;
  const why = preferred.ok
    ? 'is overridden by --set'
    : `is kept, because --set makes this run invalid: ${problemText(preferred.problems[0]!)}`;
  const outer = Object.keys(set).filter((key) => maskedOptions({ [key]: set[key] }, again).length);
  const locator = new Locator(base);
  const added = [...overridden, ...(preferred.ok ? [] : outer)].map((target) => ({
    ...locator.problem({ path: [...at, target], why, atKey: true }),
    code: 'set-conflict' as const,
  }));
  return { ok: true, run: { ...result.run, warnings: [...result.run.warnings, ...added] } };
}

/** Sections that apply to all runs and cannot be overridden for one. */
const FIXED = new Set([
  'name',
  'base',
  'variants',
  'sweep',
  'sweep_expect',
  'figures',
  'conclusion',
  'claims',
  'questions',
  'exercises',
  'slo',
]);

/** Applies one run's overrides. A sweep point may remove a value that is already absent. */
function changed(
  base: ScenarioDocument,
  { set, overridden, again }: RunChanges,
  originOf: (target: string) => Path,
  isPoint = false,
): { ok: true; document: ScenarioDocument; patches: Patch[] } | { ok: false; problems: Problem[] } {
  let document = base;
  const patches: Patch[] = [];
  const problems: Problem[] = [];
  for (const [target, value] of Object.entries(set)) {
    if (overridden.includes(target)) continue;
    const path = originOf(target);
    const result: SetResult = FIXED.has(target.split('.')[0]!)
      ? { ok: false, why: 'cannot be changed per variant or sweep point' }
      : setValue(document, target, value, { kind: 'file', path });
    if (result.ok) {
      document = result.document;
      patches.push(...result.patches);
    } else if (!isPoint || !result.isAbsent) {
      problems.push(new Locator(base).problem({ ...result, path, atKey: true }));
    }
  }
  if (problems.length > 0) return { ok: false, problems };
  const result = applyOptions(document, again);
  return result.ok ? { ...result, patches } : { ok: false, problems: [...result.problems] };
}

function variantRun(
  base: ScenarioDocument,
  baseScenario: Scenario,
  name: string,
  variant: VariantFile,
  changes: RunChanges,
  options: PipelineOptions,
): MadeRun {
  const at = ['variants', name];
  const { set } = changes;
  const result = changed(base, changes, (target) =>
    target in (variant.set ?? {}) ? [...at, 'set', target] : [...at, target],
  );
  if (!result.ok) return result;
  const patches = [...result.patches];
  let { document } = result;
  const added = variant['faults+'];
  if (added !== undefined) {
    const appended = appendValues(document, 'faults', added, [...at, 'faults+']);
    document = appended.document;
    patches.push(...appended.patches);
  }
  const own = withJudgement(document, at, variant);
  const made = normalize(own, options);
  if (!made.ok) return inVariant(name, made.problems);
  const scenario = ofBase(made.scenario, baseScenario);
  const { observe, expect } = scenario;
  const title = variant.title ?? name;
  const judged = { observe, expect, warnings: made.warnings, locate: made.locate };
  return {
    ok: true,
    run: {
      ...{ variant: name, kind: 'variant', title, set, patches, scenario, values: made.values },
      written: made.written,
      unsimulated: made.unsimulated,
      ...judged,
    },
  };
}

/** Keeps the base's name, figures and claims, since each claim names the run that it applies to. */
function ofBase(scenario: Scenario, { name, claims, figures }: Scenario): Scenario {
  return { ...scenario, name, claims, ...(figures && { figures }) };
}

/** Applies a variant's `observe` and `expect`. Only `observe` is inherited from the base. */
function withJudgement(
  document: ScenarioDocument,
  at: Path,
  variant: VariantFile,
): ScenarioDocument {
  const { observe: inherited } = document.value;
  const { observe = inherited, expect } = variant;
  const changes = (['observe', 'expect'] as const)
    .filter((key) => variant[key] !== undefined)
    .map((key) => ({ path: [key], origin: { kind: 'file' as const, path: [...at, key] } }));
  const { expect: _, ...rest } = document.value;
  const value = { ...rest, ...judgement('observe', observe), ...judgement('expect', expect) };
  return { ...document, value, changes: [...document.changes, ...changes] };
}

function judgement(key: string, comparisons: unknown): Record<string, unknown> {
  return comparisons === undefined ? {} : { [key]: comparisons };
}

function pointRun(
  base: ScenarioDocument,
  baseScenario: Scenario,
  changes: RunChanges,
  options: PipelineOptions,
): MadeRun {
  const { set } = changes;
  const name = pointName(set);
  const originOf = (target: string) => {
    const values = (base.source.value as { sweep?: Record<string, unknown[]> }).sweep;
    const index = values?.[target]?.indexOf(set[target]) ?? -1;
    return index < 0 ? ['sweep', target] : ['sweep', target, index];
  };
  const result = changed(base, changes, originOf, true);
  if (!result.ok) return result;
  const { observe: _, expect: __, ...value } = result.document.value;
  const made = normalize({ ...result.document, value }, options);
  if (!made.ok) return inVariant(name, made.problems);
  const scenario = ofBase(made.scenario, baseScenario);
  const { patches } = result;
  return {
    ok: true,
    run: {
      variant: name,
      kind: 'point',
      title: name,
      set,
      patches,
      scenario,
      values: made.values,
      written: made.written,
      unsimulated: made.unsimulated,
      observe: [],
      expect: scenario.sweepExpect,
      warnings: made.warnings,
      locate: made.locate,
    },
  };
}

function inVariant(name: string, problems: readonly Problem[]): MadeRun {
  const labelled = problems.map((each) => ({ ...each, why: `${each.why} (in ${name})` }));
  return { ok: false, problems: labelled };
}

/** Removes duplicate problems, which several sweep points may report. */
export function unique(problems: readonly Problem[]): Problem[] {
  const seen = new Map<string, Problem>();
  for (const each of problems) {
    const key = `${each.file}:${each.line}:${each.column}:${each.what}`;
    if (!seen.has(key)) seen.set(key, each);
  }
  return [...seen.values()].slice(0, MOST_PROBLEMS);
}
