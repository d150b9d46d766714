/** The sentences under the table of a design review: the state after a loss, and the sources. */

import { type BuiltDesign, findRow } from '../../studies/designs/winners.ts';
import type { Protection, ReviewedLoss } from '../../studies/failover/review-row.ts';
import type { DesignReviewRow } from '../../studies/review/result.ts';
import { listed } from '../drill/wording.ts';
import { milliseconds } from './cells.ts';
import { formatLimit } from './review.ts';
import { inTermsOf } from './sites.ts';

const EVENTS: Readonly<Record<ReviewedLoss, string>> = {
  host: 'a lost host',
  zone: 'a lost zone',
  region: 'a lost region',
  replica: 'a lost replica',
  mistake: 'a restore',
};

const LACKS: Readonly<Record<Protection, string>> = {
  failover: 'no further automatic failover',
  synchronous: 'no synchronous copy',
  'other-zone': 'no standby in another zone',
  'other-region': 'no standby in another region',
  quorum: 'no spare DCS member',
};

/**
 * Says why the peak is not carried, and which protection is gone until the repair. Unless `isFull`,
 * only the first loss with a miss and the first with a lack are described.
 */
export function aftermathText({ figures }: BuiltDesign, isFull: boolean): string {
  const sentences = (describe: (row: DesignReviewRow) => string | null) => {
    const events = new Map<string, string[]>();
    for (const row of figures.review.filter(({ loss }) => isFull || loss !== 'mistake')) {
      const text = describe(row);
      if (text) events.set(text, [...(events.get(text) ?? []), EVENTS[row.loss]]);
    }
    const all = [...events].map(([text, names]) => {
      const named = isFull ? listed(names, 'or') : (names[0] ?? '');
      return { event: inTermsOf(figures, named), text };
    });
    return isFull ? all : all.slice(0, 1);
  };
  const stated = [
    ...sentences(({ afterwards }) => afterwards?.miss ?? null),
    ...(isFull ? sentences(describeLatency) : []),
    ...sentences((row) => inTermsOf(figures, describeLacks(row))),
  ];
  return stated
    .map(({ event, text }, i) =>
      event === stated[i - 1]?.event ? `Also, ${text}.` : `After ${event}, ${text}.`,
    )
    .join(' ');
}

/** Says that commits go on without a copy once the standby is lost; empty if they do not. */
export function describeLostStandby(figures: BuiltDesign['figures']): string {
  const row = findRow(figures, 'replica');
  if (!row?.afterwards?.lacks.includes('synchronous') || row.needsPerson) return '';
  const remedy = figures.isSelfManaged ? '; add a standby, or let strict mode stop them' : '';
  return `Once a server is lost, commits have ${LACKS.synchronous} until the repair${remedy}.`;
}

/** Completes "it ..." for the first loss after which the peak is not carried; null if none is. */
export function describeUncarriedPeak(figures: BuiltDesign['figures']): string | null {
  const row = figures.review.find(({ carriesPeak }) => carriesPeak === false);
  if (row === undefined) return null;
  const { p99, isSaturated } = row.afterwards ?? {};
  const latency = p99 && !isSaturated ? ` (p99 ${milliseconds(p99)} ms)` : '';
  return `does not carry the peak after ${inTermsOf(figures, EVENTS[row.loss])}${latency}`;
}

/** Completes "it ..." if the peak is carried slowly, in normal operation or after a loss. */
export function describeSlowPeak(figures: BuiltDesign['figures']): string | null {
  if (figures.slowP99) return `has a p99 of ${milliseconds(figures.slowP99)} ms at the peak`;
  const row = figures.review.find(({ afterwards }) => afterwards?.isSlow);
  if (!row?.afterwards?.p99) return null;
  const event = inTermsOf(figures, EVENTS[row.loss]);
  return `slows to a p99 of ${milliseconds(row.afterwards.p99)} ms after ${event}`;
}

function describeLatency({ afterwards }: DesignReviewRow): string | null {
  if (!afterwards?.p99) return null;
  return `the p99 at the peak is ${milliseconds(afterwards.p99)} ms (${afterwards.basis})`;
}

function describeLacks({ afterwards }: DesignReviewRow): string {
  const all = afterwards?.lacks ?? [];
  // Without a standby to fail over to, its zone goes without saying.
  const lacks = all.filter((each) => each !== 'other-zone' || !all.includes('failover'));
  if (lacks.length === 0) return '';
  return `there is ${listed(lacks.map((each) => LACKS[each]))} until the repair`;
}

/** Explains the column of bases, and cites the vendor's figures. */
export function sourcesText({ figures }: BuiltDesign): string {
  const cited = figures.review
    .flatMap(({ published }) => published)
    .map(({ figure, seconds, source }) => {
      const harm = figure === 'downtime' ? 'downtime' : 'lost data';
      return `${formatLimit(seconds)} of ${harm} (${source})`;
    });
  const vendor = cited.length > 0 ? ` The vendor gives ${listed([...new Set(cited)])}.` : '';
  return `The basis is that of the largest part of the worst case.${vendor}`;
}
