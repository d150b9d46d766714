/** A rule for drawing a parameter, with its description. */
import { counted } from '../../../kernel/format.ts';
import type { ParameterDraw } from '../../compile/parameters.ts';
import { knownDistinct } from '../../compile/tables/definitions.ts';
import { type Contents, countOf, factsOf, nameOf } from './columns.ts';
import type { Met } from './uses.ts';

export interface Guess
  extends Pick<ParameterDraw, 'source' | 'written' | 'isKey' | 'chances' | 'widening'> {
  /** Completes "$1 is ..."; null if the value makes no difference to the simulation. */
  readonly note: string | null;
}

export function between(low: number, high: number): Guess['source'] {
  return { kind: 'uniform', low, high };
}

export function anyValue(met: Met, contents: Contents): Guess {
  const count = countOf(contents, met);
  const { table } = met.source;
  const isAssumed = knownDistinct(table, met.column, factsOf(contents, table)) === null;
  const values = `${counted(count, 'value')}${isAssumed ? ' assumed' : ''}`;
  const note = `drawn from ${nameOf(met)} (${values})`;
  return { source: between(1, count), note };
}
