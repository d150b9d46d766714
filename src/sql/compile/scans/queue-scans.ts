/** Recognizes the scan with which a job queue claims its first rows. */
import { childrenOf, nodesOf, type PlanNode } from '../plan.ts';

/** Whether `scan` is a forward index scan directly below the LockRows and Limit of a plan. */
export function locksFirstRows(root: PlanNode, scan: PlanNode): boolean {
  if (scan['Node Type'] !== 'Index Scan' || scan['Scan Direction'] === 'Backward') return false;
  return nodesOf(root).some((node) => {
    const [below] = node['Node Type'] === 'Limit' ? childrenOf(node) : [];
    return below?.['Node Type'] === 'LockRows' && childrenOf(below)[0] === scan;
  });
}
