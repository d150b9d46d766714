import type { Path } from '../problem.ts';
import { nearest } from '../suggest.ts';

/** The reason why a value cannot be set or removed at a path. */
export interface Obstacle {
  readonly why: string;
  /** The full path that was probably intended. */
  readonly nearest?: string | undefined;
  /** True if there is no value to remove. */
  readonly isAbsent?: boolean;
}

type Node = Record<string | number, unknown>;

/** Maps with user-defined keys. Setting a field of a missing entry is an error. */
const COMPONENTS: Readonly<Record<string, string>> = {
  servers: 'a server',
  hosts: 'a host',
  hardware: 'a hardware entry',
  logical: 'a publication',
  'workload.clients': 'a client group',
  'workload.transactions': 'a transaction',
};

/** Sets the value at `path`, creating missing parent maps. Null removes the value. */
export function place(root: Node, path: Path, value: unknown): Obstacle | undefined {
  let node = root;
  for (const [i, step] of path.slice(0, -1).entries()) {
    const next = Object.hasOwn(node, step) ? node[step] : undefined;
    if (next === undefined || next === null) {
      const obstacle = value === null ? absent(node, path, i) : noComponent(node, path, i);
      if (obstacle) return obstacle;
      node[step] = {};
    } else if (typeof next !== 'object') {
      return { why: `${String(step)} is a single value and has no fields` };
    }
    node = node[step] as Node;
  }
  const last = path.at(-1)!;
  if (Array.isArray(node)) return placeInList(node, last, value);
  if (value === null && !Object.hasOwn(node, last)) return absent(node, path, path.length - 1);
  if (value === null) delete node[last];
  else node[last] = value;
  return undefined;
}

function placeInList(
  list: unknown[],
  index: string | number,
  value: unknown,
): Obstacle | undefined {
  if (typeof index !== 'number' || index >= list.length)
    return { why: `the list has ${list.length} entries, numbered from 0` };
  if (value === null) list.splice(index, 1);
  else list[index] = value;
  return undefined;
}

function absent(node: Node, path: Path, at: number): Obstacle {
  const missing = path.slice(0, at + 1).join('.');
  return { why: `there is no ${missing} to remove`, isAbsent: true, ...meant(node, path, at) };
}

function noComponent(node: Node, path: Path, at: number): Obstacle | undefined {
  const kind = COMPONENTS[path.slice(0, at).join('.')];
  const names = Object.keys(node);
  if (kind === undefined || names.length === 0) return undefined;
  const why = `${path[at]} is not ${kind}; expected one of ${names.slice(0, 8).join(', ')}`;
  return { why, ...meant(node, path, at) };
}

/** Suggests the same path with the closest existing key at step `at`. */
function meant(node: Node, path: Path, at: number): { nearest?: string } {
  const name = nearest(String(path[at]), Object.keys(node));
  return name === undefined ? {} : { nearest: path.with(at, name).join('.') };
}
