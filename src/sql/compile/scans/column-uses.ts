/** Finds out from a plan which columns of a scanned table it uses, and for what. */
import type { ScannedColumn } from '../../../postgres/columnar/column-store.ts';
import { nodesOf, type PlanNode } from '../plan.ts';
import { namesIn } from '../tables/gin-keys.ts';
import type { PlannedTable } from '../tables/planned-tables.ts';
import { columnsIn } from './conditions.ts';

const CONDITIONS = ['Filter', 'Recheck Cond', 'Join Filter', 'Hash Cond', 'Merge Cond'];
const KEYS = ['Sort Key', 'Group Key'];
/** A column that a node only hands on. */
const BARE = /^(?:(?:"[^"]+"|[\w$]+)\.)?(?:"[^"]+"|[\w$]+)$/;

/** Positions in a list of columns. */
export interface ColumnUses {
  /** Used by the scan's own conditions. */
  readonly tested: readonly number[];
  /** Used by a condition or key of any node. */
  readonly compared: readonly number[];
  /** Used in an expression, or sent to the client. */
  readonly output: readonly number[];
}

/** Returns how the plan uses `columns` of a scan's table, outside text matching `ignored`. */
export function columnUses(
  root: PlanNode,
  scan: PlanNode,
  columns: readonly { readonly name: string }[],
  ignored?: RegExp,
): ColumnUses {
  const nodes = nodesOf(root);
  const scans = nodes.filter((node) => node['Relation Name'] !== undefined);
  const others = new Set(scans.map((node) => node.Alias));
  // Above an Append, the columns of a partition go by the name of the partitioned table.
  others.delete(scan.Alias);
  others.delete(scan.Alias?.replace(/_\d+$/, ''));
  const usedIn = (texts: readonly string[]) => {
    const text = ignored ? texts.join(' ').replace(ignored, '') : texts.join(' ');
    const qualified = columnsIn(text);
    const names = namesIn(text);
    return columns.flatMap(({ name }, number) => {
      const owners = qualified.filter(([, column]) => column === name);
      const isOwn = owners.length === 0 || owners.some(([alias]) => !others.has(alias));
      return isOwn && names.includes(name) ? [number] : [];
    });
  };
  const textsOf = (node: PlanNode, fields: readonly string[]) =>
    fields.flatMap((field) => (node[field] as string | string[] | undefined) ?? []);
  const computed = nodes.flatMap(({ Output: all = [] }) => all.filter((each) => !BARE.test(each)));
  const sent = root.Output ?? (root['Node Type'] === 'ModifyTable' ? [] : (scan.Output ?? []));
  return {
    tested: usedIn(textsOf(scan, CONDITIONS)),
    compared: usedIn(nodes.flatMap((node) => textsOf(node, [...CONDITIONS, ...KEYS]))),
    output: usedIn([...computed, ...sent]),
  };
}

/**
 * Returns a function that lists the columns that a scan needs. Only servers with a column store
 * call it, so the list is computed on first use.
 */
export function scannedColumnsOf(
  root: PlanNode,
  scan: PlanNode,
  table: PlannedTable,
): () => readonly ScannedColumn[] {
  let found: readonly ScannedColumn[] | undefined;
  const find = () => {
    const { columns } = table.catalog;
    const { compared, output } = columnUses(root, scan, columns);
    return columns
      .filter((_, at) => compared.includes(at) || output.includes(at))
      .map(({ name }) => ({ name, bytes: table.changedBytes([name]) }));
  };
  return () => {
    found ??= find();
    return found;
  };
}
