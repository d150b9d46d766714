/**
 * Values for `$1`, `$2` ... at each execution. How each one is drawn was decided when the statement
 * was planned (`../planner/parameters`). Whatever its SQL type, a parameter is a number here:
 * n stands for the n-th value of the column that it meets.
 */
import { z } from 'zod';
import type { Random } from '../../kernel/index.ts';
import { constantOf, type Expression } from '../script/pgbench/expression.ts';
import type { Environment } from '../script/pgbench/functions.ts';
import type { Value } from '../script/pgbench/values.ts';
import { drawHotKey, isSkewedBy } from './popularity/hot-keys.ts';

const source = z.discriminatedUnion('kind', [
  /** A variable of the script. */
  z.object({ kind: z.literal('script') }),
  z.object({ kind: z.literal('uniform'), low: z.number(), high: z.number() }),
  /** The value of another parameter (1 for `$1`) plus `by`. */
  z.object({ kind: z.literal('after'), parameter: z.number(), by: z.number() }),
]);

export const parameterSchema = z.object({
  source,
  /** Set unless its SQL type is a number. */
  type: z.enum(['time', 'other']).optional(),
  /** `new`: written to a unique key that no row has yet. `stored`: written to any other column. */
  written: z.enum(['new', 'stored']).optional(),
  /**
   * Set if the parameter is passed to a routine, whose statements draw it from their own columns.
   */
  isArgument: z.literal(true).optional(),
  /** Set if the value identifies existing rows, so that `active_share` and `hot_share` apply. */
  isKey: z.literal(true).optional(),
  /**
   * What the value is to the row that the statement finds. `kept` is assigned to a column that has
   * it already, and `next` replaces a state that the statement tests. A `guard` beside a unique key
   * holds for the key's row, and `waiting` holds for the jobs that wait in a queue. The key of a
   * changed row is `existing`, or `claimed` if the statement moves the row to its next state.
   */
  relation: z.enum(['kept', 'next', 'guard', 'waiting', 'existing', 'claimed']).optional(),
  /** The probabilities of the values 1, 2 ...; the source's other values share the remainder. */
  chances: z.array(z.number()).optional(),
  /** Each value has this many times its usual rows, in this statement alone. */
  widening: z.number().optional(),
  /** For times: value n is `first + (n - 1) * step` seconds after 1970. */
  clock: z.object({ first: z.number(), step: z.number() }).optional(),
});

/** How a parameter gets its value. Plans do not store the shares, which the scenario gives. */
export type ParameterDraw = z.output<typeof parameterSchema> & {
  readonly hotShare?: number;
};

/**
 * How a statement's parameters differ from the usual guess. The first two values are 1 by default.
 */
export interface ParameterFit {
  /** They select this many times the rows. */
  readonly selectivityFactor: number;
  /** Keys come from this share of the rows, the newest ones. */
  readonly activeShare: number;
  /** Half of the keys come from this share of the rows; from one half upwards, all are alike. */
  readonly hotShare?: number | undefined;
  /** The columns that an UPDATE sets to the values that they have. */
  readonly unchangedColumns?: readonly string[] | undefined;
  /** The share of the rows of an INSERT with ON CONFLICT that have a new key. */
  readonly newKeyShare?: number | undefined;
  /** By column, the share of the inserted or sought values that are a waiting job's state. */
  readonly waitingShares?: ReadonlyMap<string, number> | undefined;
  /** The mean number of jobs that a claim finds waiting. */
  readonly pendingRows?: number | undefined;
  /** The share of the calls whose conditions match any row. */
  readonly foundShare?: number | undefined;
}

/** Applies a fit to a statement's keys. Frequent values keep their probabilities. */
export function withLocality(
  draws: readonly ParameterDraw[],
  { activeShare, hotShare = 1 }: ParameterFit,
): ParameterDraw[] {
  const startsRange = (place: number) =>
    draws.some(({ source }) => source.kind === 'after' && source.parameter === place + 1);
  return draws.map((each, place) => {
    const draw = withActiveShare(each, activeShare);
    const { source, isKey } = draw;
    const isHot = source.kind === 'uniform' && isSkewedBy(source, hotShare);
    return isHot && (isKey || startsRange(place)) ? { hotShare, ...draw } : draw;
  });
}

/** Limits a key to the highest `share` of its values. */
function withActiveShare(draw: ParameterDraw, share: number): ParameterDraw {
  const { source, isKey } = draw;
  if (!isKey || source.kind !== 'uniform') return draw;
  const values = Math.max(1, Math.round((source.high - source.low + 1) * share));
  return { ...draw, source: { ...source, low: source.high - values + 1 } };
}

/** Draws a value: one of the first by its probability in `chances`, or else any other in range. */
export function drawValue(
  { low, high }: { readonly low: number; readonly high: number },
  chances: readonly number[] | undefined,
  random: Random,
  hotShare?: number,
): number {
  if (chances === undefined) return drawBetween(low, high, hotShare, random);
  let left = random.uniform();
  for (let value = 1; value <= chances.length; value++) {
    left -= chances[value - 1]!;
    if (left < 0) return Math.min(value, high);
  }
  return drawBetween(Math.min(high, Math.max(low, chances.length + 1)), high, hotShare, random);
}

function drawBetween(low: number, high: number, hotShare: number | undefined, random: Random) {
  if (hotShare === undefined) return random.integer(low, high);
  return drawHotKey({ low, high }, hotShare, random);
}

export type Parameter = Expression & {
  readonly draw?: ParameterDraw;
  /** Set for a routine's variable, which passes a number in place of a value of another type. */
  readonly isOfRoutine?: boolean;
};

export interface BoundParameters {
  readonly parameters: readonly Parameter[];
  /** Draws the values of one execution and returns an environment that holds them. */
  readonly draw: (environment: Environment) => Environment;
}

/** `given`: the script's expressions, by parameter. Drawn values are appended to the variables. */
export function bindParameters(
  given: readonly Expression[],
  draws: readonly ParameterDraw[],
): BoundParameters {
  const random = draws.flatMap(({ source, chances, hotShare }, place) =>
    source.kind === 'uniform' && (source.low < source.high || chances)
      ? [{ source, chances, hotShare, place }]
      : [],
  );
  const distances = new Map(random.map(({ place }, i) => [place, random.length - i]));
  const expressionOf = (place: number): Expression => {
    const { source } = draws[place]!;
    if (source.kind === 'script') return given[place]!;
    if (source.kind === 'after') {
      const base = expressionOf(source.parameter - 1);
      return { isConstant: false, value: (at) => plus(base.value(at), source.by) };
    }
    const fromEnd = distances.get(place);
    if (fromEnd === undefined) return constantOf(BigInt(source.low));
    return { isConstant: false, value: ({ variables }) => variables[variables.length - fromEnd] };
  };
  return {
    parameters: draws.map((draw, place) => ({ ...expressionOf(place), draw })),
    draw: (environment) => {
      const variables = [...environment.variables];
      for (const { source, chances, hotShare } of random) {
        variables.push(BigInt(drawValue(source, chances, environment.random, hotShare)));
      }
      return { ...environment, variables };
    },
  };
}

/** Extends the draw of a call's values by whether the call finds its rows. */
export function withMisses(
  draw: BoundParameters['draw'] | undefined,
  foundShare: number,
): BoundParameters['draw'] {
  return (environment) => {
    const findsNothing = environment.random.uniform() >= foundShare;
    return { ...(draw?.(environment) ?? environment), findsNothing };
  };
}

function plus(value: Value, by: number): Value {
  if (typeof value === 'bigint') return value + BigInt(by);
  return typeof value === 'number' ? value + by : value;
}

const ALONE = /^\(*\$(\d+)\)*(?:::[\w ".(),]+)*$/;

/** The parameter that an expression of a plan consists of, apart from casts. */
export function parameterIn(text: string, parameters: readonly Parameter[]): Parameter | undefined {
  return parameters[Number(ALONE.exec(text)?.[1]) - 1];
}
