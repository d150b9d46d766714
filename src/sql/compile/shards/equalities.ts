/** Finds the tables that a plan scans, and which of their columns and values are equal. */

import { nodesOf, type PlanNode } from '../plan.ts';
import { type Condition, columnsIn, conditionsOf, elementsOf } from '../scans/conditions.ts';
import { type CatalogTable, tableName } from '../tables/catalog.ts';
import type { PlannedWorld } from '../tables/planned-tables.ts';
import { REFERENCE, rootOf } from './tables.ts';

/** One use of a table in a statement. */
export interface TableUse {
  readonly node: PlanNode;
  readonly table: CatalogTable;
  readonly name: string;
  /** The alias, without the number that a partition adds. */
  readonly alias: string;
  /** The distribution column; null for a reference table or a local one. */
  readonly column: string | null;
  readonly isReference: boolean;
}

const CLAUSES = ['Index Cond', 'Filter', 'Hash Cond', 'Merge Cond', 'Join Filter'] as const;
const STRINGS = /'(?:[^']|'')*'/g;
const CASTS_AND_PARENTHESES = /::[\w ]+|[()]/g;
const ONE_COLUMN = /^("[^"]+"|\w+)\.("[^"]+"|\w+)$/;

export class Equalities {
  readonly uses: readonly TableUse[];
  /** Whether any condition equates two columns. */
  joinsColumns = false;
  /** The comparisons of a column with values, by the column's `alias.name`. */
  private readonly compared: (readonly [string, Condition])[] = [];
  private readonly parents = new Map<string, string>();
  private readonly aliases = new Map<string, string>();

  constructor(plan: PlanNode, world: PlannedWorld) {
    const nodes = nodesOf(plan);
    this.uses = nodes.flatMap((node) => useOf(node, world) ?? []);
    for (const { node, alias } of this.uses) this.aliases.set(node.Alias ?? '', alias);
    for (const node of nodes) {
      for (const clause of CLAUSES) for (const each of clausesOf(node[clause])) this.add(each);
    }
  }

  /** Whether the distribution columns of two tables are equal. */
  areEqual(one: TableUse, other: TableUse): boolean {
    return this.classOf(keyOf(one)) === this.classOf(keyOf(other));
  }

  /** Returns the expressions to which `=` or IN limits the distribution column, or null. */
  valuesOf(use: TableUse): readonly string[] | null {
    const own = this.conditionsOn(use);
    const equal = own.find(({ operator }) => operator === '=');
    if (equal !== undefined) return [equal.text];
    const list = own.find(({ operator }) => operator === '= ANY');
    return list === undefined ? null : elementsOf(list.text);
  }

  conditionsOn(use: TableUse): Condition[] {
    const own = this.classOf(keyOf(use));
    return this.compared.filter(([key]) => this.classOf(key) === own).map(([, each]) => each);
  }

  private add(condition: Condition): void {
    const { alias, column, operator, text } = condition;
    if (alias === undefined || /SubPlan/.test(text)) return;
    const key = this.columnKey(alias, column);
    const [other] = columnsIn(text.replace(STRINGS, "''"));
    const bare = text.replace(CASTS_AND_PARENTHESES, '');
    if (other === undefined) {
      this.compared.push([key, condition]);
      if (operator === '=') this.unite(key, `= ${bare}`);
    } else if (operator === '=' && ONE_COLUMN.test(bare)) {
      this.joinsColumns = true;
      this.unite(key, this.columnKey(...other));
    }
  }

  private columnKey(alias: string, column: string): string {
    return `${this.aliases.get(alias) ?? alias}.${column}`;
  }

  private unite(one: string, other: string): void {
    const [from, to] = [this.classOf(one), this.classOf(other)];
    if (from !== to) this.parents.set(from, to);
  }

  private classOf(key: string): string {
    const parent = this.parents.get(key);
    return parent === undefined ? key : this.classOf(parent);
  }
}

function keyOf({ alias, column }: TableUse): string {
  return `${alias}.${column}`;
}

function useOf(node: PlanNode, world: PlannedWorld): TableUse | undefined {
  const named = node['Relation Name'] === undefined ? undefined : world.namedIn(node);
  if (named === undefined) return undefined;
  const table = rootOf(world.catalog, named);
  const name = tableName(table);
  const written = node.Alias ?? '';
  const alias = table === named ? written : written.replace(/_\d+$/, '');
  const how = world.distribution.get(name);
  const isReference = how === REFERENCE;
  return { node, table, name, alias, column: isReference ? null : (how ?? null), isReference };
}

/** Parses a clause. `$1 = t.a` is turned round, and `t.a = 1 OR t.a = 2` becomes a list. */
function clausesOf(clause: string | undefined): Condition[] {
  return conditionsOf(clause).map((condition) => {
    if (condition.operator !== '?') return condition;
    const turned = /^(\$\d+|\d+) = (\w+)\.(\w+)$/.exec(condition.text);
    if (turned) return { alias: turned[2]!, column: turned[3]!, operator: '=', text: turned[1]! };
    const arms = condition.text
      .split(' OR ')
      .map((arm) => /^\((\w+)\.(\w+) = (\$?\d+)\)$/.exec(arm));
    const [first] = arms;
    const isList = arms.every((arm) => arm && arm[1] === first![1] && arm[2] === first![2]);
    if (!first || !isList) return condition;
    const text = `ARRAY[${arms.map((arm) => arm![3]).join(', ')}]`;
    return { alias: first[1]!, column: first[2]!, operator: '= ANY', text };
  });
}
