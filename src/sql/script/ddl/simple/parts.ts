/** Names, types and constants of the simple forms of DDL, as the nodes that Postgres makes. */
import type { Node, RangeVar, TypeName } from '../../../parse/tree.ts';
import { isIdentifier, isString, type Token, Tokens } from '../../lexer.ts';
import { Refusal } from '../../problem.ts';

/** NAMEDATALEN - 1. Postgres truncates longer names. */
const LONGEST_NAME = 63;

/** The types whose syntax is checked, each with the most modifiers that it takes. */
const TYPES: ReadonlyMap<string, number> = new Map([
  ...[
    ...['smallint', 'int', 'integer', 'bigint', 'int2', 'int4', 'int8', 'serial', 'bigserial'],
    ...['real', 'float8', 'bool', 'boolean', 'text', 'bytea', 'date', 'uuid', 'json', 'jsonb'],
  ].map((name) => [name, 0] as const),
  ...['varchar', 'timestamp', 'timestamptz'].map((name) => [name, 1] as const),
  ['numeric', 2],
]);

/** The words that continue the name of a type. */
const TYPE_WORDS = [
  ...['precision', 'varying', 'character', 'char', 'with', 'without', 'time', 'zone'],
  ...['year', 'month', 'day', 'hour', 'minute', 'second', 'to'],
];

export function strings(names: readonly string[]): Node[] {
  return names.map((sval) => ({ String: { sval } }));
}

/** A cursor in which the value of a quoted name keeps its quotes. */
export class DdlTokens extends Tokens {
  constructor(tokens: readonly Token[]) {
    super(tokens.map((each) => (each.text[0] === '"' ? { ...each, value: each.text } : each)));
  }

  identifier(what = 'a name'): string {
    const { next } = this;
    if (!isIdentifier(next)) this.refuse(`expected ${what}`);
    if (next.text.length > LONGEST_NAME) this.isChecked = false;
    const { value } = this.take();
    const name = value[0] === '"' ? value.slice(1, -1).replaceAll('""', '"') : value;
    return name.slice(0, LONGEST_NAME);
  }

  /** Names with dots between them. */
  path(what = 'a name'): string[] {
    const names = [this.identifier(what)];
    while (this.skipSymbol('.')) names.push(this.identifier(what));
    if (names.length > 2) this.isChecked = false;
    return names;
  }

  relation(mayBeOnly = false): RangeVar {
    const inh = !(mayBeOnly && this.skipWords('only'));
    const [first, second] = this.path().slice(-2) as [string, string?];
    if (mayBeOnly && this.skipSymbol('*')) this.isChecked = false;
    return { inh, ...(second ? { schemaname: first, relname: second } : { relname: first }) };
  }

  list<T>(item: () => T): T[] {
    const items = [item()];
    while (this.skipSymbol(',')) items.push(item());
    return items;
  }

  parenthesized<T>(inside: () => T): T {
    this.expectSymbol('(');
    const result = inside();
    this.expectSymbol(')');
    return result;
  }

  /** `(column, ...)`. */
  columns(): Node[] {
    return strings(this.parenthesized(() => this.list(() => this.identifier('a column name'))));
  }

  integer(): number {
    if (this.next.kind !== 'integer' || this.next.text.length > 9) this.refuse('expected a number');
    return Number(this.take().text);
  }

  /** A number, a string or a boolean. Its value does not matter to the model. */
  constant(): Node {
    const isNumber = () => this.next.kind === 'integer' || this.next.kind === 'double';
    const isOther = () => this.next.kind === 'text' || this.isWord('true', 'false');
    const isNegative = this.skipSymbol('-');
    if (!isNumber() && (isNegative || !isOther())) this.refuse('expected a constant');
    return { A_Const: { sval: { sval: (isNegative ? '-' : '') + this.take().value } } };
  }

  type(): TypeName {
    const most = this.next.kind === 'name' ? TYPES.get(this.next.value) : undefined;
    const words = [this.path('a type').join('.')];
    const numbers: number[] = [];
    while (this.isSymbol('(') || this.isWord(...TYPE_WORDS)) {
      if (!this.isSymbol('(')) words.push(this.take().value);
      else if (numbers.length > 0) this.refuse('expected the end of the type');
      else numbers.push(...this.modifiers());
    }
    const isArray = this.skipWords('array') || this.isSymbol('[');
    while (this.isSymbol('[')) this.group();
    const isPlain = TYPES.has(words.join(' ')) && numbers.length <= (most ?? -1) && !isArray;
    this.isChecked &&= isPlain;
    // Postgres puts the mask of an interval's fields before its precision.
    const isInterval = words[0] === 'interval';
    const all = isInterval ? [0, ...numbers] : numbers;
    return {
      names: strings([isInterval ? 'interval' : words.join(' ')]),
      typmods: all.map((ival) => ({ A_Const: { ival: { ival } } })),
      ...(isArray && { arrayBounds: [] }),
    };
  }

  private modifiers(): number[] {
    const modifier = () => {
      if (this.next.kind === 'integer') return this.integer();
      if (this.skipUntil().length === 0) this.refuse('expected a number');
      return 0;
    };
    return this.parenthesized(() => this.list(modifier));
  }

  /** `(name [[=] value], ...)`. */
  options(): Node[] {
    const option = (): Node => {
      const defname = this.expectName('an option').value;
      const sval = this.skipUntil().at(-1)?.value;
      return { DefElem: { defname, ...(sval !== undefined && { arg: { String: { sval } } }) } };
    };
    this.isChecked = false;
    return this.parenthesized(() => this.list(option));
  }

  /** The options of VACUUM or COPY, `(name [value], ...)`. `keywords` are reserved names. */
  utilityOptions(...keywords: string[]): Node[] {
    const option = (): Node => {
      this.isChecked &&= isIdentifier(this.next) || this.isWord(...keywords);
      const defname = this.expectName('an option').value;
      const { next } = this;
      const isPlain = isIdentifier(next) || isString(next) || next.kind === 'integer';
      const isTaken = isPlain || this.isWord('true', 'false', 'on');
      const first = isTaken ? [this.take()] : [];
      const sval = [...first, ...this.skipUntil()].at(-1)?.value;
      return { DefElem: { defname, ...(sval !== undefined && { arg: { String: { sval } } }) } };
    };
    return this.parenthesized(() => this.list(option));
  }

  /** Like `skipWords`, for words that begin a form whose syntax is not checked in full. */
  skipUnchecked(...words: string[]): boolean {
    const isFound = this.skipWords(...words);
    if (isFound) this.isChecked = false;
    return isFound;
  }

  /** Takes the tokens before a comma, a closing bracket or one of `stops` outside brackets. */
  takeUntil(...stops: string[]): Token[] {
    const taken: Token[] = [];
    while (!this.isAtEnd && !this.isSymbol(',', ')', ']') && !this.isWord(...stops)) {
      if (this.isSymbol('(', '[') || this.isWord('case')) taken.push(...this.group());
      else taken.push(this.take());
    }
    return taken;
  }

  /** Like `takeUntil`, for tokens that are not checked. */
  skipUntil(...stops: string[]): Token[] {
    const taken = this.takeUntil(...stops);
    if (taken.length > 0) this.isChecked = false;
    return taken;
  }

  /** Takes a pair of brackets, or CASE and END, with everything between them. */
  group(): Token[] {
    const opens = () => this.isSymbol('(', '[') || this.isWord('case');
    if (!opens()) this.refuse('expected (');
    const taken: Token[] = [];
    let depth = 0;
    do {
      if (this.isAtEnd) this.refuse('expected )');
      if (opens()) depth++;
      else if (this.isSymbol(')', ']') || this.isWord('end')) depth--;
      taken.push(this.take());
    } while (depth > 0);
    return taken;
  }

  /** Returns what `read` makes of all of `part`, or null if `part` has another form. */
  attempt(part: readonly Token[], read: (tokens: DdlTokens) => Node): Node | null {
    const tokens = new DdlTokens([...part, this.all.at(-1)!]);
    try {
      const node = read(tokens);
      return tokens.isAtEnd ? node : null;
    } catch (thrown) {
      if (thrown instanceof Refusal) return null;
      throw thrown;
    }
  }

  behavior(): 'DROP_CASCADE' | 'DROP_RESTRICT' {
    if (this.skipWords('cascade')) return 'DROP_CASCADE';
    this.skipWords('restrict');
    return 'DROP_RESTRICT';
  }
}
