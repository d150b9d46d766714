/** ALTER TABLE and the lock that each action needs (tablecmds.c: AlterTableGetLockLevel). */
import { ACCESS_EXCLUSIVE, SHARE_ROW_EXCLUSIVE } from '../../../postgres/locking/lock-modes.ts';
import { Alteration } from './alteration.ts';
import { readAddColumn, readAlterColumn, readDropColumn, readRenameColumn } from './columns.ts';
import { type DdlCommand, readParenthesized, readUntil } from './command.ts';
import {
  CONSTRAINT_WORDS,
  readAddConstraint,
  readDropConstraint,
  readValidate,
} from './constraints.ts';
import { renameIndex } from './indexes.ts';
import { inSchemaOf } from './schema.ts';

const ACTIONS = [
  ...['ADD', 'ALTER', 'DROP', 'RENAME', 'VALIDATE', 'SET', 'RESET', 'CLUSTER', 'ENABLE'],
  ...['DISABLE', 'FORCE', 'NO', 'OWNER', 'REPLICA'],
];

/** After ALTER TABLE. */
export function readAlterTable(command: DdlCommand): void {
  const { tokens } = command;
  const alteration = new Alteration(command, command.readTable(tokens.skipWords('if', 'exists')));
  do readAction(alteration);
  while (tokens.skipSymbol(','));
  tokens.expectEnd('is unexpected; the action should end here');
  alteration.finish();
}

function readAction(alteration: Alteration): void {
  const { tokens } = alteration;
  const skipColumn = (word: string) => tokens.skipWords(word, 'column') || tokens.skipWords(word);
  if (tokens.skipWords('add')) {
    const isNotNull = tokens.isWord('not') && tokens.following.value === 'null';
    if (isNotNull || tokens.isWord(...CONSTRAINT_WORDS)) readAddConstraint(alteration);
    else {
      tokens.skipWords('column');
      readAddColumn(alteration);
    }
  } else if (tokens.skipWords('validate', 'constraint')) readValidate(alteration);
  else if (tokens.skipWords('drop', 'constraint')) readDropConstraint(alteration);
  else if (tokens.skipWords('alter', 'constraint')) {
    alteration.needs(ACCESS_EXCLUSIVE);
    readUntil(tokens);
  } else if (skipColumn('drop')) readDropColumn(alteration);
  else if (skipColumn('alter')) readAlterColumn(alteration);
  else if (tokens.skipWords('rename')) readRename(alteration);
  else if (tokens.isWord('set', 'reset')) readSet(alteration);
  else if (tokens.skipWords('cluster', 'on')) tokens.expectName('an index name');
  else if (tokens.isWord('enable', 'disable', 'force', 'no', 'owner', 'replica')) {
    const words = readUntil(tokens);
    const isOfTrigger = words.slice(1, 3).some(({ value }) => value === 'trigger');
    alteration.needs(isOfTrigger ? SHARE_ROW_EXCLUSIVE : ACCESS_EXCLUSIVE);
    if (words[0]!.value !== 'owner') tokens.warn(words[0]!, ONLY_LOCKS);
  } else {
    tokens.refuse(`is not supported in ALTER TABLE; supported: ${ACTIONS.join(', ')}`, ACTIONS);
  }
}

export const ONLY_LOCKS = 'takes its lock, but does not change how later statements run';

function readRename(alteration: Alteration): void {
  const { tokens, table, command } = alteration;
  alteration.needs(ACCESS_EXCLUSIVE);
  alteration.change = 'column';
  if (tokens.skipWords('to')) {
    const name = tokens.expectName('a table name');
    const qualified = inSchemaOf(table, name.value);
    command.schema.alias(qualified, table);
    tokens.warn(name, "is known only to this script's DDL; queries keep using the schema's names");
  } else if (tokens.skipWords('constraint')) {
    const from = tokens.expectName('a constraint name').value;
    tokens.expectWord('to');
    const to = tokens.expectName('a constraint name').value;
    table.constraints = table.constraints.map((each) => {
      return each.name === from ? { ...each, name: to } : each;
    });
    alteration.later(() => {
      renameIndex(command, inSchemaOf(table, from), inSchemaOf(table, to), true);
    });
  } else {
    tokens.skipWords('column');
    readRenameColumn(alteration);
  }
}

function readSet(alteration: Alteration): void {
  const { tokens } = alteration;
  const place = tokens.take();
  if (tokens.isSymbol('(')) {
    const names = readParenthesized(tokens).map(({ value }) => value);
    if (names.includes('user_catalog_table')) alteration.needs(ACCESS_EXCLUSIVE);
    tokens.warn(place, 'takes its lock, but the table keeps the storage parameters of the schema');
    return;
  }
  if (tokens.skipWords('without', 'cluster')) return;
  alteration.needs(ACCESS_EXCLUSIVE);
  const word = tokens.next;
  if (tokens.skipWords('logged')) {
    alteration.rewrite = 'alter';
    tokens.warn(word, 'rewrites the table, which is taken to have been unlogged');
  } else if (tokens.skipWords('unlogged')) {
    alteration.rewrite = 'unlogged';
    tokens.warn(word, 'rewrites the table without WAL, but later writes are still logged');
  } else if (tokens.skipWords('tablespace')) {
    alteration.moves = true;
    tokens.expectName('a tablespace');
    tokens.warn(word, "copies the table within the server's one disk");
  } else if (tokens.skipWords('schema')) {
    tokens.expectName('a schema');
    tokens.warn(word, ONLY_LOCKS);
  } else {
    const words = ['LOGGED', 'UNLOGGED', 'TABLESPACE', 'SCHEMA', 'WITHOUT CLUSTER'];
    tokens.refuse(`is not supported; expected storage parameters, ${words.join(', ')}`, words);
  }
}
