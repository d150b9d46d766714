/**
 * Reads the syntax of `pgbouncer.ini` (PgBouncer's lib/usual/cfparser.c and src/loader.c). Errors
 * never quote the text, which may hold passwords.
 */

/** A file or pasted text. `Source` adds what the caller needs to report a position in it. */
export interface IniText {
  readonly text: string;
}

export interface IniPosition<Source> {
  readonly source: Source;
  readonly offset: number;
}

/** A `name = value` line, or one parameter of a line in `[databases]` or `[users]`. */
export interface IniSetting<Source> extends IniPosition<Source> {
  readonly name: string;
  readonly value: string;
}

export interface IniRemark<Source> extends IniPosition<Source> {
  readonly why: string;
}

/** Settings by lower-case name. A later line replaces an earlier one. */
export type IniSettings<Source> = Map<string, IniSetting<Source>>;

/** Returns the text of an included file, or null if it cannot be read. */
export type Include<Source> = (path: string, from: Source) => Source | null;

const SECTIONS = ['pgbouncer', 'databases', 'users', 'peers'];
/** MAX_INCLUDE in cfparser.c. */
const DEEPEST_INCLUDE = 10;
const MOST_INCLUDES = 100;
const ASSIGNMENT = /^(?:'([^']+)'|"([^"]+)"|([\w.*-]+))[ \t]*=[ \t]*/;

/** The content of one or more `pgbouncer.ini` files. */
export class PgbouncerIni<Source extends IniText> {
  readonly settings: IniSettings<Source> = new Map();
  readonly databases = new Map<string, IniSettings<Source>>();
  readonly users = new Map<string, IniSettings<Source>>();
  readonly errors: IniRemark<Source>[] = [];
  readonly warnings: IniRemark<Source>[] = [];
  /** The lines that can be read here, but with which the real PgBouncer does not start. */
  readonly refused: IniRemark<Source>[] = [];
  private readonly include: Include<Source>;
  private includes = 0;
  /** A section continues into an included file and out of it. */
  private section = 'pgbouncer';

  constructor(include: Include<Source>) {
    this.include = include;
  }

  /** Adds a text. Lines before its first section header count as lines of `[pgbouncer]`. */
  read(source: Source, depth = 0): void {
    if (depth === 0) this.section = 'pgbouncer';
    for (const { 0: line, index: offset } of source.text.matchAll(/\S[^\r\n]*/g)) {
      if (!/^[#;]/.test(line)) this.readLine(line.trimEnd(), { source, offset }, depth);
    }
  }

  private readLine(line: string, at: IniPosition<Source>, depth: number): void {
    const header = /^\[([^\]]*)\]\s*(?:[#;].*)?$/.exec(line);
    const assignment = ASSIGNMENT.exec(line);
    if (/^%include[ \t]/.test(line)) this.readInclude(line.slice(8).trim(), at, depth);
    else if (header !== null) {
      this.section = header[1]!.trim().toLowerCase();
      if (!SECTIONS.includes(this.section))
        this.errors.push({ ...at, why: `unknown section; use one of ${SECTIONS.join(', ')}` });
    } else if (assignment === null) {
      const why = 'expected "name = value", "[section]", "%include FILE" or a comment';
      this.errors.push({ ...at, why });
    } else {
      const [{ length }, single, double, plain] = assignment;
      const name = single ?? double ?? plain!;
      this.assign({ ...at, offset: at.offset + length, name, value: line.slice(length) });
    }
  }

  private readInclude(path: string, at: IniPosition<Source>, depth: number): void {
    if (depth >= DEEPEST_INCLUDE || ++this.includes > MOST_INCLUDES) {
      this.errors.push({ ...at, why: 'too many nested files; check that none includes itself' });
      return;
    }
    const included = this.include(path, at.source);
    const why = `%include ${path} is left out: it cannot be read; put it beside this file`;
    if (included === null) this.warnings.push({ ...at, why });
    else this.read(included, depth + 1);
  }

  private assign(line: IniSetting<Source>): void {
    if (this.section === 'databases') this.databases.set(line.name, this.parametersOf(line));
    else if (this.section === 'users') this.users.set(line.name, this.parametersOf(line));
    else if (this.section === 'pgbouncer') {
      const name = line.name.toLowerCase();
      this.settings.set(name, { ...line, name });
      if (!/^\d[\d.]*\s+[#;]/.test(line.value)) return;
      const why =
        `PgBouncer does not start with a comment after the value of ${name}; ` +
        'move the comment to a line of its own';
      this.refused.push({ source: line.source, offset: line.offset, why });
    }
  }

  /** Splits a connection string. A quoted value has `''` for a quote. Passwords are dropped. */
  private parametersOf({ source, offset, value: text }: IniSetting<Source>): IniSettings<Source> {
    const parameters: IniSettings<Source> = new Map();
    const pair = /(\w+)\s*=\s*('(?:''|[^'])*'|[^\s']\S*|$)\s*/y;
    for (let at = 0; at < text.length && !/[#;]/.test(text[at]!); at = pair.lastIndex) {
      const [, key, given = ''] = pair.exec(text) ?? [];
      if (key === undefined) {
        const why = "expected name=value pairs; put a value with spaces in 'single quotes'";
        this.errors.push({ source, offset: offset + at, why });
        break;
      }
      const name = key.toLowerCase();
      const value = given.startsWith("'") ? given.slice(1, -1).replaceAll("''", "'") : given;
      if (name !== 'password') parameters.set(name, { source, offset: offset + at, name, value });
    }
    return parameters;
  }
}

/** The places to look for an included file: beside the including file first, then as written. */
export function includeCandidates(path: string, including: string): string[] {
  const folder = including.replace(/[^/\\]*$/, '');
  const beside = folder + path.replace(/^.*[/\\]/, '');
  return [...new Set(/^(?:[/\\]|\w:)/.test(path) ? [beside, path] : [folder + path, beside])];
}
