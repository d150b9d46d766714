import { Refusal } from '../../script/problem.ts';
import { type VacuumText, vacuumOf } from '../../script/statements/vacuum.ts';
import type { Template } from '../../script/template.ts';
import { leavesOf } from '../partitions/hierarchy.ts';
import { tableName } from '../tables/catalog.ts';
import type { PlannedWorld } from '../tables/planned-tables.ts';

/** Compiles VACUUM for the simulator. Rejects tables that are not in the schema. */
export function vacuumTemplate(text: VacuumText, world: PlannedWorld): Template {
  const { catalog, lockIds, tables } = world;
  const named = text.tables.flatMap((name) => {
    const found = catalog.tables.find((each) => tableName(each) === name.value);
    if (found !== undefined) return leavesOf(catalog, found);
    throw new Refusal(name, 'is not a table in the schema', catalog.tables.map(tableName));
  });
  const all = named.length > 0 ? named : tables.map((each) => each.catalog);
  const places = all.map((each) => lockIds.get(each)!);
  const first = tables[places[0] ?? 0];
  if (first === undefined) throw new Refusal(text.place, 'the schema has no tables to process');
  return vacuumOf(text, first.relation, places);
}
