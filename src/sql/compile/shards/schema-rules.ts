/**
 * The constraints that Citus rejects when a table is distributed (commands/table.c:
 * ErrorIfUnsupportedConstraint; commands/foreign_constraint.c), in its words.
 */
import {
  type Catalog,
  type CatalogForeignKey,
  type CatalogTable,
  tableName,
} from '../tables/catalog.ts';
import { type Distribution, REFERENCE } from './tables.ts';

export interface SchemaError {
  readonly table: string;
  /** The name of the index or foreign key. */
  readonly constraint: string;
  readonly message: string;
}

export function uniqueKeyError(table: string): string {
  return (
    `ERROR:  cannot create constraint on "${table}"\n` +
    'DETAIL:  Distributed relations cannot have UNIQUE, EXCLUDE, or PRIMARY KEY constraints ' +
    'that do not include the partition column (with an equality operator if EXCLUDE).'
  );
}

export function schemaErrors(catalog: Catalog, distribution: Distribution): SchemaError[] {
  const roots = catalog.tables.filter(({ parent }) => parent === null);
  const placeIn = (table: CatalogTable) =>
    1 + table.columns.findIndex(({ name }) => name === distribution.get(tableName(table)));
  return roots.flatMap((table) => {
    const name = tableName(table);
    const place = placeIn(table);
    const keys = table.indexes
      .filter(({ unique, columns }) => place > 0 && unique && !columns.includes(place))
      .map((index) => ({ constraint: index.name, message: uniqueKeyError(table.name) }));
    const references = table.references.flatMap((key) => {
      const target = roots.find((each) => tableName(each) === tableName(key.table));
      if (target === undefined) return [];
      const end = (of: CatalogTable): End => {
        const isReference = distribution.get(tableName(of)) === REFERENCE;
        return { table: of, place: placeIn(of), isReference };
      };
      const message = foreignKeyError(key, end(table), end(target));
      return message === null ? [] : [{ constraint: key.name, message }];
    });
    return [...keys, ...references].map((each) => ({ table: name, ...each }));
  });
}

/** One table of a foreign key. `place` is that of its distribution column, from 1; 0 for none. */
interface End {
  readonly table: CatalogTable;
  readonly place: number;
  readonly isReference: boolean;
}

const CANNOT = 'ERROR:  cannot create foreign key constraint';

function foreignKeyError(key: CatalogForeignKey, from: End, to: End): string | null {
  if (from.place === 0) {
    if (to.place === 0) return null;
    const kind = 'foreign keys from reference tables and local tables to distributed tables';
    return `${CANNOT} since ${kind} are not supported`;
  }
  if (to.place === 0 && !to.isReference) {
    const must = 'must be a distributed table or a reference table';
    return `ERROR:  referenced table "${to.table.name}" ${must}`;
  }
  const at = key.columns.indexOf(from.place);
  if (!to.isReference) {
    const typeOf = ({ table, place }: End) => table.columns[place - 1]!.type.replace(/\(.*\)/, '');
    if (typeOf(from) !== typeOf(to)) {
      return `${CANNOT} since relations are not colocated or not referencing a reference table`;
    }
    if (key.referenced[at] !== to.place) {
      return (
        `${CANNOT}\nDETAIL:  Foreign keys are supported in two cases, either in between two ` +
        'colocated tables including partition column in the same ordinal in the both tables or ' +
        'from distributed to reference tables'
      );
    }
  }
  if (at >= 0 && 'nd'.includes(key.onDelete)) {
    return (
      `${CANNOT}\nDETAIL:  SET NULL or SET DEFAULT is not supported in ON DELETE operation when ` +
      'distribution key is included in the foreign key constraint'
    );
  }
  if (at >= 0 && 'ndc'.includes(key.onUpdate)) {
    return (
      `${CANNOT}\nDETAIL:  SET NULL, SET DEFAULT or CASCADE is not supported in ON UPDATE ` +
      'operation when distribution key included in the foreign constraint.'
    );
  }
  return null;
}
