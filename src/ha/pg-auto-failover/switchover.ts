/**
 * What an operator's command does to the nodes: `pg_autoctl perform switchover`, or `perform
 * promotion` of one of them (node_active_protocol.c: perform_failover, perform_promotion). A pair
 * begins at once; of several standbys the usual election chooses, with priorities that let the
 * primary lose and the named one win.
 */
import type { Assignment } from './group.ts';
import { isStable, type NodeRecord } from './states.ts';

/** More than an operator can give (CANDIDATE_PRIORITY_INCREMENT). */
const PREFERENCE = 101;

export type Command =
  | { readonly refused: string }
  | {
      readonly assignments: readonly Assignment[];
      /** What is added to priorities until somebody is chosen. */
      readonly preferences: ReadonlyMap<string, number>;
    };

export function performSwitchover(nodes: readonly NodeRecord[], to: string | null): Command {
  const primary = nodes.find((node) => isStable(node, 'primary'));
  if (!primary) return { refused: 'no node is in a stable primary state' };
  const standbys = nodes.filter((node) => node !== primary);
  const named = to === null ? standbys[0] : standbys.find(({ name }) => name === to);
  if (!named) return { refused: `${to} is already the primary` };
  const isPair = standbys.length === 1;
  if ((isPair || to !== null) && !isStable(named, 'secondary')) {
    return { refused: `${named.name} is not a secondary` };
  }
  const why = 'an operator requested it';
  const drain: Assignment = { node: primary.name, goal: 'draining', why };
  if (!isPair) {
    const preferences = new Map([[primary.name, -PREFERENCE]]);
    if (to !== null) preferences.set(to, PREFERENCE);
    return { assignments: [drain], preferences };
  }
  if (named.candidatePriority === 0) return { refused: `${named.name} has candidate priority 0` };
  const promote: Assignment = { node: named.name, goal: 'prepare_promotion', why };
  return { assignments: [promote, drain], preferences: new Map() };
}
