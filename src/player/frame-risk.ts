/** Counts the acknowledged commits that are at risk or lost at the current instant. */
import type { Lsn } from '../postgres/lsn.ts';
import { type Branch, lastCommon } from '../postgres/wal/timeline.ts';
import type { Instance } from '../replication/instance.ts';
import type { World } from '../run/build/world.ts';
import { clusterOf } from './frame-servers.ts';

interface Commits {
  /** In ascending order. */
  readonly lsns: Lsn[];
  /** The number of the branch's `cuts` that have been applied to `lsns`. */
  cuts: number;
}

/**
 * A commit is at risk until two servers have flushed it. One flush is enough on separated or
 * replicated storage, and on a server without standbys. A commit is lost if a crash discarded its
 * WAL, or if the cluster has running primaries and none of them has it.
 */
export class CommitRisk {
  private readonly world: World;
  private readonly commits = new Map<Branch, Commits>();
  private discarded = 0;

  constructor(world: World) {
    this.world = world;
    const { workload, branches } = world.observed;
    workload.commitAcknowledged.observe((_at, _session, branch, lsn) => {
      const lsns = this.lsnsOf(branches[branch]!);
      let index = lsns.length;
      for (; index > 0 && lsns[index - 1]! > lsn; index--) lsns[index] = lsns[index - 1]!;
      lsns[index] = lsn;
    });
  }

  count(): { commitsAtRisk: number; commitsLost: number } {
    let atRisk = 0;
    let lost = 0;
    for (const branch of this.commits.keys()) {
      const lsns = this.lsnsOf(branch);
      const members = clusterOf(branch.server, this.world);
      const endOn = ({ server: { wal } }: Instance, end: Lsn) =>
        lastCommon(wal.branch, end, branch, Number.POSITIVE_INFINITY);
      const primaries = members.filter(
        ({ server }) => server.state === 'primary' && server.host.state === 'up',
      );
      const ends = primaries.map((each) => endOn(each, each.server.wal.insertLsn));
      const kept = ends.length > 0 ? countUpTo(lsns, Math.max(...ends)) : lsns.length;
      const copies = members
        .flatMap((each) => {
          const end = endOn(each, each.server.wal.flushed.value);
          const { wal, host } = each.server;
          const isReplicated = wal.remote || each.volume || host.disk.elsewhere;
          return members.length === 1 || isReplicated ? [end, end] : [end];
        })
        .sort((a, b) => b - a);
      lost += lsns.length - kept;
      atRisk += Math.max(0, kept - countUpTo(lsns, copies[1]!));
    }
    return { commitsAtRisk: atRisk, commitsLost: lost + this.discarded };
  }

  /** Returns a branch's commits, without those whose WAL a crash has discarded. */
  private lsnsOf(branch: Branch): Lsn[] {
    let commits = this.commits.get(branch);
    if (!commits) {
      commits = { lsns: [], cuts: branch.cuts.length };
      this.commits.set(branch, commits);
    }
    const { lsns } = commits;
    while (commits.cuts < branch.cuts.length)
      this.discarded += lsns.splice(countUpTo(lsns, branch.cuts[commits.cuts++]!)).length;
    return lsns;
  }
}

function countUpTo(lsns: readonly Lsn[], limit: Lsn): number {
  let [low, high] = [0, lsns.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (lsns[middle]! <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
