/** Replaces a routine's variables in a statement by parameters, so that it can be planned. */

import { operation, type Term } from '../../compile/routines/model.ts';
import { quoted } from '../../compile/tables/statistics.ts';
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
} from '../../parse/parser.ts';
import type { DataType } from './catalog.ts';
import type { Reference, Scope } from './scope.ts';
import { termOf } from './terms.ts';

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

export const GUESSED_LENGTH = 10;
/** Longer arrays are cut off, to keep plans small. */
const MOST_ELEMENTS = 1000;

export function identifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

export class Binding {
  /** Set once an array of unknown length has been written as `GUESSED_LENGTH` elements. */
  hasGuessedLength = false;
  private readonly sql: string;
  private readonly scope: Scope;
  private readonly tokens: readonly SqlToken[];
  /** In the order of the text; none lies inside another. */
  private readonly uses: Use[] = [];

  /** `transitions` maps the names of a trigger's transition tables to `new` or `old`. */
  constructor(sql: string, node: Node, scope: Scope, transitions: ReadonlyMap<string, string>) {
    this.sql = sql;
    this.scope = scope;
    const scanned = scanSql(sql);
    this.tokens = scanned.ok ? scanned.value : [];
    const all = [
      ...this.expressionsIn(node),
      ...this.variablesIn(node),
      ...this.transitionsIn(node, transitions),
    ];
    for (const use of all.sort((a, b) => a.start - b.start || b.end - a.end)) {
      if (use.start >= (this.uses.at(-1)?.end ?? 0)) this.uses.push(use);
    }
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
    const spread = spreadArrays(node);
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
          : this.writer(found, spread.has(column));
      return [
        { ...this.stretch(column.location, isStar ? parts : found.parts), write, isVariable },
      ];
    });
    const numbered = findNodes(node, 'ParamRef').flatMap((reference): Use[] => {
      const { number, location } = reference;
      const found = scope.named(`$${number}`);
      if (found === undefined) return [];
      const write = this.writer(found, spread.has(reference));
      return [{ ...this.stretch(location, 1), write, isVariable: true }];
    });
    return [...named, ...numbered];
  }

  /** `isSpread`: the statement goes through an array's elements, so each becomes a parameter. */
  private writer(
    { term, type }: Pick<Reference, 'term' | 'type'>,
    isSpread: boolean,
  ): Use['write'] {
    if (!isSpread || !type.name?.endsWith('[]')) return (parameter) => parameter(term, type);
    return (parameter) => {
      const { length } = this.scope.argumentOf(term);
      const isKnown = length !== undefined && length > 0 && length <= MOST_ELEMENTS;
      this.hasGuessedLength ||= !isKnown;
      const elements = Array.from({ length: isKnown ? length : GUESSED_LENGTH }, (_, i) =>
        parameter(operation('element', term, { value: i + 1 }), elementType(type)),
      );
      return `(ARRAY[${elements.join(', ')}])`;
    };
  }

  /**
   * COALESCE, CASE and subscripts that consist of variables alone become one parameter, because
   * the simulator evaluates them in a routine but not in a plan.
   */
  private expressionsIn(node: Node): Use[] {
    const { scope, tokens } = this;
    const units = unitOffsets(this.sql);
    return (objectsIn(node) as Node[]).flatMap((each): Use[] => {
      const array = nodeAs(each, 'A_Indirection');
      const head = nodeAs(array?.arg, 'ColumnRef') ?? nodeAs(array?.arg, 'ParamRef');
      const isSubscript = array?.indirection?.length === 1 && 'A_Indices' in array.indirection[0]!;
      const own = nodeAs(each, 'CoalesceExpr') ?? nodeAs(each, 'CaseExpr');
      const { location } = own ?? (isSubscript ? head : undefined) ?? {};
      if (location === undefined || (own !== undefined && scope.prefersColumns)) return [];
      if (findNodes(each, 'FuncCall').length + findNodes(each, 'SubLink').length > 0) return [];
      const variablesOf = (tree: unknown) =>
        objectsIn(tree).flatMap((part) => {
          const [column, number] = [
            nodeAs(part as Node, 'ColumnRef'),
            nodeAs(part as Node, 'ParamRef'),
          ];
          if (column) return [scope.resolve(namesOf(column.fields))];
          return number ? [scope.named(`$${number.number}`)] : [];
        });
      if (variablesOf(each).includes(undefined)) return [];
      const results = findNodes(each, 'CaseWhen').map(({ result }) => result);
      const [first] =
        'CaseExpr' in each ? results : (nodeAs(each, 'CoalesceExpr')?.args ?? [array!.arg]);
      const isVariable = first !== undefined && ('ColumnRef' in first || 'ParamRef' in first);
      const declared = isVariable ? variablesOf(first)[0]!.type : undefined;
      const start = units(location);
      const end = endOfGroup(tokens.filter((token) => token.start >= start));
      if (declared === undefined || end === undefined) return [];
      const type = own === undefined ? elementType(declared) : declared;
      return [{ start, end, write: (write) => write(termOf(each, scope), type), isVariable: true }];
    });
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

function elementType({ name }: DataType): DataType {
  return { name: name?.replace(/\[\]$/, '') ?? null, isRecord: false };
}

/** The offset after the first complete `(...)`, `[...]` or CASE ... END. */
function endOfGroup(tokens: readonly SqlToken[]): number | undefined {
  let depth = 0;
  for (const { text, end } of tokens) {
    if (/^(\(|\[|case)$/i.test(text)) depth++;
    else if (/^(\)|]|end)$/i.test(text) && --depth <= 0) return depth === 0 ? end : undefined;
  }
  return undefined;
}

/** The references that stand in `= ANY (...)` or `unnest(...)`. */
function spreadArrays(node: Node): Set<object | undefined> {
  const arrays = [
    ...findNodes(node, 'A_Expr').map(({ kind, rexpr }) =>
      kind === 'AEXPR_OP_ANY' ? rexpr : undefined,
    ),
    ...findNodes(node, 'FuncCall').flatMap(({ funcname, args = [] }) =>
      namesOf(funcname).at(-1) === 'unnest' ? args : [],
    ),
  ];
  return new Set(arrays.map((each) => nodeAs(each, 'ColumnRef') ?? nodeAs(each, 'ParamRef')));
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
