/** Statements of which the model reads only the tables that they lock. The rest is skipped. */
import type { Node, ObjectType, RangeVar } from '../../../parse/tree.ts';
import { isIdentifier } from '../../lexer.ts';
import { pathOf } from '../trees.ts';
import { partitionBound } from './partitions.ts';
import { DdlTokens, strings } from './parts.ts';
import { readsInFull } from './queries.ts';

/** After CREATE TABLE or CREATE MATERIALIZED VIEW. */
export function createTableTree(tokens: DdlTokens): Node {
  const ifNotExists = tokens.skipWords('if', 'not', 'exists');
  const relation = tokens.relation();
  if (tokens.skipWords('partition', 'of')) {
    const parent = { inhRelations: [{ RangeVar: tokens.relation() }] };
    const hasColumns = tokens.isSymbol('(') && tokens.group().length > 0;
    const partbound = partitionBound(tokens);
    if (tokens.takeRest().length > 0 || hasColumns) tokens.isChecked = false;
    return { CreateStmt: { relation, partbound, if_not_exists: ifNotExists, ...parent } };
  }
  tokens.isChecked = false;
  while (tokens.takeUntil('as').length > 0 || tokens.skipSymbol(','));
  const isOfQuery = tokens.isWord('as');
  tokens.takeRest();
  if (isOfQuery) {
    const [into, query] = [{ rel: relation }, queryOf(tokens)];
    return { CreateTableAsStmt: { into, query, if_not_exists: ifNotExists } };
  }
  const tableElts: Node[] = [
    ...tablesAfter(tokens, 'like').map((each) => ({ TableLikeClause: { relation: each } })),
    ...tablesAfter(tokens, 'references').map((pktable) => ({ Constraint: { pktable } })),
  ];
  const inhRelations = tablesAfter(tokens, 'inherits').map((each) => ({ RangeVar: each }));
  return { CreateStmt: { relation, tableElts, inhRelations, if_not_exists: ifNotExists } };
}

/** Skips `[GLOBAL | LOCAL] TEMPORARY TABLE`. */
export function skipTemporaryTable(tokens: DdlTokens): boolean {
  return [[], ['global'], ['local']].some((scope) =>
    ['temp', 'temporary'].some((word) => tokens.skipWords(...scope, word, 'table')),
  );
}

/** After CREATE TEMPORARY TABLE. Columns of common types are checked. */
export function temporaryTableTree(tokens: DdlTokens): Node {
  tokens.skipWords('if', 'not', 'exists');
  const relation = { ...tokens.relation(), relpersistence: 't' };
  const rest = tokens.takeRest();
  const column = (each: DdlTokens) => {
    each.identifier();
    each.type();
    while (each.skipWords('not', 'null') || each.skipWords('primary', 'key'));
  };
  tokens.isChecked &&= readsInFull([...rest, tokens.next], (each) => {
    each.parenthesized(() => each.list(() => column(each)));
    if (!each.skipWords('on', 'commit') || each.skipWords('drop')) return;
    if (!each.skipWords('delete')) each.expectWord('preserve');
    each.expectWord('rows');
  });
  const drops = rest.some(({ value }, at) => value === 'drop' && rest[at - 1]?.value === 'commit');
  return { CreateStmt: { relation, oncommit: drops ? 'ONCOMMIT_DROP' : 'ONCOMMIT_NOOP' } };
}

/** After `verb`, at the kind of an object other than a table or an index. */
export function objectTree(tokens: DdlTokens, verb: string): Node {
  tokens.isChecked = false;
  const kind = tokens.expectName('the kind of object').value;
  const tree = treeOfKind(tokens, verb, kind);
  tokens.takeRest();
  return tree;
}

function treeOfKind(tokens: DdlTokens, verb: string, kind: string): Node {
  const after = (word: string) => {
    while (tokens.takeUntil(word).length > 0 || tokens.skipSymbol(','));
    tokens.expectWord(word);
    return tokens.relation(true);
  };
  if (verb === 'create') {
    if (kind === 'view') return { ViewStmt: { query: queryOf(tokens) } };
    if (kind === 'trigger') return { CreateTrigStmt: { relation: after('on') } };
    if (kind === 'policy') return { CreatePolicyStmt: { table: after('on') } };
    if (kind === 'rule') return { RuleStmt: { relation: after('to') } };
    if (kind === 'statistics') {
      return { CreateStatsStmt: { relations: [{ RangeVar: after('from') }] } };
    }
  } else if (['trigger', 'policy', 'rule'].includes(kind)) {
    const type = `OBJECT_${kind.toUpperCase()}` as ObjectType;
    if (verb === 'alter') return { RenameStmt: { renameType: type, relation: after('on') } };
    const ifExists = tokens.skipWords('if', 'exists');
    const name = tokens.identifier();
    const objects = [{ List: { items: strings([...pathOf(after('on')), name]) } }];
    return { DropStmt: { removeType: type, objects, missing_ok: ifExists } };
  }
  return kind === 'default' ? { AlterDefaultPrivilegesStmt: {} } : { DefineStmt: {} };
}

/** After COMMENT ON. */
export function commentTree(tokens: DdlTokens): Node {
  const isOfTable = tokens.skipWords('table') || tokens.skipWords('materialized', 'view');
  const isOfColumn = !isOfTable && tokens.skipWords('column');
  const object = { List: { items: isOfTable || isOfColumn ? strings(tokens.path()) : [] } };
  tokens.takeRest();
  if (!isOfTable && !isOfColumn) return { CommentStmt: {} };
  return { CommentStmt: { objtype: isOfTable ? 'OBJECT_TABLE' : 'OBJECT_COLUMN', object } };
}

function queryOf(tokens: DdlTokens): Node {
  const fromClause = tablesAfter(tokens, 'from', 'join').map((each) => ({ RangeVar: each }));
  return { SelectStmt: { fromClause } };
}

/** The names that follow one of `words` anywhere in the statement. */
function tablesAfter({ all }: DdlTokens, ...words: string[]): RangeVar[] {
  return all.flatMap(({ kind, value }, at) => {
    if (kind !== 'name' || !words.includes(value)) return [];
    const rest = new DdlTokens(all.slice(at + 1));
    rest.skipSymbol('(');
    return isIdentifier(rest.next) || rest.isWord('only') ? rest.relation(true) : [];
  });
}
