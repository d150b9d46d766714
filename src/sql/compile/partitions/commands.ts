/**
 * Script commands that change a table's partitions: CREATE TABLE ... PARTITION OF, and ALTER TABLE
 * ... ATTACH and DETACH PARTITION (gram.y). The plan request includes partitions that scripts
 * create, so that Postgres plans with them. A table to be attached must exist in the schema as a
 * standalone table: `CREATE TABLE orders_2025_02 (LIKE orders INCLUDING ALL)`.
 */
import type {
  PartitionCommand,
  PartitionCommandKind,
} from '../../../postgres/partitioning/command.ts';
import { DdlTokens } from '../../script/ddl/simple/parts.ts';
import type { Token, Tokens } from '../../script/lexer.ts';
import { Refusal } from '../../script/problem.ts';
import { readTable } from '../../script/statements/table-commands.ts';
import { PLAIN, type Template } from '../../script/template.ts';
import { type CatalogTable, tableName } from '../tables/catalog.ts';
import type { PlannedTable, PlannedWorld } from '../tables/planned-tables.ts';
import { keyLocks, referringTo } from '../tables/references.ts';
import { takesKey } from './bounds.ts';
import { parentOf, partitionsOf } from './hierarchy.ts';

/** A parsed command. */
export interface CommandText {
  readonly kind: PartitionCommandKind;
  readonly place: Token;
  readonly parent: Token;
  readonly table: Token;
  /** For CREATE and ATTACH: `FOR VALUES ...` or `DEFAULT`, as the catalog would print it. */
  readonly bound: string | null;
  readonly ifExists?: boolean;
  readonly cascades?: boolean;
}

const CONCURRENTLY_SINCE = 14;

/** Whether the statement is CREATE TABLE ... PARTITION OF, or ATTACH or DETACH PARTITION. */
function changesPartitions({ all }: Tokens): boolean {
  const words = all.map(({ kind, value }) => (kind === 'name' ? value : '?')).join(' ');
  const name = '(if (not )?exists )?(only )?\\S+( \\? \\S+)?';
  const forms = `create table ${name} partition of|alter table ${name} (attach|detach) partition`;
  return new RegExp(`^(${forms}) `).test(words);
}

/** Parses a command, or returns null if none starts here. */
export function readCommand(tokens: Tokens): CommandText | null {
  const place = tokens.next;
  if (!changesPartitions(tokens)) return null;
  if (tokens.skipWords('create', 'table')) return readCreate(tokens, place);
  tokens.skipWords('alter', 'table');
  tokens.skipWords('if', 'exists');
  tokens.skipWords('only');
  const parent = readTable(tokens);
  const isAttach = tokens.skipWords('attach', 'partition');
  if (!isAttach) tokens.skipWords('detach', 'partition');
  const table = readTable(tokens);
  if (isAttach) checkBound(tokens);
  if (isAttach) return { kind: 'attach', place, parent, table, bound: readBound(tokens) };
  const isConcurrent = tokens.skipWords('concurrently');
  tokens.expectEnd('is not supported after DETACH PARTITION; only CONCURRENTLY is');
  const kind = isConcurrent ? 'detach concurrently' : 'detach';
  return { kind, place, parent, table, bound: null };
}

function readCreate(tokens: Tokens, place: Token): CommandText {
  const ifExists = tokens.skipWords('if', 'not', 'exists');
  const table = readTable(tokens);
  tokens.skipWords('partition', 'of');
  const parent = readTable(tokens);
  return { kind: 'create', place, parent, table, bound: readBound(tokens), ifExists };
}

/** Checks the clauses of ATTACH's bound, without taking a token. The values are not checked. */
function checkBound({ all, next }: Tokens): void {
  const tokens = new DdlTokens(all.slice(all.indexOf(next)));
  const value = () => tokens.takeUntil().length > 0 || tokens.refuse('expected a value');
  const values = () => tokens.parenthesized(() => tokens.list(value));
  if (!tokens.skipWords('default')) {
    if (!tokens.skipWords('for', 'values')) tokens.refuse('expected FOR VALUES or DEFAULT');
    if (!tokens.isWord('from', 'in', 'with')) tokens.refuse('expected FROM, IN or WITH');
    if (tokens.take().value === 'from') {
      values();
      tokens.expectWord('to');
    }
    values();
  }
  tokens.expectEnd('expected the end of the statement');
}

function readBound(tokens: Tokens): string {
  if (!tokens.isWord('for', 'default')) tokens.refuse('expected FOR VALUES or DEFAULT');
  const words: string[] = [];
  while (!tokens.isAtEnd) {
    const { kind, text } = tokens.take();
    words.push(kind === 'name' ? text.toUpperCase() : text);
  }
  return words.join(' ').replaceAll('( ', '(').replaceAll(' )', ')').replaceAll(' ,', ',');
}

/** Compiles a command for the simulator. Rejects tables that are not in the schema. */
export function commandTemplate(text: CommandText, world: PlannedWorld): Template {
  const { kind, place } = text;
  if (kind === 'detach concurrently' && world.version < CONCURRENTLY_SINCE) {
    const why = `CONCURRENTLY requires version ${CONCURRENTLY_SINCE} or later`;
    throw new Refusal(place, `cannot detach the partition: ${why}`);
  }
  const table = tableNamed(text.table, world);
  const { relation } = plannedTable(text.table, world);
  const parent = tableNamed(text.parent, world);
  const command = commandOf(text, table, parent, world);
  const details = { ...PLAIN, command };
  return { verb: 'alter', relation, rows: { kind: 'none' }, details };
}

/** Looks up a table that stores rows. */
export function plannedTable(name: Token, world: PlannedWorld): PlannedTable {
  const table = tableNamed(name, world);
  const planned = world.tables.find(({ catalog }) => catalog === table);
  if (planned === undefined)
    throw new Refusal(name, 'is itself partitioned; name one of its partitions');
  return planned;
}

export function tableNamed({ value, ...place }: Token, { catalog }: PlannedWorld): CatalogTable {
  const found = catalog.tables.find((each) => tableName(each) === value);
  if (found !== undefined) return found;
  const names = catalog.tables.map(tableName);
  throw new Refusal({ ...place, value } as Token, 'is not a table in the schema', names);
}

export function commandOf(
  text: Pick<CommandText, 'kind' | 'bound' | 'ifExists' | 'cascades'>,
  table: CatalogTable,
  parent: CatalogTable | undefined,
  world: PlannedWorld,
): PartitionCommand {
  const { kind, bound, ifExists = false, cascades = false } = text;
  const { catalog, lockIds } = world;
  const siblings = parent === undefined ? [] : partitionsOf(catalog, parent);
  const others = siblings.find((each) => each.bound === 'DEFAULT');
  const ids = (tables: readonly object[]) => tables.map((each) => lockIds.get(each)!);
  return {
    kind,
    parent: parent === undefined ? null : lockIds.get(parent)!,
    parentIndexes: ids(parent?.indexes ?? []),
    indexes: ids(table.indexes),
    defaultPartition: others === undefined || others === table ? null : lockIds.get(others)!,
    isPart: parent !== undefined && parentOf(catalog, table) === parent,
    isChecked: impliesBound(table, bound ?? ''),
    hasToast: table.columns.some(isToasted),
    siblings: siblings.length,
    ...referringTo(world, table),
    ...keyLocks(world, table, parent),
    cascades,
    made: 'partition',
    takes: takesKey(bound ?? '', world.now),
    ifExists,
  };
}

/** A CHECK constraint that mentions every value of the bound is assumed to imply it. */
function impliesBound({ checks = [] }: CatalogTable, bound: string): boolean {
  const values = (bound.match(/'[^']*'|\b\d+\b/g) ?? []).map((each) => each.replaceAll("'", ''));
  return values.length > 0 && checks.some((check) => values.every((each) => check.includes(each)));
}

/** Unbounded values, or those above a quarter page, may need TOAST (needs_toast_table). */
function isToasted({ length, type, modifier }: CatalogTable['columns'][number]): boolean {
  return length === -1 && !(modifier > 0 && modifier < 2_000) && type !== 'inet';
}
