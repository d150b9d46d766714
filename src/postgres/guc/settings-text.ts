/**
 * Reads settings in the forms that people have them: `postgresql.conf` (guc-file.l), `ALTER SYSTEM`
 * statements, and the output of `SHOW ALL` or of a query on `pg_settings`. Names and values are
 * not checked here, and `include` lines are returned like any other setting.
 */
import { readSettingsTable } from './settings-listing.ts';

export { type SettingRow, valueOfRow } from './settings-listing.ts';

/** One setting of a text. Offsets count characters from the start of the text. */
export interface SettingEntry {
  /** In lower case. */
  readonly name: string;
  /** Without quotes and escapes, as `parseSetting` takes it. */
  readonly value: string;
  readonly nameAt: number;
  readonly valueAt: number;
}

export interface SettingsText {
  /** `table` is a server's own report; `conf` was written by a person or a tool. */
  readonly format: 'conf' | 'table';
  /** One entry for each name; the last line that sets a name wins, as in Postgres. */
  readonly entries: readonly SettingEntry[];
  /** Lines that could not be read. The messages quote no values, which may be passwords. */
  readonly errors: readonly { readonly offset: number; readonly why: string }[];
  /** The major version that the text reveals; null if it reveals none. */
  readonly version: number | null;
}

/** The directives of `postgresql.conf` that name other files. */
export const INCLUDES: readonly string[] = ['include', 'include_if_exists', 'include_dir'];

/** Reads any of the supported forms. Never throws. */
export function readSettingsText(given: string): SettingsText {
  // Text copied from a web page has no-break spaces. Both replacements keep the offsets.
  const text = given.replaceAll('\u00a0', ' ').replaceAll(/\r(?!\n)/g, '\n');
  const table = readSettingsTable(text);
  const { entries: all, errors } = table === null ? readConf(text) : checked(table);
  const entries = [...new Map(all.map((entry) => [entry.name, entry])).values()];
  const format = table === null ? 'conf' : 'table';
  return { format, entries, errors, version: versionIn(text, entries) };
}

function checked(rows: readonly SettingEntry[]): Pick<SettingsText, 'entries' | 'errors'> {
  const isNamed = ({ name }: SettingEntry) => /^[a-z_][\w$.]*$/.test(name);
  const errors = rows
    .filter((row) => !isNamed(row))
    .slice(0, MOST_ERRORS)
    .map(({ nameAt }) => ({ offset: nameAt, why: 'expected the name of a setting' }));
  if (rows.length === 0) errors.push({ offset: 0, why: 'the table has no rows of settings' });
  return { entries: rows.filter(isNamed), errors };
}

const BLANK = /(?:\s+|#.*|--.*)/y;
const ALTER_SYSTEM = /alter\s+system\s+set\s+/iy;
const NAME = /[A-Za-z_\u0080-\uffff][\w$.\u0080-\uffff]*/y;
const EQUALS = /[ \t]*=[ \t]*|[ \t]+(?:to[ \t]+)?|(?=')/iy;
const QUOTED = /'((?:[^'\\\n]|\\.|''){0,100000})'/y;
/** An RDS formula may contain spaces; other values without quotes are one word. */
const UNQUOTED = /(?:\$?\{|[A-Za-z]+\()[^#;\r\n]{0,1000}[})]|[^\s#;'=]+/y;
const LINE_END = /[ \t]*(?:;[ \t]*)?(?:(?:#|--).*)?\r?(?:\n|$)/y;
const MOST_ERRORS = 20;
const OR_TABLE = ', or the header of a table with the columns name and setting';

function readConf(text: string): Pick<SettingsText, 'entries' | 'errors'> {
  const entries: SettingEntry[] = [];
  const errors: { offset: number; why: string }[] = [];
  let at = 0;
  const take = (pattern: RegExp) => {
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    if (match !== null) at = pattern.lastIndex;
    return match;
  };
  /** Reads one setting, or returns why it cannot. */
  const readLine = (): string | null => {
    take(ALTER_SYSTEM);
    const nameAt = at;
    const name = take(NAME)?.[0].toLowerCase();
    if (name === undefined || !take(EQUALS))
      return `expected name = value${nameAt === 0 ? OR_TABLE : ''}`;
    if (text[at] === '"') return `the value of ${name} needs single quotes, not double quotes`;
    const isQuoted = text[at] === "'";
    const valueAt = isQuoted ? at + 1 : at;
    const match = take(isQuoted ? QUOTED : UNQUOTED);
    if (match === null)
      return isQuoted
        ? `the value of ${name} has no closing quote`
        : `${name} has no value; write '' for an empty one`;
    if (!take(LINE_END))
      return `unexpected text after the value of ${name}; put single quotes around the whole value`;
    entries.push({ name, value: isQuoted ? unescaped(match[1]!) : match[0], nameAt, valueAt });
    return null;
  };
  while (at < text.length && errors.length < MOST_ERRORS) {
    if (take(BLANK)) continue;
    const why = readLine();
    if (why === null) continue;
    errors.push({ offset: at, why });
    at = text.indexOf('\n', at) + 1 || text.length;
  }
  return { entries, errors };
}

const ESCAPES: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' };

/** guc-file.l:DeescapeQuotedString. */
function unescaped(quoted: string): string {
  return quoted.replace(/''|\\([0-7]{1,3})|\\(.)/g, (_, octal?: string, letter?: string) => {
    if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8));
    return letter === undefined ? "'" : (ESCAPES[letter] ?? letter);
  });
}

/** From the server's own report, PGTune's heading or the directory layout of a Linux package. */
function versionIn(text: string, entries: readonly SettingEntry[]): number | null {
  const value = (name: string) => entries.find((entry) => entry.name === name)?.value ?? '';
  const match =
    /^(\d{1,2})\d{4}$/.exec(value('server_version_num')) ??
    /^(\d{1,2})\b/.exec(value('server_version')) ??
    /^(?:#|--) DB Version: (\d{1,2})\b/m.exec(text) ??
    /\/(?:postgresql|pgsql)\/(\d\d)\//.exec(value('data_directory'));
  return match === null ? null : Number(match[1]);
}
