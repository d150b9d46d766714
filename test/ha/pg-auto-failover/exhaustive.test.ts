import { describe, expect, it } from 'vitest';
import type { AutoFailoverSettings } from '../../../src/ha/pg-auto-failover/settings.ts';
import { takesWrites } from '../../../src/ha/pg-auto-failover/states.ts';
import { type Cluster, inService, reach, report, settingsWith, toggle, wait } from './cluster.ts';

interface Case {
  readonly nodes: number;
  readonly settings: AutoFailoverSettings;
  /** The number of power losses, one node at a time. */
  readonly outages: number;
}

/** The states reachable by any order of reports, transitions, outages and timeouts. */
function reachable({ nodes, settings, outages }: Case): Cluster[] {
  const first = { cluster: inService(nodes), left: outages };
  const seen = new Map([[JSON.stringify(first), first]]);
  for (const { cluster, left } of seen.values()) {
    const next = [{ cluster: wait(cluster), left }];
    const areUp = cluster.every(({ isUp }) => isUp);
    for (const [i, { isUp }] of cluster.entries()) {
      if (!isUp) next.push({ cluster: toggle(cluster, i), left });
      else if (areUp && left > 0) next.push({ cluster: toggle(cluster, i), left: left - 1 });
      if (!isUp) continue;
      const told = report(cluster, i, settings);
      next.push({ cluster: reach(told, i), left });
      if (nodes === 2) next.push({ cluster: told, left }, { cluster: reach(cluster, i), left });
    }
    for (const each of next) seen.set(JSON.stringify(each), each);
  }
  return [
    ...new Map(
      [...seen.values()].map((each) => [JSON.stringify(each.cluster), each.cluster]),
    ).values(),
  ];
}

/** Whether there is one primary with its standbys, some time after everybody is there again. */
function heals(cluster: Cluster, settings: AutoFailoverSettings): boolean {
  let now = cluster.reduce((all, { isUp }, i) => (isUp ? all : toggle(all, i)), cluster);
  for (let round = 0; round < 12; round++) {
    for (const i of now.keys()) now = reach(report(now, i, settings), i);
    const [primary, ...standbys] = now.map(({ reported }) => reported).sort();
    if (primary === 'primary' && standbys.every((state) => state === 'secondary')) return true;
    now = wait(now);
  }
  return false;
}

describe.each([
  ['a pair', { nodes: 2, settings: settingsWith({}), outages: 2 }],
  ['three', { nodes: 3, settings: settingsWith({ number_sync_standbys: 1 }), outages: 1 }],
  [
    'three that do not guard',
    { nodes: 3, settings: settingsWith({ guard_data_loss: false }), outages: 1 },
  ],
] as const)('%s, in every order of steps', (_, given) => {
  const all = reachable(given); // a goal that its keeper cannot reach would throw

  /**
   * The one exception is the monitor's own: a primary without a standby that is lost, comes back
   * during its succession and goes on is told to stop when the other may start, not before.
   */
  it('has one primary that takes writes, and at most one that is to stop', () => {
    expect(all.length).toBeGreaterThan(100);
    const writing = all.map((cluster) =>
      cluster.filter(({ reported, isUp, runs }) => isUp && runs && takesWrites(reported)),
    );
    const unsafe = writing.filter(
      (nodes) => nodes.filter(({ goal }) => goal !== 'demoted').length > 1,
    );
    expect(unsafe).toEqual([]);
    expect(writing.some(({ length }) => length > 1)).toBe(given.outages > 1);
  });

  it('ends with one primary and its standbys once all nodes are up', () => {
    expect(all.filter((cluster) => !heals(cluster, given.settings)).slice(0, 2)).toEqual([]);
  });
});
