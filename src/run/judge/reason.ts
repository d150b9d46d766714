/** The reasons that the judge can give, and the sentence for each. */

import { counted, formatCount, formatSeconds, formatShare } from '../../kernel/format.ts';
import type { Metrics } from '../../measure/reading.ts';
import { describeScope } from '../../measure/requests/downtime-scope.ts';
import type { RequestFigure, SampleCounts } from '../../measure/requests/figures.ts';
import type { LastingLatency } from '../../measure/result.ts';
import {
  failedBecause,
  type Operation,
  type Unfinished,
  undecidedBecause,
} from '../../measure/unfinished/entry.ts';

/** The remedy for a run that ends before the write-back of dirty pages. */
export const START_STEADY = 'set `start.steady` to true';

/** The samples of a metric, as a plural noun, and what became of them if that is known. */
export interface Tally {
  readonly of: string;
  readonly counts: SampleCounts | undefined;
}

export type Reason =
  /** The values decide the check. */
  | { readonly kind: 'measured' }
  /** It limits the time of failovers, and the run needed none. */
  | { readonly kind: 'no-failover-needed' }
  /** There was no failover, and no server could take a write for longer than one may last. */
  | { readonly kind: 'missed-failover'; readonly seconds: number }
  /** It limits a time, and too large a share of the samples failed. */
  | ({ readonly kind: 'unserved-requests'; readonly share: number } & Tally)
  | { readonly kind: 'ongoing-outage' }
  /** A harm that nothing will repair would break it in the end. */
  | { readonly kind: 'lasting-harm'; readonly entry: Unfinished }
  /** A metric has no value, or the check divides by zero. */
  | { readonly kind: 'no-samples'; readonly why: string }
  /** Its clients did none of the work that it is about. */
  | { readonly kind: 'no-work'; readonly why: string }
  /** None of the work that it is about succeeded. */
  | ({ readonly kind: 'none-finished' } & Tally)
  /** It limits stale rereads, and the stale reads of a cache would break it. */
  | { readonly kind: 'stale-cache'; readonly metric: string; readonly reads: number }
  /** Cancelled samples hide a mean or a part of the requests' time, or a long one has not ended. */
  | ({
      readonly kind: 'abandoned-requests';
      readonly unknown: 'mean' | 'total' | 'part' | 'end';
    } & Tally)
  /** It limits a latency, which would probably reach `seconds` once pages are written back. */
  | ({ readonly kind: 'before-write-back' } & LastingLatency)
  /** The service was down for longer than it allows, but no request waited that long. */
  | { readonly kind: 'unnoticed-outage'; readonly seconds: number; readonly operation: Operation }
  /** An expectation holds only because the metric leaves out the outage of a shard. */
  | { readonly kind: 'shard-down'; readonly seconds: number }
  /** Unfinished work could still break it. */
  | { readonly kind: 'unfinished'; readonly entry: Unfinished }
  /** Something that was not simulated could break it. */
  | { readonly kind: 'gap'; readonly why: string; readonly gaps: string[] }
  /** A shortcut, or the lack of some run, keeps the command from judging it. */
  | { readonly kind: 'no-evidence'; readonly why: string };

/** Puts a reason into words. With `isExcerpt`, the user did not choose the run's length or load. */
export function describeReason(
  reason: Exclude<Reason, { kind: 'measured' }>,
  isExcerpt: boolean,
): string {
  switch (reason.kind) {
    case 'no-failover-needed':
      return 'no failover was needed';
    case 'missed-failover': {
      const time = formatSeconds(reason.seconds);
      return `no server could take a write for ${time}, without a failover`;
    }
    case 'unserved-requests':
      return (
        (describeTally(reason) ?? `${formatShare(reason.share)} of the ${reason.of} failed`) +
        '; one that fails or times out is slower than any limit'
      );
    case 'none-finished':
      return `${describeTally(reason) ?? `no ${reason.of} finished`}, so nothing tested this limit`;
    case 'stale-cache':
      return (
        `rereads bypass the cache, which served ${counted(reason.reads, 'stale read')}; ` +
        `limit ${reason.metric} instead, or check the invariant readYourWrites`
      );
    case 'ongoing-outage':
      return 'the outage had not ended when the run did';
    case 'lasting-harm':
      return isExcerpt ? reason.entry.text : failedBecause(reason.entry);
    case 'no-work':
      return isExcerpt ? reason.why : `${reason.why}; let clients do that work after the warm-up`;
    case 'abandoned-requests': {
      if (reason.unknown === 'end')
        return (
          `one of the ${reason.of} had taken far longer than the others and had not ended` +
          (isExcerpt ? '' : '; lengthen `duration`')
        );
      const some = reason.counts ? formatCount(reason.counts.cancelled) : 'some';
      const consequence = {
        mean: 'the mean is unknown; limit a percentile',
        total: 'their total time is unknown',
        part: 'this part of their time is unknown; limit their latency',
      }[reason.unknown];
      return `a timeout or a cancellation ended ${some} of the ${reason.of}, so ${consequence}`;
    }
    case 'before-write-back':
      return (
        `the run is too short for ${reason.server}'s write-back of dirty pages, whose bursts may ` +
        `raise this latency to about ${formatSeconds(Number(reason.seconds.toPrecision(2)))}; ` +
        (reason.isSteadyIgnored
          ? 'lengthen `duration`, since `start.steady` needs a steady primary ' +
            'that writes from the start'
          : START_STEADY)
      );
    case 'unnoticed-outage':
      return reason.operation === 'read'
        ? `the clients read too seldom to measure an outage ` +
            `of up to ${formatSeconds(reason.seconds)}; raise their rate`
        : `the clients wrote too seldom to notice ${formatSeconds(reason.seconds)} in which no ` +
            'server could take a write; raise their rate, or check outage.unwritable';
    case 'shard-down':
      return (
        `a shard was down for ${formatSeconds(reason.seconds)} while others were served; ` +
        `\`slo\` counts that as downtime`
      );
    case 'unfinished':
      return isExcerpt
        ? `when the run ended, ${reason.entry.text}`
        : undecidedBecause(reason.entry);
    case 'gap':
    case 'no-samples':
    case 'no-evidence':
      return reason.why;
  }
}

/** Returns a clause such as "0 of 4 requests finished"; null without counts. */
function describeTally({ of, counts }: Tally): string | null {
  if (!counts) return null;
  const { finished, failed, open } = counts;
  const all = Math.round(finished + failed + open);
  if (all === 0) return null;
  return `${formatCount(finished)} of ${formatCount(all)}${all === 1 ? '' : ` ${of}`} finished`;
}

/** Says what a figure counts that its metric does not, in words that can follow its value. */
export function describeFigure(
  figure: RequestFigure,
  measured: number | null,
  metrics: Metrics,
  samples = 'requests',
): string {
  if (figure.kind === 'latency' && samples !== 'requests')
    return `with the ${samples} that failed or had not ended`;
  if (figure.kind === 'latency')
    return 'with the requests that failed, still waited or could not be sent';
  if (figure.kind === 'downtime') {
    const { value, group } = figure;
    if (value < (measured ?? 0)) return 'without ordinary work and time without demand';
    return describeScope(metrics, group, figure);
  }
  const { wanted, failed, stalled, unsent } = figure;
  const counts = Object.entries({
    failed,
    'took far longer than usual': stalled,
    'went unsent while their client was blocked': unsent,
  })
    .filter(([, count]) => Math.round(count) > 0)
    .map(([what, count]) => `${formatCount(Math.round(count))} ${what}`);
  const all = `of ${formatCount(Math.round(wanted))} requests`;
  return counts.length === 0 ? all : `${all}: ${counts.join(', ')}`;
}
