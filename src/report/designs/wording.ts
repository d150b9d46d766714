/** The notes on the tables of a comparison of designs, in sentences. */

import { counted, formatRoughSeconds } from '../../kernel/format.ts';
import { quotedName } from '../../measure/names.ts';
import { withReasonsOnce } from '../../run/undecided.ts';
import { FAILURE } from '../../studies/designs/comparison/assumptions.ts';
import type { ComparedDesign, DesignComparison } from '../../studies/designs/result.ts';
import { type BuiltDesign, findRow, isBuilt } from '../../studies/designs/winners.ts';
import { markOf, SPARE_NOTE } from './cells.ts';
import { remarkLines } from './remarks.ts';

/** The number of different reasons that the short report gives. */
const MOST_REASONS = 4;

type Shown = Pick<DesignComparison, 'designs'>;

/** Explains the columns and the marks of the main table. */
export function legendText({ designs }: Shown, isFull = true): string {
  const marks = designs.filter(isBuilt).map(markOf);
  const hasEstimates = designs.some(({ status }) => status === 'estimated');
  const hasLag = designs.some(({ figures }) => figures?.replicaLag || figures?.staleReadShare);
  const sentences = [
    isFull &&
      hasLag &&
      'Every read from a replica or cache counts as stale, however short the lag.',
    'Downtime and lost data are the worst case when a host is lost.',
    designs.some(({ figures }) => figures && findRow(figures, 'host')?.needsSpare) && SPARE_NOTE,
    hasEstimates && 'An estimate has passed no check.',
    marks.includes('✗') && `A design with ✗ fails${hasEstimates ? ', or is expected to' : ''}.`,
    marks.includes('?') && 'A design with ? is undecided.',
  ];
  return sentences.filter(Boolean).join(' ');
}

const TABLE_NOTE =
  'Read and write times are the median / 99th percentile latency of a transaction. Headroom ' +
  'is the factor by which the load can grow before the busiest resource is saturated';

/** Returns the sentences that explain the table. */
export function tableNotes(comparison: DesignComparison): string[] {
  const built = comparison.designs.filter(isBuilt);
  const isBurstable = built.some(({ figures }) => figures.isBurstable);
  return [
    `${TABLE_NOTE}${isBurstable ? ' or the mean of a burstable CPU reaches its baseline' : ''}.`,
    ...retentionNotes(built),
    ...comparison.assumptions,
  ];
}

/** Joins the notes into paragraphs: the legend, the workload, and how designs are tested. */
export function noteParagraphs(comparison: DesignComparison): string[] {
  const notes = tableNotes(comparison);
  const workload = notes.length - comparison.assumptions.length;
  const tests = Math.max(workload, notes.indexOf(FAILURE));
  return [notes.slice(0, workload), notes.slice(workload, tests), notes.slice(tests)]
    .map((sentences) => sentences.join(' '))
    .filter(Boolean);
}

/** Describes the workload, and how its load and data were derived. */
export function workloadNote({ assumptions }: DesignComparison): string {
  const tests = assumptions.indexOf(FAILURE);
  return assumptions.slice(0, tests < 0 ? undefined : tests).join(' ');
}

function retentionNotes(built: readonly BuiltDesign[]): string[] {
  const names = new Map<number, string[]>();
  for (const { name, figures } of built) {
    const seconds = figures.backupRetention;
    if (seconds) names.set(seconds, [...(names.get(seconds) ?? []), name]);
  }
  const parts = [...names].map(([seconds, some]) => {
    const days = seconds / 86_400;
    const time = Number.isInteger(days) ? counted(days, 'day') : formatRoughSeconds(seconds);
    return (
      `${time} in ` +
      `${some.length === built.length ? 'every design' : some.map(quotedName).join(', ')}`
    );
  });
  return parts.length > 0 ? [`Backups are kept for ${parts.join(', and for ')}.`] : [];
}

/** Returns why each design that does not meet everything does not, and which lack backups. */
export function reasonLines({ designs }: Shown, isFull = true): string[] {
  const having = (...statuses: ComparedDesign['status'][]) =>
    designs.filter(({ status }) => statuses.includes(status));
  const reasonOf = ({ reason }: ComparedDesign) =>
    reason === null ? [] : [reason.replace(/^undecided/, 'is undecided')];
  const asSubject = (names: string, count: number) => (count > 1 ? `Each of ${names}` : names);
  const asLeftOut = (names: string, count: number) =>
    `${names} ${count > 1 ? 'are' : 'is'} left out:`;
  const ofRuns = remarkLines(having('misses', 'overloaded', 'undecided'), reasonOf, asSubject);
  const all = [
    ...ofRuns,
    ...remarkLines(having('unavailable'), reasonOf, asLeftOut),
    ...remarkLines(having('estimated'), reasonOf, asSubject),
  ];
  const reasons = all.slice(0, isFull ? undefined : Math.max(MOST_REASONS, ofRuns.length));
  if (reasons.length < all.length)
    reasons.push(`--verbose gives ${counted(all.length - reasons.length, 'more reason')}.`);
  const bare = designs.flatMap(({ name, figures }) => (figures?.hasBackups === false ? name : []));
  const caveat = designs.some(({ figures }) => figures?.availability)
    ? '. The availability assumes that it is rebuilt an hour later than the slowest restore ends'
    : '';
  const backups =
    `There are no backups in ${bare.map(quotedName).join(', ')}, so a mistake can destroy ` +
    `data${caveat}.`;
  const skipped = designs.flatMap(({ checks }) => checks.filter(({ outOfScope }) => outOfScope));
  const unjudged = withReasonsOnce(skipped, ({ lacks }) => lacks === 'gap').map(
    ({ text, reason }) => `${text} is undecided: ${reason}`,
  );
  return [...reasons, ...new Set(unjudged), ...(bare.length > 0 ? [backups] : [])];
}
