/** Finds out from a plan which out-of-line values its scans have to fetch, and for which rows. */
import type { Detoasting } from '../../postgres/plan/plan-work.ts';
import { columnsIn } from './conditions.ts';
import { namesIn } from './gin-keys.ts';
import { nodesOf, type PlanNode } from './plan.ts';
import type { PlannedTable } from './world.ts';

const CONDITIONS = ['Filter', 'Recheck Cond', 'Join Filter', 'Hash Cond', 'Merge Cond'];
const KEYS = ['Sort Key', 'Group Key'];
/** A column that a node only hands on; the pointer is enough for that. */
const BARE = /^(?:(?:"[^"]+"|[\w$]+)\.)?(?:"[^"]+"|[\w$]+)$/;
const NULL_TEST = /(?:"[^"]+"|[\w$]+) IS (?:NOT )?NULL/g;

/**
 * The values that a scan of `table` fetches; null if none. A value is needed where a condition, a
 * key or an expression uses it, or where it is sent to the client.
 */
export function detoastingOf(
  root: PlanNode,
  scan: PlanNode,
  { definition }: PlannedTable,
): Detoasting | null {
  const toasted = definition.toast?.columns ?? [];
  if (toasted.length === 0) return null;
  const nodes = nodesOf(root);
  const scans = nodes.filter((node) => node['Relation Name'] !== undefined);
  const others = new Set(scans.map((node) => node.Alias));
  // Above an Append, the columns of a partition go by the name of the partitioned table.
  others.delete(scan.Alias);
  others.delete(scan.Alias?.replace(/_\d+$/, ''));
  const usedIn = (texts: readonly string[]) => {
    const text = texts.join(' ').replace(NULL_TEST, '');
    const qualified = columnsIn(text);
    return toasted.flatMap(({ name }, number) => {
      const owners = qualified.filter(([, column]) => column === name);
      const isOwn = owners.length === 0 || owners.some(([alias]) => !others.has(alias));
      return isOwn && namesIn(text).includes(name) ? [number] : [];
    });
  };
  const textsOf = (node: PlanNode, fields: readonly string[]) =>
    fields.flatMap((field) => (node[field] as string | string[] | undefined) ?? []);
  const tested = usedIn(textsOf(scan, CONDITIONS));
  const compared = usedIn(nodes.flatMap((node) => textsOf(node, [...CONDITIONS, ...KEYS])));
  const computed = nodes.flatMap(({ Output: all = [] }) => all.filter((each) => !BARE.test(each)));
  const sent = root.Output ?? (root['Node Type'] === 'ModifyTable' ? [] : (scan.Output ?? []));
  const output = usedIn([...computed, ...sent]);
  const joined = compared.filter((number) => !tested.includes(number));
  const kept = [...new Set([...joined, ...output])];
  if (tested.length + kept.length === 0) return null;
  return { tested, kept, share: joined.length > 0 ? 1 : survivingShare(root, scan) };
}

/** The fraction of a scan's rows that reach the client after joins, and after a sort's LIMIT. */
function survivingShare(root: PlanNode, scan: PlanNode): number {
  const above = nodesOf(root).filter((node) => node !== scan && nodesOf(node).includes(scan));
  const kinds = above.map((node) => node['Node Type']);
  const readsAll = kinds.some((kind) => kind === 'Sort' || kind === 'Hash');
  const isJoined = kinds.includes('Hash Join') && !kinds.includes('Limit');
  if (kinds.includes('Aggregate') || kinds.includes('ModifyTable')) return 1;
  return readsAll || isJoined ? Math.min(1, root['Plan Rows'] / Math.max(1, scan['Plan Rows'])) : 1;
}
