/**
 * Reads psql's aligned, wrapped and expanded output, with border 1 or 2 and in ASCII or Unicode
 * (fe_utils/print.c). Values are not quoted there, so they may contain the separator.
 */
import { ImportError, type SourceFile } from './reader.ts';

export interface PsqlRecord {
  /** Pairs of a column's heading and its value. */
  readonly cells: [heading: string, value: string][];
  /** The line on which the record starts, from 1. */
  readonly line: number;
}

const BAR = /[|│║]/;
const JUNCTION = /[+┼├┤╪╞╡╬╠╣╫╟╢]/g;
const RULER = /^\s*[-+\u2500-\u257f]{3,}\s*$/;
const RECORD = /^\s*[-+\u2500-\u257f]+\[ RECORD \d+ \]/;
const FOOTER = /^\s*(?:\(\d+ \p{L}+\)\s*$|Time: \d|\S+[=-][*!]?[#>](?: |$))/u;
/** What a mark in a cell's right margin puts between its text and that of the next line. */
const JOINTS: Readonly<Record<string, string>> = { '+': '\n', '↵': '\n', '.': '', '…': '' };
/** The prompt and the query may be pasted above the table. */
const MAX_LINES_ABOVE = 40;
const FIX = 'paste it unchanged, or export it with psql --csv';

/** Returns the column headings of the table that a text begins with; null if there is none. */
export function psqlHeadings(text: string): string[] | null {
  const lines = text.slice(0, 1_000_000).split('\n', 1000);
  const start = startOf(lines);
  if (start < 0) return null;
  if (!RECORD.test(lines[start]!)) return headingsOf(lines[start - 1]!);
  return expandedRecords(lines, start)[0]!.cells.map(([heading]) => heading);
}

/** Reads a file for which `psqlHeadings` is not null. */
export function readPsqlTable(file: SourceFile): PsqlRecord[] {
  const lines = file.text.split('\n');
  const start = startOf(lines);
  if (RECORD.test(lines[start]!)) return expandedRecords(lines, start);
  return alignedRecords(file.name, lines, start);
}

/** The index of the first record's title, or of the ruler below the header; -1 if there is none. */
function startOf(lines: readonly string[]): number {
  return lines
    .slice(0, MAX_LINES_ABOVE)
    .findIndex((line, at) => RECORD.test(line) || isHeaderRuler(line, lines[at - 1]));
}

function isHeaderRuler(line: string, above = ''): boolean {
  return RULER.test(line) && line.search(JUNCTION) >= 0 && BAR.test(above);
}

function headingsOf(line: string): string[] {
  return unframed(line)
    .split(BAR)
    .map((heading) => heading.trim());
}

function unframed(line: string): string {
  return line.trim().replace(/^[|│║](.*)[|│║]$/, '$1');
}

function alignedRecords(source: string, lines: readonly string[], start: number): PsqlRecord[] {
  const headings = headingsOf(lines[start - 1]!);
  const records: PsqlRecord[] = [];
  let edges: number[] | null = edgesOf(lines[start]!);
  let joints: (string | undefined)[] = [];
  for (let at = start + 1; at < lines.length; at++) {
    const line = lines[at]!;
    if (isHeaderRuler(lines[at + 1] ?? '', line) && headingsOf(line).join() === headings.join()) {
      edges = edgesOf(lines[++at]!);
      continue;
    }
    if (edges === null || line.trim() === '' || RULER.test(line)) continue;
    const cells = cellsAt(line, edges) ?? unframed(line).split(BAR).map(unmarked);
    if (cells.length !== headings.length) {
      if (!FOOTER.test(line)) {
        const why = `does not line up with the ${headings.length} columns of the header`;
        throw new ImportError(source, `${why}; ${FIX}`, { line: at + 1 });
      }
      edges = null;
      continue;
    }
    if (joints.every((joint) => joint === undefined))
      records.push({ cells: headings.map((heading) => [heading, '']), line: at + 1 });
    for (const [column, cell] of records.at(-1)!.cells.entries()) {
      const { text, joint } = cells[column]!;
      cell[1] += joint === '' ? text : text.trimEnd() + (joint ?? '');
    }
    joints = cells.map(({ joint }) => joint);
  }
  if (joints.some((joint) => joint !== undefined)) {
    const { line } = records.at(-1)!;
    throw new ImportError(source, `the last row is cut off; ${FIX}`, { line });
  }
  return records;
}

/** One line of a value. `joint` is undefined if the value ends there. */
interface Cell {
  readonly text: string;
  readonly joint: string | undefined;
}

function unmarked(text: string): Cell {
  return { text, joint: undefined };
}

/** The screen columns of the separators, with one on each side of the table. */
function edgesOf(ruler: string): number[] {
  const junctions = [...ruler.matchAll(JUNCTION)].map(({ index }) => index);
  const left = ruler.search(/\S/);
  return junctions[0] === left ? junctions : [left - 1, ...junctions, ruler.trimEnd().length];
}

/** Cuts a line at `edges`. Returns null if its separators are elsewhere. */
function cellsAt(line: string, edges: readonly number[]): Cell[] | null {
  const screen = screenColumns(line);
  if (!edges.slice(1, -1).every((edge) => BAR.test(screen[edge] ?? ''))) return null;
  if (/[^\s|│║]/.test(screen.slice(edges.at(-1)).join(''))) return null;
  return edges.slice(1).map((right, column) => {
    const joint = JOINTS[screen[right - 1] ?? ''];
    const text = screen.slice(edges[column]! + 1, joint === undefined ? right : right - 1).join('');
    return { text: text.replace(/^[ .…]/, ''), joint };
  });
}

const WIDE_SCRIPTS = /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\uff00-\uff60]/;
const WIDE = new RegExp(`${WIDE_SCRIPTS.source}|\\p{Ideographic}|\\p{Emoji_Presentation}`, 'u');

/** The text in each column of a terminal: a wide character takes two, a combining one none. */
function screenColumns(line: string): string[] {
  if (/^[ -~]*$/.test(line)) return line.split('');
  const characters = line.match(/.[\p{Mn}\p{Me}]*/gsu) ?? [];
  return characters.flatMap((each) => (WIDE.test(each) ? [each, ''] : [each]));
}

function expandedRecords(lines: readonly string[], start: number): PsqlRecord[] {
  const records: PsqlRecord[] = [];
  const isFramed = /^\s*[+┌╔╒╓]/.test(lines[start]!);
  for (let at = start; at < lines.length; at++) {
    if (RECORD.test(lines[at]!)) {
      records.push({ cells: [], line: at + 1 });
      continue;
    }
    const line = isFramed ? unframed(lines[at]!) : lines[at]!;
    const [, heading, margin, text = ''] = /^([^|│║]*)[|│║]([ .…]?)(.*)$/s.exec(line) ?? [];
    if (heading === undefined || FOOTER.test(line)) continue;
    const { cells } = records.at(-1)!;
    const last = cells.at(-1);
    if (heading.trim() !== '') cells.push([heading.trim(), text]);
    else if (last !== undefined) {
      const isWrapped = margin === '.' || margin === '…';
      const above = last[1].trimEnd().replace(/[+↵.…]$/, '');
      last[1] = (isWrapped ? above : `${above.replace(/ +$/, '')}\n`) + text;
    }
  }
  return records;
}
