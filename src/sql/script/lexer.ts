/** The lexer for both SQL (scan.l) and pgbench's expressions (exprscan.l). */

import type { Effect } from '../../unmodelled/effects.ts';
import { RESERVED } from '../parse/keywords.ts';
import { Refusal, type ScriptWarning, type SqlGap, warningAt } from './problem.ts';

export type TokenKind = 'name' | 'integer' | 'double' | 'text' | 'variable' | 'symbol' | 'end';

export interface Token {
  readonly kind: TokenKind;
  /** The source text. */
  readonly text: string;
  /** A name in lower case, a variable without its colon, or a string without its quotes. */
  readonly value: string;
  /** The character offset in the script. */
  readonly offset: number;
}

/** SQL ends at a semicolon or backslash; a meta command ends at the end of the line. */
export type CommandKind = 'sql' | 'meta';

/** A command's tokens, terminated by an `end` token, and the offset where it ends. */
export interface Lexed {
  readonly tokens: readonly Token[];
  readonly end: number;
}

const BLANK = /[ \t\r\n\f\v]+/y;
const LINE_COMMENT = /--[^\n]*/y;
const BLOCK_COMMENT = /\/\*[\s\S]*?\*\//y;
const CONTINUATION = /\\\r?\n/y;
const WORDS: readonly (readonly [TokenKind, RegExp])[] = [
  ['double', /(?:\d+\.\d*|\.\d+)(?:[eE][+-]?\d+)?|\d+[eE][+-]?\d+/y],
  ['integer', /\d+/y],
  ['name', /[A-Za-z_][A-Za-z0-9_$]*/y],
  ['name', /"[^"\n]+"/y],
  ['text', /'(?:[^']|'')*'/y],
  ['variable', /:[A-Za-z0-9_]+/y],
  ['symbol', /\$(?=\d)/y],
  ['symbol', /<>|<=|>=|!=|<<|>>|::|\|\||[-+*/%()<>=|#&~,.;[\]]/y],
];

function match(pattern: RegExp, text: string, at: number): string | undefined {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0];
}

/** Skips whitespace and comments. In a meta command, skips neither newlines nor comments. */
export function skipBlank(text: string, from: number, kind: CommandKind): number {
  let at = from;
  for (;;) {
    if (kind === 'meta' && (text[at] === '\n' || (text[at] === '\r' && text[at + 1] === '\n')))
      return at;
    const blank =
      kind === 'meta'
        ? (match(CONTINUATION, text, at) ?? match(/[ \t\r\f\v]+/y, text, at))
        : (match(BLANK, text, at) ??
          match(LINE_COMMENT, text, at) ??
          match(BLOCK_COMMENT, text, at));
    if (blank === undefined) return at;
    at += blank.length;
  }
}

/** Returns the end offset of a command that failed to parse. */
export function commandEnd(text: string, from: number, kind: CommandKind): number {
  const stop = kind === 'meta' ? /(?<!\\)\r?\n/g : /[;\\]/g;
  stop.lastIndex = from;
  const found = stop.exec(text);
  if (found === null) return text.length;
  return found[0] === '\\' ? found.index : found.index + found[0].length;
}

/** Returns the tokens of the command that starts at `from`. */
export function lex(text: string, from: number, kind: CommandKind): Lexed {
  const tokens: Token[] = [];
  let at = skipBlank(text, from, kind);
  while (at < text.length) {
    const char = text[at]!;
    if (kind === 'meta' ? char === '\n' || char === '\r' : char === ';' || char === '\\') break;
    const token = tokenAt(text, at);
    tokens.push(token);
    at = skipBlank(text, at + token.text.length, kind);
  }
  tokens.push({ kind: 'end', text: text[at] === ';' ? ';' : '', value: '', offset: at });
  const consumed = kind === 'sql' && text[at] === ';' ? 1 : 0;
  return { tokens, end: at + consumed };
}

/** Refuses a comment that begins at `at` and has no end, before it is read as two operators. */
export function refuseOpenComment(text: string, at: number): void {
  if (text.startsWith('/*', at) && !text.includes('*/', at + 2))
    throw new Refusal({ offset: at, text: '/*' }, 'unterminated comment');
}

function tokenAt(text: string, at: number): Token {
  refuseOpenComment(text, at);
  for (const [kind, pattern] of WORDS) {
    const found = match(pattern, text, at);
    if (found !== undefined)
      return { kind, text: found, value: meaningOf(kind, found), offset: at };
  }
  const wrong = { offset: at, text: text[at]! };
  if (wrong.text === "'" || wrong.text === '"')
    throw new Refusal(wrong, 'unterminated quoted string');
  throw new Refusal(wrong, 'is not valid in SQL or in a pgbench expression');
}

function meaningOf(kind: TokenKind, text: string): string {
  if (kind === 'variable') return text.slice(1);
  if (kind === 'text') return text.slice(1, -1).replaceAll("''", "'");
  if (kind !== 'name') return text;
  return text.startsWith('"') ? text.slice(1, -1) : text.toLowerCase();
}

/** Whether a token can name a table, a column or an alias. */
export function isIdentifier({ kind, text, value }: Token): boolean {
  return kind === 'name' && (text.startsWith('"') || !RESERVED.has(value));
}

/** The word that a token spells; empty for a quoted name, which is never a keyword. */
export function keywordOf({ kind, text, value }: Token): string {
  return kind === 'name' && text[0] !== '"' ? value : '';
}

/** Whether a token is a string in plain quotes, with or without a variable in it. */
export function isString({ text }: Token): boolean {
  return text[0] === "'";
}

/** A cursor over the tokens of a command. */
export class Tokens {
  readonly warnings: ScriptWarning[] = [];
  /** False once a part has been refused, or accepted although Postgres might reject it. */
  isChecked = true;
  private at = 0;
  private readonly tokens: readonly Token[];

  constructor(tokens: readonly Token[]) {
    this.tokens = tokens;
  }

  /** All tokens of the command, taken or not, up to the one of kind `end`. */
  get all(): readonly Token[] {
    return this.tokens;
  }

  get next(): Token {
    return this.tokens[this.at]!;
  }

  get following(): Token {
    return this.tokens[Math.min(this.at + 1, this.tokens.length - 1)]!;
  }

  get isAtEnd(): boolean {
    return this.next.kind === 'end';
  }

  /** Returns the first matching token, including those already consumed. */
  find(isWanted: (token: Token) => boolean): Token | undefined {
    return this.tokens.find(isWanted);
  }

  take(): Token {
    const token = this.next;
    if (token.kind !== 'end') this.at++;
    return token;
  }

  takeRest(): Token[] {
    const rest: Token[] = [];
    while (!this.isAtEnd) rest.push(this.take());
    return rest;
  }

  /**
   * Takes a name, a literal, a variable, or the `$1` that pg_stat_statements shows for them.
   * `isValid` tells whether Postgres is certain to accept a token here.
   */
  takeOperand(what: string, isValid: (token: Token) => boolean = isIdentifier): Token {
    if (this.isSymbol('$') && this.following.kind === 'integer') {
      const sign = this.take();
      const text = `$${this.take().text}`;
      return { ...sign, text, value: text };
    }
    if (this.isAtEnd || this.next.kind === 'symbol') this.refuse(`expected ${what}`);
    this.isChecked &&= isValid(this.next);
    return this.take();
  }

  /** Takes a name that is not a reserved word. */
  expectIdentifier(what: string): Token {
    if (!isIdentifier(this.next)) this.refuse(`expected ${what}`);
    return this.take();
  }

  isWord(...words: string[]): boolean {
    return words.includes(keywordOf(this.next));
  }

  isSymbol(...symbols: string[]): boolean {
    return this.next.kind === 'symbol' && symbols.includes(this.next.text);
  }

  /** Consumes these words if they come next, in order. */
  skipWords(...words: string[]): boolean {
    for (let i = 0; i < words.length; i++) {
      const token = this.tokens[Math.min(this.at + i, this.tokens.length - 1)]!;
      if (keywordOf(token) !== words[i]) return false;
    }
    this.at += words.length;
    return true;
  }

  skipSymbol(symbol: string): boolean {
    if (!this.isSymbol(symbol)) return false;
    this.at++;
    return true;
  }

  expectWord(word: string): void {
    if (!this.skipWords(word)) this.refuse(`expected ${word.toUpperCase()}`);
  }

  expectSymbol(symbol: string): void {
    if (!this.skipSymbol(symbol)) this.refuse(`expected ${symbol}`);
  }

  expectName(what: string): Token {
    if (this.next.kind !== 'name') this.refuse(`expected ${what}`);
    return this.take();
  }

  expectEnd(supported: string): void {
    if (!this.isAtEnd) this.refuse(supported);
  }

  /** Records a warning about this command; the scenario reports it at the token's position. */
  warn(at: Pick<Token, 'offset' | 'text'>, why: string, gap: SqlGap | Effect): void {
    this.warnings.push(warningAt(at, why, gap));
  }

  refuse(why: string, candidates: readonly string[] = []): never {
    const { kind, text, offset } = this.next;
    this.isChecked = false;
    const shown = kind === 'end' && text === '' ? 'the end of the command' : text;
    throw new Refusal({ offset, text: shown }, why, candidates);
  }
}
