/** Rewrites the parameters in a statement's text, and maps error positions back. */
import { unitOffsets } from '../../parse/parser.ts';
import type { Use } from './uses.ts';

export interface Rewritten {
  readonly sql: string;
  /** Converts a UTF-16 offset in `sql` to one in the original text. */
  readonly original: (offset: number) => number;
}

/** `replace` returns the SQL for a parameter, or undefined to keep it. */
export function rewrite(
  text: string,
  uses: readonly Use[],
  replace: (use: Use) => string | undefined,
): Rewritten {
  const units = unitOffsets(text);
  const places = new Map(uses.map((use) => [use.location, use]));
  const shifts = [{ from: 0, by: 0 }];
  let sql = '';
  let copied = 0;
  for (const use of [...places.values()].sort((a, b) => a.location - b.location)) {
    const at = units(use.location);
    const start = use.typeLocation === undefined ? at : units(use.typeLocation);
    const value = replace(use) ?? `$${use.number}`;
    sql += text.slice(copied, start);
    sql += start === at ? value : `CAST(${value} AS ${text.slice(start, at)})`;
    copied = at + /^\$\d+/.exec(text.slice(at))![0].length;
    shifts.push({ from: sql.length, by: copied - sql.length });
  }
  return {
    sql: sql + text.slice(copied),
    original: (offset) => offset + shifts.findLast(({ from }) => from <= offset)!.by,
  };
}

const SQUASHED = /^\$\d+(?:::[\w ]+)?\s*\/\*, \.\.\. \*\//;

/** Whether pg_stat_statements of version 18 has shortened a list to this parameter. */
export function isSquashed(text: string, { location }: Use): boolean {
  return SQUASHED.test(text.slice(unitOffsets(text)(location)));
}
