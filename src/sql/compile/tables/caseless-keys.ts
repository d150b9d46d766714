/** Finds the keys of an index that are `lower(column)` or `upper(column)`. */

import { splitAtCommas } from '../scans/conditions.ts';
import type { CatalogIndex } from './catalog.ts';

/** For each key of a b-tree, the column whose case it folds; undefined for any other key. */
export function caselessColumns({ definition, columns }: CatalogIndex): (string | undefined)[] {
  const keys = columns.includes(0) ? / USING btree \((.*)/s.exec(definition)?.[1] : undefined;
  return splitAtCommas(keys ?? '')
    .slice(0, columns.length)
    .map((key) => /^(?:lower|upper)\(\(?"?([^"()]+)/.exec(key)?.[1]);
}
