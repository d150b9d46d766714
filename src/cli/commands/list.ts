import { formatRoughSeconds } from '../../kernel/format.ts';
import { search } from '../../report/reference/listing.ts';
import { shorten, wrap } from '../../report/terminal/style.ts';
import { FIRST_SCENARIOS, runTimes, scenarioListing } from '../bundled.ts';
import { EXIT, type ExitStatus } from '../exit.ts';
import type { Io } from '../io.ts';
import { styleFor } from '../terminal.ts';
import { noMatch } from './no-match.ts';

/** Longer names push their own line to the right instead of widening every line. */
const NAME_WIDTH = 24;

/**
 * `pgherd list`: the bundled scenarios by topic. A scenario's line starts with its name, and
 * headings and notes start with `#`.
 */
export function listCommand(term: string, io: Io): ExitStatus {
  const all = scenarioListing(io.scenarios);
  const { groups } = search(all, term);
  if (groups.length === 0 && term !== '') return noMatch(all, term, 'list', io);
  const style = styleFor(io.stdout, io.env);
  const times = runTimes(io.scenarios);
  const names = groups.flatMap((group) => group.entries.map((entry) => entry.name));
  const width = Math.min(NAME_WIDTH, Math.max(0, ...names.map((name) => name.length)));
  const hasMarks = names.some((name) => FIRST_SCENARIOS.includes(name));
  const hasTimes = names.some((name) => times.has(name));
  const headWidth = width + (hasMarks ? 2 : 0) + (hasTimes ? 7 : 0);

  const line = (name: string, title: string): string => {
    const mark = FIRST_SCENARIOS.includes(name) ? ' *' : '';
    const time = times.has(name) ? ` ${formatRoughSeconds(Math.ceil(times.get(name)!) || 1)}` : '';
    const facts = `${mark}${time.padStart(headWidth - name.length - mark.length)}  `;
    const indent = name.length + facts.length;
    const room = io.stdout.isTTY ? style.width - indent : title.length;
    // Search results are few, so their titles are wrapped instead of truncated.
    const text = term === '' ? [shorten(title, room)] : wrap(title, room);
    return style.strong(name) + facts + text.join(`\n${' '.repeat(indent)}`);
  };
  const blocks = groups.map(({ title, entries }) => [
    ...(title === '' ? [] : [style.strong(`# ${title}`)]),
    ...entries.map(({ name, description }) => line(name, description)),
  ]);
  const notes = [
    ...(hasMarks ? ['# * Start here: pgherd run NAME, then pgherd explain NAME.'] : []),
    ...(hasTimes ? ['# Times are for all variants on one core; more cores share the work.'] : []),
  ];
  if (notes.length > 0) blocks.push(notes.map(style.faint));
  io.stdout.write(blocks.map((lines) => `${lines.join('\n')}\n`).join('\n'));
  return EXIT.held;
}
