/** Tells from its position in a statement what the model needs of a string or a number. */
import type { SqlToken } from '../../sql/parse/parser.ts';
import type { ValueUse } from './rounded-values.ts';
import { isBits, isString, wordsOf } from './tokens.ts';

/**
 * `syntax`: a name, an option or a format that is needed here. `typed`: a number, or a string that
 * is cast to a numeric or time type. `bits`: a bit string. `pattern`: that of a CHECK. `label`: a
 * value of an enum, or one that a CHECK lists or an index selects for a state column. `constraint`:
 * any other string of a CHECK, an index or a partition bound.
 */
export type LiteralRole =
  'syntax' | 'typed' | 'bits' | 'pattern' | 'label' | 'constraint' | 'default' | 'value';

export interface Literal {
  readonly role: LiteralRole;
  readonly use: ValueUse;
  /** Whether it is a range partition's bound, or a constraint compares a column's order with it. */
  readonly isLimit: boolean;
}

/** An open parenthesis or bracket, with the word before it and the index of the current item. */
interface Frame {
  readonly opener: string;
  item: number;
}

/** Built-in functions by the index of the argument that is a name, a unit or a format. */
const NAMING_ARGUMENTS: readonly RegExp[] = [
  new RegExp(
    '^(?:nextval|currval|setval|to_reg\\w+|pg_get_serial_sequence|date_trunc|date_part' +
      '|extract|timezone|current_setting|set_config|pg_notify|gen_salt)$',
  ),
  new RegExp(
    '^(?:pg_get_serial_sequence|to_char|to_date|to_timestamp|to_number|encode|decode' +
      '|digest|convert_to|convert_from|jsonb_path_\\w+|jsonb?_extract_path\\w*|jsonb_set' +
      '|tsvector_update_trigger)$',
  ),
  /^(?:hmac|date_trunc)$/,
];
const castTo = (types: string): RegExp =>
  new RegExp(`^(?::: |as )(?:pg_catalog \\. )?"?(?:${types})"?(?: |$)`);
const SYNTAX_CAST = castTo('interval|time|timetz|reg[a-z]+|jsonpath|bit|varbit');
const TYPED_CAST = castTo(
  'date|timestamp|timestamptz|point|box|smallint|int|integer|bigint|int[248]|numeric|real|double' +
    '|float[48]|money|\\w+range',
);
const TYPED_BEFORE = /(?:^| )(?:date|timestamp|timestamptz|with(?:out)? time zone)$/;
const SYNTAX_BEFORE = new RegExp(
  `(?:^| )(?:interval|time|zone|language|u?escape|sqlstate|errcode :?=` +
    '|sqlstate (?:=|<>)|->>?|#>>?|#-|@\\?|\\bregconfig)$',
);
/** Parentheses whose numbers are a type's length, or options. */
const OPTIONS = /^(?:with|set|identity|varchar|varying|char|character|bpchar|bit|varbit|vector)$/;
const OPTION_BEFORE =
  /\b(?:start|restart|increment|minvalue|maxvalue|cache|modulus|remainder)(?: with| by)?(?: -)?$/;
/** The definitions whose constants describe rows, even in code that creates partitions. */
const OF_ROWS = new RegExp(
  '^(?:create|alter) (?:(?:or|replace|unique|unlogged|materialized|recursive|constraint) )*' +
    '(?:table|index|domain|view|trigger|rule) ',
);
/** The columns whose values name states or kinds, and not people or companies. */
const STATE_COLUMN =
  /(?:^|_)(?:status|state|kind|type|phase|stage|role|level|priority|category|mode|visibility)$/;
/** The words between a column and the values that it is compared with. */
const COMPARING = /^(?:in|any|all|array|not|is|distinct|from|varying)$/;
/** Parentheses that are not the arguments of a function. */
const GROUPING = new RegExp(
  '^(?:\\W+|in|any|all|array|and|or|not|where|check|when|then|else|exists|if|from|on' +
    '|coalesce|select)$',
);
const ALL_SYNTAX = new RegExp(
  '^(?:create|alter) (?:or replace )?(?:extension|collation|aggregate|operator' +
    '|text search)\\b|^set (?:local |session )?\\w+ (?:=|to) ' +
    "|set_config \\( ' , ' , false \\) ;$",
);
/** A string with a number or a date in it, other than within a name. */
const NUMERAL = /(?<![\w$])\d\d/;
/** The catalogs that migrations look into. A user's table may start with pg_ too. */
const CATALOG = new RegExp(
  '\\b(?:from|join) (?:information_schema \\.|(?:pg_catalog \\. pg_(?!authid|shadow)\\w+' +
    '|pg_(?:am|attrdef|attribute|auth_members|available_extension\\w+|cast|class|collation' +
    '|constraint|database|depend|enum|event_trigger|extension|foreign_(?:server|table)|index' +
    '|indexes|inherits|language|matviews|namespace|opclass|operator|partitioned_table|policies' +
    '|policy|proc|publication\\w*|replication_slots|rewrite|roles|rules|sequences?|settings' +
    '|stat_\\w+|statistic_ext|subscription|tables|tablespace|trigger|ts_\\w+|type|user|views))' +
    ' (?!\\())',
);

/** Describes each string and number of a clause. `isLayout`: its statement creates partitions. */
export function literalsOf(clause: readonly SqlToken[], isLayout: boolean): Map<SqlToken, Literal> {
  const literals = new Map<SqlToken, Literal>();
  if (!clause.some(isLiteral)) return literals;
  const words = wordsOf(clause);
  const setsPath = clause.some(({ text }) => text === "'search_path'");
  const isAllSyntax = ALL_SYNTAX.test(words) && (setsPath || !words.includes('set_config'));
  const altersEnum = /^alter type .* value /.test(words);
  const isIndex = /^create (?:unique )?index /.test(words);
  const isPartition = / for values (?:in|from) /.test(words);
  const isRoutine = /^(?:create|alter) (?:or replace )?(?:function|procedure|routine) /.test(words);
  const readsCatalog = CATALOG.test(words);
  const use = isLayout && !OF_ROWS.test(words) ? 'layout' : 'data';
  const frames: Frame[] = [];
  let column = '';
  const literalAt = (token: SqlToken, at: number): Literal => {
    const before = wordsOf(clause.slice(Math.max(0, at - 12), at));
    const after = wordsOf(clause.slice(at + 1, at + 5));
    const call = frames.findLast(({ opener }) => !GROUPING.test(opener));
    const inner = frames.at(-1);
    const isChecked = frames.some(({ opener }) => opener === 'check');
    const bound = isPartition && !isChecked ? (frames[0]?.opener ?? '') : '';
    const isRange = bound === 'from' || bound === 'to';
    const isConstraint = isChecked || isIndex || isRange || bound === 'in';
    const isOption = OPTIONS.test(inner?.opener ?? '');
    const roleOfString = (): LiteralRole => {
      if (inner?.opener === 'enum' || altersEnum) return 'label';
      if (isAllSyntax) return 'syntax';
      if (TYPED_CAST.test(after) || TYPED_BEFORE.test(before)) return 'typed';
      const isSyntax =
        SYNTAX_CAST.test(after) ||
        SYNTAX_BEFORE.test(before) ||
        (readsCatalog && call === undefined && !NUMERAL.test(token.text)) ||
        (isRoutine && /\bset \w+ (?:=|to)(?: \S+ ,)*$/.test(before)) ||
        (isOption && before.endsWith('=')) ||
        (inner !== undefined && isNamingArgument(inner, after));
      if (isSyntax) return 'syntax';
      if (isChecked && /(?:~\*?|like|similar to|similar_to_escape \()$/.test(before))
        return 'pattern';
      const isListed = isChecked && frames.some(({ opener }) => /^(?:in|any)$/.test(opener));
      if ((isListed || isIndex) && STATE_COLUMN.test(column)) return 'label';
      if (isConstraint) return 'constraint';
      return before.endsWith('default') ? 'default' : 'value';
    };
    const roleOfNumber = (): LiteralRole =>
      isOption || OPTION_BEFORE.test(before) ? 'syntax' : isBits(token) ? 'bits' : 'typed';
    const isCompared = / (?:[<>]=?|between|between '(?: :: \w+)? and)$/.test(before);
    return {
      role: isString(token) ? roleOfString() : roleOfNumber(),
      use: isRange ? bound : use,
      isLimit: isRange || (isConstraint && isCompared),
    };
  };
  for (const [at, token] of clause.entries()) {
    const { text } = token;
    const previous = clause[at - 1]?.text ?? '(';
    if (text === '(' || text === '[') {
      frames.push({ opener: previous.toLowerCase().replaceAll('"', ''), item: 0 });
    } else if (text === ')' || text === ']') frames.pop();
    else if (text === ',' && frames.length > 0) frames.at(-1)!.item++;
    else if (isLiteral(token)) literals.set(token, literalAt(token, at));
    else if (/^["\w]/.test(text) && previous !== '::' && !COMPARING.test(text.toLowerCase()))
      column = snakeCased(text);
  }
  return literals;
}

function isLiteral(token: SqlToken): boolean {
  return isString(token) || isBits(token) || token.kind === 'ICONST' || token.kind === 'FCONST';
}

function snakeCased(name: string): string {
  return name
    .replaceAll('"', '')
    .replace(/(?<=[a-z])(?=[A-Z])/g, '_')
    .toLowerCase();
}

function isNamingArgument({ opener, item }: Frame, after: string): boolean {
  const isSearchConfiguration = /to_ts(?:vector|query)$|^ts_headline$/.test(opener);
  if (isSearchConfiguration) return item === 0 && after.startsWith(',');
  return NAMING_ARGUMENTS[item]?.test(opener) === true;
}
