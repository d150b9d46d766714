/** Validates the metric names of a scenario against the catalog, and suggests corrections. */
import {
  ACCEPTED,
  acceptedName,
  combine,
  knownMetric as isMeasured,
  type MetricSubjects,
  type Segment,
} from '../../measure/catalog.ts';
import { SUFFIXES } from '../../measure/family.ts';
import type { MetricVerdict } from '../resolve/context.ts';
import { nearest } from '../suggest.ts';
import { guessesFor } from './metric-synonyms.ts';

/** The parts of a scenario that metrics are named after. Components add kinds of their own. */
export interface MetricScope extends MetricSubjects {
  readonly servers: readonly string[];
  readonly transactions: readonly string[];
  readonly clients: readonly string[];
  readonly pools: readonly string[];
  readonly members: readonly string[];
  readonly alerts: readonly string[];
}

/** Checks whether a metric can exist in a scenario, and otherwise suggests the closest name. */
export function knownMetric(name: string, scope: MetricScope): MetricVerdict {
  if (acceptedName(name, scope) !== null) return { known: true };
  const guess = guessesFor(name, scope.servers).find((each) => isMeasured(each, scope));
  if (guess !== undefined) return { known: false, nearest: guess };
  const candidates = candidatesFor(name, scope);
  const longer = candidates.find((each) => each.startsWith(`${name}.`));
  return { known: false, nearest: nearest(name, candidates) ?? longer };
}

/** Instantiates each name pattern as close to a misspelled name as possible. */
function candidatesFor(wrong: string, scope: MetricScope): string[] {
  const parts = wrong.split('.');
  return ACCEPTED.flatMap(({ metric: { kind }, segments }) => {
    const choices = segments.map((segment, i) => closestValues(segment, parts[i] ?? '', scope));
    if (kind !== 'number') choices.push([nearest(parts.at(-1)!, SUFFIXES[kind]) ?? 'mean']);
    return combine(choices);
  });
}

function closestValues(segment: Segment, part: string, scope: MetricScope): readonly string[] {
  if (segment.allows(part, scope)) return [part];
  const values = segment.values(scope) ?? [];
  const near = nearest(part, values);
  return near === undefined ? values.slice(0, 4) : [near];
}
