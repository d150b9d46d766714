/** Picks the lines of an application's output that a drill keeps for a row. */
import { stripVTControlCharacters } from 'node:util';

const KEPT_LINES = 8;
const KEPT_LINE_LENGTH = 200;

/**
 * Returns the last lines of `output`. Indented lines and the brackets that close them are left out,
 * because stack frames would displace the error's message.
 */
export function lastLinesOf(output: Buffer): string[] {
  const end = output.subarray(-10 * KEPT_LINES * KEPT_LINE_LENGTH);
  return stripVTControlCharacters(end.toString('utf8'))
    .split(/[\r\n]+/)
    .filter((line) => /^\S/.test(line) && /[\p{L}\p{N}]/u.test(line))
    .slice(-KEPT_LINES)
    .map((line) => line.slice(0, KEPT_LINE_LENGTH));
}
