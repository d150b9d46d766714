import { regionNames, regionRoundTrip } from '../../hardware/presets/regions.ts';
import { MICROSECOND, MILLISECOND, toSeconds } from '../../kernel/time.ts';
import { constantDuration, type DurationSpec, toDistribution } from '../duration-spec.ts';
import { namesInOrder } from '../file-order.ts';
import type { Network, NetworkPath, Zone } from '../model.ts';
import { naturalCompare } from '../natural-order.ts';
import { nearest } from '../suggest.ts';
import type { Context } from './context.ts';

/**
 * Resolves the zones and the round-trip time, bandwidth and loss between each pair. The most
 * specific entry wins: a pair of zones, a zone and a region, a pair of regions, then `same-zone`
 * and `same-region`, then the cloud region presets.
 */
export function resolveNetwork(context: Context): Network {
  const zones = resolveZones(context);
  const names = [...zones.keys()];
  for (const kind of ['rtt', 'bandwidth', 'loss'] as const) checkKeys(context, kind, zones);
  const paths = new Map<string, NetworkPath>();
  for (const [i, from] of names.entries())
    for (const to of names.slice(i))
      paths.set(pathKey(from, to), pathBetween(context, zones.get(from)!, zones.get(to)!));
  return { zones, paths };
}

/** The means of the default round-trip times. */
export const SAME_ZONE = 200 * MICROSECOND;
export const SAME_REGION = MILLISECOND;

/** Returns the key of the link between two zones, in either order. */
export function pathKey(a: string, b: string): string {
  return naturalCompare(a, b) <= 0 ? `${a}~${b}` : `${b}~${a}`;
}

/** Returns the link between two zones. */
export function pathOf(network: Network, a: string, b: string): NetworkPath {
  return network.paths.get(pathKey(a, b))!;
}

/** Returns the mean round trip between two zones, in seconds. */
export function roundTripSeconds({ network }: { network: Network }, a: string, b: string): number {
  return toSeconds(toDistribution(pathOf(network, a, b).rtt).mean);
}

const MOST_ZONES = 200;

function resolveZones(context: Context): Map<string, Zone> {
  const regions = context.file.network?.zones;
  if (regions === undefined) return new Map([['a', { name: 'a', region: 'us-east-1' }]]);
  const given = namesInOrder(context.file, 'zones');
  if (given.length === 0) context.findings.problem(['network', 'zones'], 'needs at least one zone');
  if (given.length > MOST_ZONES)
    context.findings.problem(['network', 'zones'], `has more than ${MOST_ZONES} zones`);
  return new Map(
    given.slice(0, MOST_ZONES).map((name) => [name, { name, region: regions[name]! }]),
  );
}

type Kind = 'rtt' | 'bandwidth' | 'loss';

/** Checks that every key is a keyword or a pair of known names, and that no pair repeats. */
function checkKeys(context: Context, kind: Kind, zones: ReadonlyMap<string, Zone>): void {
  const regions = new Set([...zones.values()].map((zone) => zone.region));
  const known = [...zones.keys(), ...regions];
  const seen = new Set<string>();
  for (const key of Object.keys(context.file.network?.[kind] ?? {})) {
    if (key === 'same-zone' || key === 'same-region') continue;
    const path = ['network', kind, key];
    const sides = key.split('~');
    if (sides.length !== 2) {
      const why = 'is not same-zone, same-region or a pair such as a~b';
      const hint = nearest(key, ['same-zone', 'same-region']);
      context.findings.problem(path, why, { nearest: hint, atKey: true });
      continue;
    }
    checkPair(context, path, sides, known);
    const pair = pathKey(sides[0]!, sides[1]!);
    if (seen.has(pair))
      context.findings.problem(path, 'gives the same pair twice', { atKey: true });
    seen.add(pair);
  }
}

function checkPair(
  context: Context,
  path: string[],
  sides: readonly string[],
  known: readonly string[],
): void {
  for (const side of sides) {
    if (known.includes(side)) continue;
    if (regionNames.includes(side)) {
      context.findings.warning('likely-mistake', path, `no zone is in ${side}`, { atKey: true });
      continue;
    }
    const why = `"${side}" is neither a zone nor a zone's region`;
    const hint = nearest(side, known);
    const pair = hint === undefined ? undefined : path.at(-1)!.replace(side, hint);
    context.findings.problem(path, why, { nearest: pair, atKey: true });
  }
}

function pathBetween(context: Context, from: Zone, to: Zone): NetworkPath {
  const network = context.file.network ?? {};
  const given = lookUp(network.rtt ?? {}, from, to);
  return {
    zones: [from.name, to.name],
    rtt: given ?? knownRoundTrip(context, from, to),
    isGiven: given !== undefined,
    isDefault: given === undefined && from.region === to.region,
    bandwidthBitsPerSecond: lookUp(network.bandwidth ?? {}, from, to) ?? null,
    loss: lookUp(network.loss ?? {}, from, to) ?? 0,
  };
}

/** Returns the round-trip time between zones of different regions; null if it is unknown. */
export function roundTripBetween(
  given: Readonly<Record<string, DurationSpec>>,
  from: Zone,
  to: Zone,
): DurationSpec | null {
  return lookUp(given, from, to) ?? regionRoundTrip(from.region, to.region);
}

function lookUp<T>(given: Readonly<Record<string, T>>, from: Zone, to: Zone): T | undefined {
  if (from.name === to.name) return given[`${from.name}~${to.name}`] ?? given['same-zone'];
  const pairs = [
    [from.name, to.name],
    [from.name, to.region],
    [from.region, to.name],
    [from.region, to.region],
  ] as const;
  for (const [a, b] of pairs) {
    if (Object.hasOwn(given, `${a}~${b}`)) return given[`${a}~${b}`];
    if (Object.hasOwn(given, `${b}~${a}`)) return given[`${b}~${a}`];
  }
  return from.region === to.region ? given['same-region'] : undefined;
}

function knownRoundTrip(context: Context, from: Zone, to: Zone): DurationSpec {
  if (from.name === to.name) return constantDuration(SAME_ZONE);
  if (from.region === to.region) return constantDuration(SAME_REGION);
  const known = regionRoundTrip(from.region, to.region);
  if (known !== null) return known;
  const wrong = regionNames.includes(from.region) ? to : from;
  context.findings.problem(
    ['network', 'zones', wrong.name],
    `the round-trip time between ${from.region} and ${to.region} is unknown; set network.rtt ` +
      `"${from.region}~${to.region}"`,
    { nearest: nearest(wrong.region, regionNames) },
  );
  return constantDuration(0);
}
