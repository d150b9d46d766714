/** Where the parse trees of DDL come from, and how their names and options are read. */
import { findNodes, type Node, namesOf, nodeAs, type RangeVar } from '../../parse/tree.ts';
import { keywordOf, type Token, type Tokens } from '../lexer.ts';

/** A statement for Postgres's parser. An offset in `sql` plus `offset` is one in the script. */
export interface DdlText {
  readonly sql: string;
  readonly offset: number;
}

/** Returns Postgres's tree of a statement; null while statements are only being collected. */
export type TreeSource = (statement: DdlText) => Node | null;

/** Writes a statement with spaces for its comments and 1 for its variables. */
export function ddlText(tokens: readonly Token[]): DdlText {
  const { offset } = tokens[0]!;
  let sql = '';
  for (const { kind, text, offset: at } of tokens.slice(0, -1)) {
    sql = sql.padEnd(at - offset) + (kind === 'variable' && text[0] === ':' ? '1' : text);
  }
  return { sql, offset };
}

/** A statement's tokens without the `ROWS count` that stands for the data of a COPY. */
export function withoutRowCount(all: readonly Token[]): readonly Token[] {
  const isCounted = keywordOf(all[0]!) === 'copy' && all.length > 4;
  return isCounted && keywordOf(all.at(-3)!) === 'rows' ? all.toSpliced(-3, 2) : all;
}

/** The parts of a relation's name. */
export function pathOf({ schemaname, relname }: RangeVar): string[] {
  return schemaname === undefined ? [relname!] : [schemaname, relname!];
}

/** A name, located in its statement. Its value has its schema unless that is `public`. */
export function nameIn(tokens: Tokens, path: string | readonly string[]): Token {
  const parts = [path].flat().slice(-2);
  const value = parts.length > 1 && parts[0] === 'public' ? parts[1]! : parts.join('.');
  const place = tokens.find((token) => token.kind === 'name' && token.value === parts.at(-1));
  return { ...(place ?? tokens.all[0]!), value };
}

/** The parts of an object's name in DROP or COMMENT. */
export function pathIn(object: Node | undefined): string[] {
  return namesOf(nodeAs(object, 'List')?.items);
}

/** The columns that expressions name, in order. */
export function columnsIn(tree: unknown): string[] {
  return findNodes(tree, 'ColumnRef').flatMap(({ fields }) => namesOf(fields).slice(-1));
}

/** The column if the expression is nothing else. */
export function columnOf(expression: Node | undefined): string | undefined {
  return namesOf(nodeAs(expression, 'ColumnRef')?.fields).at(-1);
}

/** The last value of an option as text: empty if it has none, undefined if it is not given. */
export function optionOf(options: readonly Node[] | undefined, name: string): string | undefined {
  const option = findNodes(options, 'DefElem').findLast(({ defname }) => defname === name);
  if (option === undefined) return undefined;
  const integer = nodeAs(option.arg, 'Integer');
  if (integer !== undefined) return String(integer.ival ?? 0);
  return nodeAs(option.arg, 'String')?.sval ?? nodeAs(option.arg, 'Float')?.fval ?? '';
}

/** Whether an option is given and not switched off (define.c: defGetBoolean). */
export function isOn(options: readonly Node[] | undefined, name: string): boolean {
  return !['off', 'false', '0'].includes(optionOf(options, name)?.toLowerCase() ?? 'off');
}
