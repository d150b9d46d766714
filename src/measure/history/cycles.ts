import { components } from './components.ts';
import { RW, type Successors, WR, WW } from './dependencies.ts';

/**
 * Cycle kinds, worst first:
 * - G0: only ww edges;
 * - G1c: ww and wr edges;
 * - G-single: exactly one rw edge (read skew);
 * - G-nonadjacent: several rw edges, none adjacent, which snapshot isolation also forbids (for
 *   example Long Fork);
 * - G2: two adjacent rw edges, which only serializability forbids (write skew).
 */
export const CYCLE_KINDS = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2'] as const;
export type CycleKind = (typeof CYCLE_KINDS)[number];

/** A strongly connected component of operations, and the kind of its worst cycle. */
export interface Entanglement {
  readonly kind: CycleKind;
  readonly operations: readonly number[];
}

export function findEntanglements(successors: readonly Successors[]): Entanglement[] {
  const all = components(edgesOf(successors, WW | WR | RW));
  if (all.length === 0) return [];
  const written = inGroups(components(edgesOf(successors, WW)));
  const informed = inGroups(components(edgesOf(successors, WW | WR)));
  const skewed = inGroups(
    components(withoutPairs(successors)).map((group) => group.map((state) => state >> 1)),
  );
  return all.map((operations) => {
    const has = (group: ReadonlySet<number>) => operations.some((each) => group.has(each));
    if (has(written)) return { kind: 'G0', operations };
    if (has(informed)) return { kind: 'G1c', operations };
    if (!has(skewed)) return { kind: 'G2', operations };
    return { kind: hasSingle(successors, operations) ? 'G-single' : 'G-nonadjacent', operations };
  });
}

const inGroups = (groups: readonly (readonly number[])[]) => new Set(groups.flat());

function edgesOf(successors: readonly Successors[], reasons: number): number[][] {
  return successors.map((edges) =>
    [...edges].flatMap(([to, why]) => ((why & reasons) === 0 ? [] : [to])),
  );
}

/** An edge counts as rw only if nothing stronger makes it one. */
const isRw = (why: number) => (why & (WW | WR)) === 0;

/**
 * Builds a graph of the paths without adjacent rw edges. Operation n becomes node 2n + 1 when
 * reached by an rw edge, and node 2n otherwise. A cycle that visits an operation twice splits into
 * smaller cycles, one of which also has no adjacent rw edges.
 */
function withoutPairs(successors: readonly Successors[]): number[][] {
  return successors.flatMap((edges) => {
    const others = [...edges].flatMap(([to, why]) => (isRw(why) ? [] : [2 * to]));
    const byRw = [...edges].flatMap(([to, why]) => (isRw(why) ? [2 * to + 1] : []));
    return [[...others, ...byRw], others];
  });
}

/** The step limit of the G-single search, after which it reports that there is none. */
const MAX_SEARCH_STEPS = 10_000_000;

/** Whether some cycle has exactly one rw edge. */
function hasSingle(successors: readonly Successors[], operations: readonly number[]): boolean {
  let left = MAX_SEARCH_STEPS;
  for (const start of operations) {
    const ends = new Set([...successors[start]!].flatMap(([to, why]) => (isRw(why) ? [to] : [])));
    const reached = new Set(ends);
    for (const at of reached) {
      for (const [to, why] of successors[at]!) {
        if (isRw(why)) continue;
        if (to === start) return true;
        reached.add(to);
      }
      if (left-- <= 0) return false;
    }
  }
  return false;
}
