/** Reads the result of a query that was saved as CSV, TSV or JSON, or as psql prints it. */
import { parse } from 'csv-parse/sync';
import { psqlHeadings, readPsqlTable } from './psql-table.ts';
import { ImportError, positionAt, type SourceFile } from './reader.ts';

/** A record by lower-case column name. Null and missing values are empty strings. */
export interface ResultRow {
  readonly values: ReadonlyMap<string, string>;
  /** The line on which the record starts; null in JSON. */
  readonly line: number | null;
  /** The position among the records, from 1. */
  readonly number: number;
}

export interface ResultSet {
  readonly rows: readonly ResultRow[];
  /** The field separator; null in JSON. */
  readonly delimiter: string | null;
}

const DELIMITERS = [',', ';', '\t', '|'];
/** Spreadsheets put a title or empty lines above the header. */
const MAX_TITLE_LINES = 10;

/** Whether a file is a result set with all these columns, judged by its beginning. */
export function hasColumns({ text }: SourceFile, required: readonly string[]): boolean {
  if (!isJson(text)) return isPsqlTable(text, required) || findHeader(text, required) !== null;
  const head = text.slice(0, 1_000_000);
  return required.every((name) => new RegExp(`"${name}"\\s*:`, 'i').test(head));
}

/** Reads a file for which `hasColumns` holds. */
export function readResultSet(file: SourceFile, required: readonly string[]): ResultSet {
  if (isJson(file.text)) return readJson(file, required);
  if (!isPsqlTable(file.text, required)) return readCsv(file, required);
  const rows = readPsqlTable(file).map(({ cells, line }, at) => {
    const values = new Map(cells.map(([heading, value]) => [columnName(heading), value.trim()]));
    const row = { values, line, number: at + 1 };
    const missing = required.find((name) => !values.has(name));
    if (missing) throw rowError(file, row, `the record has no ${missing}; paste it whole`);
    return row;
  });
  return { rows, delimiter: '|' };
}

/** Whether a text is psql's aligned or expanded output, with all these columns. */
export function isPsqlTable(text: string, required: readonly string[]): boolean {
  const names = psqlHeadings(text)?.map(columnName);
  return names !== undefined && required.every((name) => names.includes(name));
}

/** An error in one record, located by its line or its number. */
export function rowError(file: SourceFile, row: ResultRow, why: string): ImportError {
  if (row.line !== null) return new ImportError(file.name, why, { line: row.line });
  return new ImportError(file.name, `record ${row.number}: ${why}`);
}

function isJson(text: string): boolean {
  return /^\s*(?:\{\s*"|\[\s*[{\]])/.test(text.slice(0, 4096));
}

function columnName(text: string): string {
  return text.replaceAll('"', '').trim().toLowerCase().replace(/[ -]/g, '_');
}

function findHeader(text: string, required: readonly string[]) {
  const lines = text.slice(0, 65_536).split('\n', MAX_TITLE_LINES);
  for (const [index, line] of lines.entries()) {
    for (const delimiter of DELIMITERS) {
      const names = line.split(delimiter).map(columnName);
      if (required.every((name) => names.includes(name))) return { index, delimiter, names };
    }
  }
  return null;
}

function readCsv(file: SourceFile, required: readonly string[]): ResultSet {
  const { index, delimiter, names } = findHeader(file.text, required)!;
  const rows: ResultRow[] = [];
  let line = index + 2;
  const addRecord = (record: string[], lastLine: number) => {
    const cells = record.map((cell) => cell.trim());
    const values = new Map(names.map((name, at) => [name, cells[at] ?? '']));
    const row = { values, line: line, number: rows.length + 1 };
    line = index + 1 + lastLine + 1;
    const filled = cells.filter((cell) => cell !== '');
    const isDecoration = filled.length === 1 && /^(?:[-+]+|\(\d+ rows?\)|#.*)$/.test(filled[0]!);
    const isHeader = required.every((name) => columnName(values.get(name)!) === name);
    if (filled.length === 0 || isDecoration || isHeader) return;
    const width = names.findLastIndex((name) => name !== '') + 1;
    if (cells.length < width || cells.slice(names.length).some((cell) => cell !== '')) {
      const why = `has ${cells.length} fields, but the header has ${names.length}`;
      throw rowError(file, row, `${why}; export the file again with psql --csv`);
    }
    rows.push(row);
  };
  try {
    parse(
      file.text
        .split('\n')
        .slice(index + 1)
        .join('\n'),
      {
        delimiter,
        relax_column_count: true,
        relax_quotes: true,
        ltrim: delimiter !== '\t',
        on_record: (record: string[], { lines }) => {
          addRecord(record, lines);
          return null;
        },
      },
    );
  } catch (error) {
    if (error instanceof ImportError) throw error;
    // The library's message quotes the field, which may hold a literal.
    const why = 'a quoted field is not closed properly; export the file again with psql --csv';
    throw new ImportError(file.name, why, { line });
  }
  return { rows, delimiter };
}

function readJson(file: SourceFile, required: readonly string[]): ResultSet {
  const records = recordsIn(parseJson(file), required);
  if (records.length === 0) {
    const why = `has no list of objects with the keys ${required.join(' and ')}`;
    throw new ImportError(file.name, `${why}; export it with json_agg`);
  }
  const rows = records.map((record, at) => {
    const entries = Object.entries(record).map(([key, value]) => {
      return [columnName(key), String(value ?? '').trim()] as const;
    });
    return { values: new Map(entries), line: null, number: at + 1 };
  });
  return { rows, delimiter: null };
}

/** One JSON value, or one on each line. */
function parseJson({ name, text }: SourceFile): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    try {
      return text.split('\n').flatMap((line) => (line.trim() === '' ? [] : [JSON.parse(line)]));
    } catch {
      const offset = /at position (\d+)/.exec((error as Error).message)?.[1];
      const at = offset === undefined ? undefined : positionAt(text, Number(offset));
      throw new ImportError(name, 'is not valid JSON; export it again with psql -At', at);
    }
  }
}

/** The objects that have the required keys, also inside a wrapper such as `{"rows": [...]}`. */
function recordsIn(value: unknown, required: readonly string[], depth = 0): object[] {
  if (typeof value !== 'object' || value === null || depth > 4) return [];
  const keys = Array.isArray(value) ? [] : Object.keys(value).map(columnName);
  if (required.every((name) => keys.includes(name))) return [value];
  return Object.values(value).flatMap((each) => recordsIn(each, required, depth + 1));
}
