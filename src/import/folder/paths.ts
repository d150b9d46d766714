/** Compares paths below a folder. They have forward slashes, and the folder itself is `.`. */
import { posix } from 'node:path';

export const { basename, dirname } = posix;

export const STANDBY_NAME = /replica(?!t)|standby|slave|secondary/i;
const ENVIRONMENT = /(?<![a-z])(prod|stag|dev|test|qa|uat)(?:uction|e|ing|elopment)?(?![a-z])/i;

/** Resolves a path that is written in the file `from`. */
export function beside(from: string, written: string): string {
  if (posix.isAbsolute(written)) return written;
  const path = written.replace(/^\$\{?PWD\}?/, '.');
  return posix.join(dirname(from), path).replace(/\/$/, '');
}

/** Whether `path` is `place` or lies below it. */
export function isWithin(path: string, place: string): boolean {
  return place === '.' || path === place || path.startsWith(`${place}/`);
}

export function depthOf(folder: string): number {
  return folder === '.' ? 0 : folder.split('/').length;
}

/** Returns the deepest folder that holds all of the files. */
export function commonFolder(paths: readonly string[]): string {
  let folder = dirname(paths[0] ?? '');
  while (!paths.every((path) => isWithin(path, folder))) folder = dirname(folder);
  return folder;
}

/** Returns the environment that a path names, such as `prod`; empty if it names none. */
export function environmentOf(path: string): string {
  return ENVIRONMENT.exec(path)?.[1]?.toLowerCase() ?? '';
}

/** Whether two paths name different environments, as `prod/a.yml` and `a.staging.yml` do. */
export function differInEnvironment(a: string, b: string): boolean {
  const [first, second] = [a, b].map(environmentOf);
  return first !== '' && second !== '' && first !== second;
}

/** Splits items into the groups with equal keys, in order of first appearance. */
export function groupsBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[][] {
  return [...Map.groupBy(items, keyOf).values()];
}
