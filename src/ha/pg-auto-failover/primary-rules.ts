/**
 * The monitor's rules for a report from the primary. Lost standbys must catch up when they return.
 * Commits wait for a standby while a quorum standby exists, or always if `number_sync_standbys`
 * requires it (group_state_machine.c: MonitorFSM, section primary_node).
 */
import type { Group } from './group.ts';
import { isUnhealthy } from './health.ts';
import { isStable, type State } from './states.ts';

/** Standby counts. */
export interface Standbys {
  /** Standbys with replication_quorum, in any state. */
  readonly quorum: number;
  /** Standbys in the state secondary. */
  readonly ready: number;
  readonly readyOfQuorum: number;
}

export interface PrimaryView {
  readonly state: 'primary' | 'wait_primary';
  readonly standbys: Standbys;
  readonly isFailingOver: boolean;
  readonly numberSyncStandbys: number;
}

/**
 * Commits wait for standbys in `primary` but not in `wait_primary`. With no quorum standbys,
 * `primary` means only that a failover target exists.
 */
export function goalOfPrimary(view: PrimaryView): 'primary' | 'wait_primary' {
  const { state, standbys, isFailingOver, numberSyncStandbys } = view;
  if (standbys.quorum === 0) return standbys.ready === 0 ? 'wait_primary' : 'primary';
  if (state === 'wait_primary') return standbys.readyOfQuorum > 0 ? 'primary' : 'wait_primary';
  if (standbys.readyOfQuorum > 0 || isFailingOver) return 'primary';
  return numberSyncStandbys === 0 ? 'wait_primary' : 'primary';
}

/** Assigns goals after the primary has reported. */
export function lead(group: Group, name: string): void {
  const { clock, isFailingOver } = group;
  const states: readonly State[] = ['report_lsn', 'join_secondary'];
  const isLost = (node: ReturnType<Group['get']>) =>
    node.goal === 'secondary' && !states.includes(node.reported) && isUnhealthy(node, clock);
  const others = group.others(name);
  const quorum = others.filter(({ replicationQuorum }) => replicationQuorum);
  const isReady = (node: ReturnType<Group['get']>) => isStable(node, 'secondary') && !isLost(node);
  const standbys = {
    quorum: quorum.length,
    ready: others.filter(isReady).length,
    readyOfQuorum: quorum.filter(isReady).length,
  };
  const { goal: state } = group.get(name);
  const numberSyncStandbys = clock.settings.number_sync_standbys;
  const goal = goalOfPrimary({
    state: state === 'primary' ? 'primary' : 'wait_primary',
    standbys,
    isFailingOver,
    numberSyncStandbys,
  });
  group.assign(name, goal, goal === 'primary' ? 'it has a standby' : 'it has no standby');
  for (const node of others)
    if (isLost(node)) group.assign(node.name, 'catchingup', 'it is unhealthy');
}
