/** The user's own sites: their number and distance, their zones, and what is assumed of them. */
import type { Sites } from '../../components/wiring/sites.ts';
import { significant } from '../../kernel/format.ts';
import { toSeconds } from '../../kernel/time.ts';
import { type Assumption, assumption } from '../../scenario/assumptions/catalog.ts';
import { SAME_REGION, SAME_ZONE } from '../../scenario/resolve/network.ts';
import { parseCount, parseDuration } from '../../scenario/units.ts';
import type { Run } from '../../scenario/variants.ts';

type Read = { ok: true; value: number } | { ok: false; why: string };

/** No design uses more. */
export const MOST_SITES = 3;
/** Light takes 10 µs for a kilometre of fibre and back, and a route is half as long again. */
const SECONDS_PER_KM = 15e-6;
const KM_PER_MILE = 1.609;
const LONGEST_ROUND_TRIP = 0.3;

export function readSites(text: string): Read {
  const value = Number(text);
  if (Number.isInteger(value) && value >= 1 && value <= MOST_SITES) return { ok: true, value };
  return { ok: false, why: 'expected 1, 2 or 3, since no design uses more than three sites' };
}

/** Returns the seconds of a round trip, which is given as such or as a distance. */
export function readDistance(text: string): Read {
  const [, amount = '', unit = ''] = /^(.+?) ?(km|mi|miles?)$/i.exec(text) ?? [];
  const count = parseCount(amount);
  const kilometres =
    (count.ok ? count.value : Number.NaN) * (unit.toLowerCase() === 'km' ? 1 : KM_PER_MILE);
  const time = parseDuration(text);
  const value = time.ok
    ? toSeconds(time.value)
    : significant(toSeconds(SAME_ZONE) + kilometres * SECONDS_PER_KM, 2);
  if (value > 0 && value <= LONGEST_ROUND_TRIP) return { ok: true, value };
  const why = 'expected a distance such as 40km or 25mi, or a round trip up to 300ms, such as 3ms';
  return { ok: false, why };
}

/** Whether an assumption is about the prices of a cloud's machines. */
export function isAboutCloud({ code }: Pick<Assumption, 'code'>): boolean {
  return code === 'region' || code === 'on-demand';
}

/** Replaces the assumptions about a cloud by those about the sites. */
export function assumeSites(all: readonly Assumption[], sites: Sites, run: Run): Assumption[] {
  const { count, roundTrip } = sites;
  const { rtt } = (run.values['network'] ?? {}) as { rtt?: unknown };
  const isDistanceKnown = roundTrip !== undefined || count === 1 || rtt !== undefined;
  const usual = `${1000 * toSeconds(SAME_REGION)}ms`;
  return [
    ...(count === undefined ? [assumption('sites', 'network.zones', null)] : []),
    ...(isDistanceKnown ? [] : [assumption('site-distance', 'network.rtt.same-region', usual)]),
    ...all.filter((each) => !isAboutCloud(each)),
  ];
}

/** Rewrites one of pgherd's own sentences about zones for the user's sites. */
export function zonesAsSites(text: string): string {
  return text.replace(/(?<=^|\s)zone(?=s?(?:[\s,;.]|$))/g, 'site');
}
