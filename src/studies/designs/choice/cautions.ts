/** Says what a user must know before buying a design's chosen machine. */

import { PAGE_BYTES } from '../../../hardware/sizes.ts';
import {
  counted,
  formatBytes,
  formatPercent,
  formatWhole,
  significant,
} from '../../../kernel/format.ts';
import { listed } from '../../../scenario/problem.ts';
import { keptMemoryBytes, leastMemoryBytes } from '../../choose/common/suitability.ts';
import { GROWTH_DAYS } from '../../choose/offers.ts';
import { daysUntilFull } from '../../choose/volumes.ts';
import { sumOf } from '../../estimate/demand.ts';
import { diskLabel } from '../../review/labels.ts';
import { thinMarginText } from '../../review/margin.ts';
import { awaitedRoundTrip } from '../../review/surviving-state.ts';
import { roomNotes } from '../limits.ts';
import type { NamedServer } from '../server-names.ts';
import type { Appraisal, Priced } from './appraisal.ts';
import { diskOf } from './choose.ts';
import { objectionTo, offerName } from './neighbours.ts';
import { choiceOf } from './outline.ts';
import type { Confirmed, Trial } from './trial.ts';

/** An estimate and a run disagree widely if they differ by this factor. */
const WIDE = 1.3;
/** Differences below this utilization decide no purchase. */
const RELEVANT_UTILIZATION = 0.15;
/** A round trip of more seconds than this is longer than those between the zones of a cloud. */
const NEARBY_SECONDS = 0.003;

/** Returns null if the data does not grow, or the storage grows with it. */
export function daysOfSpace({ need, offer, machine }: Appraisal): number | null {
  return daysUntilFull(need.current, choiceOf(need.outline.parts.design.hosting, offer), machine);
}

/** Returns the sentences that belong with a recommendation of `chosen`. */
export function cautionsOf(
  chosen: Priced,
  confirmed: Confirmed | null,
  today: NamedServer | undefined,
): string[] {
  const { machine, need } = chosen;
  const cautions = confirmed ? disagreementsOf(confirmed).sentences : [];
  const thin = thinMargin(chosen, confirmed);
  if (thin) cautions.push(`The ${thin.slice('the '.length)}.`);
  if (need.outline.parts.design.shards)
    cautions.push('It needs a schema and queries that can be divided by one column.');
  const { situation } = chosen.busiest;
  const wait = awaitedRoundTrip(situation);
  if (
    wait > NEARBY_SECONDS &&
    situation.demand.transactions.some((t) => t.writes && t.perSecond > 0)
  )
    cautions.push(
      `Each commit waits about ${significant(1000 * wait, 2)} ms for the distant standby.`,
    );
  const { clientPool } = need.outline;
  if (clientPool) {
    const pool = `a pool of about ${formatWhole(clientPool)}`;
    const advice =
      need.connections > 0 && need.connections < clientPool
        ? `It is judged with ${formatWhole(need.connections)} connections, but ${pool} is safer`
        : `The application needs ${pool} connections`;
    cautions.push(
      `${advice}, because a request holds one for longer when its server is in another zone.`,
    );
  }
  if (today && machine.memoryBytes < (keptMemoryBytes(need.current) || today.memoryBytes)) {
    const [less, more] = [machine, today].map(({ memoryBytes }) => formatBytes(memoryBytes));
    const usedPages = sumOf(chosen.busiest.servers[0]?.pages ?? [], ({ pages }) => pages);
    const used = usedPages > 0 ? `about ${formatBytes(PAGE_BYTES * usedPages)}` : 'assumed';
    cautions.push(
      `It has ${less} of memory, where today’s server has ${more}. If the working set is larger ` +
        `than ${used}, it needs more memory or a faster disk.`,
    );
  }
  if (machine.memoryBytes < leastMemoryBytes(need.current))
    cautions.push('Its memory is too small for the indexes of this data.');
  const days = daysOfSpace(chosen);
  // A disk that lasts for the period for which it was bought needs no caution.
  if (days !== null && days < (need.growthDays || GROWTH_DAYS)) {
    const when = days < 1 ? 'within 1 day' : `in about ${counted(significant(days, 2), 'day')}`;
    const daily = formatBytes(need.current.bytesPerDay);
    cautions.push(
      `Its disk is full ${when}, because the workload’s inserts add ${daily} a day. State the ` +
        'real growth or the mean load to correct that.',
    );
  }
  return cautions;
}

/** Describes a machine that carries the load without the margin; null for any other. */
export function thinMargin({ shortfall, busiest }: Priced, trial: Trial | null): string | null {
  const isOverloaded = trial ? trial.overload : (busiest.resources[0]?.capacityShare ?? 0) >= 1;
  if (shortfall === null || shortfall.kind === 'latency' || isOverloaded) return null;
  return thinMarginText(shortfall.text);
}

/** Returns the cautions on a run that changed neither the estimate's machine nor its bill. */
export function asidesOf(confirmed: Confirmed): string[] {
  const { sentences, changesAnswer } = disagreementsOf(confirmed);
  return changesAnswer ? [] : sentences;
}

/** Compares the first run with the estimate that chose its machine. */
function disagreementsOf(confirmed: Confirmed): { sentences: string[]; changesAnswer: boolean } {
  const [first = confirmed] = confirmed.trials;
  const { expected, corrected } = first;
  const isWide = (a: number, b: number) => Math.max(a, b) > WIDE * Math.min(a, b);
  const parts = (['cpu', 'disk'] as const).flatMap((resource) => {
    const [before, after] = [expected.busiest[resource], corrected.busiest[resource]];
    if (Math.max(before, after) < RELEVANT_UTILIZATION || !isWide(before, after)) return [];
    const name = resource === 'cpu' ? 'CPU' : 'disk';
    return `a ${name} utilization of ${formatPercent(after)} instead of ${formatPercent(before)}`;
  });
  const billed = confirmed.review.monthly;
  const isKept = confirmed.expected === expected;
  const isBillOff =
    isKept && first.overload === null && !!billed && isWide(billed, expected.monthly);
  if (isBillOff)
    parts.push(`a bill of $${formatWhole(billed)} instead of $${formatWhole(expected.monthly)}`);
  const disk = expected.offer.instance === confirmed.expected.offer.instance && expected.offer.disk;
  const name = offerName(expected) + (disk && !isKept ? ` with ${diskLabel(disk)}` : '');
  const sentences =
    parts.length > 0
      ? [`The run disagrees with the estimate: on ${name} it gave ${parts.join(', and ')}.`]
      : [];
  const objection = objectionTo(first);
  if (!isKept && objection !== null) {
    const price = `$${formatWhole(expected.monthly)} a month`;
    sentences.push(`The estimate chose ${name} at ${price}, but in its run ${objection}.`);
  }
  return { sentences, changesAnswer: isBillOff || (!isKept && objection !== null) };
}

/** Returns the notes on what a design's hardware and bill assume. The bill lacks `jobs`. */
export function purchaseNotes(chosen: Priced, jobs: readonly string[]): string[] {
  const { need, machine } = chosen;
  const { burstableCaution } = need.outline.parts.design.hosting;
  const notes = roomNotes(need.current, diskOf(chosen));
  if (machine.instance?.cpuCredits && burstableCaution) notes.push(burstableCaution);
  if (jobs.length > 0) notes.push(`the bill leaves out the I/O and traffic of ${listed(jobs)}`);
  return notes;
}
