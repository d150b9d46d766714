/** VACUUM FULL, CLUSTER, ANALYZE, TRUNCATE and REFRESH MATERIALIZED VIEW. */
import type { CommandStep, Target } from '../../../postgres/commands/steps.ts';
import {
  ACCESS_EXCLUSIVE,
  EXCLUSIVE,
  type LockMode,
  SHARE_UPDATE_EXCLUSIVE,
} from '../../../postgres/locking/lock-modes.ts';
import type { Token } from '../lexer.ts';
import { Refusal } from '../problem.ts';
import { splitList } from '../statements/computed-values.ts';
import { type DdlCommand, readParenthesized } from './command.ts';
import { isOn } from './indexes.ts';
import { inSchemaOf, type SchemaTable } from './schema.ts';

/** Reads the tables of VACUUM or ANALYZE, each with an optional list of columns. */
function readLeaves(command: DdlCommand): Target[] {
  const { tokens } = command;
  if (tokens.isAtEnd) return command.allTables().flatMap(({ leaves }) => leaves);
  const leaves: Target[] = [];
  do {
    leaves.push(...command.readTable().leaves);
    if (tokens.isSymbol('(')) readParenthesized(tokens);
  } while (tokens.skipSymbol(','));
  tokens.expectEnd('is not supported after the list of tables');
  return leaves;
}

/** Adds a step that runs under its own lock and, outside a block, in its own transaction. */
function addSeparately(command: DdlCommand, mode: LockMode, step: CommandStep & Target): void {
  if (command.steps.length > 0) command.steps.push({ kind: 'commit' });
  command.lock({ locks: [{ table: step.table, isPart: step.isPart }] }, mode);
  command.steps.push(step);
}

/** After VACUUM. False if it is not VACUUM FULL. */
export function readVacuumFull(command: DdlCommand): boolean {
  const { tokens } = command;
  const options = tokens.isSymbol('(') ? splitList(readParenthesized(tokens)) : [];
  while (tokens.isWord('full', 'freeze', 'verbose', 'analyze')) options.push([tokens.take()]);
  if (!options.some(isOn('full'))) return false;
  command.verb = 'vacuum';
  command.outsideBlock = 'VACUUM';
  for (const leaf of readLeaves(command)) {
    addSeparately(command, ACCESS_EXCLUSIVE, { kind: 'rewrite', how: 'compact', ...leaf });
    if (!options.some(isOn('analyze'))) continue;
    addSeparately(command, SHARE_UPDATE_EXCLUSIVE, { kind: 'analyze', ...leaf });
  }
  return true;
}

/** After ANALYZE. */
export function readAnalyze(command: DdlCommand, place: Token): void {
  const { tokens } = command;
  const options = tokens.isSymbol('(') ? splitList(readParenthesized(tokens)) : [];
  tokens.skipWords('verbose');
  command.verb = 'vacuum';
  for (const leaf of readLeaves(command)) {
    addSeparately(command, SHARE_UPDATE_EXCLUSIVE, { kind: 'analyze', ...leaf });
  }
  const skips = options.some(isOn('skip_locked')) ? '; SKIP_LOCKED is ignored' : '';
  tokens.warn(place, `samples the table, but queries keep their plans${skips}`);
}

/** After CLUSTER. Without USING, the table's first index is taken. */
export function readCluster(command: DdlCommand, place: Token): void {
  const { tokens } = command;
  if (tokens.isSymbol('(')) readParenthesized(tokens);
  tokens.skipWords('verbose');
  if (tokens.isAtEnd) tokens.refuse('expected a table; earlier CLUSTER commands are not known');
  const table = command.readTable();
  const name = tokens.skipWords('using') ? tokens.expectName('an index name') : null;
  tokens.expectEnd('is not supported; supported syntax: CLUSTER table [USING index]');
  const wanted = name && inSchemaOf(table, name.value);
  const index = table.indexes.find((each) => wanted === null || each.name === wanted);
  if (name !== null && index === undefined && table.leaves.length > 0) {
    tokens.warn(name, `is not a known index of ${table.name}; the rows are taken to need a sort`);
  }
  const sorts = !index?.isAscending;
  if (sorts) tokens.warn(place, 'sorts and rewrites the table, but later scans find the old order');
  if (table.isPartitioned) command.outsideBlock = 'CLUSTER';
  for (const leaf of table.leaves) {
    addSeparately(command, ACCESS_EXCLUSIVE, { kind: 'rewrite', how: 'cluster', sorts, ...leaf });
  }
}

/** After TRUNCATE. */
export function readTruncate(command: DdlCommand, place: Token): void {
  const { tokens, schema } = command;
  tokens.skipWords('table');
  const tables = new Set<SchemaTable>(command.readTables());
  const restartsIdentity = tokens.skipWords('restart', 'identity');
  tokens.skipWords('continue', 'identity');
  const cascades = tokens.skipWords('cascade');
  tokens.skipWords('restrict');
  tokens.expectEnd('is not supported in TRUNCATE');
  const isCovered = ({ locks }: SchemaTable) =>
    [...tables].some((each) => each.locks.some(({ table }) => table === locks[0]?.table));
  for (const table of tables) {
    for (const name of schema.referencing(table)) {
      const other = schema.table(name)!;
      if (other.locks.length === 0 || isCovered(other)) continue;
      if (!cascades) {
        const why = `cannot empty ${table.name}, which ${name} references`;
        throw new Refusal(place, `${why}; list both or add CASCADE`);
      }
      tables.add(other);
    }
  }
  for (const table of tables) command.lock(table, ACCESS_EXCLUSIVE);
  for (const leaf of [...tables].flatMap(({ leaves }) => leaves)) {
    command.steps.push({ kind: 'truncate', restartsIdentity, ...leaf });
  }
}

/** After REFRESH MATERIALIZED VIEW. Returns the view if its query has to be planned and run. */
export function readRefresh(command: DdlCommand, place: Token): readonly Token[] | null {
  const { tokens, steps } = command;
  const concurrently = tokens.skipWords('concurrently');
  const from = tokens.all.indexOf(tokens.next);
  const view = command.readTable();
  const name = tokens.all.slice(from, tokens.all.indexOf(tokens.next));
  const empties = !concurrently && tokens.skipWords('with', 'no', 'data');
  tokens.skipWords('with', 'data');
  tokens.expectEnd('is not supported in REFRESH MATERIALIZED VIEW');
  command.lock(view, concurrently ? EXCLUSIVE : ACCESS_EXCLUSIVE);
  if (!empties) steps.push({ kind: 'query' });
  for (const leaf of view.leaves) {
    if (empties) steps.push({ kind: 'truncate', restartsIdentity: false, ...leaf });
    else if (concurrently) steps.push({ kind: 'compare', ...leaf });
    else steps.push({ kind: 'rewrite', how: 'refresh', ...leaf });
  }
  if (!concurrently) return empties ? null : name;
  command.catalog('constraint', view);
  tokens.warn(place, 'finds no changed rows, so the WAL and dead rows of changes are missing');
  return name;
}
