import { Refusal } from '../../script/problem.ts';
import { type VacuumText, vacuumOf } from '../../script/statements/vacuum.ts';
import type { Template } from '../../script/template.ts';
import { tableNamed } from '../partitions/commands.ts';
import { leavesOf } from '../partitions/hierarchy.ts';
import type { PlannedWorld } from '../tables/planned-tables.ts';
import { unknownColumns } from './column-lists.ts';

/** Compiles VACUUM for the simulator. Rejects tables that are not in the schema. */
export function vacuumTemplate(text: VacuumText, world: PlannedWorld): Template {
  const { catalog, lockIds, tables } = world;
  const named = text.tables.flatMap((name) => leavesOf(catalog, tableNamed(name, world)));
  const all = named.length > 0 ? named : tables.map((each) => each.catalog);
  const places = all.map((each) => lockIds.get(each)!);
  const first = tables[places[0] ?? 0];
  if (first === undefined) throw new Refusal(text.place, 'the schema has no tables to process');
  const warnings = text.tables.flatMap((name, at) =>
    unknownColumns(tableNamed(name, world), text.columns[at]!),
  );
  return { ...vacuumOf(text, first.relation, places), warnings };
}
