/**
 * The monitor's decision: a node has reported, and the monitor gives goals to it and to others. A
 * pure function of what the monitor knows (group_state_machine.c: ProceedGroupStateFromContext).
 */
import { elect } from './election.ts';
import { type Assignment, Group } from './group.ts';
import { type Clock, isHealthy, isUnhealthy } from './health.ts';
import { lead } from './primary-rules.ts';
import { apply, STALLED, STANDBY_RULES } from './standby-rules.ts';
import { isStable, leads, type NodeRecord, type State } from './states.ts';

/** From where a primary that has stopped by itself can go on. */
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
 * While an election is not over, the rules go on with the node as it has reported, whatever goal it
 * has just got. So whoever reports first succeeds a dead primary that had no standby to wait for,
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
