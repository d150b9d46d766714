/**
 * The built-in reader of DDL, which makes Postgres's parse trees as far as the model reads them.
 * It checks every token of the commonest forms, and skips parts of the others.
 */
import type { DropStmt, Node, ReindexObjectType } from '../../../parse/tree.ts';
import type { Token } from '../../lexer.ts';
import { readLockMode } from '../../statements/table-commands.ts';
import { alterTableTree } from './alter-table.ts';
import { alterIndexTree, createIndexTree } from './indexes.ts';
import {
  commentTree,
  createTableTree,
  objectTree,
  skipTemporaryTable,
  temporaryTableTree,
} from './objects.ts';
import { DdlTokens, strings } from './parts.ts';

const MODIFIERS = ['global', 'local', 'temp', 'temporary', 'unlogged', 'recursive', 'constraint'];

export interface SimpleTree {
  readonly tree: Node;
  /** Whether Postgres is certain to accept the statement's syntax. */
  readonly isChecked: boolean;
}

/** Throws a `Refusal` at the first token that cannot be read. */
export function simpleTree(all: readonly Token[]): SimpleTree {
  const tokens = new DdlTokens(all);
  const tree = statement(tokens);
  tokens.expectEnd('expected the end of the statement');
  return { tree, isChecked: tokens.isChecked };
}

function statement(tokens: DdlTokens): Node {
  const tables = () => {
    tokens.skipWords('table');
    return tokens.list(() => ({ RangeVar: tokens.relation(true) }));
  };
  if (tokens.isWord('create', 'alter', 'drop')) return definition(tokens, tokens.take().value);
  if (tokens.skipUnchecked('comment', 'on')) return commentTree(tokens);
  if (tokens.skipUnchecked('grant') || tokens.skipUnchecked('revoke')) {
    tokens.takeRest();
    return { GrantStmt: {} };
  }
  if (tokens.skipWords('lock'))
    return { LockStmt: { relations: tables(), ...readLockMode(tokens) } };
  if (tokens.skipWords('truncate')) {
    const relations = tables();
    const restarts = tokens.skipWords('restart', 'identity');
    tokens.skipUnchecked('continue', 'identity');
    return { TruncateStmt: { relations, restart_seqs: restarts, behavior: tokens.behavior() } };
  }
  if (tokens.skipWords('copy')) return copy(tokens);
  if (tokens.skipWords('reindex')) return reindex(tokens);
  if (tokens.skipWords('cluster')) {
    if (tokens.isSymbol('(')) tokens.options();
    tokens.skipUnchecked('verbose');
    const relation = tokens.relation();
    const index = tokens.skipWords('using') && { indexname: tokens.identifier() };
    return { ClusterStmt: { relation, ...index } };
  }
  if (tokens.skipWords('refresh', 'materialized', 'view')) {
    const view = { concurrent: tokens.skipWords('concurrently'), relation: tokens.relation() };
    const skipData = !tokens.skipWords('with', 'data') && tokens.skipWords('with', 'no', 'data');
    return { RefreshMatViewStmt: { skipData, ...view } };
  }
  if (tokens.isWord('analyse')) tokens.isChecked = false;
  else if (!tokens.isWord('vacuum', 'analyze')) tokens.refuse('is not a supported statement');
  const isVacuum = tokens.take().value === 'vacuum';
  const options = isVacuum ? vacuumOptions(tokens) : tokens.isSymbol('(') ? tokens.options() : [];
  if (!isVacuum) tokens.skipUnchecked('verbose');
  const named = (): Node => {
    const isOnly = tokens.skipUnchecked('only');
    const relation = { ...tokens.relation(), inh: !isOnly };
    if (tokens.isSymbol('(')) tokens.options();
    return { VacuumRelation: { relation } };
  };
  const rels = tokens.isAtEnd ? [] : tokens.list(named);
  return { VacuumStmt: { options, rels, is_vacuumcmd: isVacuum } };
}

/** After `verb`, which is CREATE, ALTER or DROP. */
function definition(tokens: DdlTokens, verb: string): Node {
  if (verb === 'create' && skipTemporaryTable(tokens)) return temporaryTableTree(tokens);
  tokens.skipUnchecked('or', 'replace');
  while (MODIFIERS.some((word) => tokens.skipUnchecked(word)));
  if (tokens.skipWords('table') || tokens.skipUnchecked('materialized', 'view')) {
    if (verb === 'alter') return alterTableTree(tokens);
    if (verb === 'drop') return drop(tokens, { removeType: 'OBJECT_TABLE' });
    return createTableTree(tokens);
  }
  const unique = verb === 'create' && tokens.skipWords('unique', 'index');
  if (!unique && !tokens.skipWords('index')) return objectTree(tokens, verb);
  if (verb === 'create') return createIndexTree(tokens, unique);
  if (verb === 'drop') {
    const concurrent = tokens.skipWords('concurrently');
    return drop(tokens, { removeType: 'OBJECT_INDEX', concurrent });
  }
  tokens.isChecked = false;
  return alterIndexTree(tokens);
}

function reindex(tokens: DdlTokens): Node {
  const options = tokens.isSymbol('(') ? tokens.options() : [];
  if (!tokens.isWord('index', 'table', 'schema', 'database')) {
    tokens.refuse('expected INDEX, TABLE, SCHEMA or DATABASE');
  }
  const word = tokens.take().value;
  const kind = `REINDEX_OBJECT_${word.toUpperCase()}` as ReindexObjectType;
  const params = [...options, ...flags(tokens, 'concurrently')];
  if (word === 'index' || word === 'table') {
    return { ReindexStmt: { kind, params, relation: tokens.relation() } };
  }
  tokens.isChecked = false;
  const name = word === 'database' && tokens.isAtEnd ? '' : tokens.identifier();
  return { ReindexStmt: { kind, params, name } };
}

/** The words of the options of VACUUM FULL for which stored plans have no parse tree. */
const FULL_OPTIONS =
  /^(full( analyze)?|\(( (full|analyze|verbose)( true| false| on| off)?( ,)?)+ \))$/;

function vacuumOptions(tokens: DdlTokens): Node[] {
  const options = tokens.isSymbol('(')
    ? tokens.utilityOptions('full', 'freeze', 'verbose', 'analyze')
    : flags(tokens, 'full', 'freeze', 'verbose', 'analyze');
  const words = tokens.all.slice(1, tokens.all.indexOf(tokens.next)).map(({ text }) => text);
  const written = words.join(' ').toLowerCase();
  if (/\bfull\b/.test(written)) tokens.isChecked &&= FULL_OPTIONS.test(written);
  return options;
}

/** After COPY. Only COPY FROM STDIN is read. */
function copy(tokens: DdlTokens): Node {
  const relation = tokens.relation();
  const columns = tokens.isSymbol('(') && { attlist: tokens.columns() };
  if (!tokens.skipWords('from', 'stdin')) tokens.refuse('expected FROM STDIN');
  tokens.skipWords('with');
  const options = tokens.isSymbol('(') ? tokens.utilityOptions('freeze', 'null', 'default') : [];
  return { CopyStmt: { relation, ...columns, is_from: true, options } };
}

/** Those of `words` that come next, in this order, as options. */
function flags(tokens: DdlTokens, ...words: string[]): Node[] {
  return words
    .filter((word) => tokens.skipWords(word))
    .map((defname) => ({ DefElem: { defname } }));
}

function drop(tokens: DdlTokens, kind: DropStmt): Node {
  const ifExists = tokens.skipWords('if', 'exists');
  const objects = tokens.list(() => ({ List: { items: strings(tokens.path()) } }));
  return { DropStmt: { objects, missing_ok: ifExists, behavior: tokens.behavior(), ...kind } };
}
