/** Summarizes a listing that is too long for one screen. */
import { counted } from '../../kernel/format.ts';
import { blocksText } from '../terminal/blocks.ts';
import { type Style, shorten, wrap } from '../terminal/style.ts';
import type { Entry, Listing } from './listing.ts';

/** Up to this many entries get a line each. */
const MOST_LISTED = 32;

/** Lists the topics with their first names, or the entries if they are few or have one topic. */
export function listingSummary({ noun, groups }: Listing, command: string, style: Style): string {
  const topics = new Map<string, Entry[]>();
  for (const { title, entries } of groups)
    topics.set(title, [...(topics.get(title) ?? []), ...entries]);
  const all = [...topics.values()].flat();
  const rows: NamedRow[] =
    topics.size === 1 || all.length <= MOST_LISTED
      ? all.map(({ name, description }) => [name, description])
      : [...topics].map(([title, entries]) => [
          title,
          `${String(entries.length).padStart(3)}  ${entries.map(({ name }) => name).join(', ')}`,
        ]);
  const answer =
    `${counted(all.length, noun)}. \`pgherd ${command} WORD\` describes those that match a name, ` +
    'a topic or a word, and --all describes every one.';
  return blocksText([wrap(answer, style.width).map(style.strong), namedLines(rows, style)]);
}

export type NamedRow = readonly [name: string, text: string];

/** Aligns texts beside their names. A text that is too long is cut, unless `wraps` is set. */
export function namedLines(rows: readonly NamedRow[], style: Style, wraps = false): string[] {
  const indent = Math.max(0, ...rows.map(([name]) => name.length)) + 4;
  const width = Math.max(20, style.width - indent);
  return rows.flatMap(([name, text]) =>
    (wraps ? wrap(text, width) : [shorten(text, width)]).map(
      (line, i) => (i === 0 ? `  ${name}` : '').padEnd(indent) + line,
    ),
  );
}
