/**
 * The views and foreign keys that stand in the way of a DROP or a change of type (dependency.c:
 * reportDependentObjects; tablecmds.c: RememberAllDependentForRebuilding).
 */
import { errorOf } from '../protocol/messages.ts';
import type { SchemaSession } from '../storage/schema-history.ts';
import type { CheckDependents, CommandStep, Dependent } from './steps.ts';
import { CommandFailure } from './work.ts';

/** Returns the steps that CASCADE adds. Without CASCADE, throws if a dependent still exists. */
export function resolveDependents(session: SchemaSession, step: CheckDependents): CommandStep[] {
  const found = step.dependents.filter((each) => depends(session, step, each));
  if (step.action === 'cascade' || found.length === 0) return found.flatMap(({ drop }) => drop);
  const [sqlstate, verb] =
    step.action === 'retype' ? ['0A000', 'alter the type of'] : ['2BP01', 'drop'];
  const message = `cannot ${verb} ${step.name} because ${found[0]!.object} depends on it`;
  throw new CommandFailure(errorOf(sqlstate, message));
}

function depends(session: SchemaSession, { column }: CheckDependents, dependent: Dependent) {
  const { history } = session.server.storage.database;
  const { object, columns, isNew, isView } = dependent;
  if (!isNew && history.stateOf(session, object) !== 'original') return false;
  if (column === undefined) return true;
  if (isNew) return columns.includes(column.name);
  const seen = history.typeOf(session, column.table, column.name);
  if (seen === null) return false;
  // A column with a type of its own was added or retyped, which no view of the schema survives.
  return typeof seen === 'string'
    ? !isView && columns.includes(column.name)
    : columns.includes(seen.of);
}
