import { quotedName } from '../../measure/names.ts';
import { LITERAL_UNITS, literalUnit } from '../units.ts';

/**
 * Comparisons over metrics, as used in `expect` and `observe`: `transactions.fan_out.latency.p50 >
 * 5 * transactions.by_key.latency.p50`. Numbers may have units and, like metrics, are converted to
 * SI base units. A hyphen between letters is part of a name (`servers.replica-1.wal.bytes`);
 * subtraction needs spaces around it. The prefix `base.` or `variants.NAME.` makes a name a
 * reference to that run's metric.
 */
export type Expression =
  | {
      readonly kind: 'number';
      readonly value: number;
      /** The unit as written; empty if there is none. */
      readonly unit: string;
      readonly offset: number;
    }
  | { readonly kind: 'metric'; readonly name: string; readonly offset: number }
  | { readonly kind: 'negated'; readonly of: Expression }
  | {
      readonly kind: 'arithmetic';
      readonly operator: '+' | '-' | '*' | '/';
      readonly left: Expression;
      readonly right: Expression;
    };

export type Comparator = '<' | '<=' | '>' | '>=' | '==' | '!=';

/** A parsed comparison and its source text. */
export interface Comparison {
  readonly text: string;
  readonly left: Expression;
  readonly operator: Comparator;
  readonly right: Expression;
}

/** An error in a comparison, with its character offset. */
export interface ExpressionError {
  readonly offset: number;
  readonly why: string;
  readonly nearest?: string | undefined;
}

/** The result of a comparison. It fails if either side has no value; `why` then explains. */
export interface Evaluation {
  readonly text: string;
  readonly left: number | null;
  readonly right: number | null;
  readonly holds: boolean;
  readonly why?: string;
}

/** Parses a comparison. Does not check that its metrics exist. */
export function parseComparison(
  text: string,
):
  | { readonly ok: true; readonly comparison: Comparison }
  | { readonly ok: false; readonly error: ExpressionError } {
  const parser = new Parser(text);
  const comparison = parser.comparison(text);
  if (parser.error !== undefined) return { ok: false, error: parser.error };
  return { ok: true, comparison };
}

/** Parses one side of a comparison. Does not check that its metrics exist. */
export function parseExpression(
  text: string,
):
  | { readonly ok: true; readonly expression: Expression }
  | { readonly ok: false; readonly error: ExpressionError } {
  const parser = new Parser(text);
  const expression = parser.expression();
  return parser.error ? { ok: false, error: parser.error } : { ok: true, expression };
}

/** Returns the metrics that a comparison refers to, with their offsets. */
export function metricsOf(comparison: Comparison): { name: string; offset: number }[] {
  return [...metricsIn(comparison.left), ...metricsIn(comparison.right)];
}

export function metricsIn(expression: Expression): { name: string; offset: number }[] {
  switch (expression.kind) {
    case 'number':
      return [];
    case 'metric':
      return [{ name: expression.name, offset: expression.offset }];
    case 'negated':
      return metricsIn(expression.of);
    case 'arithmetic':
      return [...metricsIn(expression.left), ...metricsIn(expression.right)];
  }
}

const REFERENCE = /^(?:base|variants\.([\w-]+))\./;

/** Splits a name into the run that it refers to, null if it has no prefix, and the metric. */
export function splitReference(name: string): { variant: string | null; metric: string } {
  const match = REFERENCE.exec(name);
  if (match === null) return { variant: null, metric: name };
  return { variant: match[1] ?? 'base', metric: name.slice(match[0].length) };
}

/** A metric of a named run. `name` is the text at `offset`, with its prefix. */
export interface Reference {
  readonly name: string;
  readonly offset: number;
  readonly variant: string;
  readonly metric: string;
}

export function referencesOf(comparison: Comparison): Reference[] {
  return metricsOf(comparison).flatMap(({ name, offset }) => {
    const { variant, metric } = splitReference(name);
    return variant === null ? [] : [{ name, offset, variant, metric }];
  });
}

export function hasReferences(comparison: Comparison): boolean {
  return referencesOf(comparison).length > 0;
}

/** Whether `text` is a valid comparison that has a reference. */
export function namesRun(text: string): boolean {
  const parsed = parseComparison(text);
  return parsed.ok && hasReferences(parsed.comparison);
}

/** Looks up a metric. Returns null or undefined if it has no observations. */
export type Metrics = (name: string) => number | null | undefined;

/** Evaluates a comparison. A metric without observations or a division by zero has no value. */
export function evaluate(comparison: Comparison, metrics: Metrics): Evaluation {
  const left = amountOf(comparison.left, metrics);
  const right = amountOf(comparison.right, metrics);
  const { text } = comparison;
  if (left === null || right === null) {
    return { text, left, right, holds: false, why: whyNot(comparison, metrics) };
  }
  return { text, left, right, holds: compare(left, comparison.operator, right) };
}

function whyNot(comparison: Comparison, metrics: Metrics): string {
  const missing = metricsOf(comparison).find(({ name }) => (metrics(name) ?? null) === null);
  if (missing === undefined) return 'division by zero';
  const { variant, metric } = splitReference(missing.name);
  return `${metric} has no samples in ${variant ? quotedName(variant) : 'this run'}`;
}

function compare(left: number, operator: Comparator, right: number): boolean {
  switch (operator) {
    case '<':
      return left < right;
    case '<=':
      return left <= right;
    case '>':
      return left > right;
    case '>=':
      return left >= right;
    case '==':
      return left === right;
    case '!=':
      return left !== right;
  }
}

/** Returns an expression's value; null without observations, or after a division by zero. */
export function amountOf(expression: Expression, metrics: Metrics): number | null {
  switch (expression.kind) {
    case 'number':
      return expression.value;
    case 'metric':
      return metrics(expression.name) ?? null;
    case 'negated': {
      const value = amountOf(expression.of, metrics);
      return value === null ? null : -value;
    }
    case 'arithmetic':
      return calculate(expression, metrics);
  }
}

function calculate(
  expression: Extract<Expression, { kind: 'arithmetic' }>,
  metrics: Metrics,
): number | null {
  const left = amountOf(expression.left, metrics);
  const right = amountOf(expression.right, metrics);
  if (left === null || right === null) return null;
  switch (expression.operator) {
    case '+':
      return left + right;
    case '-':
      return left - right;
    case '*':
      return left * right;
    case '/':
      return right === 0 ? null : left / right;
  }
}

interface Token {
  readonly kind: 'number' | 'name' | 'comparator' | 'symbol' | 'unknown';
  readonly text: string;
  readonly offset: number;
}

const NUMBER = String.raw`(?:\d[\d_]*\.?\d*|\.\d+)(?:[eE][+-]?\d+)?`;
const PER = String.raw`\/(?:min|s|h)`;
const APART = String.raw`\s+(?:(?:${LITERAL_UNITS.join('|')})(?:${PER})?|${PER})(?![\w.])`;
const UNIT = String.raw`(?:[A-Za-zµ]*${PER}\b|[A-Za-zµ%]+|${APART})?`;
const NAME = String.raw`(?:variants\.[\w-]+\.)?[A-Za-z_]\w*(?:[.-]\w+)*`;
const COMPARATOR = '<=|>=|==|!=|<|>|=';
const TOKEN = new RegExp(
  String.raw`\s*(?:(${NUMBER}${UNIT})|(${NAME})|(${COMPARATOR})|([()+\-*/])|(\S))`,
  'gy',
);
const KINDS = ['number', 'name', 'comparator', 'symbol', 'unknown'] as const;

function tokenize(text: string): Token[] {
  const tokens: Token[] = [];
  for (const match of text.matchAll(TOKEN)) {
    const group = KINDS.findIndex((_, i) => match[i + 1] !== undefined);
    const token = match[group + 1]!;
    const offset = match.index + match[0].length - token.length;
    tokens.push({ kind: KINDS[group]!, text: token, offset });
  }
  return tokens;
}

/** This also bounds the depth of a long sum, which every function here walks by recursion. */
const LONGEST = 1000;
const DEEPEST = 32;
const ZERO: Expression = { kind: 'number', value: 0, unit: '', offset: 0 };

/** A recursive descent parser. After the first error, every term parses as zero. */
class Parser {
  error: ExpressionError | undefined;
  private readonly tokens: readonly Token[];
  private readonly end: number;
  private at = 0;
  private depth = 0;

  constructor(text: string) {
    const isTooLong = text.length > LONGEST;
    this.tokens = isTooLong ? [] : tokenize(text);
    this.end = text.length;
    if (isTooLong)
      this.error = {
        offset: LONGEST,
        why: 'an expression has at most 1,000 characters; shorten it',
      };
  }

  comparison(text: string): Comparison {
    const left = this.sum();
    const operator = this.comparator();
    const right = this.sum();
    if (this.at < this.tokens.length) this.fail('expected the end of the comparison');
    return { text, left, operator, right };
  }

  expression(): Expression {
    const expression = this.sum();
    if (this.at < this.tokens.length) this.fail('expected one of +, -, * or /');
    return expression;
  }

  private comparator(): Comparator {
    const token = this.tokens[this.at];
    if (token?.kind === 'comparator' && token.text !== '=') {
      this.at++;
      return token.text as Comparator;
    }
    if (token?.text === '=') this.fail('"=" is not a comparison operator', '==');
    else this.fail('expected one of <, <=, >, >=, == or !=');
    return '==';
  }

  private sum(): Expression {
    let left = this.product();
    for (let operator = this.take('+', '-'); operator; operator = this.take('+', '-'))
      left = { kind: 'arithmetic', operator, left, right: this.product() };
    return left;
  }

  private product(): Expression {
    let left = this.factor();
    for (let operator = this.take('*', '/'); operator; operator = this.take('*', '/'))
      left = { kind: 'arithmetic', operator, left, right: this.factor() };
    return left;
  }

  private factor(): Expression {
    if (++this.depth > DEEPEST) {
      this.depth--;
      return this.fail('parentheses and signs are nested too deeply');
    }
    const expression = this.atom();
    this.depth--;
    return expression;
  }

  private atom(): Expression {
    const token = this.tokens[this.at];
    if (token === undefined) return this.fail('expected a metric or a number');
    if (this.take('-')) return { kind: 'negated', of: this.factor() };
    if (this.take('(')) {
      const inner = this.sum();
      if (!this.take(')')) this.fail('expected a closing parenthesis');
      return inner;
    }
    if (token.kind === 'name') {
      this.at++;
      return { kind: 'metric', name: token.text, offset: token.offset };
    }
    return token.kind === 'number'
      ? this.number(token)
      : this.fail('expected a metric or a number');
  }

  private number(token: Token): Expression {
    const digits = /^[\d_.]+(?:[eE][+-]?\d+)?/.exec(token.text)![0];
    const unit = token.text.slice(digits.length).trim();
    const size = literalUnit(unit);
    if (size === undefined) return this.fail(`"${unit}" is not a known unit`);
    this.at++;
    const value = scale(Number(digits.replaceAll('_', '')), size);
    return { kind: 'number', value, unit, offset: token.offset };
  }

  private take<const Symbols extends string>(...symbols: Symbols[]): Symbols | undefined {
    const token = this.tokens[this.at];
    if (this.error !== undefined || token?.kind !== 'symbol') return undefined;
    const found = symbols.find((symbol) => symbol === token.text);
    if (found !== undefined) this.at++;
    return found;
  }

  private fail(why: string, nearest?: string): Expression {
    const offset = this.tokens[this.at]?.offset ?? this.end;
    this.error ??= { offset, why, nearest };
    return ZERO;
  }
}

/** Divides rather than multiplies by small units, so that 12 ms equals 0.012 exactly. */
function scale(amount: number, size: number): number {
  return size > 0 && size < 1 ? amount / Math.round(1 / size) : amount * size;
}
