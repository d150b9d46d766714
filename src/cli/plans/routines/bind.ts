/** Replaces a routine's variables in a statement by parameters, so that it can be planned. */
import {
  type ColumnRef,
  findNodes,
  type Node,
  namesOf,
  nodeAs,
  objectsIn,
  type SqlToken,
  scanSql,
  unitOffsets,
} from '../../../import/sql/parser.ts';
import { operation, type Term } from '../../../workload/planner/routines/model.ts';
import { quoted } from '../../../workload/planner/statistics.ts';
import type { DataType } from './catalog.ts';
import type { Reference, Scope } from './scope.ts';

/** A stretch of the statement that names a variable. */
interface Use {
  readonly start: number;
  readonly end: number;
  /** Writes the replacement, given a function that writes one parameter. */
  readonly write: (parameter: (term: Term, type: DataType) => string) => string;
  /** False while the name is taken for a column; see `Scope.prefersColumns`. */
  isVariable: boolean;
}

export interface BoundText {
  readonly sql: string;
  /** The values of `$1`, `$2` ... */
  readonly arguments: readonly Term[];
}

/** `typed` casts each parameter to its variable's type; `sampled` also fills in sample values. */
export type Spelling = 'plain' | 'typed' | 'sampled';

export function identifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

export class Binding {
  private readonly sql: string;
  private readonly scope: Scope;
  private readonly tokens: readonly SqlToken[];
  private readonly uses: Use[];

  /** `transitions` maps the names of a trigger's transition tables to `new` or `old`. */
  constructor(sql: string, node: Node, scope: Scope, transitions: ReadonlyMap<string, string>) {
    this.sql = sql;
    this.scope = scope;
    const scanned = scanSql(sql);
    this.tokens = scanned.ok ? scanned.value : [];
    this.uses = [...this.variablesIn(node), ...this.transitionsIn(node, transitions)];
    this.uses.sort((a, b) => a.start - b.start);
  }

  text(spelling: Spelling): BoundText {
    const { sql, terms } = this.render(spelling);
    return { sql, arguments: terms };
  }

  /**
   * Takes the name at an offset of the typed text for a variable after all, because Postgres has
   * found no such column. Returns false if no variable has that name.
   */
  retryAt(offset: number): boolean {
    const use = this.render('typed').offsets.get(offset);
    if (use === undefined || use.isVariable) return false;
    use.isVariable = true;
    return true;
  }

  private render(spelling: Spelling) {
    const terms: Term[] = [];
    const keys: string[] = [];
    const parameter = (term: Term, { name }: DataType) => {
      const cast = name === null ? '' : `::${name}`;
      if ('value' in term) return `(${quoted(String(term.value))}${cast})`;
      const key = JSON.stringify(term);
      if (!keys.includes(key)) terms[keys.push(key) - 1] = term;
      const symbol = `$${keys.indexOf(key) + 1}`;
      if (spelling === 'plain') return `(${symbol})`;
      const sample = spelling === 'sampled' ? this.scope.argumentOf(term).sample : undefined;
      return `(${sample === undefined ? symbol : `(${sample})`}${cast})`;
    };
    const offsets = new Map<number, Use>();
    let sql = '';
    let copied = 0;
    for (const use of this.uses) {
      sql += this.sql.slice(copied, use.start);
      offsets.set(sql.length, use);
      sql += use.isVariable ? use.write(parameter) : this.sql.slice(use.start, use.end);
      copied = use.end;
    }
    return { sql: sql + this.sql.slice(copied), terms, offsets };
  }

  /** The stretch of a dotted name of `parts` parts that begins at a node's location. */
  private stretch(location: number | undefined, parts: number) {
    const start = unitOffsets(this.sql)(location ?? 0);
    const first = this.tokens.findIndex((token) => token.start === start);
    return { start, end: this.tokens[first + 2 * (parts - 1)]!.end };
  }

  private variablesIn(node: Node): Use[] {
    const { scope } = this;
    const tables = objectsIn(node).flatMap(({ relname, aliasname }) => [relname, aliasname]);
    const listed = listedColumns(node);
    const named = findNodes(node, 'ColumnRef').flatMap((column): Use[] => {
      const names = namesOf(column.fields);
      const parts = column.fields!.length;
      const found = scope.resolve(names);
      const isStar = parts > names.length;
      if (found === undefined || (isStar && !found.type.isRecord)) return [];
      const isVariable = parts === 1 ? !scope.prefersColumns : !tables.includes(names[0]);
      const write: Use['write'] =
        isStar && listed.has(column) && found.fields.size > 0
          ? (parameter) => fieldList(found, parameter).join(', ')
          : (parameter) => parameter(found.term, found.type);
      return [
        { ...this.stretch(column.location, isStar ? parts : found.parts), write, isVariable },
      ];
    });
    const numbered = findNodes(node, 'ParamRef').flatMap(({ number, location }): Use[] => {
      const found = scope.named(`$${number}`);
      if (found === undefined) return [];
      const write: Use['write'] = (parameter) => parameter(found.term, found.type);
      return [{ ...this.stretch(location, 1), write, isVariable: true }];
    });
    return [...named, ...numbered];
  }

  /** A transition table becomes a subquery with the one row that the trigger runs for. */
  private transitionsIn(node: Node, transitions: ReadonlyMap<string, string>): Use[] {
    return findNodes(node, 'RangeVar').flatMap(({ relname, schemaname, alias, location }) => {
      const row = schemaname === undefined ? transitions.get(relname!) : undefined;
      const found = row === undefined ? undefined : this.scope.resolve([row]);
      if (found === undefined) return [];
      const names = [...found.fields.keys()].map(identifier);
      const write: Use['write'] = (parameter) => {
        const columns = fieldList(found, parameter).map((each, i) => `${each} AS ${names[i]}`);
        return `(SELECT ${columns.join(', ')})${alias ? '' : ` AS ${identifier(relname!)}`}`;
      };
      return [{ ...this.stretch(location, 1), write, isVariable: true }];
    });
  }
}

function fieldList(
  { term, fields }: Reference,
  parameter: (term: Term, type: DataType) => string,
): string[] {
  return [...fields].map(([name, type]) =>
    parameter(operation('field', term, { value: name }), type),
  );
}

/** The column references that stand in lists, where `NEW.*` expands to all fields. */
function listedColumns(node: Node): Set<ColumnRef | undefined> {
  const members = [
    ...findNodes(node, 'ResTarget').map(({ val }) => val),
    ...findNodes(node, 'List').flatMap(({ items }) => items ?? []),
    ...findNodes(node, 'RowExpr').flatMap(({ args }) => args ?? []),
  ];
  return new Set(members.map((each) => nodeAs(each, 'ColumnRef')));
}
