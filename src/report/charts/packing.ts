/** The compact JSON in which a page carries a section. */

import { significant } from '../../kernel/format.ts';
import type { Section } from './spec.ts';

/** Significant digits of the plotted values; labels show three or four. */
const DIGITS = 5;

/** Returns JSON that is safe inside a script element. Lines share equal arrays of `x`. */
export function pack(section: Section): string {
  const indexes = new Map<string, number>();
  const body = JSON.stringify(section, (key, value) => {
    if (!Array.isArray(value)) return value;
    if (key === 'y') return value.map((y) => y && significant(y, DIGITS));
    if (key !== 'x') return value;
    const text = JSON.stringify(value);
    return indexes.getOrInsert(text, indexes.size);
  });
  return `{"xs":[${[...indexes.keys()].join()}],"section":${body}}`.replaceAll('<', '\\u003c');
}

export function unpack(json: string): Section {
  const { xs, section } = JSON.parse(json);
  for (const chart of section.charts) for (const line of chart.lines) line.x = xs[line.x];
  return section;
}
