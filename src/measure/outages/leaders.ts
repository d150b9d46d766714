/** Attributes the events of an HA manager to the clusters that it runs. */
import { clusterWithoutLeader } from '../../ha/events.ts';
import type { Observed } from '../observed.ts';

/** Returns each cluster's initial leader, by `clusterOf`; -1 if no HA manager runs the cluster. */
export function initialLeaders(run: Observed): number[] {
  const leaders = new Array<number>(Math.max(0, ...run.clusterOf) + 1).fill(-1);
  for (const leader of managedLeaders(run)) {
    if (leader >= 0) leaders[run.clusterOf[leader]!] = leader;
  }
  return leaders;
}

/** Calls `listener` when a cluster's leader key gets a new holder, or none (-1). */
export function observeLeaderKeys(
  run: Observed,
  listener: (at: number, cluster: number, holder: number) => void,
): void {
  const leaders = managedLeaders(run);
  run.ha.leaderKey.observe((at, value) => {
    const member = value >= 0 ? value : leaders[clusterWithoutLeader(value)]!;
    listener(at, run.clusterOf[member] ?? 0, Math.max(-1, value));
  });
}

function managedLeaders({ initialLeader, otherLeaders = [] }: Observed): number[] {
  return [initialLeader, ...otherLeaders];
}
