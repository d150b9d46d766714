/**
 * The monitor's decision: after a node reports, assigns goal states to it and to other nodes. A
 * pure function of the monitor's state (group_state_machine.c: ProceedGroupStateFromContext).
 */
import { elect } from './election.ts';
import { type Assignment, Group } from './group.ts';
import { type Clock, isHealthy, isUnhealthy } from './health.ts';
import { lead } from './primary-rules.ts';
import { apply, STALLED, STANDBY_RULES } from './standby-rules.ts';
import { isStable, leads, type NodeRecord, type State } from './states.ts';

/** Goals that a primary can still reach after stopping itself. */
const AFTER_A_STOP: readonly State[] = ['demote_timeout', 'demoted', 'primary'];

/** `name` is the node that has reported. */
export function decide(
  nodes: readonly NodeRecord[],
  name: string,
  clock: Clock,
): readonly Assignment[] {
  const group = new Group(nodes, clock);
  const node = group.get(name);
  if (node.reported === 'demote_timeout' && !AFTER_A_STOP.includes(node.goal)) {
    group.assign(name, 'demoted', 'it has stopped on its own');
  } else if (leads(node)) lead(group, name);
  else if (!apply([STALLED], group, name)) followUp(group, name);
  return group.assignments;
}

/**
 * Until an election is over, the rules see the node as it reported, ignoring any goal it was just
 * given. So the first node to report succeeds a dead primary that had no synchronous standby,
 * without an election (tests/tap/specs/wait_primary_draining_deadlock.pgaf).
 */
function followUp(group: Group, name: string): void {
  const { primary, clock } = group;
  const reporting = group.get(name);
  if (group.all.length > 2 && isUnhealthy(primary, clock)) {
    const isReady = (node: NodeRecord) =>
      node.candidatePriority > 0 && isStable(node, 'secondary') && isHealthy(node, clock);
    if (
      primary &&
      leads(primary) &&
      !isStable(primary, 'wait_primary') &&
      group.all.some(isReady)
    ) {
      group.assign(primary.name, 'draining', 'it is unhealthy');
    }
    if (elect(group, name, primary)) return;
  }
  apply(STANDBY_RULES, group, name, reporting);
}
