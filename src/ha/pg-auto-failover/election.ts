/**
 * The election among several standbys. All of them stop replicating and report their LSN
 * (report_lsn). Once every node that may have unique commits has reported, the candidate with the
 * highest priority, then the highest LSN, is chosen. It fetches any missing WAL from another
 * standby (fast_forward), and the others join once it can be followed.
 *
 * Left out: the comparison of timeline histories (FilterNodesByTimelineAncestry). It compares
 * timeline IDs, and in the model each ID is its parent's plus one, so every lower ID is an
 * ancestor.
 *
 * Source: group_state_machine.c: ProceedGroupStateForMSFailover, BuildCandidateList,
 * SelectFailoverCandidateNode, PromoteSelectedNode.
 */
import type { Group } from './group.ts';
import { isHealthy, isReporting, isUnhealthy, isWithin } from './health.ts';
import {
  canBeFollowed,
  isBeingDemoted,
  isBeingPromoted,
  isDemoted,
  isOfPrimary,
  isStable,
  leads,
  type NodeRecord,
  type State,
} from './states.ts';

/** Advances the election after `name` has reported. Returns false if no progress is possible. */
export function elect(group: Group, name: string, primary: NodeRecord | null): boolean {
  const chosen = group.all.find(isBeingPromoted);
  if (chosen?.name === name) return retreat(group, chosen);
  if (chosen && (isAtTheBeginning(chosen) || isHealthy(chosen, group.clock))) {
    if (!isStable(group.get(name), 'report_lsn') || !canBeFollowed(chosen)) return false;
    group.assign(name, 'join_secondary', `it follows ${chosen.name}`);
    return true;
  }
  const { candidates, missing } = callForReports(group);
  const { guard_data_loss: guard, number_sync_standbys: sync } = group.clock.settings;
  const quorum = candidates.filter(({ replicationQuorum: counts }) => counts || sync === 0);
  if (candidates.length === 0) return false;
  if (guard && (missing > 0 || quorum.length < sync + 1)) return false;
  return choose(group, candidates, primary);
}

/** Whether promotion is at an early stage, where the node's health is not checked yet. */
function isAtTheBeginning({ reported }: NodeRecord): boolean {
  return reported === 'report_lsn' || reported === 'prepare_promotion';
}

/** Sends a candidate back to report_lsn if no healthy node has the WAL that it needs. */
function retreat(group: Group, chosen: NodeRecord): boolean {
  const { clock } = group;
  if (chosen.reported !== 'report_lsn' || chosen.goal !== 'fast_forward') return false;
  const sources = group.others(chosen.name).filter((node) => isStable(node, 'report_lsn'));
  if (sources.length === 0 || sources.some((node) => isHealthy(node, clock))) return false;
  if (!clock.settings.guard_data_loss) return false; // it will be promoted as it is
  group.assign(chosen.name, 'report_lsn', 'no reachable node has the WAL that it is missing');
  return true;
}

interface Reports {
  readonly candidates: readonly NodeRecord[];
  /** Nodes that have not reported, and may have commits that others lack. */
  readonly missing: number;
}

function callForReports(group: Group): Reports {
  const { clock } = group;
  const candidates: NodeRecord[] = [];
  let missing = 0;
  for (const node of group.all) {
    if (isPrimaryStill(node)) continue;
    if (isUnhealthy(node, clock) && !isReporting(node, clock)) {
      if (node.replicationQuorum && node.reported !== 'report_lsn') missing++;
    } else if (isStable(node, 'report_lsn')) candidates.push(node);
    else if (node.goal === 'report_lsn') missing++;
    else if (canReport(node)) {
      missing++;
      group.assign(node.name, 'report_lsn', 'a new primary is being elected');
    }
  }
  return { candidates, missing };
}

/** Whether a node is the old or new primary. A stopped former primary may report its LSN. */
function isPrimaryStill(node: NodeRecord): boolean {
  if (isStable(node, 'draining', 'demoted')) return false;
  return leads(node) || isBeingDemoted(node) || isDemoted(node);
}

function canReport(node: NodeRecord): boolean {
  const { reported, goal } = node;
  const standby: readonly State[] = ['secondary', 'catchingup'];
  if (standby.includes(reported) && standby.includes(goal)) return true;
  return isStable(node, 'draining', 'demoted') || (reported === 'demoted' && goal === 'catchingup');
}

function choose(
  group: Group,
  candidates: readonly NodeRecord[],
  primary: NodeRecord | null,
): boolean {
  const { clock } = group;
  const standbys = group.all.filter(({ reported }) => !isOfPrimary(reported));
  const end = Math.max(...standbys.map(({ lsn }) => lsn));
  const furthest = standbys.filter(({ lsn }) => lsn === end);
  if (!isWithin(furthest[0]!, primary, clock.settings.promote_wal_log_threshold)) return false;
  const selected = select(candidates.filter((node) => !isUnhealthy(node, clock)));
  if (selected === null) return false;
  if (selected.lsn < end && !furthest.some((node) => isHealthy(node, clock))) return false;
  const goal = selected.lsn === end ? 'prepare_promotion' : 'fast_forward';
  group.assign(selected.name, goal, 'it was elected');
  return true;
}

/** Selects by highest priority, then highest LSN, then name. */
function select(candidates: readonly NodeRecord[]): NodeRecord | null {
  let best: NodeRecord | null = null;
  for (const node of candidates) {
    if (node.candidatePriority === 0) continue;
    const ahead =
      node.candidatePriority - (best?.candidatePriority ?? 0) || node.lsn - (best?.lsn ?? 0);
    if (best === null || ahead > 0) best = node;
  }
  return best;
}
