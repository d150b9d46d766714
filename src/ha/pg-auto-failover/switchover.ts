/**
 * The operator commands `pg_autoctl perform switchover` and `perform promotion`
 * (node_active_protocol.c: perform_failover, perform_promotion). With one standby, promotion starts
 * immediately. With several, the usual election runs, with priorities adjusted so that the primary
 * loses and the named node wins.
 */
import type { Assignment } from './group.ts';
import { isStable, type NodeRecord } from './states.ts';

/** Exceeds any priority that an operator can set (CANDIDATE_PRIORITY_INCREMENT). */
const PREFERENCE = 101;

export type SwitchoverCommand =
  | { readonly refused: string }
  | {
      readonly assignments: readonly Assignment[];
      /** Adjustments to candidate priorities, applied until a node is chosen. */
      readonly preferences: ReadonlyMap<string, number>;
    };

export function performSwitchover(
  nodes: readonly NodeRecord[],
  to: string | null,
): SwitchoverCommand {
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
