/** Formats the figures of a design, for tables, charts and sentences. */

import { CLOUDS } from '../../hardware/presets/clouds.ts';
import { HOURS_PER_MONTH } from '../../hardware/presets/series.ts';
import { formatPercent, formatPercentDown, formatWhole, significant } from '../../kernel/format.ts';
import type { ComparedDesign, DesignFigures } from '../../studies/designs/result.ts';
import type { Availability } from '../../studies/failover/availability.ts';
import type { ReviewRow } from '../../studies/failover/review-row.ts';
import { downtimeText } from '../drill/wording.ts';

export const NO_FIGURE = '–';

export const SPARE_NOTE = 'A time with + starts once a spare machine is ready; none is included.';

/** A bill has estimated traffic and backups, so a difference below this share of it is noise. */
const SAME_BILL = 0.02;
/** Loads count as the same if they differ by less than this share. */
const SAME_LOAD = 0.05;

export function isSameBill(reference: number, monthly: number): boolean {
  return Math.abs(monthly - reference) < Math.max(1, SAME_BILL * reference);
}

export function isSameLoad(reference: number, load: number): boolean {
  return Math.abs(load - reference) <= SAME_LOAD * reference;
}

type Judged = Pick<ComparedDesign, 'name' | 'status' | 'reason'>;

/** Returns `✗` for a design that fails or is expected to, and `?` for an undecided one. */
export function markOf({ status, reason }: Judged): '' | '✗' | '?' {
  if (status === 'meets' || (status === 'estimated' && reason === null)) return '';
  return status === 'undecided' ? '?' : '✗';
}

export function markedName(design: Judged): string {
  return `${design.name} ${markOf(design)}`.trimEnd();
}

export function sourceText(isEstimate: boolean): string {
  return isEstimate ? 'estimate' : 'run';
}

export function hardwareText(figures: DesignFigures): string {
  const { servers, machine, sizes, coordinator, workers } = figures;
  if (!coordinator || coordinator === machine)
    return `${servers} × ${sizes ? `${sizes.least}–${sizes.most} ${sizes.unit}` : machine}`;
  const copies = Math.round(servers / (workers + 1));
  return `${servers - copies} × ${machine} + ${copies} × ${coordinator}`;
}

/** Returns the mean size for which a resized primary is billed; null for a fixed size. */
export function meanSizeText({ sizes, bill }: DesignFigures): string | null {
  const hours = bill.find(({ category }) => category === 'compute')?.quantity;
  return sizes && hours ? `${significant(hours / HOURS_PER_MONTH, 2)} ${sizes.unit}` : null;
}

/** Returns the name of a vendor of `DesignFigures.cloud`, as it stands after "on". */
export function cloudTitle(cloud: string): string {
  if (cloud === 'own') return 'your own machines';
  const known = Object.entries(CLOUDS).find(([name]) => name === cloud);
  return known?.[1].title ?? cloud.replace(/^./, (first) => first.toUpperCase());
}

/** Names a vendor other than the user's. No bill has the traffic between two clouds. */
export function otherCloudTitle(cloud: string): string {
  const isCloud = cloud in CLOUDS;
  return cloudTitle(cloud) + (isCloud ? ' (the application is assumed to move too)' : '');
}

/** Formats an estimated load with two digits: `4,300/s`. */
export function roughLoad(perSecond: number): string {
  const rough = significant(perSecond, 2);
  return `${rough < 10 ? rough : formatWhole(rough)}/s`;
}

/** Formats a latency in milliseconds, without the unit. */
export function milliseconds(seconds: number): string {
  return seconds < 0.00995 ? (1000 * seconds).toFixed(1) : formatWhole(1000 * seconds);
}

/** The failure rates allow one digit of the unavailability, which is rounded up at both ends. */
export function availabilityRange({ least, most }: Pick<Availability, 'least' | 'most'>): string {
  const [low, high] = [least, most].map((share) => {
    const nines = [0.99, 0.999, 0.9999, 0.99999].filter((each) => share > each).length;
    return withoutZeros(formatPercentDown(Math.min(share, 0.999999), nines));
  });
  return low === high ? low! : `${low} to ${high}`;
}

export function slaText({ sla }: DesignFigures): string {
  return sla ? withoutZeros(formatPercent(sla.availability, 3)) : 'none';
}

function withoutZeros(percent: string): string {
  return `${Number.parseFloat(percent)}%`;
}

/** The probe cannot time less than a second. */
export function formatDowntime(seconds: number): string {
  return seconds < 1 ? 'under 1 s' : downtimeText(seconds);
}

export function formatWorstDowntime({ downtime, needsSpare }: ReviewRow): string {
  if (downtime === null) return 'no recovery';
  if (needsSpare) return `${formatDowntime(downtime.worst)}+`;
  return downtime.worst === 0 ? 'none' : formatDowntime(downtime.worst);
}

/** Formats the longest time of commits that a loss destroys. */
export function formatLostData({ lostSeconds, canLoseCommits }: ReviewRow): string {
  if (lostSeconds === null) return 'all';
  const { worst } = lostSeconds;
  // Rounded down, a loss would seem to meet the limit that it just misses.
  return worst > 0 || canLoseCommits
    ? formatDowntime(worst < 1 ? worst : Math.ceil(worst))
    : 'none';
}

export function dollars(amount: number | null): string {
  return amount === null ? 'unknown' : `$${formatWhole(amount)}`;
}
