import { formatSeconds } from '../kernel/format.ts';
import { checksOf, failedChecksOf, isChecked } from '../measure/checks.ts';
import type { ComparisonResult, InvariantResult, RunResult, Verdict } from '../measure/result.ts';
import { parseComparison } from '../scenario/checks/expression.ts';
import { type Style, wrap } from './terminal/style.ts';
import { formatValue, isNumber, type Unit, unitOfExpression } from './units.ts';

/** A verdict as it is displayed: a run without checks has not passed anything. */
export type Standing = Verdict | 'not checked';

export const SIGNS: Record<Standing, string> = {
  held: '✓',
  failed: '✗',
  inconclusive: '?',
  'not checked': '·',
};

/** Returns the displayed verdict of a variant's runs: the worst over its seeds. */
export function standingOf(runs: readonly RunResult[]): Standing {
  const verdict = worst(runs);
  return verdict === 'held' && !runs.some(isChecked) ? 'not checked' : verdict;
}

const INVARIANT_LABELS = {
  held: 'passed',
  broken: 'violated',
  'not observed': 'never exercised',
} as const;
/** More unchecked variants than this share one line. */
const MOST_UNCHECKED = 4;

/** Describes an invariant's verdict. An estimate checks invariants only in its windows. */
export function invariantLabel(verdict: InvariantResult['verdict'], run: RunResult): string {
  const isPartial = verdict === 'not observed' && run.estimated;
  return isPartial ? 'not violated in the windows of --fast' : INVARIANT_LABELS[verdict];
}

/** Returns the first run (the first seed) of each variant. */
export function firstOfEach(runs: readonly RunResult[]): RunResult[] {
  const first = new Map<string, RunResult>();
  for (const run of runs) if (!first.has(run.variant)) first.set(run.variant, run);
  return [...first.values()];
}

/** Renders each run's verdict, followed by the checks that did not pass. */
export function verdictLines(runs: readonly RunResult[], style: Style): string[] {
  if (firstOfEach(runs).length < runs.length) return verdictsOverSeeds(runs, style);
  const isPlain = (run: RunResult) => isFine(run) && !isChecked(run);
  const unchecked = runs.filter(isPlain);
  const isFolded = unchecked.length > MOST_UNCHECKED;
  const shown = isFolded ? runs.filter((run) => !isPlain(run)) : runs;
  const width = Math.max(0, ...shown.map((run) => run.variant.length));
  const lines = shown.flatMap((run) => verdictOf(run, run.variant.padEnd(width), style));
  if (!isFolded) return lines;
  return [...lines, style.faint(`${SIGNS['not checked']} ${unchecked.length} runs not checked`)];
}

function verdictOf(run: RunResult, name: string, style: Style): string[] {
  const standing = standingOf([run]);
  const head = `${coloured(standing, SIGNS[standing], style)} ${style.strong(name)}`;
  const lines = [`${head}  ${coloured(standing, outcomeOf(run), style)}`];
  for (const law of run.lawsBroken) {
    lines.push(...indented(`internal consistency check failed: ${law}`, style).map(style.bad));
  }
  for (const comparison of run.observe.filter(({ holds }) => !holds)) {
    const why = 'is required for a conclusive result';
    const text = `${comparison.text} ${why}: ${sides(comparison)}`;
    lines.push(...indented(text, style).map(style.doubtful));
  }
  lines.push(...invariantLines(run, style));
  for (const comparison of checksOf(run).filter(({ holds }) => !holds)) {
    const kind = run.slo?.includes(comparison) ? 'slo ' : '';
    const colour = comparison.undecided ? style.doubtful : style.bad;
    lines.push(...indented(`${kind}${comparison.text}: ${sides(comparison)}`, style).map(colour));
  }
  return lines;
}

/** Renders each invariant that was violated or never exercised. */
function invariantLines(run: RunResult, style: Style): string[] {
  return run.invariants.flatMap(({ name, verdict, at, who, why }) => {
    if (verdict === 'held') return [];
    if (verdict === 'broken') {
      const text = `${name} violated at ${formatSeconds(at!)}: ${who}: ${why}`;
      return indented(text, style).map(style.bad);
    }
    const text = `${name}: ${invariantLabel(verdict, run)}${run.estimated ? '' : ' in this run'}`;
    return indented(text, style).map(style.doubtful);
  });
}

/** Summarizes a run's expectations and invariants: `passed (3 checks)`, `1 of 3 checks failed`. */
export function outcomeOf(run: RunResult): string {
  const { verdict, invariants } = run;
  const expect = checksOf(run);
  if (verdict === 'inconclusive') return verdict;
  const all = expect.length + invariants.length;
  const checks = `${all} ${all === 1 ? 'check' : 'checks'}`;
  if (verdict === 'held') return all === 0 ? 'not checked' : `passed (${checks})`;
  const failed =
    failedChecksOf(run).length +
    invariants.filter((invariant) => invariant.verdict === 'broken').length;
  const undecided = expect.filter((each) => each.undecided).length;
  const rest =
    undecided > 0 ? `, ${undecided} ${run.estimated ? 'not estimated' : 'undecided'}` : '';
  return failed === 0 ? 'failed' : `${failed} of ${checks} failed${rest}`;
}

/** Renders one line per variant with the number of seeds that passed, then the failures. */
function verdictsOverSeeds(runs: readonly RunResult[], style: Style): string[] {
  const variants = [...new Set(runs.map((run) => run.variant))];
  const width = Math.max(...variants.map((variant) => variant.length));
  return variants.flatMap((variant) => {
    const own = runs.filter((run) => run.variant === variant);
    const held = own.filter(isFine).length;
    const verdict = standingOf(own);
    const sign = coloured(verdict, SIGNS[verdict], style);
    const outcome = own.some(isChecked)
      ? `passed with ${held} of ${own.length} seeds`
      : 'not checked';
    const lines = [`${sign} ${style.strong(variant.padEnd(width))}  ${outcome}`];
    const [first, ...rest] = own.filter((run) => !isFine(run));
    if (first) {
      const [, ...reasons] = verdictOf(first, variant, style);
      lines.push(`    ${first.verdict} with seed ${first.seed}:`);
      lines.push(...reasons.map((line) => `  ${line}`));
    }
    for (const [name, seeds] of bySeed(rest)) lines.push(`    also ${name} with ${seeds}`);
    return lines;
  });
}

function bySeed(runs: readonly RunResult[]): [string, string][] {
  const verdicts: Verdict[] = ['failed', 'inconclusive'];
  return verdicts.flatMap((verdict): [string, string][] => {
    const seeds = runs.filter((run) => run.verdict === verdict).map((run) => run.seed);
    if (seeds.length === 0) return [];
    const shown = seeds.slice(0, 12).join(', ');
    const more = seeds.length > 12 ? ` and ${seeds.length - 12} more` : '';
    return [[verdict, `${seeds.length === 1 ? 'seed' : 'seeds'} ${shown}${more}`]];
  });
}

function isFine(run: RunResult): boolean {
  return run.verdict === 'held' && run.lawsBroken.length === 0;
}

/** Returns the worst verdict: failed, then inconclusive, then held. */
export function worst(runs: readonly RunResult[]): Verdict {
  if (runs.some((run) => run.verdict === 'failed')) return 'failed';
  return runs.some((run) => run.verdict === 'inconclusive') ? 'inconclusive' : 'held';
}

/** Describes the observed value (`observed 61.2 s`), and the bound if it is also a metric. */
export function sides({ text, left, right, reason }: ComparisonResult): string {
  if (reason) return reason;
  if (left === null || right === null) return 'no samples were recorded';
  const parsed = parseComparison(text);
  if (!parsed.ok) return `observed ${left} vs. ${right}`;
  const { comparison } = parsed;
  const own = unitOfExpression(comparison.left);
  const unit = own === 'count' ? unitOfExpression(comparison.right) : own;
  const observed = distinct(left, right, unit);
  if (isNumber(comparison.right)) return `observed ${observed}`;
  return `observed ${observed} vs. ${distinct(right, left, unit)}`;
}

/** Formats a value, with all digits if rounding would make it look equal to `other`. */
function distinct(value: number, other: number, unit: Unit): string {
  const short = formatValue(value, unit);
  const plain = (text: string) => text.replace(/\.0+(?!\d)/, '');
  if (value === other || plain(short) !== plain(formatValue(other, unit))) return short;
  return `${value}${unit === 'seconds' ? ' s' : unit === 'bytes' ? ' B' : ''}`;
}

function indented(text: string, style: Style): string[] {
  return wrap(text, style.width - 4, 4).map((line) => `    ${line}`);
}

function coloured(verdict: Standing, text: string, style: Style): string {
  if (verdict === 'not checked') return style.faint(text);
  if (verdict === 'held') return style.good(text);
  return verdict === 'failed' ? style.bad(text) : style.doubtful(text);
}
