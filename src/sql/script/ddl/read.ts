/**
 * Compiles LOCK TABLE, DDL and maintenance statements into steps. Postgres does not see these
 * statements, so only the parts that decide locks and work are checked.
 */
import { type Token, Tokens } from '../lexer.ts';
import { readLockMode } from '../statements/table-commands.ts';
import type { Template } from '../template.ts';
import { readAlterTable } from './alter-table.ts';
import { DdlCommand } from './command.ts';
import { readAlterIndex, readCreateIndex, readDropIndex, readReindex } from './indexes.ts';
import { readAnalyze, readCluster, readTruncate, readVacuumFull } from './maintenance.ts';
import { readComment, readCreateTable, readDropTable, readObject } from './objects.ts';
import type { ScriptSchema } from './schema.ts';

export const DDL_WORDS = [
  ...['LOCK', 'VACUUM', 'CREATE', 'ALTER', 'DROP', 'REINDEX', 'CLUSTER', 'TRUNCATE', 'ANALYZE'],
  ...['REFRESH', 'COMMENT', 'GRANT', 'REVOKE'],
];

/** Returns null, without taking a token, for any other statement and for a plain VACUUM. */
export function readDdl(given: Tokens, schema: ScriptSchema): Template | null {
  if (given.next !== given.all[0]) return null;
  const command = new DdlCommand(new Tokens(given.all), schema);
  if (!read(command)) return null;
  given.takeRest();
  given.warnings.push(...command.tokens.warnings);
  return command.template;
}

function read(command: DdlCommand): boolean {
  const { tokens } = command;
  const place = tokens.next;
  if (tokens.skipWords('vacuum')) return readVacuumFull(command);
  if (tokens.skipWords('lock')) readLock(command);
  else if (tokens.isWord('create', 'alter', 'drop')) readDefinition(command, tokens.take());
  else if (tokens.skipWords('reindex')) readReindex(command);
  else if (tokens.skipWords('cluster')) readCluster(command, place);
  else if (tokens.skipWords('truncate')) readTruncate(command, place);
  else if (tokens.skipWords('analyze') || tokens.skipWords('analyse')) readAnalyze(command, place);
  else if (tokens.skipWords('comment', 'on')) readComment(command);
  else if (tokens.isWord('grant', 'revoke')) command.catalog('attribute');
  else return false;
  return true;
}

function readLock(command: DdlCommand): void {
  command.tokens.skipWords('table');
  const tables = command.readTables();
  const { mode, nowait } = readLockMode(command.tokens);
  command.verb = 'lock';
  for (const table of tables) command.lock(table, mode, nowait);
}

function readDefinition(command: DdlCommand, verb: Token): void {
  const { tokens } = command;
  const replaces = tokens.skipWords('or', 'replace');
  const unique = tokens.skipWords('unique');
  while (tokens.isWord('temp', 'temporary', 'unlogged', 'recursive', 'constraint')) tokens.take();
  if (tokens.skipWords('table') || tokens.skipWords('materialized', 'view')) {
    if (verb.value === 'create') readCreateTable(command);
    else if (verb.value === 'alter') readAlterTable(command);
    else readDropTable(command);
  } else if (!tokens.skipWords('index')) readObject(command, verb, replaces);
  else if (verb.value === 'create') readCreateIndex(command, verb, unique);
  else if (verb.value === 'alter') readAlterIndex(command, verb);
  else readDropIndex(command, verb);
}
