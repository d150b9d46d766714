/**
 * A permissive lexer for statements that Postgres plans (scan.l). Only names, quotes, variables and
 * the end of the statement matter here; Postgres reports any syntax errors.
 */
import {
  type Lexed,
  refuseOpenComment,
  skipBlank,
  type Token,
  type TokenKind,
} from '../script/lexer.ts';
import { Refusal } from '../script/problem.ts';

const WORDS: readonly (readonly [TokenKind, RegExp])[] = [
  ['text', /[eE]'(?:[^'\\]|\\[\s\S]|'')*'/y],
  ['text', /(?:[bBxXnN]|[uU]&)?'(?:[^']|'')*'/y],
  ['text', /\$(?:[A-Za-z_\u0080-\uffff][\w\u0080-\uffff]*)?\$/y],
  ['name', /"(?:[^"]|"")+"/y],
  ['name', /[A-Za-z_\u0080-\uffff][\w$\u0080-\uffff]*/y],
  ['double', /(?:\d+\.\d*|\.\d+)(?:[eE][+-]?\d+)?|\d+[eE][+-]?\d+/y],
  ['integer', /\d+/y],
  ['symbol', /::|:=|<>|<=|>=|!=|\|\|/y],
  ['variable', /:[A-Za-z0-9_]+/y],
  ['symbol', /[^\s\w'"]/y],
];

/** Returns the tokens of the statement at `from`, up to its semicolon or a backslash. */
export function lexStatement(text: string, from: number): Lexed {
  const tokens: Token[] = [];
  let at = skipBlank(text, from, 'sql');
  while (at < text.length && text[at] !== ';' && text[at] !== '\\') {
    const token = tokenAt(text, at);
    tokens.push(token);
    at = skipBlank(text, at + token.text.length, 'sql');
  }
  tokens.push({ kind: 'end', text: text[at] === ';' ? ';' : '', value: '', offset: at });
  return { tokens, end: text[at] === ';' ? at + 1 : at };
}

function tokenAt(text: string, offset: number): Token {
  refuseOpenComment(text, offset);
  for (const [kind, pattern] of WORDS) {
    pattern.lastIndex = offset;
    const found = pattern.exec(text)?.[0];
    if (found === undefined) continue;
    if (kind === 'text' && found.endsWith('$')) return dollarQuoted(text, found, offset);
    return { kind, text: found, value: meaningOf(kind, found), offset };
  }
  throw new Refusal({ offset, text: text[offset]! }, 'unterminated quoted string');
}

function meaningOf(kind: TokenKind, text: string): string {
  if (kind === 'variable') return text.slice(1);
  if (kind === 'text') return text.slice(text.indexOf("'") + 1, -1).replaceAll("''", "'");
  if (kind !== 'name') return text;
  return text.startsWith('"') ? text.slice(1, -1).replaceAll('""', '"') : text.toLowerCase();
}

function dollarQuoted(text: string, tag: string, offset: number): Token {
  const end = text.indexOf(tag, offset + tag.length);
  if (end < 0) throw new Refusal({ offset, text: tag }, 'unterminated quoted string');
  const whole = text.slice(offset, end + tag.length);
  return { kind: 'text', text: whole, value: whole.slice(tag.length, -tag.length), offset };
}
