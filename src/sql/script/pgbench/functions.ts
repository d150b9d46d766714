/** The functions of pgbench's expressions (pgbench.c: evalStandardFunc). */

import { exp, ln, pow, type Random } from '../../../kernel/index.ts';
import type { ResultRow } from '../../../postgres/executor/result-row.ts';
import type { ShardTask } from '../../../postgres/protocol/shard-route.ts';
import { fnv1a, murmur2 } from './hash.ts';
import { permute } from './permute.ts';
import { exponential, gaussian, uniform, zipfian } from './random.ts';
import { integer, operate, toDouble, toInteger, type Value } from './values.ts';

/** The state available to an expression during evaluation. */
export interface Environment {
  readonly random: Random;
  /** The variables' values, indexed by their number in the script. */
  readonly variables: readonly Value[];
  /** Identifies the run of the script, in which `current_setting` keeps its values. */
  readonly run?: { readonly client: number; readonly number: number } | undefined;
  /** Whether the conditions of this call of a statement match no row (`found_share`). */
  readonly findsNothing?: boolean | undefined;
  /** In a sharded scenario, the shard for which a statement is filled in. */
  readonly task?: ShardTask;
  /** While a plan runs, the current row of each of its tables. */
  readonly slots?: Float64Array;
  /** The result that `\gset` reads; `place`, in [0, 1), picks a row where none is known. */
  readonly result?: (ResultRow & { readonly place: number }) | undefined;
}

export interface PgbenchFunction {
  readonly least: number;
  readonly most: number;
  /** Whether the same arguments may give another value. */
  readonly isRandom: boolean;
  readonly apply: (values: readonly Value[], random: Random) => Value;
  /** For a random function: validates the arguments once and returns a sampler. */
  readonly bind?: (values: readonly Value[]) => (random: Random) => Value;
}

/** Defines a strict function: `apply` never receives null or missing arguments. */
function fixed(
  least: number,
  most: number,
  apply: (values: readonly Value[]) => Value,
): PgbenchFunction {
  return { least, most, isRandom: false, apply };
}

function ofDouble(apply: (x: number) => number): PgbenchFunction {
  return fixed(1, 1, ([given]) => {
    const x = toDouble(given);
    return x === undefined ? undefined : apply(x);
  });
}

type Draw = (random: Random, low: bigint, size: number, parameter: number) => bigint;

/** The largest range that `Random` covers without gaps, far larger than any table. */
const LARGEST_RANGE = 9_007_199_254_740_992;

const nothing = () => undefined;

function drawn(draw: Draw, least: number, most: number): PgbenchFunction {
  const hasParameter = most > 0;
  const bind = ([from, to, given]: readonly Value[]): ((random: Random) => Value) => {
    const low = toInteger(from);
    const high = toInteger(to);
    if (typeof low !== 'bigint' || typeof high !== 'bigint' || low > high) return nothing;
    const size = Number(high - low + 1n);
    const parameter = hasParameter ? toDouble(given) : 0;
    if (parameter === undefined || size > LARGEST_RANGE) return nothing;
    if (hasParameter && !(parameter >= least && parameter <= most)) return nothing;
    return (random) => draw(random, low, size, parameter);
  };
  const apply = (values: readonly Value[], random: Random): Value => bind(values)(random);
  const count = hasParameter ? 3 : 2;
  return { least: count, most: count, isRandom: true, apply, bind };
}

/** pgbench.c: MAX_FARGS. */
const MOST_ARGUMENTS = 16;

/** `greatest` and `least` return a double if any argument is a double. */
function extreme(isBetter: '>' | '<'): PgbenchFunction {
  return fixed(1, MOST_ARGUMENTS, (values) => {
    const isDouble = values.some((value) => typeof value === 'number');
    return values
      .map((value) => (isDouble ? toDouble(value) : toInteger(value)))
      .reduce((best, value) => {
        const better = operate(isBetter, value, best);
        return better === undefined ? undefined : better === true ? value : best;
      });
  });
}

/** As with `pgbench -D default_seed=0`. By default, pgbench picks a new seed for each run. */
const DEFAULT_SEED = 0n;

function hashed(hash: (value: bigint, seed: bigint) => bigint): PgbenchFunction {
  return fixed(1, 2, ([given, seeded = DEFAULT_SEED]) => {
    const value = toInteger(given);
    const seed = toInteger(seeded);
    if (typeof value !== 'bigint' || typeof seed !== 'bigint') return undefined;
    return hash(value, seed);
  });
}

/** C's pow. Signs and zeros are handled here, since the kernel's pow needs a positive base. */
function power(x: number, y: number): number {
  if (y === 0 || x === 1) return 1;
  if (x > 0) return pow(x, y);
  if (x === 0) return y > 0 ? 0 : Number.POSITIVE_INFINITY;
  if (!Number.isInteger(y)) return Number.NaN;
  return y % 2 === 0 ? pow(-x, y) : -pow(-x, y);
}

const absolute = fixed(1, 1, ([value]) => {
  if (typeof value === 'number') return Math.abs(value);
  if (typeof value !== 'bigint') return undefined;
  return integer(value < 0n ? -value : value);
});

const raised = fixed(2, 2, ([left, right]) => {
  const [x, y] = [toDouble(left), toDouble(right)];
  return x === undefined || y === undefined ? undefined : power(x, y);
});

const hash = hashed(murmur2);

const permuted = fixed(2, 3, ([given, among, seeded = DEFAULT_SEED]) => {
  const [value, size, seed] = [given, among, seeded].map(toInteger);
  if (typeof value !== 'bigint' || typeof size !== 'bigint' || typeof seed !== 'bigint') {
    return undefined;
  }
  return size > 0n ? permute(value, size, seed) : undefined;
});

export const FUNCTIONS: ReadonlyMap<string, PgbenchFunction> = new Map([
  ['abs', absolute],
  ['debug', fixed(1, 1, ([value]) => value)],
  ['double', fixed(1, 1, ([value]) => toDouble(value))],
  ['exp', ofDouble(exp)],
  ['greatest', extreme('>')],
  ['hash', hash],
  ['hash_fnv1a', hashed(fnv1a)],
  ['hash_murmur2', hash],
  ['int', fixed(1, 1, ([value]) => toInteger(value))],
  ['least', extreme('<')],
  ['ln', ofDouble((x) => (x < 0 ? Number.NaN : ln(x)))],
  ['mod', fixed(2, 2, ([left, right]) => operate('%', left, right))],
  ['permute', permuted],
  ['pi', fixed(0, 0, () => Math.PI)],
  ['pow', raised],
  ['power', raised],
  ['random', drawn(uniform, 0, 0)],
  ['random_exponential', drawn(exponential, Number.MIN_VALUE, Number.POSITIVE_INFINITY)],
  ['random_gaussian', drawn(gaussian, 2, Number.POSITIVE_INFINITY)],
  ['random_zipfian', drawn(zipfian, 1.001, 1000)],
  ['sqrt', ofDouble(Math.sqrt)],
]);
