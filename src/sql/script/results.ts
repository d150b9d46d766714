/**
 * `\gset` and `\aset`: the values that a statement's columns give to variables. The model stores no
 * values, so a column has the number that the rest of the model gives it in the returned row.
 */

import type { Token } from './lexer.ts';
import type { Expression, Names } from './pgbench/expression.ts';
import type { Environment } from './pgbench/functions.ts';
import type { Value } from './pgbench/values.ts';
import { Refusal, type SqlGap } from './problem.ts';
import { closingBracket, depthChange, splitList, sqlValue } from './statements/computed-values.ts';

/** A column of a table that a statement reads or changes. */
export interface ResultColumn {
  /** Its value in the row that was returned. */
  readonly value: (environment: Environment) => Value;
  readonly distinct: number;
}

/** The tables of a statement. */
export interface ResultSource {
  /** `qualifier` is the table's name or alias, if written. Undefined: there is no such column. */
  column(name: string, qualifier: string | null): ResultColumn | undefined;
  /** How many rows the statement finds: exact for one key, otherwise an estimate. */
  readonly rows: number;
}

/** One variable that is set. */
export interface Stored {
  readonly name: string;
  readonly value: Expression;
  /** If its value is a guess: the first token of the column, and the gap that a use leaves. */
  readonly guessed: { readonly at: Token; readonly gap: SqlGap } | null;
}

const AGGREGATES = ['count', 'sum', 'avg', 'min', 'max'];
/** Totals and times, which choose no row. Any other function may give a key, as nextval does. */
const GIVES_NO_KEY = [
  ...[...AGGREGATES, 'coalesce', 'round', 'date_trunc', 'extract'],
  ...['now', 'clock_timestamp', 'statement_timestamp', 'transaction_timestamp'],
];
const LIST_ENDS = ['from', 'where', 'group', 'order', 'limit', 'offset', 'for', 'union', 'having'];
const KEYWORDS = [
  'null',
  'true',
  'false',
  'case',
  'when',
  'then',
  'else',
  'end',
  'and',
  'or',
  'not',
  'is',
];
const ONE: Expression = { isConstant: false, value: () => 1n };

const isWord = (token: Token | undefined, ...words: string[]) =>
  token?.kind === 'name' && words.includes(token.value) && !token.text.startsWith('"');

/** Returns the gap that the use of a guessed result of these functions leaves. */
function gapOfResult(called: readonly Token[]): SqlGap {
  return called.every((each) => isWord(each, ...GIVES_NO_KEY)) ? 'none' : 'plan';
}

function callsIn(tokens: readonly Token[]): Token[] {
  return tokens.filter(({ kind }, at) => kind === 'name' && tokens[at + 1]?.text === '(');
}

/** Returns the functions in a statement's FROM clauses, or the procedure that it calls. */
function rowSources(tokens: readonly Token[]): Token[] {
  const found: Token[] = [];
  // Whether the current clause is FROM, for each open bracket.
  const inFrom = [isWord(tokens[0], 'call')];
  tokens.forEach((token, at) => {
    if (token.text === '(') inFrom.push(false);
    else if (token.text === ')') inFrom.pop();
    else if (isWord(token, 'select', 'returning', ...LIST_ENDS))
      inFrom[inFrom.length - 1] = isWord(token, 'from');
    else if (inFrom.at(-1) && tokens[at + 1]?.text === '(' && !isWord(token, 'lateral')) {
      const before = tokens[at - (tokens[at - 1]?.text === '.' ? 3 : 1)];
      if (before?.text === ',' || isWord(before, 'from', 'join', 'lateral', 'call'))
        found.push(token);
    }
  });
  return found;
}

export class ResultReader {
  /** The columns of the SELECT or RETURNING list; null if the statement returns no rows. */
  private readonly items: readonly Token[][] | null;
  private readonly tokens: readonly Token[];
  private readonly names: Names;
  /** Undefined before Postgres has planned: every name is then taken for a column. */
  private readonly source: ResultSource | undefined;

  constructor(tokens: readonly Token[], names: Names, source: ResultSource | undefined) {
    this.tokens = tokens;
    this.names = names;
    this.source = source;
    this.items = targetList(tokens);
  }

  get returnsRows(): boolean {
    return this.items !== null || isWord(this.tokens[0], 'show', 'call', 'fetch');
  }

  /** An aggregate returns one row even if it finds none. */
  get alwaysHasRow(): boolean {
    const isCall = (token: Token, at: number, item: readonly Token[]) =>
      item[at + 1]?.text === '(' && isWord(token, ...AGGREGATES, 'exists', 'array_agg');
    return (
      this.items?.some((item) => item.some(isCall) || item.some((t) => isWord(t, 'select'))) ?? true
    );
  }

  /** `unset`: variables that the script uses and does not set, which may be columns of `*`. */
  stored(unset: readonly string[]): Stored[] {
    const unknown = (name: string, called: readonly Token[]): Stored => ({
      name,
      value: ONE,
      guessed: { at: this.tokens[0]!, gap: gapOfResult(called) },
    });
    if (this.items === null) return unset.map((name) => unknown(name, rowSources(this.tokens)));
    return this.items.flatMap((item) => {
      if (item.at(-1)?.text !== '*') return this.named(item);
      return unset.map((name) => {
        const value = this.column(name, null);
        if (value !== undefined) return { name, value, guessed: null };
        return unknown(name, [...callsIn(item), ...rowSources(this.tokens)]);
      });
    });
  }

  private named(item: readonly Token[]): Stored[] {
    const [last, before] = [item.at(-1), item.at(-2)];
    if (last === undefined) return [];
    const endsValue = before !== undefined && (before.kind !== 'symbol' || before.text === ')');
    const hasAlias = last.kind === 'name' && endsValue && !isWord(last, 'end', 'null', 'precision');
    const body = hasAlias ? item.slice(0, isWord(before, 'as') ? -2 : -1) : item;
    const cast = body.findIndex(({ text }) => text === '::');
    const bare = cast < 0 ? body : body.slice(0, cast);
    const name = hasAlias ? last : bare[1]?.text === '(' ? bare[0] : bare.at(-1);
    if (name?.kind !== 'name')
      throw new Refusal(item[0]!, 'needs a name to be stored: add AS name');
    const value = this.valueOf(body);
    if (value !== null) return [{ name: name.value, value, guessed: null }];
    const called = callsIn(body);
    const gap = gapOfResult(called.length > 0 ? called : rowSources(this.tokens));
    return [{ name: name.value, value: ONE, guessed: { at: item[0]!, gap } }];
  }

  /** Replaces columns and aggregates by variables, and evaluates the arithmetic that is left. */
  private valueOf(body: readonly Token[]): Expression | null {
    const values: Expression[] = [];
    const tokens: Token[] = [];
    for (let at = 0; at < body.length; at++) {
      const token = body[at]!;
      const isCall = body[at + 1]?.text === '(';
      const isType = body[at - 1]?.text === '::' || isWord(token, 'precision');
      let value: Expression | undefined;
      if (isCall && isWord(token, ...AGGREGATES)) {
        const end = closingBracket(body, at + 1);
        value = this.aggregate(token.value, body.slice(at + 2, end));
        at = Math.max(at, end);
      } else if (token.kind === 'name' && !isCall && !isType && !isWord(token, ...KEYWORDS)) {
        const qualifier = body[at + 1]?.text === '.' ? token.value : null;
        if (qualifier !== null) at += 2;
        value = this.column(body[at]?.value ?? '', qualifier);
      } else {
        tokens.push(token);
        continue;
      }
      if (value === undefined) return null;
      tokens.push({ ...token, kind: 'variable', value: `#${values.push(value) - 1}` });
    }
    const variable = (token: Token) =>
      token.value.startsWith('#')
        ? values[Number(token.value.slice(1))]!
        : this.names.variable(token);
    return sqlValue(tokens, { variable });
  }

  private aggregate(name: string, argument: readonly Token[]): Expression | undefined {
    if (this.source === undefined) return ONE;
    const { source } = this;
    if (name === 'count') {
      const rows = BigInt(Math.round(source.rows));
      return { isConstant: false, value: ({ result }) => (result?.isEmpty ? 0n : rows) };
    }
    const qualifier =
      argument.length === 3 && argument[1]!.text === '.' ? argument[0]!.value : null;
    const isColumn = argument.length === 1 || qualifier !== null;
    const column = isColumn ? source.column(argument.at(-1)!.value, qualifier) : undefined;
    if (column === undefined || name === 'sum' || name === 'avg') return undefined;
    const isFiltered = this.tokens.some((token) => isWord(token, 'where'));
    if (isFiltered) return { isConstant: false, value: column.value };
    const extreme = name === 'min' ? 1n : BigInt(Math.round(column.distinct));
    return { isConstant: false, value: () => extreme };
  }

  private column(name: string, qualifier: string | null): Expression | undefined {
    const compared = this.comparedWith(name, qualifier);
    if (compared !== null) return compared;
    if (this.source === undefined) return ONE;
    const column = this.source.column(name, qualifier);
    return column && { isConstant: false, value: column.value };
  }

  /** The number that the outermost WHERE requires the column to equal, if it does. */
  private comparedWith(name: string, qualifier: string | null): Expression | null {
    const outer = outermost(this.tokens);
    const where = outer.findIndex((token) => isWord(token, 'where'));
    if (where < 0 || outer.some((token) => isWord(token, 'or', 'not'))) return null;
    const isAssigned = (token: Token, at: number) =>
      token.value === name && outer[at + 1]?.text === '=';
    if (isWord(outer[0], 'update') && outer.slice(0, where).some(isAssigned)) return null;
    for (let at = where + 1; at < outer.length - 2; at++) {
      const own = outer[at - 1]!.text === '.' ? outer[at - 2]!.value : qualifier;
      if (!isAssigned(outer[at]!, at) || (qualifier !== null && own !== qualifier)) continue;
      const [value, after] = [outer[at + 2]!, outer[at + 3]];
      if (after?.kind === 'symbol' || !['variable', 'integer'].includes(value.kind)) continue;
      return sqlValue([value], this.names);
    }
    return null;
  }
}

/** The tokens outside of brackets, and the outermost opening brackets. */
function outermost(tokens: readonly Token[]): Token[] {
  let depth = 0;
  return tokens.filter((token) => {
    const isOuter = depth === 0;
    depth += depthChange(token);
    return isOuter;
  });
}

function targetList(tokens: readonly Token[]): Token[][] | null {
  const outer = outermost(tokens);
  const verb = outer.find((token) =>
    isWord(token, 'select', 'insert', 'update', 'delete', 'merge'),
  );
  const start = isWord(verb, 'select') ? verb : outer.find((token) => isWord(token, 'returning'));
  if (start === undefined) return null;
  const end = outer.find(
    (token) => token.offset > start.offset && (token.kind === 'end' || isWord(token, ...LIST_ENDS)),
  );
  const list = tokens.slice(tokens.indexOf(start) + 1, end && tokens.indexOf(end));
  if (isWord(list[0], 'distinct', 'all')) list.shift();
  if (isWord(list[0], 'on')) list.splice(0, closingBracket(list, 1) + 1);
  return splitList(list);
}

/** The number of the returned row in a table; any row if the server did not report one of it. */
export function returnedRow({ result }: Environment, relation: number, rows: number): number {
  if (result === undefined) return 0;
  return result.relation === relation ? result.row : Math.floor(result.place * rows);
}
