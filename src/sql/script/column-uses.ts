/**
 * Finds the columns that a query names and returns, so that a later ALTER TABLE can break it. A
 * name belongs to the innermost query with a table that has such a column (parse_relation.c:
 * colNameToVar).
 */
import type { ColumnUse } from '../../postgres/executor/column-checks.ts';
import { type Schema, type SchemaTable, viewObject } from './ddl/schema.ts';
import { canonicalType } from './ddl/types.ts';
import type { Token } from './lexer.ts';

interface Use extends ColumnUse {
  readonly alias: string;
  readonly named: Set<string>;
  returned: Set<string> | 'all';
  inserted?: number;
}

interface Query {
  readonly outer: Query | null;
  readonly uses: Use[];
  /** Whether its output can become the statement's result. */
  readonly isReturned: boolean;
  /** Whether its select list or RETURNING has a `*`. */
  hasStar: boolean;
  /** The keyword of the clause that is being read. */
  clause: string;
}

/** A name or `*` in an expression. */
interface Reference {
  readonly at: number;
  readonly query: Query;
  /** It is a whole item of a select list or RETURNING. */
  readonly isOutput: boolean;
}

const STARTS = ['select', 'with', 'insert', 'update', 'delete', 'values', 'table'];
const SET_OPERATIONS = ['union', 'intersect', 'except'];
const BEFORE_TABLE = ['from', 'join', 'into', 'update', 'using', 'table', 'copy'];
const CLAUSES = [
  ...['select', 'returning', 'where', 'set', 'values', 'group', 'having', 'order', 'limit'],
  ...['offset', 'window', 'for', 'when', 'conflict', ...BEFORE_TABLE, ...SET_OPERATIONS],
];
const NO_ALIASES = [...CLAUSES, 'on', 'left', 'right', 'inner', 'full', 'cross', 'natural'];

/** Returns a function that gives the statement's uses. They are found at its first call. */
export function columnUses(tokens: readonly Token[], schema: Schema): () => readonly ColumnUse[] {
  let uses: readonly ColumnUse[] | undefined;
  return () => {
    uses ??= new UseFinder(tokens, schema).find();
    return uses;
  };
}

class UseFinder {
  private readonly tokens: readonly Token[];
  private readonly schema: Schema;
  private readonly uses: Use[] = [];
  private readonly references: Reference[] = [];
  /** The next token. */
  private at = 0;

  constructor(tokens: readonly Token[], schema: Schema) {
    this.tokens = tokens;
    this.schema = schema;
  }

  find(): readonly ColumnUse[] {
    this.readGroup(newQuery(null, true), true);
    for (const reference of this.references) this.resolve(reference);
    return this.uses;
  }

  /** Reads up to a closing parenthesis. `isQuery` is false within a query's own parentheses. */
  private readGroup(first: Query, isQuery: boolean): void {
    let query = first;
    while (this.at < this.tokens.length) {
      const at = this.at++;
      const word = this.word(at);
      if (word === ')') return;
      const isClause = isQuery && CLAUSES.includes(word) && this.word(at - 1) !== '.';
      if (word === '(') this.readParentheses(query);
      else if (isClause && SET_OPERATIONS.includes(word)) {
        query = newQuery(query.outer, query.isReturned);
      } else if (isClause && !(word === 'from' && this.word(at - 1) === 'distinct')) {
        // The query of INSERT ... SELECT does not see the target, and returns nothing itself.
        if (word === 'select' && query.clause === 'into') query = newQuery(query.outer, false);
        if (word === 'returning' || word === 'conflict') query = first;
        query.clause = word;
        if (BEFORE_TABLE.includes(word)) this.readTable(query);
      } else if (isQuery && word === ',' && ['from', 'join', 'using'].includes(query.clause)) {
        this.readTable(query);
      } else this.readReference(at, query, isQuery);
    }
  }

  private readParentheses(query: Query): void {
    if (!STARTS.includes(this.word(this.at))) this.readGroup(query, false);
    else {
      const isSource = ['', 'from', 'join', 'select', 'returning'].includes(query.clause);
      const isTest = ['exists', 'in', 'any', 'all'].includes(this.word(this.at - 2));
      this.readGroup(newQuery(query, query.isReturned && isSource && !isTest), true);
    }
  }

  private readTable(query: Query): void {
    const isWhole = query.clause === 'table';
    let at = this.word(this.at) === 'only' ? this.at + 1 : this.at;
    if (this.tokens[at]?.kind !== 'name') return;
    const prefix = this.word(at + 1) === '.' ? `${this.tokens[at]!.value}.` : '';
    if (prefix !== '') at += 2;
    let alias = this.tokens[at++]!.value;
    const name = prefix === 'public.' ? alias : prefix + alias;
    const table = this.schema.table(name);
    if (table === undefined) {
      if (this.isView(name)) this.uses.push({ ...useOf(NO_TABLE), alias, view: viewObject(name) });
      return;
    }
    if (this.word(at) === 'as') at++;
    if (this.tokens[at]?.kind === 'name' && !NO_ALIASES.includes(this.word(at))) {
      alias = this.tokens[at++]!.value;
    }
    this.at = at;
    const use: Use = {
      ...useOf(table),
      alias,
      returned: isWhole && query.isReturned ? 'all' : new Set(),
    };
    const inserted = query.clause === 'into' ? this.countValues(at) : null;
    if (inserted !== null) use.inserted = inserted;
    query.uses.push(use);
    this.uses.push(use);
  }

  /** Whether a name is that of a view, and no WITH query hides it. */
  private isView(name: string): boolean {
    const isHidden = this.tokens.some(({ value }, at) => {
      return (
        value === name &&
        ['with', 'recursive', ','].includes(this.word(at - 1)) &&
        this.word(at + 1) === 'as' &&
        ['(', 'materialized', 'not'].includes(this.word(at + 2))
      );
    });
    return !isHidden && (this.schema.views ?? []).some((view) => view.name === name);
  }

  /** The width of the VALUES or SELECT at `start`. Null if there is none, or it has a `*`. */
  private countValues(start: number): number | null {
    const isRow = this.word(start) === 'values';
    if (!isRow && this.word(start) !== 'select') return null;
    let [count, depth] = [1, 0];
    for (let at = start + (isRow ? 2 : 1); ; at++) {
      const [word, before] = [this.word(at), this.word(at - 1)];
      const isClause = word !== 'when' && CLAUSES.includes(word) && before !== '.';
      if (word === '' || (depth === 0 && (word === ')' || isClause))) return count;
      if (word === '(' || word === '[') depth++;
      else if (word === ')' || word === ']') depth--;
      else if (depth === 0 && word === ',') count++;
      else if (depth === 0 && word === '*' && ['select', 'distinct', ',', '.'].includes(before)) {
        return null;
      }
    }
  }

  private readReference(at: number, query: Query, isQuery: boolean): void {
    const isStar = this.word(at) === '*';
    if (!isStar && this.tokens[at]!.kind !== 'name') return;
    const next = this.word(at + 1);
    if (['(', '.'].includes(next) || ['as', '::'].includes(this.word(at - 1))) return;
    let start = at;
    while (this.word(start - 1) === '.') start -= 2;
    const isOutput =
      isQuery &&
      ['select', 'returning'].includes(query.clause) &&
      ['select', 'returning', 'distinct', 'all', ',', ')'].includes(this.word(start - 1)) &&
      ['', ',', ')', 'as', ...CLAUSES].includes(next);
    if (isStar && !isOutput) return;
    query.hasStar ||= isStar;
    this.references.push({ at, query, isOutput });
  }

  private resolve({ at, query, isOutput }: Reference): void {
    const name = this.tokens[at]!.value;
    const alias = this.word(at - 1) === '.' ? this.tokens[at - 2]!.value : null;
    const isMeant = (use: Use) => alias === null || alias === 'excluded' || use.alias === alias;
    if (this.word(at) === '*') {
      if (!reachesResult(query)) return;
      for (const use of query.uses.filter(isMeant)) use.returned = 'all';
      return;
    }
    const candidates: Use[][] = [];
    for (let scope: Query | null = query; scope !== null; scope = scope.outer) {
      const uses = scope.uses.filter((use) => isMeant(use) && use.types.has(name));
      if (uses.length > 0) candidates.push(uses);
    }
    // If a subquery's table loses the column, the name silently refers to an outer table's.
    const hasFallback = alias === null && candidates.length > 1 && !query.isReturned;
    for (const { named, returned } of candidates[0] ?? []) {
      if (!hasFallback) named.add(name);
      if (isOutput && query.isReturned && returned !== 'all') returned.add(name);
    }
  }

  /** A keyword or symbol in lower case; empty at the end, and `?` for a value or a quoted name. */
  private word(at: number): string {
    const token = this.tokens[at];
    if (token === undefined || token.kind === 'end') return '';
    const isPlain = token.kind === 'symbol' || (token.kind === 'name' && token.text[0] !== '"');
    return isPlain ? token.value : '?';
  }
}

const NO_TABLE = { leaves: [], columns: new Map() };

/** A use of a table that names and returns no column. */
export function useOf({ leaves, columns }: Pick<SchemaTable, 'leaves' | 'columns'>) {
  return {
    tables: leaves.map((leaf) => leaf.table),
    types: new Map([...columns].map(([name, { type }]) => [name, canonicalType(type)])),
    named: new Set<string>(),
    returned: new Set<string>(),
  };
}

function newQuery(outer: Query | null, isReturned: boolean): Query {
  return { outer, uses: [], isReturned, hasStar: false, clause: '' };
}

/** Whether a `*` of this query is passed on by a `*` in each query around it. */
function reachesResult({ isReturned, outer }: Query): boolean {
  return isReturned && (outer === null || (outer.hasStar && reachesResult(outer)));
}
