/** CREATE INDEX, DROP INDEX, ALTER INDEX and REINDEX. */
import type { NewIndex } from '../../../postgres/commands/steps.ts';
import { SHARE } from '../../../postgres/locking/lock-modes.ts';
import type { Token } from '../lexer.ts';
import { Refusal } from '../problem.ts';
import { splitList } from '../statements/computed-values.ts';
import { type DdlCommand, readParenthesized, readUntil } from './command.ts';
import { DEFAULT_DISTINCT, inSchemaOf, type SchemaColumn, type SchemaTable } from './schema.ts';
import { columnOfType, isDeduplicated } from './types.ts';

/** An index as a statement describes it. */
export interface IndexText {
  readonly place: Token;
  /** Null if Postgres chooses it: the table, the columns and `suffix`. */
  readonly name: string | null;
  readonly suffix: 'idx' | 'key' | 'pkey' | 'excl';
  readonly method: string;
  readonly unique: boolean;
  readonly keys: readonly (readonly Token[])[];
  readonly included: readonly (readonly Token[])[];
  readonly predicate: readonly Token[];
  readonly fillfactor: number;
  readonly concurrently?: boolean;
  readonly ifNotExists?: boolean;
}

const DEFAULT_FILLFACTOR = 90;
/** nbtree.h: BTMaxItemSize, less the tuple's header. */
const WIDEST_KEY = 2696;

/** After CREATE [UNIQUE] INDEX. */
export function readCreateIndex(command: DdlCommand, place: Token, unique: boolean): void {
  const { tokens } = command;
  const concurrently = tokens.skipWords('concurrently');
  const ifNotExists = tokens.skipWords('if', 'not', 'exists');
  const name = tokens.isWord('on') ? null : tokens.expectName('an index name').value;
  tokens.expectWord('on');
  const at = tokens.next;
  const table = command.readTable();
  if (concurrently) command.outsideBlock = 'CREATE INDEX CONCURRENTLY';
  if (concurrently && table.isPartitioned) {
    const why = 'is partitioned, and Postgres cannot index it concurrently; index each partition';
    throw new Refusal(at, why);
  }
  const method = tokens.skipWords('using') ? tokens.expectName('an access method').value : 'btree';
  const shape = readIndexShape(command);
  tokens.expectEnd('is not supported in CREATE INDEX');
  const text = { place, name, method, unique, concurrently, ifNotExists, ...shape };
  addIndex(command, table, { ...text, suffix: 'idx' });
}

/** Reads the key columns and the clauses after them. */
export function readIndexShape({ tokens }: DdlCommand) {
  const keys = splitList(readParenthesized(tokens));
  if (keys.length === 0 || keys.some((key) => key.length === 0)) tokens.refuse('expected a column');
  const included = tokens.skipWords('include') ? splitList(readParenthesized(tokens)) : [];
  if (!tokens.skipWords('nulls', 'distinct')) tokens.skipWords('nulls', 'not', 'distinct');
  const options = tokens.skipWords('with') ? splitList(readParenthesized(tokens)) : [];
  const given = options.find(([name]) => name?.value === 'fillfactor')?.at(-1);
  const fillfactor = Number(given?.value ?? DEFAULT_FILLFACTOR);
  if (!(fillfactor >= 10 && fillfactor <= 100)) {
    throw new Refusal(given!, 'is not a fillfactor; expected a number from 10 to 100');
  }
  if (tokens.skipWords('tablespace') || tokens.skipWords('using', 'index', 'tablespace')) {
    tokens.expectName('a tablespace');
  }
  const predicate = tokens.skipWords('where') ? readUntil(tokens) : [];
  return { keys, included, predicate, fillfactor };
}

/** An index with one key column and default options. */
export function singleKey(column: Token): ReturnType<typeof readIndexShape> {
  return { keys: [[column]], included: [], predicate: [], fillfactor: DEFAULT_FILLFACTOR };
}

/** Adds the steps that build an index, and warns of what is guessed about it. */
export function addIndex(command: DdlCommand, table: SchemaTable, text: IndexText): void {
  const { keys, included, predicate, concurrently = false, ifNotExists = false } = text;
  const bare = table.name.slice(table.name.lastIndexOf('.') + 1);
  const keyNames =
    text.suffix === 'pkey' ? [] : keys.map(([first]) => first!.value.replace('(', 'expr'));
  const name = inSchemaOf(table, text.name ?? [bare, ...keyNames, text.suffix].join('_'));
  if (table.leaves.length === 0) {
    command.lock(table, SHARE);
    command.catalog('constraint', table);
    table.indexes.push({ name, columns: [], isAscending: false, record: null });
    return;
  }
  const shape = shapeOf(command, table, text);
  table.indexes.push({
    name,
    columns: shape.columns,
    isAscending: shape.isAscending,
    record: null,
  });
  command.steps.push({
    kind: 'create index',
    index: command.schema.indexName(name),
    isUnnamed: text.name === null,
    locks: table.locks,
    parts: table.leaves.map((leaf) => ({ ...leaf, ...shape })),
    concurrently,
    ifNotExists,
    isPlain: predicate.length === 0 && ![...keys, ...included].some(isExpression),
  });
}

function isExpression([first, second]: readonly Token[]): boolean {
  return first?.kind !== 'name' || second?.text === '(' || second?.text === '.';
}

function shapeOf(
  { tokens }: DdlCommand,
  table: SchemaTable,
  text: IndexText,
): Omit<NewIndex, 'table' | 'isPart'> {
  const { keys, included, predicate, method, unique, fillfactor } = text;
  const columnsIn = (list: readonly Token[]) =>
    list.filter(({ kind, value }) => kind === 'name' && table.columns.has(value));
  const storedAs = (key: readonly Token[]): SchemaColumn => {
    const [used] = columnsIn(isExpression(key) ? key : key.slice(0, 1));
    const column = used && table.columns.get(used.value)!;
    if (isExpression(key)) return { ...(column ?? columnOfType('text')), isAscending: false };
    if (column === undefined) {
      tokens.warn(key[0]!, `is not a known column of ${table.name}; it is sized as a text column`);
    }
    return column ?? columnOfType('text');
  };
  const stored = [...keys, ...included].map(storedAs);
  const bytes = stored.reduce((end, { bytes, align }) => Math.ceil(end / align) * align + bytes, 0);
  const isMerged = !unique && included.length === 0 && stored.every((c) => isDeduplicated(c.type));
  const distinct = isMerged
    ? stored.reduce((product, column) => product * (column.distinct ?? DEFAULT_DISTINCT), 1)
    : Number.POSITIVE_INFINITY;
  const isGuessed = Number.isFinite(distinct) && stored.some((column) => column.distinct === null);
  const guesses = [
    method !== 'btree' && method !== 'brin' && `a ${method} index is costed as a b-tree`,
    predicate.length > 0 && 'a partial index is sized as if it held every row',
    keys.some(isExpression) && 'an expression is sized as its first column and takes no time',
    isGuessed && `a column without statistics is taken to have ${DEFAULT_DISTINCT} values`,
  ].filter(Boolean);
  const why =
    'builds an index that writes maintain, but queries keep their plans and do not use it';
  tokens.warn(text.place, [why, ...guesses].join('; '));
  const used = columnsIn([...keys.flat(), ...included.flat(), ...predicate]);
  return {
    keyBytes: method === 'brin' ? null : Math.min(WIDEST_KEY, Math.round(bytes)),
    unique,
    fillfactor,
    distinct,
    isAscending: stored[0]!.isAscending,
    columns: [...new Set(used.map(({ value }) => value))],
  };
}

/** Adds the step that drops an index of a table, as dropping a column or a constraint does. */
export function dropIndexNamed(command: DdlCommand, place: Token, name: string): void {
  const index = command.schema.indexName(name);
  command.steps.push({ kind: 'drop index', index, concurrently: false, ifExists: true });
  if (index.inSchema !== null) command.tokens.warn(place, KEEPS_PLANS);
}

const KEEPS_PLANS = 'ends the maintenance of an index, but queries that use it keep their plans';

/** After DROP INDEX. */
export function readDropIndex(command: DdlCommand, place: Token): void {
  const { tokens } = command;
  const concurrently = tokens.skipWords('concurrently');
  const ifExists = tokens.skipWords('if', 'exists');
  if (concurrently) command.outsideBlock = 'DROP INDEX CONCURRENTLY';
  do {
    const index = command.readIndex(ifExists);
    if (index === null) command.catalog('column');
    else command.steps.push({ kind: 'drop index', index, concurrently, ifExists });
    if (index?.inSchema) tokens.warn(place, KEEPS_PLANS);
  } while (!concurrently && tokens.skipSymbol(','));
  if (!tokens.skipWords('cascade')) tokens.skipWords('restrict');
  tokens.expectEnd('is not supported in DROP INDEX; CONCURRENTLY takes one index');
}

/** After ALTER INDEX. */
export function readAlterIndex(command: DdlCommand, place: Token): void {
  const { tokens } = command;
  const ifExists = tokens.skipWords('if', 'exists');
  const index = command.readIndex(ifExists);
  if (index !== null && tokens.skipWords('rename', 'to')) {
    const to = tokens.expectName('an index name').value;
    tokens.expectEnd('is not supported in ALTER INDEX');
    renameIndex(command, index.name, inSchemaOf(index, to), ifExists);
    return;
  }
  if (index !== null) tokens.warn(place, 'only writes catalog rows; the index stays as it is');
  tokens.takeRest();
  command.catalog('attribute');
}

export function renameIndex(
  command: DdlCommand,
  from: string,
  to: string,
  ifExists: boolean,
): void {
  const { schema } = command;
  const table = schema.tableOfIndex(from);
  if (table !== undefined) {
    table.indexes = table.indexes.map((each) =>
      each.name === from ? { ...each, name: to } : each,
    );
  }
  const [index, name] = [schema.indexName(from), schema.indexName(to)];
  if (from !== to) command.steps.push({ kind: 'rename index', index, to: name, ifExists });
}

/** After REINDEX. */
export function readReindex(command: DdlCommand): void {
  const { tokens, steps } = command;
  const options = tokens.isSymbol('(') ? splitList(readParenthesized(tokens)) : [];
  const kinds = ['INDEX', 'TABLE', 'SCHEMA', 'DATABASE'];
  if (!tokens.isWord(...kinds.map((each) => each.toLowerCase()))) {
    tokens.refuse(`is not supported; expected one of ${kinds.join(', ')}`, kinds);
  }
  const kind = tokens.take().value;
  const concurrently = tokens.skipWords('concurrently') || options.some(isOn('concurrently'));
  const reindexAll = (tables: readonly SchemaTable[]) => {
    tables
      .flatMap(({ leaves }) => leaves)
      .forEach((of, at) => {
        if (at > 0) steps.push({ kind: 'commit' });
        steps.push({ kind: 'reindex', of, concurrently });
      });
  };
  if (kind === 'index') {
    const of = command.readIndex(false);
    if (of !== null) steps.push({ kind: 'reindex', of, concurrently });
    if ((of?.inSchema?.locks.length ?? 0) > 1) command.outsideBlock = 'REINDEX INDEX';
  } else if (kind === 'table') {
    const table = command.readTable();
    reindexAll([table]);
    if (table.isPartitioned) command.outsideBlock = 'REINDEX TABLE';
  } else {
    const name = tokens.isAtEnd && kind === 'database' ? '' : tokens.expectName('a name').value;
    const prefix = name === 'public' ? '' : `${name}.`;
    const isMeant = (table: SchemaTable) => kind === 'database' || inSchemaOf(table, '') === prefix;
    reindexAll(command.allTables().filter(isMeant));
    command.outsideBlock = `REINDEX ${kind.toUpperCase()}`;
  }
  if (concurrently) command.outsideBlock = 'REINDEX CONCURRENTLY';
  tokens.expectEnd('is not supported in REINDEX');
}

/** Tests whether an option in parentheses is `name` and not switched off. */
export function isOn(name: string): (option: readonly Token[]) => boolean {
  return ([key, value]) =>
    key?.value === name && !['off', 'false', '0'].includes(value?.value ?? '');
}
