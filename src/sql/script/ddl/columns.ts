/** The actions of ALTER TABLE that add, change and drop columns. */
import { type ColumnDef, findNodes, nodeAs } from '../../parse/tree.ts';
import type { Token } from '../lexer.ts';
import type { Alteration } from './alteration.ts';
import { addForeignKey, addKey } from './constraints.ts';
import { defaultKind } from './defaults.ts';
import { type Action, checkColumn, dropKeys } from './dependents.ts';
import { type ResolvedType, resolveType } from './domains.ts';
import { dropIndexNamed } from './indexes.ts';
import { columnOf } from './trees.ts';
import {
  canonicalType,
  changesOperatorClass,
  changesTimeZone,
  columnOfType,
  isSerial,
  needsRewrite,
  typeText,
} from './types.ts';

export function addColumn(
  alteration: Alteration,
  definition: ColumnDef,
  ifNotExists = false,
): void {
  const { table, command } = alteration;
  const name = command.name(definition.colname!);
  const type = typeText(definition.typeName!);
  alteration.change = 'column';
  if (ifNotExists && table.columns.has(name.value)) return;
  const resolved = resolveType(command.schema, type);
  let isComputed = isSerial(definition.typeName!);
  let filling = resolved.default;
  let hasOwnDefault = false;
  let notNull = false;
  const validations: (() => void)[] = [];
  for (const constraint of findNodes(definition.constraints, 'Constraint')) {
    const { contype, raw_expr: value } = constraint;
    if (contype === 'CONSTR_NOTNULL') notNull = true;
    else if (contype === 'CONSTR_DEFAULT') {
      filling = defaultKind(command, value);
      hasOwnDefault = filling !== 'none';
      alteration.change = 'default';
    } else if (contype === 'CONSTR_IDENTITY' || constraint.generated_kind === 's')
      isComputed = true;
    else if (contype === 'CONSTR_CHECK') alteration.scans = true;
    else if (contype === 'CONSTR_FOREIGN') {
      validations.push(addForeignKey(alteration, constraint, [name.value]));
    } else if (contype === 'CONSTR_UNIQUE' || contype === 'CONSTR_PRIMARY') {
      addKey(alteration, constraint, [{ name: name.value }]);
    }
  }
  isComputed ||= filling === 'volatile';
  const isFilled = isComputed || filling !== 'none';
  const distinct = isComputed ? Number.POSITIVE_INFINITY : 1;
  const column = { ...columnOfType(resolved.base), type, distinct, notNull };
  table.columns.set(name.value, column);
  alteration.columnChanges.push({ adds: name.value, drops: null, type: canonicalType(type) });
  alteration.wantsNoRows ||= (notNull || resolved.notNull) && !isFilled;
  if (hasOwnDefault || isComputed) for (const validate of validations) validate();
  // A domain's constraints are checked for each row, even against null (ATExecAddColumn).
  if (!isComputed && !resolved.isConstrained) return;
  alteration.rewrite ??= 'alter';
  if (!isFilled) return;
  alteration.widens.push({
    name: `${name.value} ${type}`,
    bytes: column.bytes,
    align: column.align,
  });
}

/** ALTER COLUMN ... TYPE. */
export function changeType(alteration: Alteration, name: Token, definition: ColumnDef): void {
  const { tokens, table, command } = alteration;
  const type = typeText(definition.typeName!);
  const collates = definition.collClause !== undefined;
  const using = definition.raw_default;
  const cast = nodeAs(using, 'TypeCast');
  const source = cast !== undefined && typeText(cast.typeName!) === type ? cast.arg : using;
  const before = table.columns.get(name.value);
  const from = before && resolveType(command.schema, before.type);
  const to = resolveType(command.schema, type);
  const stored = before && { ...before, type: from!.base };
  const column = { ...columnOfType(to.base, stored), type };
  table.columns.set(name.value, column);
  alteration.change = 'column';
  const retyped = { retypes: name.value, type: canonicalType(type) };
  alteration.columnChanges.push({ adds: null, drops: null, ...retyped });
  alteration.first(() => checkColumn(command, table, name.value, 'retype'));
  alteration.lockForeignKeysOn(name.value);
  if (before === undefined && table.leaves.length > 0) {
    tokens.warn(
      name,
      `is not a known column of ${table.name}; the table is taken to be rewritten`,
      'overstated',
    );
  }
  const isCast = using === undefined || columnOf(source) === name.value;
  if (from === undefined || !isCast || changesValues(from, to)) {
    alteration.rewrite ??= 'alter';
    const bytes = column.bytes - (before?.bytes ?? column.bytes);
    alteration.widens.push({ name: `${name.value} ${type}`, bytes, align: 1 });
    return;
  }
  const isOfTimeZone = changesTimeZone(from.base, to.base);
  if (isOfTimeZone)
    tokens.warn(name, 'is not rewritten, which assumes that TimeZone is UTC', 'none');
  recreateDependents(alteration, name.value, collates || changesOperatorClass(from.base, to.base));
}

/** Whether each value must be converted or checked (tablecmds.c: ATColumnChangeRequiresRewrite). */
function changesValues(from: ResolvedType, to: ResolvedType): boolean {
  if (from.domain !== null && from.domain === to.domain) return false;
  // A column of a domain has no modifier of its own, so its values are not known to fit a limit.
  const stored = from.domain === null ? from.base : from.base.replace(/\([^()]*\)/, '');
  return to.isConstrained || needsRewrite(stored, to.base);
}

/**
 * Creates the indexes and CHECK constraints of a retyped column again, although its values stay
 * (tablecmds.c: ATPostAlterTypeCleanup). An index keeps its files only if it is plain, is not
 * partitioned and orders its keys as before (indexcmds.c: CheckIndexCompatible).
 */
function recreateDependents(alteration: Alteration, column: string, isReordered: boolean): void {
  const { indexes, constraints, isPartitioned } = alteration.table;
  for (const { name, columns, keyCount, isPlain } of indexes) {
    const position = columns.indexOf(column);
    const isKept = isPlain && !isPartitioned && !(isReordered && position < keyCount);
    if (position >= 0 && !isKept) alteration.rebuilds.add(name);
  }
  alteration.scans ||= constraints.some(({ references, columns, isValid }) => {
    return references === undefined && isValid && columns?.includes(column);
  });
}

/** The column's indexes and foreign keys are dropped with it. */
export function dropColumn(alteration: Alteration, name: Token, action: Action): void {
  const { table, command } = alteration;
  alteration.change = 'column';
  alteration.columnChanges.push({ adds: null, drops: name.value });
  alteration.lockForeignKeysOn(name.value);
  const keys = table.constraints.filter(({ columns }) => columns?.includes(name.value));
  table.constraints = table.constraints.filter((each) => !keys.includes(each));
  command.steps.push(...dropKeys(table, keys));
  alteration.first(() => checkColumn(command, table, name.value, action));
  table.columns.delete(name.value);
  for (const index of table.indexes.filter(({ columns }) => columns.includes(name.value))) {
    alteration.later(() => dropIndexNamed(command, name, index.name));
  }
  table.indexes = table.indexes.filter(({ columns }) => !columns.includes(name.value));
}

export function renameColumn(alteration: Alteration, from: string, to: string): void {
  const { table } = alteration;
  alteration.columnChanges.push({ adds: to, drops: from });
  const column = table.columns.get(from);
  table.columns.delete(from);
  if (column !== undefined) table.columns.set(to, column);
  const renamed = (names: readonly string[]) => names.map((each) => (each === from ? to : each));
  table.indexes = table.indexes.map((index) => ({ ...index, columns: renamed(index.columns) }));
  table.constraints = table.constraints.map((each) => {
    return each.columns === undefined ? each : { ...each, columns: renamed(each.columns) };
  });
}
