/** Reads Postgres's parse trees. This needs no parser, so it also works on stored trees. */
import type { Node } from 'libpg-query';

export type * from 'libpg-query';

type KeysOf<T> = T extends unknown ? keyof T : never;

/** The name of a node's type, such as `SelectStmt`. */
export type NodeKind = KeysOf<Node>;
/** The fields of a node of one type. */
export type NodeOf<K extends NodeKind> = Extract<Node, Record<K, unknown>>[K];

export function kindOf(node: Node): NodeKind {
  return Object.keys(node)[0] as NodeKind;
}

/** Returns the fields of `node` if it has the given type. */
export function nodeAs<K extends NodeKind>(
  node: Node | null | undefined,
  kind: K,
): NodeOf<K> | undefined {
  return (node as Partial<Record<K, NodeOf<K>>> | null | undefined)?.[kind];
}

/**
 * Lists every object in a tree, parents first and otherwise in order. A field that can hold only
 * one type of node (`InsertStmt.relation`, `ColumnDef.typeName`) has no wrapper that names the
 * type, so such nodes are found here but not by `findNodes`.
 */
export function objectsIn(tree: unknown): Record<string, unknown>[] {
  const found: Record<string, unknown>[] = [];
  const pending = [tree];
  while (pending.length > 0) {
    const next = pending.pop();
    if (typeof next !== 'object' || next === null) continue;
    if (!Array.isArray(next)) found.push(next as Record<string, unknown>);
    const children = Object.values(next);
    for (let i = children.length - 1; i >= 0; i--) pending.push(children[i]);
  }
  return found;
}

/** Whether objects are nested more than `levels` deep. A node and its fields are two levels. */
export function isDeeperThan(tree: unknown, levels: number): boolean {
  if (typeof tree !== 'object' || tree === null) return false;
  const below = Array.isArray(tree) ? levels : levels - 1;
  return below < 0 || Object.values(tree).some((each) => isDeeperThan(each, below));
}

/** Lists the nodes of one type anywhere in a tree. */
export function findNodes<K extends NodeKind>(tree: unknown, kind: K): NodeOf<K>[] {
  return objectsIn(tree).flatMap((each) => (kind in each ? [each[kind] as NodeOf<K>] : []));
}

/** Returns the parts of a qualified name, such as `['public', 'f']`. */
export function namesOf(nodes: readonly Node[] | undefined): string[] {
  return (nodes ?? []).flatMap((node) => nodeAs(node, 'String')?.sval ?? []);
}
