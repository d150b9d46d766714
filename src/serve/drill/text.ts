/** Describes an application's drill for a terminal. */
import { counted, formatFixedSeconds } from '../../kernel/format.ts';
import { answerLines, paragraph, type Style } from '../../report/terminal/style.ts';
import { POOLER_RECOVERS } from '../pooler/blame.ts';
import { RECOVERS } from '../result/checks.ts';
import {
  describeCause,
  describeDataCheck,
  listGeneralNotes,
  listObservations,
  sentence,
} from '../sentences.ts';
import type { ApplicationDrill, Outcome, Row, Tested } from './rows.ts';

export const OUTCOME_WORDS: Readonly<Record<Outcome, string>> = {
  passed: 'passed',
  failed: 'failed',
  undecided: 'undecided',
  untouched: 'no effect',
  skipped: 'skipped',
};

const RAISE_WAIT = 'If the application is meant to take longer than that, raise --wait.';

const PAINTS = {
  passed: 'good',
  failed: 'bad',
  undecided: 'doubtful',
  untouched: 'doubtful',
  skipped: 'faint',
} as const;

export function describeDrill(drill: ApplicationDrill, style: Style): string {
  const { failures, failedStart } = drill;
  const answer = answerLines(summarizeDrill(drill), style);
  if (failedStart) return [...answer, ...describeOutput(failedStart.output, style)].join('\n');

  const notes = notesOfDrill(drill).flatMap((each) => paragraph(each, style));
  return [
    ...answer,
    '',
    ...tableOf(fold(failures), style),
    ...describeFindings(failures, style),
    ...listOpenRows(failures, style),
    ...(notes.length > 0 ? ['', 'Notes', ...notes] : []),
  ].join('\n');
}

export function summarizeDrill({ failures, failedStart }: ApplicationDrill): string {
  if (failedStart)
    return `The drill could not begin. ${sentence(failedStart.result.checks[0]?.reason ?? '')}`;

  const count = (wanted: Outcome): number =>
    failures.filter(({ outcome }) => outcome === wanted).length;
  const [passed, failed, undecided] = [count('passed'), count('failed'), count('undecided')];
  const tests = counted(passed + failed + undecided, 'test');
  const ofPooler = failures.filter(({ result }) => result?.checks[0]?.text === POOLER_RECOVERS);
  const culprit =
    ofPooler.length === failed
      ? 'PgBouncer keeps the application down in'
      : 'The application fails';
  const share =
    ofPooler.length > 0 && ofPooler.length < failed
      ? `, ${ofPooler.length} because of PgBouncer`
      : '';
  const main =
    failed > 0
      ? `${culprit} ${failed} of ${tests}${share}`
      : passed === 0 && undecided === 0
        ? 'No failure touched a request, so nothing was tested'
        : `The application passes ${passed} of ${tests}`;
  const doubt = undecided > 0 ? `, and ${undecided} ${undecided > 1 ? 'are' : 'is'} undecided` : '';

  const checks = failures.flatMap(({ outcome, result }) =>
    result?.data && outcome !== 'untouched' && !result.data.isUnread ? [result.data] : [],
  );
  const data = checks.find(({ whyNotChecked }) => whyNotChecked !== null) ?? checks[0];
  return [`${main}${doubt}.`, ...(data ? [describeDataCheck(data)] : [])].join(' ');
}

/** Returns the sentences that explain a row's verdict: the evidence, and then the causes. */
export function explainRow({ outcome, result }: Row): string[] {
  if (result === null || outcome === 'untouched') return [];
  const open = result.checks.filter(({ holds }) => !holds);
  const failed = open.filter(({ undecided }) => !undecided);
  const reasons = (failed.length > 0 ? failed : open).map(
    ({ text, reason, left }) =>
      reason ?? `${text} fails, because it is ${Number(left?.toPrecision(3))}`,
  );
  const isLate = failed.some(({ text }) => text === RECOVERS) || result.data?.isStalled === true;
  const hint = isLate && failed.length > 0 && !result.application.exit ? [RAISE_WAIT] : [];
  return [...new Set(reasons.map(sentence)), ...result.causes.map(describeCause), ...hint];
}

/** Returns the notes of all rows. An observation of only some rows begins with their ids. */
export function notesOfDrill({ failures }: ApplicationDrill): string[] {
  const tried = failures.flatMap(({ id, result }) => (result ? [{ id, result }] : []));
  const rowsByNote = new Map<string, string[]>();
  for (const { id, result } of tried)
    for (const note of listObservations(result))
      rowsByNote.set(note, [...(rowsByNote.get(note) ?? []), id]);
  const observations = [...rowsByNote].map(([note, ids]) =>
    ids.length === tried.length ? note : `in ${ids.join(', ')}, ${note}`,
  );
  return [...observations, ...listGeneralNotes(tried.map(({ result }) => result))].map(sentence);
}

export function downtimeCell({ outcome, result }: Row): string {
  const { downtime = null, isDown = false } = result?.application ?? {};
  if (downtime === null || outcome === 'untouched' || !result?.requests?.log.length) return '';
  if (result.application.exit || result.requests.isUnfinished) return '';
  return isDown ? 'ongoing' : formatFixedSeconds(downtime, 1);
}

/** Joins the numbered rows of one kind that need no explanation, and have the same outcome. */
function fold(rows: readonly Row[]): Row[] {
  const kindOf = ({ id }: Row): string => id.replace(/:\d+$/, '');
  const isPlain = ({ outcome, result }: Row): boolean => outcome === 'passed' || result === null;
  return rows.flatMap((row) => {
    const ofKind = rows.filter((each) => kindOf(each) === kindOf(row));
    const alike = ofKind.filter((each) => isPlain(each) && each.outcome === row.outcome);
    if (!isPlain(row) || alike.length === 1) return row;
    const tests = counted(alike.length, alike.length < ofKind.length ? 'other test' : 'test');
    const harm = row.result ? `none that lasts, in ${tests}` : `${row.harm} (${tests})`;
    return row === alike[0] ? { ...row, id: kindOf(row), harm, result: null } : [];
  });
}

function tableOf(rows: readonly Row[], style: Style): string[] {
  const head = ['Failure', 'Result', 'Downtime', 'Harm'];
  const cells = rows.map((row) => [
    row.id,
    OUTCOME_WORDS[row.outcome],
    downtimeCell(row),
    row.harm,
  ]);
  const widths = head.map((_, i) =>
    Math.max(...[head, ...cells].map((row) => row[i]?.length ?? 0)),
  );
  const lineOf = ([id = '', result = '', downtime = '', harm = '']: readonly string[]): string =>
    `  ${id.padEnd(widths[0] ?? 0)}  ${result.padEnd(widths[1] ?? 0)}  ` +
    `${downtime.padStart(widths[2] ?? 0)}  ${harm}`;
  const painted = rows.map(({ outcome }, i) => style[PAINTS[outcome]](lineOf(cells[i] ?? [])));
  return [style.strong(lineOf(head)), ...painted];
}

/** Explains each row that did not pass, failures first, without repeating a cause or output. */
function describeFindings(rows: readonly Row[], style: Style): string[] {
  const withOutcome = (wanted: Outcome): Row[] =>
    rows.filter(
      ({ outcome, result, repeats }) => outcome === wanted && result !== null && !repeats,
    );
  const firstRowOf = new Map<string, string>();
  const rowByOutput = new Map<string, string>();
  /** Only the first row shows its output, except that each exit may have a cause of its own. */
  const outputOf = ({ id, outcome, result, output }: Row): string[] => {
    const hasNotBegun = result?.requests?.log.length === 0 || result?.requests?.isUnfinished;
    const isFirst = rowByOutput.size === 0 && (outcome === 'failed' || hasNotBegun);
    if (output.length === 0 || !(isFirst || result?.application.exit)) return [];
    const first = rowByOutput.getOrInsert(output.join('\n'), id);
    if (first === id) return describeOutput(output, style);
    return paragraph(`The application's last output is the same as in ${first}.`, style);
  };

  return [...withOutcome('failed'), ...withOutcome('undecided')].flatMap((row) => {
    const causes = new Set(row.result?.causes.map(describeCause));
    const sentences = explainRow(row).map((each) => {
      const first = firstRowOf.get(each);
      if (causes.has(each) && !first) firstRowOf.set(each, row.id);
      return first ? `The cause is the same as in ${first}.` : each;
    });
    return [
      '',
      style.strong(`${row.id}: ${row.title}`),
      ...[...new Set(sentences)].flatMap((each) => paragraph(each, style)),
      ...outputOf(row),
      style.faint(`  ${row.command}`),
    ];
  });
}

/** Names the undecided rows that have no explanation, by the IDs that `--failure` takes. */
function listOpenRows(rows: readonly Row[], style: Style): string[] {
  const ids = rows
    .filter(({ outcome, result, repeats }) => outcome === 'undecided' && (!result || repeats))
    .map(({ id }) => id);
  if (ids.length === 0) return [];
  const advice = 'To decide a test that ended early or never began, give its ID to --failure';
  return ['', ...paragraph(`${advice}: ${ids.join(', ')}.`, style)];
}

function describeOutput(output: Tested['output'], style: Style): string[] {
  if (output.length === 0) return [];
  return ["  The application's last output:", ...output.map((line) => style.faint(`    ${line}`))];
}
