/** Gives a statement the LIMIT, the OFFSET and the lengths of lists that the log shows. */
import { significant } from '../../kernel/format.ts';
import { findLimitValues, replaceLimitValue } from '../log/limits.ts';
import { LIST_MARK } from '../statements/lists.ts';
import { writableSize } from '../statements/text.ts';
import type { Step } from './examples.ts';
import { meanOf } from './lengths.ts';
import { placesIn, valueIndexes } from './places.ts';

export interface Sized {
  /** The parameters keep their numbers, and those of further elements have higher ones. */
  readonly sql: string;
  readonly hasLimit: boolean;
  readonly hasList: boolean;
}

/** A longer list is left to the fit, which needs no parameter for each element. */
const MAX_LENGTH = 50;
/** Above Postgres's limit of 65,535 parameters. */
const FIRST_ELEMENT = 70_000;
/** The executions that are looked at. */
const SAMPLE = 300;

const ARRAYS = /(?<=\b(?:any|unnest) ?\(|\[\], ?)\$(\d+)(?=::[\w ]+\[\]|\))/gi;

/** `all` are the logged executions of one statement at one place of a script. */
export function withSizes(all: readonly Step[]): Sized {
  const steps = all.filter((_, at) => at % Math.ceil(all.length / SAMPLE) === 0);
  const statement = steps[0]!.statement!;
  let [hasLimit, hasList, next] = [false, false, FIRST_ELEMENT];
  const elements = (first: string, length: number) =>
    [first, ...Array.from({ length: Math.round(length) - 1 }, () => `$${next++}`)].join(', ');
  let sql = findLimitValues(statement.sql).reduceRight((whole, place, index) => {
    const values = limitsOf(steps, index);
    // The model's queues never empty, so a claim must keep the rows that it really got.
    if (values.length === 0 || statement.writes) return whole;
    hasLimit = true;
    const size = place.isOffset ? significant(meanOf(values), 2) : values[values.length >> 1]!;
    return replaceLimitValue(whole, place, writableSize(size));
  }, statement.sql);
  const indexes = new Map<string, Map<number, number>>();
  const arrays = [...sql.matchAll(ARRAYS)].map(([, number]) => Number(number));
  const lengths = arrays.map((parameter) =>
    meanOf(
      steps.flatMap(({ logged: { text, values, ranks } }) => {
        if (!indexes.has(text.text)) indexes.set(text.text, valueIndexes(statement.sql, text.text));
        const at = indexes.get(text.text)!.get(parameter) ?? -1;
        return values[at]! % 1 === 0.5 ? ranks[at]! : [];
      }),
    ),
  );
  if (lengths.reduce((a, b) => a + b, 0) <= MAX_LENGTH) {
    sql = sql.replace(ARRAYS, (first) => `ARRAY[${elements(first, lengths.shift()!)}]`);
  }
  const [before = '', after, more] = sql.split(` ${LIST_MARK}`);
  if (after !== undefined && more === undefined) {
    const places = steps.map(({ logged }) => placesIn(logged.text.text).length);
    const length = 1 + meanOf(places) - placesIn(statement.sql).length;
    hasList = length <= MAX_LENGTH;
    if (hasList) sql = before + elements('', length) + after;
  }
  return { sql, hasLimit, hasList };
}

/** The logged values of a statement's LIMIT or OFFSET with this index, in ascending order. */
function limitsOf(steps: readonly Step[], index: number): number[] {
  const texts = new Set(steps.map(({ logged }) => logged.text.text));
  const places = new Map([...texts].map((text) => [text, findLimitValues(text)[index]]));
  const values = steps.flatMap(({ logged }) => {
    const parameter = places.get(logged.text.text)?.parameter;
    const value = parameter ? logged.values[parameter - 1]! : Number.NaN;
    return Number.isInteger(value) && value >= 0 ? value : [];
  });
  return values.sort((a, b) => a - b);
}
