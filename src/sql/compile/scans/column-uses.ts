/** Finds out from a plan which columns of a scanned table it uses, and for what. */
import type { ScannedColumn } from '../../../postgres/columnar/column-store.ts';
import { nodesOf, oncePerPlan, type PlanNode } from '../plan.ts';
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

/** The names in some expressions, each with the aliases that qualify it there. */
type Mentions = ReadonlyMap<string, readonly string[]>;

/** The facts about a whole plan, which all of its scans share. */
const factsOf = oncePerPlan((root) => {
  const nodes = nodesOf(root);
  const scans = nodes.filter((node) => node['Relation Name'] !== undefined);
  const computed = nodes.flatMap(({ Output: all = [] }) => all.filter((each) => !BARE.test(each)));
  return {
    aliases: new Set(scans.map((node) => node.Alias)),
    compared: readerOf(nodes.flatMap((node) => textsOf(node, [...CONDITIONS, ...KEYS]))),
    output: readerOf([...computed, ...(root.Output ?? [])]),
  };
});

/** Returns how the plan uses `columns` of a scan's table, outside text matching `ignored`. */
export function columnUses(
  root: PlanNode,
  scan: PlanNode,
  columns: readonly { readonly name: string }[],
  ignored?: RegExp,
): ColumnUses {
  const { aliases, compared, output } = factsOf(root);
  // Above an Append, the columns of a partition go by the name of the partitioned table.
  const own = [scan.Alias, scan.Alias?.replace(/_\d+$/, '')];
  const isOwn = (alias: string): boolean => own.includes(alias) || !aliases.has(alias);
  const usedIn = (...all: Mentions[]): number[] =>
    columns.flatMap(({ name }, number) => {
      if (!all.some((each) => each.has(name))) return [];
      const owners = all.flatMap((each) => each.get(name) ?? []);
      return owners.length === 0 || owners.some(isOwn) ? [number] : [];
    });
  const sent = root.Output || root['Node Type'] === 'ModifyTable' ? [] : (scan.Output ?? []);
  return {
    tested: usedIn(mentionsIn(textsOf(scan, CONDITIONS), ignored)),
    compared: usedIn(compared(ignored)),
    output: usedIn(output(ignored), mentionsIn(sent, ignored)),
  };
}

function textsOf(node: PlanNode, fields: readonly string[]): string[] {
  return fields.flatMap((field) => (node[field] as string | string[] | undefined) ?? []);
}

function mentionsIn(texts: readonly string[], ignored?: RegExp): Mentions {
  const text = ignored ? texts.join(' ').replace(ignored, '') : texts.join(' ');
  const mentions = new Map(namesIn(text).map((name): [string, string[]] => [name, []]));
  for (const [alias, column] of columnsIn(text)) mentions.get(column)?.push(alias);
  return mentions;
}

/** Returns `mentionsIn` for fixed texts, which reads them once for each pattern. */
function readerOf(texts: readonly string[]): (ignored?: RegExp) => Mentions {
  const known = new Map<RegExp | undefined, Mentions>();
  return (ignored) => {
    return known.getOrInsertComputed(ignored, () => mentionsIn(texts, ignored));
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
