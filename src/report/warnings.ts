/** Ranks warnings by their codes, and selects those that a short report prints. */

import { counted } from '../kernel/format.ts';
import { quotedName } from '../measure/names.ts';
import type { RunResult } from '../measure/result.ts';
import { gapSubjectOf, isAccepted, subjectsOf } from '../measure/uncertainty/gaps.ts';
import { wholeCauseOf } from '../measure/unfinished/warnings.ts';
import { codedWarnings, type Warning } from '../measure/warnings.ts';
import { isTextAbout } from '../scenario/checks/concerns.ts';
import { listed } from '../scenario/problem.ts';
import { decidingGaps } from './answer/gaps.ts';
import type { Report } from './report.ts';
import { shortNames } from './terminal/tables.ts';

type Code = Warning['code'];
type Coded = { readonly code: Code };
export type Note = Coded & { readonly text: string };

/** The scenario is probably not what its author meant, which is worth knowing before it runs. */
const MISTAKES: readonly Code[] = [
  'likely-mistake',
  'unmeasured-metric',
  'outside-run',
  'unreachable-rate',
  'ambiguous-rate',
  'pinned-endpoint',
  'unbalanced-readers',
  'set-conflict',
  'not-sold',
  'ignored-key',
  'unused-definition',
];

/** The figures cannot be taken at face value. The most serious code comes first. */
const UNRELIABLE: readonly Code[] = [
  'left-out',
  'inexact-match',
  'unverified',
  'failed-calibration',
  'unsupported-question',
  'unmeasured-reads',
  'other-databases',
  'disk-full',
  'wraparound',
  'still-down',
  'shared-host',
  'seed-dependent',
  'late-errors',
  'deciding-event',
  'burst-credits',
  'before-checkpoint',
  'partial-cycle',
  'session-limit',
  'cold-cache',
  'model-limit',
  'inexact-estimate',
];

/** These are only counted. A code in none of the lists ranks just above them. */
const MINOR: readonly Code[] = ['assumed-value', 'regional-price', 'minor-guesses'];

/** These ask whether the author meant a result. A conclusion that the runs bear out says so. */
const QUESTIONS: readonly Code[] = ['missed-expectation', 'shared-host'];

/** These explain downtime or errors that have a row, which a conclusion does in their place. */
const REMEDIES: readonly Code[] = ['still-down', 'dead-connection', 'connection-limit'];

/** These say where the model differs from the real system, which a scenario can accept. */
const LIMITS: readonly Code[] = ['model-limit', 'approximated-sql', 'assumed-value'];

/** The subjects of the warnings that are often only counted. */
const TOPICS: Partial<Record<Code, string>> = {
  'adjusted-value': 'adjusted values',
  'approximated-sql': 'approximated SQL',
  'assumed-value': 'assumed values',
  'connection-limit': 'refused connections',
  'guessed-statistics': 'guessed statistics',
  'ignored-key': 'ignored keys',
  'likely-mistake': 'likely mistakes',
  'minor-guesses': 'minor guesses',
  'missed-expectation': 'expectations that unchecked variants would fail',
  'model-limit': 'limits of the model',
  'regional-price': 'regional prices',
  'still-down': 'clients that are still down',
};

const SERIOUS = [...UNRELIABLE, ...MISTAKES];
/** The most warnings that are printed of a serious code. Any other code gets one. */
const MOST_OF_A_CODE = 2;
/** Beside a conclusion, which they qualify, this many further warnings are printed in full. */
const MOST_UNCOUNTED = 3;
/** With this many seeds, a report's own count of passes replaces the estimates of single runs. */
const ENOUGH_SEEDS = 5;

function rankOf({ code }: Coded): number {
  if (SERIOUS.includes(code)) return SERIOUS.indexOf(code);
  return SERIOUS.length + Number(MINOR.includes(code));
}

/** Ranks the warnings, and splits them into the first of each code and those that are counted. */
export function selectWarnings<Each extends Coded>(
  all: readonly Each[],
): { shown: Each[]; rest: Each[] } {
  const selection = { shown: [] as Each[], rest: [] as Each[] };
  for (const warning of all.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const { code } = warning;
    const most = SERIOUS.includes(code) ? MOST_OF_A_CODE : Number(!MINOR.includes(code));
    const earlier = selection.shown.filter((each) => each.code === code).length;
    selection[earlier < most ? 'shown' : 'rest'].push(warning);
  }
  return selection;
}

/** Returns the scenario's warnings that are printed before a run with a short report. */
export function earlyWarnings<Each extends Coded>(all: readonly Each[]): Each[] {
  return selectWarnings(all.filter(({ code }) => MISTAKES.includes(code))).shown;
}

/** Counts the warnings that are left to `--verbose`, and says what they are about. */
export function warningCount(warnings: readonly Coded[]): string {
  const topics = [...new Set(warnings.flatMap(({ code }) => TOPICS[code] ?? []))];
  const others = warnings.some(({ code }) => !TOPICS[code]) ? ['other matters'] : [];
  const about =
    topics.length > 0
      ? `, about ${[...topics, ...others].join(', ').replace(/, (?!.*, )/, ' and ')}`
      : '';
  return `${counted(warnings.length, 'warning')} not shown${about}`;
}

/** Returns the warnings that a run's short report prints, and those that it only counts. */
export function briefWarnings(report: Report): { shown: Note[]; rest: Note[] } {
  const { runs, warned = [], conclusion } = report;
  const isAnswered = ({ code }: Warning) =>
    Boolean(conclusion?.text) && (QUESTIONS.includes(code) || REMEDIES.includes(code));
  const described = subjectsOf(decidingGaps(runs));
  const isUseful = (warning: Warning, run: RunResult) =>
    !isAnswered(warning) &&
    !isStatedHarm(warning, run) &&
    !isClosed(warning, run) &&
    !(warning.gap && described.includes(gapSubjectOf(warning, run.gapNames))) &&
    !isAcceptedLimit(warning, run) &&
    (warning.code !== 'inexact-cost' || statesCost(report));
  const reduced = runs.map((run): RunResult => {
    const useful = codedWarnings(run).filter((each) => isUseful(each, run));
    return { ...run, codedWarnings: useful };
  });
  const all = runWarnings(reduced, warned, briefShapeOf);
  const selection = selectWarnings(all);
  const isFew = conclusion?.text && selection.rest.length <= MOST_UNCOUNTED;
  return isFew ? { shown: all, rest: [] } : selection;
}

/** Whether a warning only repeats an entry of the run's account, which the report states. */
function isStatedHarm(warning: Warning, { unfinished = [] }: RunResult): boolean {
  if (warning.code === 'outside-run') {
    return unfinished.some(({ kind, text }) => kind === 'fault' && warning.text.startsWith(text));
  }
  if (warning.code !== 'unserved') return false;
  return unfinished.some(({ kind, subject }) => kind === 'requests' && subject === warning.clients);
}

/** Whether a warning is about a limit of the model whose key is in the scenario's `accept_gaps`. */
function isAcceptedLimit(warning: Warning, { acceptedGaps = [], gapNames }: RunResult): boolean {
  if (!LIMITS.includes(warning.code) || !('subject' in warning) || !warning.subject) return false;
  return isAccepted(gapSubjectOf(warning, gapNames), acceptedGaps);
}

/** Whether a short report can have a cost: in its bill, conclusion, rows or checks. */
function statesCost({ runs, showsBill, conclusion }: Report): boolean {
  if (showsBill || conclusion?.text?.includes('$')) return true;
  return runs.some(({ figures, observe, slo = [], expect }) => {
    if (figures === undefined) return true;
    const checks = [...observe, ...slo, ...expect].map(({ text }) => text);
    const texts = [...figures.map(({ metric }) => metric), ...checks];
    return texts.some((each) => isTextAbout(each, 'cost'));
  });
}

/** Whether a warning is about input whose gap the run has closed, or the user has accepted. */
function isClosed(warning: Warning, { gaps = [], gapNames }: RunResult): boolean {
  const { code, gap = 'none' } = warning;
  if (!['model-limit', 'ignored-key'].includes(code) || gap === 'none') return false;
  return !gaps.some(({ subject }) => subject === gapSubjectOf(warning, gapNames));
}

/** Returns each warning not in `known` once, by rank, naming its variants unless all have it. */
export function runWarnings(
  runs: readonly RunResult[],
  known: readonly string[],
  keyOf = shapeOf,
): Note[] {
  const alike = new Map<string, Note & { first: RunResult; variants: Set<string> }>();
  const varying = new Set<string>();
  const showsSpread = new Set(runs.map(({ seed }) => seed)).size >= ENOUGH_SEEDS;
  for (const run of runs) {
    for (const warning of codedWarnings(run).filter(({ text }) => !known.includes(text))) {
      const [{ code, text }, shape] = [warning, keyOf(warning)];
      if (code === 'seed-dependent' && showsSpread) continue;
      if (!alike.has(shape)) alike.set(shape, { code, text, first: run, variants: new Set() });
      alike.get(shape)!.variants.add(run.variant);
      if (alike.get(shape)!.text !== text) varying.add(shape);
    }
  }
  const all = new Set(runs.map((run) => run.variant)).size;
  const ranked = [...alike].sort(([, a], [, b]) => rankOf(a) - rankOf(b));
  return ranked.map(([shape, { code, text, first, variants }]) => {
    const source = `the figures are from ${quotedName(first.variant)} with seed ${first.seed}`;
    const names = shortNames([...variants]).map(quotedName);
    const notes = [
      ...(variants.size === all ? [] : [`in ${listed(names, 6)}`]),
      ...(varying.has(shape) ? [source] : []),
    ];
    return { code, text: notes.length === 0 ? text : `${text} (${notes.join('; ')})` };
  });
}

/** Returns a key that is the same for the warnings of one outage, whatever their figures. */
function shapeOf(warning: Warning): string {
  if (warning.code === 'seed-dependent') return warning.checks.join();
  if (warning.code !== 'still-down') return warning.text;
  return [warning.operation, warning.clients, wholeCauseOf(warning), warning.unfinished > 0].join();
}

/** Returns the key of `shapeOf`, or one that also joins the variants that meet the same limit. */
function briefShapeOf(warning: Warning): string {
  if (warning.code === 'before-checkpoint') return [warning.code, warning.server].join();
  if (warning.code === 'session-limit') return [warning.code, warning.clients].join();
  return shapeOf(warning);
}
