/** Reads the values of a comparison as a user writes them, on the command line or in a form. */
import { parseDesign } from '../../components/wiring/catalog.ts';
import { DEFAULT_REGION } from '../../components/wiring/wiring.ts';
import { pricedRegions } from '../../hardware/presets/region-prices.ts';
import { GIB } from '../../hardware/sizes.ts';
import { nearest } from '../../scenario/suggest.ts';
import { parseFraction, parseRate, parseSize } from '../../scenario/units.ts';
import type { Application } from './application.ts';

export type Read<Value> = { ok: true; value: Value } | { ok: false; why: string };

export const DEFAULT_APPLICATION: Application = {
  load: 1000,
  reads: 0.8,
  dataBytes: 50 * GIB,
  region: DEFAULT_REGION,
};

const MOST_DESIGNS = 16;
const LOADS = [1, 100_000] as const;
const SIZES = [GIB, 10 * 1024 * GIB] as const;

export function readDesigns(text: string): Read<string[]> {
  const names = text.split(',').map((name) => name.replace(/\s/g, ''));
  for (const name of names) {
    const parsed = parseDesign(name);
    if (!parsed.ok) return parsed;
    if (parsed.design === null)
      return { ok: false, why: `"${name}" only adds; put a design first, such as patroni${name}` };
  }
  const value = [...new Set(names)];
  if (value.length <= MOST_DESIGNS) return { ok: true, value };
  return { ok: false, why: `at most ${MOST_DESIGNS} designs can be compared at once` };
}

export function readLoad(text: string): Read<number> {
  const why = 'expected transactions per second from 1/s to 100k/s, such as 2000/s';
  return within(parseRate(/^[\d.]+k?$/.test(text) ? `${text}/s` : text), LOADS, why);
}

export function readReads(text: string): Read<number> {
  const why = 'expected the share of transactions that only read, from 0% to 100%, such as 80%';
  return within(parseFraction(text), [0, 1], why);
}

export function readData(text: string): Read<number> {
  const why = 'expected the size of the tables and indexes from 1GB to 10TB, such as 200GB';
  return within(parseSize(text), SIZES, why);
}

export function readRegion(text: string): Read<string> {
  if (pricedRegions.includes(text)) return { ok: true, value: text };
  const example = nearest(text, pricedRegions) ?? 'eu-central-1';
  return { ok: false, why: `expected a region of AWS, Google Cloud or Azure, such as ${example}` };
}

function within(
  parsed: { ok: true; value: number } | { ok: false },
  [least, most]: readonly [number, number],
  why: string,
): Read<number> {
  return parsed.ok && parsed.value >= least && parsed.value <= most ? parsed : { ok: false, why };
}
