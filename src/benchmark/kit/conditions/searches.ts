/** Collects what the statements look for in each column, so that the data can contain it. */

import type { Catalog, CatalogColumn } from '../../../sql/compile/tables/catalog.ts';
import { findNodes, type Node, namesOf, nodeAs, objectsIn } from '../../../sql/parse/parser.ts';
import { lookupsIn } from '../../../sql/planner/parameters/keys.ts';
import { rowEqualities } from '../../../sql/planner/parameters/relations.ts';
import type { Comparison, Met } from '../../../sql/planner/parameters/uses.ts';
import { qualified } from '../../../sql/planner/schema/rewrite.ts';
import { TEXT } from '../columns.ts';
import { analyse, type SqlCommand } from '../commands.ts';
import { columnIn, constantsIn, type Encoder, uncast, withNumber } from '../expressions.ts';
import { insertedBy, parentsOf } from '../tables.ts';
import { deletesKey } from './deletions.ts';
import { formatsIn } from './formats.ts';
import { type Filter, filtersIn } from './lookups.ts';

const HASH = /md5|uuid|sha\d|\bhex\b/;

export class Search {
  /** The constants that it is tested to equal, or to contain as elements or words. */
  readonly constants = new Set<string>();
  /** The constant bounds of its ranges. */
  readonly bounds: string[] = [];
  /** The keys of a JSON document, with the expressions for their values where those are known. */
  readonly keys = new Map<string, Encoder | undefined>();
  /** The constant documents that a JSON document is tested to contain. */
  readonly documents = new Set<string>();
  readonly joined: Met[] = [];
  /** The expression with which a script makes a value or an element from a number. */
  template: Encoder | undefined;
  hasRange = false;
  hasWords = false;
  /** Whether SQL writes hashes or uuids to it, which must scatter among the generated texts. */
  hasHashes = false;
  /** Whether a statement with `$n` parameters tests it with IS NULL. */
  isTestedForNull = false;
  readonly filters: Filter[] = [];
  /** A valid value, if a statement interprets the column's contents. */
  example: string | undefined;
  /** Whether an UPDATE may subtract from it. */
  isReduced = false;
  /** Whether rows are deleted by this key, and whether written foreign keys refer to it. */
  isDeleted = false;
  isReferredTo = false;
  /** The conditions on it of claims with `$n` parameters. */
  readonly claims: Comparison[] = [];
  /** Whether a parameter for it names a job that has been claimed. */
  namesClaimed = false;
  /** Whether an UPDATE or an upsert sets it. */
  isAssigned = false;
  /** Where the values of new rows come from. */
  readonly inserted = new Set<'parameter' | 'default'>();
  /** Whether another column must stay below it, as in `attempts < max_attempts`. */
  isCeiling = false;
  /**
   * The other columns of equalities that together find `factor` times the rows of independent
   * columns. Of several statements, the one with the highest factor decides.
   */
  related: { readonly columns: readonly CatalogColumn[]; readonly factor: number } | undefined;
}

export class Searches {
  private readonly columns = new Map<CatalogColumn, Search>();

  constructor(statements: readonly SqlCommand[], catalog: Catalog) {
    for (const statement of statements) {
      this.addNeeds(statement, catalog);
      for (const each of statement.found.comparisons) this.add(each, statement);
      for (const [one, other] of statement.found.joins) this.of(one.column).joined.push(other);
      for (const insert of findNodes(statement.node, 'InsertStmt')) {
        for (const [column, value] of insertedBy(insert, catalog).values) {
          if (!value || 'SetToDefault' in value) this.of(column).inserted.add('default');
          const text = value ? JSON.stringify(findNodes(value, 'FuncCall')) : column.default;
          this.of(column).hasHashes ||= HASH.test(text ?? '');
        }
      }
    }
    for (const { schema, name, indexes } of catalog.tables) {
      for (const { predicate } of indexes.filter((index) => index.predicate !== null)) {
        const query = analyse(`SELECT FROM ${qualified(schema, name)} WHERE ${predicate}`, catalog);
        for (const each of query.found.comparisons) this.add(each, query);
      }
    }
  }

  of(column: CatalogColumn): Search {
    return this.columns.getOrInsertComputed(column, () => new Search());
  }

  private addNeeds({ node, found, request, draws }: SqlCommand, catalog: Catalog): void {
    if (node === undefined) return;
    for (const each of filtersIn(node, catalog)) this.of(each.column).filters.push(each);
    for (const each of request.open ? found.comparisons : []) {
      const isLogged = request.waiting?.includes(each.column.name) && 'UpdateStmt' in node;
      const isClaim = (each.source.isClaimed || isLogged) && !lookupsIn(found).has(each.source);
      if (isClaim) this.of(each.column).claims.push(each);
    }
    const columnsNamed = (name: string | undefined, tree: unknown) => {
      const tables = (objectsIn(tree) as { relname?: string }[]).map(({ relname }) => relname);
      return catalog.tables
        .filter((table) => tables.includes(table.name))
        .flatMap(({ columns }) => columns.filter((column) => column.name === name));
    };
    for (const { name, example, isCast } of formatsIn(node)) {
      for (const column of columnsNamed(name, node)) {
        if (isCast && !TEXT.test(column.type)) continue;
        if (typeof example === 'string') this.of(column).example ??= example;
        else this.of(column).template ??= example;
      }
    }
    for (const { relation, targetList } of findNodes(node, 'UpdateStmt')) {
      for (const { name, val } of findNodes(targetList, 'ResTarget')) {
        for (const column of columnsNamed(name, [relation])) {
          this.of(column).isAssigned = true;
          this.of(column).isReduced ||= maySubtract(val, name);
        }
      }
    }
    for (const { name, lexpr, rexpr } of request.open ? findNodes(node, 'A_Expr') : []) {
      if (!/^<=?$/.test(namesOf(name).join()) || !columnIn(lexpr)) continue;
      if (columnIn(lexpr) === columnIn(rexpr)) continue;
      for (const column of columnsNamed(columnIn(rexpr), node)) this.of(column).isCeiling = true;
    }
    for (const use of found.uses) {
      const { met, role } = use;
      if (met && draws?.[use.number - 1]?.relation === 'claimed')
        this.of(met.column).namesClaimed = true;
      const factor = draws?.[use.number - 1]?.widening ?? 1;
      if (met && factor > (this.of(met.column).related?.factor ?? 1)) {
        const all = rowEqualities(node, found, met.source).map((each) => each.met!.column);
        const columns = all.filter((each) => each !== met.column);
        if (columns.length > 0) this.of(met.column).related = { columns, factor };
      }
      if (deletesKey(node, use)) this.of(met!.column).isDeleted = true;
      if (!met || (role !== 'inserted' && role !== 'set')) continue;
      if (role === 'set') this.of(met.column).isAssigned = true;
      else if (request.open) this.of(met.column).inserted.add('parameter');
      for (const [, key] of parentsOf(catalog, met.source.table, met.column))
        this.of(key).isReferredTo = true;
    }
  }

  private add({ column, role, value }: Comparison, statement: Partial<SqlCommand>): void {
    const search = this.of(column);
    const operators = findNodes(statement.node, 'A_Expr');
    const operator = operators.find(({ lexpr, rexpr }) => lexpr === value || rexpr === value);
    const isOpen = Boolean(statement.request?.open);
    const template = (node: Node | undefined) => (isOpen ? undefined : templateOf(node));
    const constants = constantsIn(value);
    if (role === 'null') search.isTestedForNull ||= isOpen;
    else if (/^jsonb?$/.test(column.type)) {
      const path = nodeAs(uncast(operator?.lexpr), 'A_Expr');
      const [key] = columnIn(path?.lexpr) ? constantsIn(path?.rexpr) : [];
      if (key !== undefined) search.keys.set(key, template(value));
      for (const text of constants) {
        if (key !== undefined) search.documents.add(JSON.stringify({ [key]: text }));
        else if (namesOf(operator?.name)[0] === '?') search.keys.set(text, undefined);
        else if (namesOf(operator?.name)[0] === '@>' && text[0] === '{') search.documents.add(text);
      }
      const pairs = nodeAs(uncast(value), 'FuncCall')?.args ?? [];
      for (let at = 0; at + 1 < pairs.length; at += 2) {
        for (const name of constantsIn(pairs[at])) search.keys.set(name, template(pairs[at + 1]));
      }
    } else if (namesOf(operator?.name)[0] === '@@') {
      const query = nodeAs(value, 'FuncCall')?.args?.at(-1) ?? value;
      search.hasWords = true;
      search.template ??= template(query);
      for (const word of wordsIn(constantsIn(query))) search.constants.add(word);
    } else if (column.type.endsWith('[]')) {
      search.template ??= template(nodeAs(uncast(value), 'A_ArrayExpr')?.elements?.[0] ?? value);
      if (role === 'match') for (const word of wordsIn(constants)) search.constants.add(word);
    } else if (role === 'lower' || role === 'upper') {
      search.hasRange = true;
      search.bounds.push(...constants);
    } else if (role === 'equal') {
      const isArray = operator?.kind === 'AEXPR_OP_ANY' && 'A_Const' in (uncast(value) ?? {});
      for (const text of isArray ? wordsIn(constants) : constants) search.constants.add(text);
      if (isComputed(value)) search.template ??= template(value);
    }
  }
}

/** Whether an expression subtracts from a column, or adds an amount that may be negative. */
function maySubtract(value: Node | undefined, column: string | undefined): boolean {
  return findNodes(value, 'A_Expr').some(({ name, lexpr, rexpr }) => {
    const [operator] = namesOf(name);
    const isOwn = findNodes(lexpr, 'ColumnRef').some((c) => namesOf(c.fields).at(-1) === column);
    const isPositive = Number(constantsIn(rexpr)[0]) > 0;
    return isOwn && (operator === '-' || (operator === '+' && !isPositive));
  });
}

function wordsIn(texts: readonly string[]): string[] {
  return texts.flatMap((text) => text.match(/[\p{L}\d_.-]+/gu) ?? []);
}

/** Whether an expression makes a new value of its parameter, beyond a cast or a change of case. */
export function isComputed(given: Node | undefined): boolean {
  const node = uncast(given);
  const call = nodeAs(node, 'FuncCall');
  if (/^(lower|upper)$/.test(namesOf(call?.funcname).join())) return isComputed(call!.args?.[0]);
  return node !== undefined && !('ParamRef' in node) && templateOf(node) !== undefined;
}

function templateOf(node: Node | undefined): Encoder | undefined {
  const isSimple = findNodes(node, 'ParamRef').length === 1 && withNumber(node, '1') !== null;
  return isSimple ? (n) => withNumber(node, n)! : undefined;
}
