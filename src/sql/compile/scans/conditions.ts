/**
 * Parses conditions as EXPLAIN prints them (ruleutils.c: `((t.id >= $1) AND (t.id <= ($1 + 99)))`)
 * into comparisons of a column with an operand. An operand is a number, an expression over
 * parameters, or an opaque value that only Postgres can compute. For an opaque value, the model
 * knows only that equal parameters give equal values.
 */

import { fnv1a } from '../../../kernel/hash.ts';
import { lex, type Token, Tokens } from '../../script/lexer.ts';
import {
  constantOf,
  type Expression,
  ExpressionParser,
  type Names,
} from '../../script/pgbench/expression.ts';
import type { Environment } from '../../script/pgbench/functions.ts';
import { Refusal } from '../../script/problem.ts';
import { lexStatement } from '../lex.ts';
import type { PlanNode } from '../plan.ts';

/** A comparison of a column with a value. */
export interface Condition {
  readonly column: string;
  /** The alias of the column's table, if the plan names it. */
  readonly alias?: string;
  /** `=`, `<`, `>=` and so on; `= ANY` for a list; `?` for any other operator. */
  readonly operator: string;
  /** The operand, as Postgres prints it. */
  readonly text: string;
}

/** Splits a condition into comparisons, dropping parts that do not compare a column. */
export function conditionsOf(text: string | undefined): Condition[] {
  if (text === undefined) return [];
  const { tokens } = lexStatement(text, 0);
  return conjuncts(tokens.slice(0, -1)).flatMap((part) => comparison(part, text));
}

/** Returns a scan's index conditions and filters. */
export function conditionsOfNode(node: PlanNode): Condition[] {
  return [node['Index Cond'], node.Filter].flatMap((text) => conditionsOf(text));
}

/** Splits at top-level ANDs and strips the enclosing parentheses. */
function conjuncts(tokens: readonly Token[]): (readonly Token[])[] {
  const inner = unwrapped(tokens);
  const parts: Token[][] = [[]];
  let depth = 0;
  for (const token of inner) {
    depth += depthOf(token);
    if (depth === 0 && token.kind === 'name' && token.value === 'and') parts.push([]);
    else parts.at(-1)!.push(token);
  }
  return parts.length === 1 ? [inner] : parts.flatMap(conjuncts);
}

/** Returns 1 for an opening bracket or parenthesis, -1 for a closing one, and otherwise 0. */
export function depthOf({ text }: Pick<Token, 'text'>): number {
  return text === '(' || text === '[' ? 1 : text === ')' || text === ']' ? -1 : 0;
}

function unwrapped(tokens: readonly Token[]): readonly Token[] {
  if (tokens[0]?.text !== '(') return tokens;
  let depth = 0;
  const end = tokens.findIndex((token) => {
    depth += depthOf(token);
    return depth === 0;
  });
  return end === tokens.length - 1 ? unwrapped(tokens.slice(1, -1)) : tokens;
}

const OPERATORS = ['=', '<', '<=', '>', '>=', '<>', '!='];

/** Matches a column with a cast: `(t.name)::text`. */
const AS_TYPE = /^\(((?:"[^"]+"|\w+)\.)?("[^"]+"|\w+)\)::(?:text|bpchar|bigint|integer|numeric)$/;

function comparison(tokens: readonly Token[], text: string): Condition[] {
  const dots = operatorIn(tokens, text);
  const named = tokens[dots - 1];
  const operator = tokens[dots]?.text ?? '';
  const first = tokens[0];
  const last = tokens.at(-1);
  if (first === undefined || last === undefined) return [];
  const whole = text.slice(first.offset, last.offset + last.text.length);
  const left = text.slice(first.offset, named === undefined ? 0 : named.offset + named.text.length);
  const column = dots < 1 ? null : columnOf(tokens.slice(0, dots), left);
  if (column === null || !OPERATORS.includes(operator)) {
    return [commuted(tokens, text) ?? { column: '', operator: '?', text: whole }];
  }
  const [alias] = columnsIn(left)[0] ?? [];
  const found = compared(column, operator, tokens.slice(dots + 1), text);
  return alias === undefined ? found : found.map((each) => ({ ...each, alias }));
}

const COMMUTED: Readonly<Record<string, string>> = { '<': '>', '<=': '>=', '>': '<', '>=': '<=' };

/** Reads `50 <= t.id` as `t.id >= 50`. PostgreSQL turns round index conditions, but not filters. */
function commuted(tokens: readonly Token[], text: string): Condition | null {
  const [sign, alias, dot, column] = tokens.slice(-4);
  if (!sign || alias?.kind !== 'name' || dot?.text !== '.' || column?.kind !== 'name') return null;

  const operator = OPERATORS.includes(sign.text) ? COMMUTED[sign.text] : undefined;
  const operand = text.slice(tokens[0]!.offset, sign.offset).trim();
  if (operator === undefined || columnsIn(operand).length > 0) return null;
  return { column: column.value, alias: alias.value, operator, text: operand };
}

/** Returns the index of the operator that follows a qualified name or a cast column. */
function operatorIn(tokens: readonly Token[], text: string): number {
  if (tokens[0]?.text !== '(') {
    return tokens.findIndex(({ text: word }, i) => i % 2 === 1 && word !== '.');
  }
  const close = tokens.findIndex(({ text: word }) => word === ')');
  const type = tokens[close + 2];
  if (type === undefined) return -1;
  const left = text.slice(tokens[0].offset, type.offset + type.text.length);
  return AS_TYPE.test(left) ? close + 3 : -1;
}

function columnOf(tokens: readonly Token[], text: string): string | null {
  const found = AS_TYPE.exec(text)?.[2];
  if (found !== undefined) return plain(found);
  const last = tokens.at(-1);
  return last?.kind === 'name' && tokens[0]?.text !== '(' ? last.value : null;
}

function compared(
  column: string,
  operator: string,
  right: readonly Token[],
  text: string,
): Condition[] {
  const isList = right[0]?.kind === 'name' && right[0].value === 'any';
  const first = right[isList ? 1 : 0];
  const last = right.at(-1);
  if (first === undefined || last === undefined) return [];
  return [
    {
      column,
      operator: isList ? `${operator} ANY` : operator,
      text: text.slice(first.offset, last.offset + last.text.length),
    },
  ];
}

/** The value of one side of a condition at execution time. */
export type Operand =
  | { readonly kind: 'number'; readonly expression: Expression }
  /** A position between 0 and 1 that is the same for equal parameters. */
  | { readonly kind: 'opaque'; readonly place: (environment: Environment) => number };

/** Looks up a column in the current row of another table; undefined if there is none. */
export type Columns = (alias: string, column: string) => ColumnValue | undefined;

/** If opaque, the numbers stand for values and only their equality is meaningful. */
export type ColumnValue = Expression & {
  readonly isOpaque?: boolean;
  /** The number of values of a table's column, if each row has its own; otherwise 0 or absent. */
  readonly keys?: number;
};

export const NO_COLUMNS: Columns = () => undefined;

const COLUMN = /("(?:[^"]|"")+"|[A-Za-z_][\w$]*)\.("(?:[^"]|"")+"|[A-Za-z_][\w$]*)/g;

/** Returns the columns that an expression refers to, with their table aliases. */
export function columnsIn(text: string): (readonly [alias: string, column: string])[] {
  return [...named(text).matchAll(COLUMN)].map(([, alias, column]) => [
    plain(alias!),
    plain(column!),
  ]);
}

/** Rewrites a subquery's result as if it were a table's column: `"InitPlan 1".col1`. */
function named(text: string): string {
  return text
    .replace(/\((InitPlan \d+)\)\.(col\d+)/g, '"$1".$2')
    .replace(/\((SubPlan \d+)\)(?!\.)/g, '"$1".col1');
}

function plain(name: string): string {
  return name.startsWith('"') ? name.slice(1, -1).replaceAll('""', '"') : name;
}

/** Compiles an expression into an operand over the given parameters. */
export function operandOf(
  text: string,
  parameters: readonly Expression[],
  columns: Columns = NO_COLUMNS,
): Operand {
  const others: ColumnValue[] = [];
  const numbered = named(text).replace(COLUMN, (whole, alias: string, column: string) => {
    const found = columns(plain(alias), plain(column));
    return found === undefined ? whole : `$${parameters.length + others.push(found)}`;
  });
  const all = [...parameters, ...others];
  const isOpaque = others.some((each) => each.isOpaque === true);
  const expression = isOpaque ? null : numberOf(numbered, all);
  if (expression !== null) return { kind: 'number', expression };
  const used = [...numbered.matchAll(/\$(\d+)/g)].map(([, n]) => all[Number(n) - 1]!);
  const isOfRun = readsSetting(text);
  const place = (environment: Environment) => {
    const values = used.map((each) => String(each.value(environment)));
    const { run } = environment;
    if (isOfRun && run) values.push(`${run.client} ${run.number}`);
    return fraction([text, ...values].join('\u0000'));
  };
  return { kind: 'opaque', place };
}

/** Whether an expression reads a setting, such as the tenant that a request has set. */
export function readsSetting(text: string): boolean {
  return text.includes('current_setting(');
}

const CASTS =
  /::(?:smallint|integer|bigint|numeric|double precision|real|text|bpchar)(?:\([\d,]*\))?/g;

const TYPE =
  '::(?:"[^"]+"|[\\w.])+(?: varying| precision)?(?:\\([\\d,]+\\))?(?: with(?:out)? time zone)?';
/** A parameter stands for the n-th value in whatever type it is cast to. */
const PARAMETER_CASTS = new RegExp(`(\\$\\d+\\)*)(?:${TYPE})`, 'g');

/** Compiles a numeric expression, ignoring numeric casts, which do not change a key. */
function numberOf(text: string, parameters: readonly Expression[]): Expression | null {
  const simple = text
    .replace(PARAMETER_CASTS, '$1')
    .replace(CASTS, '')
    .replace(/'(-?\d+(?:\.\d+)?)'/g, '($1)')
    .replace(/\$(\d+)/g, ':p$1');
  const names: Names = {
    variable: (token) => parameters[Number(token.value.slice(1)) - 1] ?? constantOf(null),
  };
  try {
    const tokens = new Tokens(lex(simple, 0, 'sql').tokens);
    const expression = new ExpressionParser(tokens, names, true).operand();
    return tokens.isAtEnd ? expression : null;
  } catch (thrown) {
    if (!(thrown instanceof Refusal)) throw thrown;
    return null;
  }
}

/** Returns the elements of an `= ANY` array literal or constructor, or null for anything else. */
export function elementsOf(list: string): string[] | null {
  let inner = list;
  for (let before = ''; inner !== before;) {
    before = inner;
    inner = inner.replace(/^\(+|\)+$/g, '').replace(/::[\w\s".(),]+\[\]$/, '');
  }
  const constant = /^'\{(.*)\}'$/.exec(inner);
  if (constant !== null) {
    const elements = constant[1]!.match(/"(?:[^"\\]|\\.)*"|[^,]+/g) ?? [];
    return elements.map((each) => `'${each.replace(/^"|"$/g, '').replace(/\\(.)/g, '$1')}'`);
  }
  const built = /^ARRAY\[(.*)\]$/.exec(inner);
  return built === null ? null : splitAtCommas(built[1]!);
}

/** Splits a list at its top-level commas. */
export function splitAtCommas(list: string): string[] {
  const parts: string[] = [''];
  let depth = 0;
  for (const { kind, text, offset } of lexStatement(list, 0).tokens) {
    depth += text === '(' || text === '[' ? 1 : text === ')' || text === ']' ? -1 : 0;
    const isEnd = kind === 'end' || (text === ',' && depth === 0);
    if (!isEnd) continue;
    const before = parts.slice(0, -1).reduce((sum, part) => sum + part.length + 1, 0);
    parts[parts.length - 1] = list.slice(before, offset);
    if (kind !== 'end') parts.push('');
  }
  return parts.map((part) => part.trim());
}

/** Hashes a string to [0, 1), using FNV-1a and a final mixing step. */
export function fraction(text: string): number {
  let hash = fnv1a(text);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return ((hash ^ (hash >>> 16)) >>> 0) / 0x1_0000_0000;
}
