/** Decides whether a SELECT, CALL or DO defines anything, by the functions that it calls. */
import { kindOf, type Node, namesOf, nodeAs, scanSql } from '../../sql/parse/parser.ts';
import { contentOf, DEFINING, isString, wordsOf } from './tokens.ts';

/** Built-in functions that scripts call for rows, sequences, locks or output. */
const DEFINES_NOTHING = new RegExp(
  '^(?:pg_\\w+|lo_\\w+|lowrite|setval|nextval|set_config|count|min|max|sum|now|version' +
    '|format|coalesce|current_\\w+)$',
);

/** The routines of the sources that define objects when they are called. */
export class DefiningRoutines {
  private readonly names = new Set<string>();

  /** Takes note of a statement if it creates such a routine. */
  add(node: Node, text: string): void {
    const name = namesOf(nodeAs(node, 'CreateFunctionStmt')?.funcname).at(-1);
    if (name !== undefined && this.defines(node, text)) this.names.add(name);
  }

  /** Whether a routine's or DO block's code has a definition, or calls a routine that has one. */
  defines(node: Node, text: string): boolean {
    const code = codeOf(text);
    const called = [...code.matchAll(/(\w+)"? \(/g)].map(([, name]) => name!);
    const isDynamic = kindOf(node) === 'DoStmt' && /\bexecute \w+(?: \. \w+)? ;/.test(code);
    return isDynamic || DEFINING.test(code) || called.some((name) => this.has(name));
  }

  has(name: string): boolean {
    return this.names.has(name);
  }
}

/** The functions that a statement calls only for their effect, which may be to define objects. */
export function calledForEffect(node: Node, text: string): string[] {
  const select = nodeAs(node, 'SelectStmt');
  const calls = [
    nodeAs(node, 'CallStmt')?.funccall,
    ...(select?.targetList ?? []).map((each) => nodeAs(nodeAs(each, 'ResTarget')?.val, 'FuncCall')),
    ...(select?.fromClause ?? []).map((each) => {
      const [first] = nodeAs(each, 'RangeFunction')?.functions ?? [];
      return nodeAs(nodeAs(first, 'List')?.items?.[0], 'FuncCall');
    }),
  ];
  const code = kindOf(node) === 'DoStmt' ? codeOf(text) : '';
  const names = [
    ...calls.flatMap((call) => namesOf(call?.funcname).at(-1) ?? []),
    ...[...code.matchAll(/\b(?:perform|call) (?:\w+ \. )?(\w+) \(/g)].map(([, name]) => name!),
  ];
  return names.filter((name) => !DEFINES_NOTHING.test(name));
}

/** The words of a statement's body without comments, followed by the strings in the body. */
function codeOf(sql: string): string {
  const tokensOf = (text: string) => {
    const scanned = scanSql(text);
    return scanned.ok ? scanned.value : [];
  };
  const tokens = tokensOf(sql).filter(isString).map(contentOf).flatMap(tokensOf);
  return [wordsOf(tokens), ...tokens.filter(isString).map(contentOf)].join('\n');
}
