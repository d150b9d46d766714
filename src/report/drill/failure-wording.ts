/** Describes one failure of a drill in words: how often it happens, what it costs, and why. */
import { formatWhole, significant } from '../../kernel/format.ts';
import { isUnmeasured, ownOutcome } from '../../studies/drill/ranking.ts';
import { type Drill, type DrillRow, SHORT_TIMEOUT } from '../../studies/drill/result.ts';
import type { Range } from '../../studies/failover/range.ts';
import { longerOf } from '../../studies/verdicts/objectives.ts';
import { downtimeText, endsWaitText, listed } from './wording.ts';

/** The end of the cause, for each kind of failure that needs no person. */
const ENDS: Partial<Record<DrillRow['kind'], string>> = {
  host: 'the host returns',
  zone: 'the zone returns',
  region: 'the region returns',
  partition: 'the link returns',
  blip: 'the link returns',
  'disk-stall': 'the disk responds again',
};

const DONE: Record<NonNullable<DrillRow['shortenedBy']>, string> = {
  repair: 'repaired the cluster',
  promotion: 'promoted a standby',
  restore: 'restored a backup',
};

const endOf = ({ kind }: DrillRow): string => ENDS[kind] ?? 'the cause is gone';

/** Returns how often a failure is expected, such as `once in 50 years`; null without a year. */
export function frequencyOf({ id }: DrillRow, { year }: Drill): string | null {
  const perYear = year?.shares.find((each) => each.id === id)?.perYear;
  return perYear === undefined ? null : frequencyText(perYear);
}

export function frequencyText(perYear: number): string {
  if (perYear === 0) return 'never';
  if (perYear >= 1.5) return `${formatWhole(perYear)} times a year`;
  if (perYear > 2 / 3) return 'once a year';
  if (perYear < 1e-4) return 'less than once in 10,000 years';
  return `once in ${formatWhole(significant(1 / perYear, 2))} years`;
}

/** Returns what ends a failure, for a table. */
export function recoveryText(row: DrillRow, { backups }: Drill): string {
  if (row.hasSplitBrain) return 'split brain';
  if (row.recovery === 'never') return backups === 'unknown' ? 'backups unknown' : 'none';
  if (row.recovery === 'waits') return `when ${endOf(row)}`;
  return row.recovery === 'person' ? 'manual repair' : 'automatic';
}

/** Returns a clause such as `until the zone returns`; empty for an automatic recovery. */
export function untilText(row: DrillRow): string {
  const usual = row.restore ? 'restore' : row.delayedStandby ? 'promotion' : 'repair';
  const byHand = `a person has ${DONE[row.shortenedBy ?? usual]}`;
  if (row.recovery === 'waits')
    return `, until ${endOf(row)}${row.shortenedBy ? ` or ${byHand}` : ''}`;
  return row.recovery === 'person' ? `, until ${byHand}` : '';
}

/** Returns the sentences about the downtime, with the cluster's own recovery first. */
export function downtimeSentences(given: DrillRow): string[] {
  const row = ownOutcome(given);
  const { writes, reads } = row;
  const operation = writes?.worst ? 'Write' : reads?.worst ? 'Read' : null;
  if (operation === null) return row.recovery === 'never' ? [] : ['There is no downtime.'];
  const whose = row.isPartial ? ' for some requests' : '';
  const time = rangeText(operation === 'Write' ? writes! : reads!);
  return [`${operation} downtime is ${time}${whose}${untilText(row)}.`, ...waitSentences(given)];
}

/** Says what clients without timeouts would see, if that differs. */
export function waitSentences(row: DrillRow): string[] {
  const own = ownOutcome(row);
  const isLonger = (waited: Range | null, timed: Range | null) =>
    waited &&
    timed &&
    rangeText(waited) !== rangeText(timed) &&
    Math.max(waited.typical - timed.typical, waited.worst - timed.worst) > SHORT_TIMEOUT;
  const operation = (['writes', 'reads'] as const).find((each) => isLonger(row[each], own[each]));
  const time = operation && row[operation];
  if (!time) return [];

  const who = operation === 'reads' && row.writes ? 'Reads of clients' : 'Clients';
  const wait = `${who} without timeouts would wait ${rangeText(time)}`;
  return [row.waitEndedBy ? `${wait}, but ${endsWaitText(row.waitEndedBy)} sooner.` : `${wait}.`];
}

export function readSentences(given: DrillRow): string[] {
  const { writes, reads } = ownOutcome(given);
  if (!writes || !reads || writes.worst + reads.worst === 0) return [];
  if (rangeText(reads) === rangeText(writes)) return ['Reads are down for the same time.'];
  return [reads.worst === 0 ? 'Reads continue.' : `Read downtime is ${rangeText(reads)}.`];
}

/** Names the affected client groups if some are spared, or return sooner than others. */
export function groupSentences(given: DrillRow, { clientGroups }: Drill): string[] {
  const { affected } = ownOutcome(given);
  if (affected.length === 0) return [];
  const names = affected.map(({ group }) => group);
  const who = `client ${names.length === 1 ? 'group' : 'groups'} ${listed(names)}`;
  const only = `Only the ${who} ${names.length === 1 ? 'is' : 'are'} affected.`;
  const times = affected.map((each) => `${downtimeText(longerOf(each).worst)} for ${each.group}`);
  return [
    ...(affected.length < clientGroups.length ? [only] : []),
    ...(new Set(affected.map(({ recovery }) => recovery)).size > 1
      ? [`The worst downtime is ${listed(times)}.`]
      : []),
  ];
}

/** Returns the sentences about the loss and the cause. */
export function harmSentences(row: DrillRow, drill: Drill): string[] {
  const all = [lossSentence(row, drill), row.explanation, promotionSentence(row)];
  return all.filter((each) => each !== null);
}

function promotionSentence(row: DrillRow): string | null {
  const { downtime, lostSeconds } = row.ifPromoted ?? {};
  if (!downtime || !lostSeconds || ownOutcome(row).recovery === 'automatic') return null;
  const lost =
    lostSeconds.worst < 1
      ? 'the last commits'
      : `up to ${downtimeText(lostSeconds.worst)} of commits`;
  const time = `the downtime is ${rangeText(downtime)}`;
  return `If a person promotes a standby instead of waiting, ${time}, and ${lost} can be lost.`;
}

function lossSentence(row: DrillRow, { backups }: Drill): string | null {
  const { kind, lostCommits, lostSeconds, hasSplitBrain } = row;
  if (lostCommits === null) {
    const what = kind === 'mistake' ? 'The rows are' : 'All data is';
    return `${what} lost${backups === 'unknown' ? ' unless there is a backup' : ''}.`;
  }
  if (lostCommits.worst === 0) {
    if (hasSplitBrain) return 'There is a split brain.';
    return row.canLoseCommits ? 'The most recent commits can be lost.' : null;
  }
  const count = significant(Math.ceil(lostCommits.worst), 2);
  const span = lostSeconds!.worst < 1 ? '' : ` (${downtimeText(lostSeconds!.worst)} of writes)`;
  const commits = `${formatWhole(count)} ${count === 1 ? 'commit' : 'commits'}${span}`;
  if (hasSplitBrain) return `A split brain loses up to ${commits}.`;
  return `Up to ${commits} ${count === 1 ? 'is' : 'are'} lost.`;
}

function rangeText(range: Range): string {
  const [typical, worst] = [range.typical, range.worst].map(downtimeText) as [string, string];
  return typical === worst ? typical : `${typical}, at worst ${worst}`;
}

/** Returns the header and the cells of each failure, without its name. */
export function failureCells(rows: readonly DrillRow[], drill: Drill): string[][] {
  const isOfReads = drill.failures.every(({ writes }) => writes === null);
  const cells = rows.map(ownOutcome).map((row) => {
    const time = isOfReads ? row.reads : row.writes;
    const times = time ? [time.typical, time.worst].map(downtimeText) : ['–', '–'];
    return [...times, isUnmeasured(row) ? 'not measured' : recoveryText(row, drill)];
  });
  const hasReads = drill.failures.some(({ reads }) => reads !== null);
  return [
    [`${isOfReads && hasReads ? 'read' : 'write'} downtime`, 'at worst', 'recovery'],
    ...cells,
  ];
}
