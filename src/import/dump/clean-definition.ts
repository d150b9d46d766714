/**
 * Removes the comments of a schema, and replaces every constant that the model does not
 * need. Any string may be a password or a key, so none is judged by what it looks like.
 */
import { counted } from '../../kernel/format.ts';
import { type SqlToken, scanSql } from '../../sql/parse/parser.ts';
import type { Draft } from '../draft.ts';
import { type Literal, type LiteralRole, literalsOf } from './literal-roles.ts';
import { StandIns } from './stand-in-strings.ts';
import { clausesOf, contentOf, DEFINING, isString, quotedLike, wordsOf } from './tokens.ts';

const STARTS_DEFINITION = new RegExp(`^\\s*${DEFINING.source}`, 'i');
/** The end of `SET app.name TO`, whose value need not be quoted. */
const CUSTOM_SETTING = /\bset (?:local |session )?(?:\w+(?: \. \w+)+|"[^"]+\.[^"]+") (?:=|to)$/;
/** Functions whose arguments end up in their result as they are, or as names. */
const BUILDS_TEXT =
  /^(?:format|concat\w*|\w*replace|coalesce|quote_ident|lower|upper|string_agg|array_\w+|unnest)$/;

/** A number that is not part of a name, a parameter or a format. */
const BARE_NUMBER = /(?<![\w$%])(?:0[xob][\da-f_]+|\d[\d_]*(?:\.\d+)?(?:e[+-]?\d+)?)(?![\w$])/gi;
const CREATES_PARTITIONS = /\b(?:partition\s+of|attach\s+partition)\b/i;
const ROUTINE_NAME = /^\s*create\s+(?:or\s+replace\s+)?(?:function|procedure)\s[^(]*?(\w+)"?\s*\(/i;

/** Cleans the draft's schema in place, from whichever source it came. */
export function cleanSchema({ workload: { schema }, notes }: Draft): void {
  const cleaner = new Cleaner();
  // A label or a name may be declared after its first use, so a first pass collects them.
  for (const { sql } of schema) cleaner.cleanStatement(sql);
  cleaner.endCollecting();
  for (const [at, { source, sql }] of schema.entries()) {
    const cleaned = cleaner.cleanStatement(sql).trimEnd();
    schema[at] = { source, sql: cleaned.endsWith(';') ? cleaned : `${cleaned};` };
  }
  const { standIns, removedBodies } = cleaner;
  const labels = [...standIns.labels].sort().map((label) => `'${label}'`);
  if (standIns.size + labels.length > 0) {
    const replaced = `the schema's constants that may be confidential (${standIns.size} replaced)`;
    const kept = labels.length > 0 ? `; these labels are kept: ${labels.join(', ')}` : '';
    notes.ignored('', replaced + kept, 'none');
  }
  if (removedBodies > 0) {
    notes.ignored(
      '',
      `the code of ${counted(removedBodies, 'routine')} not in SQL or PL/pgSQL`,
      'none',
    );
  }
}

class Cleaner {
  readonly standIns = new StandIns();
  removedBodies = 0;
  private isCollecting = true;
  /** The identifiers of the schema. Code names tables and columns in strings too. */
  private readonly names = new Set(['public']);
  /** The routines that create partitions, and whether the current statement does. */
  private readonly partitioners = new Set<string>();
  private isLayout = false;

  endCollecting(): void {
    this.isCollecting = false;
    this.standIns.settle((text) => this.isName(text));
  }

  cleanStatement(sql: string): string {
    const called = sql.toLowerCase().match(/\b\w+(?="?\s*\()/g) ?? [];
    this.isLayout =
      CREATES_PARTITIONS.test(sql) || called.some((name) => this.partitioners.has(name));
    const name = ROUTINE_NAME.exec(sql)?.[1];
    if (this.isLayout && name !== undefined) this.partitioners.add(name.toLowerCase());
    return this.clean(sql);
  }

  private clean(sql: string): string {
    const scanned = scanSql(sql);
    if (!scanned.ok) return this.removedBody();
    const edits = new Map<SqlToken, string>();
    for (const clause of clausesOf(scanned.value)) this.editClause(clause, edits);
    let cleaned = '';
    let end = 0;
    for (const token of scanned.value) {
      cleaned += withoutComments(sql.slice(end, token.start));
      cleaned += edits.get(token) ?? sql.slice(token.start, token.end);
      end = token.end;
    }
    return cleaned + withoutComments(sql.slice(end));
  }

  private editClause(clause: readonly SqlToken[], edits: Map<SqlToken, string>): void {
    const words = wordsOf(clause);
    const literals = literalsOf(clause, this.isLayout);
    const language = languageOf(clause, words);
    const setsCustom =
      !/^(?:update|insert|with|merge) /.test(words) && /\bset \S+ \.|set "/.test(words);
    let dynamic: DynamicSql | null = null;
    for (const [at, token] of clause.entries()) {
      const literal = literals.get(token);
      if (literal === undefined || !isString(token)) {
        const before = setsCustom ? wordsOf(clause.slice(Math.max(0, at - 10), at)) : '';
        if (CUSTOM_SETTING.test(before)) edits.set(token, `'${this.replaced(token.text)}'`);
        else if (literal !== undefined) edits.set(token, this.standInFor(token.text, literal));
        else if (this.isCollecting && (token.kind === 'IDENT' || token.isKeyword)) {
          this.names.add(/^"(.*)"$/s.exec(token.text)?.[1] ?? token.text.toLowerCase());
        }
        continue;
      }
      const { role } = literal;
      const content = contentOf(token);
      const previous = clause[at - 1]?.text.toLowerCase() ?? '';
      const isBody = words.startsWith('do ') ? previous !== 'language' : previous === 'as';
      const isQuery = /\bexecute /.test(words) && /^\s*(?:select|with)\s/i.test(content);
      if (role === 'value' && (STARTS_DEFINITION.test(content) || isQuery))
        dynamic ??= { isQuoted: false, hasLiterals: false, start: at };
      let edited = content;
      if (language !== null && /^(?:c|internal)$/.test(language)) continue;
      if (language !== null && isBody) {
        edited = /^(?:plpg)?sql$/.test(language) ? this.clean(content) : this.removedBody();
      } else if (dynamic !== null && role === 'value' && isCode(dynamic, clause, at))
        edited = this.fragment(content, dynamic);
      else edited = this.standInFor(content, literal);
      if (edited !== content) edits.set(token, quotedLike(token, edited));
    }
  }

  private standInFor(text: string, literal: Literal): string {
    const { role } = literal;
    if (this.isCollecting) this.standIns.add(text, literal);
    if (this.isCollecting || role === 'syntax') return text;
    if (role === 'typed') return this.standIns.ofTyped(text);
    if (role === 'bits') return this.standIns.ofBits(text);
    if (role === 'pattern') return this.standIns.ofPattern(text);
    return role === 'value' && this.isName(text) ? text : this.standIns.of(text);
  }

  /** Cleans a piece of dynamic SQL, which may begin or end inside a string of that SQL. */
  private fragment(text: string, dynamic: DynamicSql): string {
    dynamic.hasLiterals ||= /%(?:\d\$)?L|'[^']*%/.test(text);
    if (!dynamic.isQuoted && scanSql(text).ok) return this.clean(text);
    const parts = text.split("'").map((part, at) => {
      if (at > 0) dynamic.isQuoted = !dynamic.isQuoted;
      if (dynamic.isQuoted) return this.isName(part) ? part : this.replaced(part);
      return part.replace(BARE_NUMBER, (each) => this.standInFor(each, this.literal('typed')));
    });
    return parts.join("'");
  }

  private isName(text: string): boolean {
    return text.split('.').every((part) => this.names.has(part.replace(/^"(.*)"$/, '$1')));
  }

  private replaced(text: string): string {
    if (!this.isCollecting) return this.standIns.of(text);
    this.standIns.add(text, this.literal('value'));
    return text;
  }

  /** Describes a constant that has no place in a clause. */
  private literal(role: LiteralRole): Literal {
    return { role, use: this.isLayout ? 'layout' : 'data', isLimit: false };
  }

  private removedBody(): string {
    if (!this.isCollecting) this.removedBodies++;
    return ' ';
  }
}

/** The state of a command that is put together from strings, and may run while the schema loads. */
interface DynamicSql {
  /** The text so far ends inside a string. */
  isQuoted: boolean;
  /** The text so far has a place for format() to put a string. */
  hasLiterals: boolean;
  /** The index of the command's first string in its clause. */
  readonly start: number;
}

/** Whether a string after the start of dynamic SQL is more of its text, rather than a value. */
function isCode(dynamic: DynamicSql, clause: readonly SqlToken[], at: number): boolean {
  const { hasLiterals, start } = dynamic;
  const before = wordsOf(clause.slice(0, at));
  const calls = openCalls(clause.slice(start, at));
  if (/\busing\b/.test(before) || !calls.every((name) => BUILDS_TEXT.test(name))) return false;
  return !hasLiterals || (/' \|\|$/.test(before) && !before.includes(','));
}

/** The names of the functions whose arguments begin in `tokens` and do not end there. */
function openCalls(tokens: readonly SqlToken[]): string[] {
  const open: (string | null)[] = [];
  for (const [index, { text }] of tokens.entries()) {
    const name = tokens[index - 1]?.text.toLowerCase() ?? '';
    const isCall = /^(?!(?:execute|when|then|else)$)["\w]/.test(name);
    if (text === '(') open.push(isCall ? name : null);
    else if (text === ')') open.pop();
  }
  return open.filter((name) => name !== null);
}

/** The language of a function or DO block; null for any other clause. */
function languageOf(clause: readonly SqlToken[], words: string): string | null {
  if (!/^(?:do|create (?:or replace )?(?:function|procedure)) /.test(words)) return null;
  let depth = 0;
  for (const [at, { text }] of clause.entries()) {
    depth += Number(text === '(') - Number(text === ')');
    if (depth > 0 || text.toLowerCase() !== 'language') continue;
    return (clause[at + 1]?.text ?? '').replace(/['"]/g, '').toLowerCase();
  }
  return 'plpgsql';
}

/** The white space between two tokens, without the comments in it. */
function withoutComments(gap: string): string {
  if (gap.trim() === '') return gap;
  return gap.includes('\n') ? `\n${/[ \t]*$/.exec(gap)![0]}` : ' ';
}
