/** Lists the variants, each with its title, its harm, its verdict and the checks that it failed. */

import { counted, formatSeconds } from '../../kernel/format.ts';
import { checksOf, isChecked } from '../../measure/checks.ts';
import type { RunResult, Verdict } from '../../measure/result.ts';
import { sides } from '../../scenario/checks/display.ts';
import { failedChecks } from '../answer/failed-checks.ts';
import { couldFailFor } from '../answer/gaps.ts';
import { harmPredicate, harmsOf } from '../harm.ts';
import { type Shown, shownOf } from '../html/shown.ts';
import { descriptionOf } from '../names.ts';
import type { Report } from '../report.ts';
import { invariantLabel, type Mark, markOf, outcomeOf, SIGNS, standingOf } from '../verdicts.ts';
import { gapLines } from './gaps.ts';
import { paragraph, type Style, wrap } from './style.ts';
import { shortNames } from './tables.ts';

/** With more variants than this, a pass gets no second line that says `passed`. */
const MOST_SPELLED_OUT = 3;
/** More variants than this without a description, such as sweep points, are only counted. */
const MOST_UNDESCRIBED = 4;
/** A short report still lists this many of them that did not pass. */
const MOST_FAILURES = 3;

/** Renders the list. Unless `isVerbose`, it also folds the sweep points that have checks. */
export function variantLines(report: Report, style: Style, isVerbose: boolean): string[] {
  const all = shownOf(report.runs);
  const bare = all.filter(({ run }) => descriptionOf(run, report) === '');
  const failures = bare.filter(({ runs }) => !runs.every(isFine));
  const kept = new Set(isVerbose ? failures : failures.slice(0, MOST_FAILURES));
  const foldable = bare.filter(
    (each) => !kept.has(each) && (!isVerbose || markOf(each.runs) === 'not checked'),
  );
  const folded = new Set(foldable.length > MOST_UNDESCRIBED ? foldable : []);
  const shown = all.filter((each) => !folded.has(each));
  const variants = shown.map(({ run }) => run.variant);
  const names = isVerbose ? variants : shortNames(variants);
  // The short report's table marks each harm, with its figure.
  const hasHarmWords = isVerbose || all.length === 1;
  const outcomes = shown.map(({ runs }) => (hasHarmWords ? outcomeText(runs) : verdictText(runs)));
  const titles = shown.map(({ run }) => descriptionOf(run, report));
  const [nameWidth, outcomeWidth] = [widthOf(names), widthOf(outcomes)];
  const room = Math.max(style.width - nameWidth - 4, style.width / 3);
  const isOneLine = outcomeWidth + 2 + widthOf(titles) <= room;
  // The first paragraph has just given the only failure of a lone run, with its figure.
  const failed = report.runs.length === 1 && !isVerbose ? failedChecks(report.runs[0]!) : [];
  const stated =
    failed.length === 1 && report.runs[0]!.verdict === 'failed' ? failed[0]!.text : null;
  const isImplied = (i: number) => {
    const { runs } = shown[i]!;
    const isObvious = standingOf(runs) === 'held' && titles[i] !== '' && runs.length === 1;
    return isObvious && !isVerbose && !isOneLine && shown.length > MOST_SPELLED_OUT;
  };
  const lines = shown.flatMap(({ runs }, i) => {
    const [mark, outcome, title] = [markOf(runs), outcomes[i]!, titles[i]!];
    const paint = painter(mark, style);
    const gap = ' '.repeat(outcomeWidth + 2 - outcome.length);
    const paintOutcome = mark === 'harmed' && !hasHarmWords ? style.faint : paint;
    const [first, ...rest] = isOneLine
      ? [`${paintOutcome(outcome)}${gap}${title}`.trimEnd()]
      : [
          ...(title ? wrap(title, room) : []),
          ...(isImplied(i) ? [] : wrap(outcome, room).map(paintOutcome)),
        ];
    return [
      `${paint(SIGNS[mark])} ${style.strong(names[i]!.padEnd(nameWidth))}  ${first}`,
      ...rest.map((line) => ' '.repeat(nameWidth + 4) + line),
      ...(runs.length > 1 ? failingSeeds(runs, style) : reasonLines(runs[0]!, style, stated)),
    ];
  });
  const counts = countLines([...folded], shown.length > 0 && !isVerbose, style);
  const legend = hasHarmWords ? [] : harmLegend(all, style);
  return [...lines, ...counts, ...legend, ...gapLines(report, style, isVerbose)];
}

/** Explains the sign of harm, which stands before variants and before rows of the table. */
function harmLegend(all: readonly Shown[], style: Style): string[] {
  const names = new Set(harmsOf(all.flatMap(({ runs }) => runs)).map(({ name }) => name));
  if (names.size === 0) return [];
  const isBeforeRun = all.some(({ runs }) => markOf(runs) === 'harmed');
  const verdict = isBeforeRun ? '; a run with this mark has failed no check' : '';
  const text = `(${SIGNS.harmed} marks ${[...names].join(' or ')}${verdict})`;
  return paragraph(text, style, style.faint);
}

function widthOf(texts: readonly string[]): number {
  return Math.max(0, ...texts.map(({ length }) => length));
}

/** Describes a variant's verdict and harm: `passed 2 checks, but had DOWNTIME`. */
export function outcomeText(runs: readonly RunResult[]): string {
  return verdictText(runs) + harmClause(runs);
}

function verdictText(runs: readonly RunResult[]): string {
  return runs.length > 1 && runs.some(isChecked)
    ? `passed its checks with ${runs.filter(isFine).length} of ${runs.length} seeds`
    : outcomeOf(runs[0]!);
}

/** Returns the words that add a variant's harm to its verdict. Empty without harm. */
function harmClause(runs: readonly RunResult[]): string {
  const harm = harmPredicate(runs);
  return harm && `${standingOf(runs) === 'held' ? ', but' : ';'} ${harm}`;
}

/** Renders one line for all variants with the same verdict and harm. */
function countLines(folded: readonly Shown[], areOthers: boolean, style: Style): string[] {
  const groups = new Map<string, { mark: Mark; count: number }>();
  for (const { runs } of folded) {
    const standing = standingOf(runs);
    const text = `${standing === 'held' ? 'passed' : standing}${harmClause(runs)}`;
    groups.set(text, { mark: markOf(runs), count: (groups.get(text)?.count ?? 0) + 1 });
  }
  return [...groups].flatMap(([text, { mark, count }]) => {
    const line = `${SIGNS[mark]} ${counted(count, areOthers ? 'other run' : 'run')} ${text}`;
    return wrap(line, style.width, 2).map(painter(mark, style));
  });
}

/** Renders the reasons of the first seed that did not pass, and lists the other such seeds. */
function failingSeeds(runs: readonly RunResult[], style: Style): string[] {
  const [first, ...rest] = runs.filter((run) => !isFine(run));
  if (!first) return [];
  return [
    `    ${first.verdict === 'held' ? 'failed' : first.verdict} with seed ${first.seed}:`,
    ...reasonLines(first, { ...style, width: style.width - 2 }).map((line) => `  ${line}`),
    ...bySeed(rest).map(([verdict, seeds]) => `    also ${verdict} with ${seeds}`),
  ];
}

function painter(mark: Mark, style: Style): (text: string) => string {
  if (mark === 'not checked') return style.faint;
  if (mark === 'held') return style.good;
  return mark === 'failed' ? style.bad : style.doubtful;
}

/** Renders the preconditions, invariants and checks that did not pass, except for `stated`. */
function reasonLines(run: RunResult, style: Style, stated: string | null = null): string[] {
  const lines: string[] = [];
  for (const law of run.lawsBroken) {
    lines.push(...indented(`internal consistency check failed: ${law}`, style).map(style.bad));
  }
  for (const comparison of run.observe.filter(({ holds }) => !holds)) {
    const why = 'is required for a conclusive result';
    const text = `${comparison.text} ${why}: ${sides(comparison)}`;
    lines.push(...indented(text, style).map(style.doubtful));
  }
  lines.push(...invariantLines(run, style));
  for (const comparison of checksOf(run).filter(({ holds, text }) => !holds && text !== stated)) {
    const kind = run.slo?.includes(comparison) ? 'slo ' : '';
    const why = comparison.gaps ? couldFailFor(comparison.gaps) : sides(comparison);
    const colour = comparison.undecided ? style.doubtful : style.bad;
    lines.push(...indented(`${kind}${comparison.text}: ${why}`, style).map(colour));
  }
  return lines;
}

/** Renders each invariant that was violated or not decided, or that passed with an exemption. */
function invariantLines(run: RunResult, style: Style): string[] {
  return run.invariants.flatMap((invariant) => {
    const { name, verdict, at, who, why, exemptions, gaps } = invariant;
    if (verdict === 'held' && !exemptions) return [];
    if (verdict === 'broken') {
      const text = `the invariant ${name} is violated at ${formatSeconds(at!)} (${who}): ${why}`;
      return indented(text, style).map(style.bad);
    }
    const label = gaps ? `undecided: ${couldFailFor(gaps)}` : invariantLabel(invariant, run);
    const text = `the invariant ${name} ${exemptions ? label : `was ${label}`}`;
    return indented(text, style).map(style.doubtful);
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

function indented(text: string, style: Style): string[] {
  return wrap(text, style.width - 4, 4).map((line) => `    ${line}`);
}
