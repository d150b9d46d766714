/** Finds the fields of NEW and OLD that a step names, so that a dropped column can break it. */
import type { ColumnUse } from '../../../postgres/executor/column-checks.ts';
import type { RoutineLibrary } from './library.ts';
import type { RoutineStep, Term } from './model.ts';
import { type Frame, Row } from './values.ts';

/** PL/pgSQL resolves all fields of an expression before it evaluates any part of it. */
export function fieldUses(library: RoutineLibrary, step: RoutineStep, frame: Frame): ColumnUse[] {
  const byTable = new Map<number, Set<string>>();
  const visit = (term: Term): void => {
    if (!('operator' in term)) return;
    term.operands.forEach(visit);
    if (term.operator !== 'field' && term.operator !== 'with') return;
    const [record, field] = term.operands as [Term, Term];
    const row = 'variable' in record ? frame[record.variable] : null;
    if (!(row instanceof Row) || row.table === null || !('value' in field)) return;
    byTable.set(row.table, (byTable.get(row.table) ?? new Set<string>()).add(String(field.value)));
  };
  if ('arguments' in step) step.arguments.forEach(visit);
  else if ('value' in step) visit(step.value);
  else if ('condition' in step) visit(step.condition);
  return [...byTable].flatMap(([table, named]) => {
    const use = library.rowUseOf(library.world.tables[table]!);
    // `NEW.*` and transition tables are stored as a list of all fields, but name none.
    return named.size < use.types.size ? [{ ...use, named }] : [];
  });
}
