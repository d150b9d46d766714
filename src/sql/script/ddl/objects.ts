/** Statements that take locks and write catalog rows, but touch no rows of a table. */
import {
  ACCESS_EXCLUSIVE,
  ACCESS_SHARE,
  type LockMode,
  SHARE_ROW_EXCLUSIVE,
  SHARE_UPDATE_EXCLUSIVE,
} from '../../../postgres/locking/lock-modes.ts';
import { type Token, Tokens } from '../lexer.ts';
import { Refusal } from '../problem.ts';
import { readTable } from '../statements/table-commands.ts';
import { ONLY_LOCKS } from './alter-table.ts';
import { type DdlCommand, skipPast } from './command.ts';

/** Objects that belong to a table: the word before the table's name, and the lock of CREATE. */
const OF_TABLES: ReadonlyMap<string, readonly [word: string, mode: LockMode]> = new Map([
  ['trigger', ['on', SHARE_ROW_EXCLUSIVE]],
  ['policy', ['on', ACCESS_EXCLUSIVE]],
  ['rule', ['to', ACCESS_EXCLUSIVE]],
  ['statistics', ['from', SHARE_UPDATE_EXCLUSIVE]],
]);

/** Objects whose own locks are not simulated. */
const OTHERS = [
  ...['view', 'function', 'procedure', 'aggregate', 'type', 'domain', 'sequence', 'schema'],
  ...['extension', 'collation', 'role', 'user', 'statistics', 'default'],
];

const OBJECTS = ['table', 'index', 'materialized view', ...OF_TABLES.keys(), ...OTHERS]
  .filter((word, at, all) => word !== 'default' && all.indexOf(word) === at)
  .map((word) => word.toUpperCase());

/** After CREATE, ALTER or DROP, at the kind of an object other than a table or an index. */
export function readObject(command: DdlCommand, verb: Token, replaces: boolean): void {
  const { tokens } = command;
  const isCreate = verb.value === 'create';
  const ofTable = OF_TABLES.get(tokens.next.value);
  if (ofTable !== undefined && (isCreate || !tokens.isWord('statistics'))) {
    const kind = tokens.take();
    const ifExists = tokens.skipWords('if', 'exists');
    skipPast(tokens, isCreate ? ofTable[0] : 'on');
    const table = command.readTable(ifExists);
    command.lock(table, isCreate ? ofTable[1] : ACCESS_EXCLUSIVE);
    if (table.leaves.length > 0) tokens.warn(kind, ONLY_LOCKS);
  } else if (tokens.isWord(...OTHERS)) {
    const kind = tokens.take();
    if (isCreate && kind.value === 'view') lockMentioned(command, ['from', 'join'], ACCESS_SHARE);
    if (!isCreate || replaces) {
      tokens.warn(kind, 'only writes catalog rows; queries that use it neither wait nor change');
    }
  } else tokens.refuse(`is not supported; supported: ${OBJECTS.join(', ')}`, OBJECTS);
  tokens.takeRest();
  command.catalog('default');
}

/** Locks the known tables that are named after one of `words`. */
function lockMentioned(command: DdlCommand, words: readonly string[], mode: LockMode): void {
  const { all } = command.tokens;
  all.forEach(({ kind, value }, at) => {
    if (kind !== 'name' || !words.includes(value)) return;
    const rest = new Tokens(all.slice(at + 1));
    rest.skipSymbol('(');
    if (rest.next.kind !== 'name') return;
    const name = readTable(rest);
    const isRequired = value === 'references';
    const table = isRequired ? command.tableNamed(name) : command.schema.table(name.value);
    if (table !== undefined) command.lock(table, mode);
  });
}

/** After CREATE TABLE or CREATE MATERIALIZED VIEW. Only later DDL of the script can use it. */
export function readCreateTable(command: DdlCommand): void {
  const { tokens, schema } = command;
  const ifNotExists = tokens.skipWords('if', 'not', 'exists');
  const name = readTable(tokens);
  const isInSchema = (schema.table(name.value)?.locks.length ?? 0) > 0;
  if (isInSchema && ifNotExists) {
    tokens.takeRest();
    return;
  }
  if (isInSchema) tokens.warn(name, 'is already in the schema; queries keep using that table');
  else schema.create(name.value);
  lockMentioned(command, ['like', 'from', 'join'], ACCESS_SHARE);
  lockMentioned(command, ['inherits'], SHARE_UPDATE_EXCLUSIVE);
  lockMentioned(command, ['references'], SHARE_ROW_EXCLUSIVE);
  const query = tokens.takeRest().find(({ kind, value }) => kind === 'name' && value === 'select');
  if (query !== undefined) tokens.warn(query, 'is not run; the new table is empty');
  command.catalog('constraint');
}

/** After DROP TABLE or DROP MATERIALIZED VIEW. */
export function readDropTable(command: DdlCommand): void {
  const { tokens, schema } = command;
  const ifExists = tokens.skipWords('if', 'exists');
  const place = tokens.next;
  const tables = command.readTables(ifExists);
  const cascades = tokens.skipWords('cascade');
  tokens.skipWords('restrict');
  tokens.expectEnd('is not supported in DROP TABLE');
  for (const { name, locks, isPartitioned } of tables) {
    if (isPartitioned)
      throw new Refusal(place, 'is itself partitioned; name one of its partitions');
    if (locks.length === 0) {
      command.catalog('constraint');
      continue;
    }
    const drop = schema.base.dropCommand(name, ifExists, cascades || tables.length > 1);
    if (drop === null) throw new Refusal(place, 'can be dropped only in a planned script');
    command.steps.push({ kind: 'drop table', table: locks[0]!.table, command: drop });
  }
}

/** After COMMENT ON. A comment on a table or a column locks the table. */
export function readComment(command: DdlCommand): void {
  const { tokens } = command;
  if (tokens.skipWords('table') || tokens.skipWords('materialized', 'view')) {
    command.lock({ locks: command.readTable().locks.slice(0, 1) }, SHARE_UPDATE_EXCLUSIVE);
  } else if (tokens.skipWords('column')) {
    const names = [tokens.expectName('a table name')];
    while (tokens.skipSymbol('.')) names.push(tokens.expectName('a column name'));
    const path = names.slice(0, -1).map(({ value }) => value);
    const value = path.join('.').replace(/^public\./, '');
    const { locks } = command.tableNamed({ ...(names.at(-2) ?? names[0]!), value });
    command.lock({ locks: locks.slice(0, 1) }, SHARE_UPDATE_EXCLUSIVE);
  }
  tokens.takeRest();
  command.catalog('attribute');
}
