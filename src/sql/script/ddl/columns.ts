/** The actions of ALTER TABLE that add, change and drop columns. */
import { type ColumnDef, findNodes, type Node, namesOf, nodeAs } from '../../parse/tree.ts';
import type { Token } from '../lexer.ts';
import type { Alteration } from './alteration.ts';
import { addForeignKey, addKey } from './constraints.ts';
import { type Action, checkColumn, dropKeys } from './dependents.ts';
import { dropIndexNamed } from './indexes.ts';
import { columnOf } from './trees.ts';
import {
  canonicalType,
  changesTimeZone,
  columnOfType,
  isSerial,
  needsRewrite,
  typeText,
} from './types.ts';

const VOLATILE = new RegExp(
  '^(random(_normal)?|gen_random_\\w+|uuid_generate_v[14](mc)?|uuidv[47]' +
    '|clock_timestamp|timeofday|nextval)$',
);

/** Functions that give one value for all rows. */
const CONSTANT = [
  ...['now', 'transaction_timestamp', 'statement_timestamp', 'timezone', 'current_setting'],
  ...['date_trunc', 'to_timestamp', 'md5', 'lower', 'upper', 'concat', 'round', 'floor', 'extract'],
  ...['to_jsonb', 'jsonb_build_object', 'jsonb_build_array', 'make_interval'],
];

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
  let isComputed = isSerial(definition.typeName!);
  let hasDefault = false;
  let notNull = false;
  const validations: (() => void)[] = [];
  for (const constraint of findNodes(definition.constraints, 'Constraint')) {
    const { contype, raw_expr: value } = constraint;
    if (contype === 'CONSTR_NOTNULL') notNull = true;
    else if (contype === 'CONSTR_DEFAULT') {
      hasDefault = !nodeAs(value, 'A_Const')?.isnull;
      isComputed ||= isVolatile(alteration, value);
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
  const distinct = isComputed ? Number.POSITIVE_INFINITY : 1;
  const column = { ...columnOfType(type), distinct, notNull };
  table.columns.set(name.value, column);
  alteration.columnChanges.push({ adds: name.value, drops: null, type: canonicalType(type) });
  alteration.wantsNoRows ||= notNull && !hasDefault && !isComputed;
  if (hasDefault || isComputed) for (const validate of validations) validate();
  if (!isComputed) return;
  alteration.rewrite ??= 'alter';
  alteration.widens.push({
    name: `${name.value} ${type}`,
    bytes: column.bytes,
    align: column.align,
  });
}

/** Whether a default is evaluated per row. Functions are VOLATILE unless declared otherwise. */
function isVolatile({ tokens, command }: Alteration, value: Node | undefined): boolean {
  const calls = findNodes(value, 'FuncCall').map(({ funcname }) => namesOf(funcname).at(-1)!);
  if (calls.some((call) => VOLATILE.test(call))) return true;
  const unknown = calls.find((call) => !CONSTANT.includes(call));
  if (unknown === undefined) return false;
  tokens.warn(
    command.at(unknown),
    'is taken to be VOLATILE, so the table is rewritten; if not, use a constant',
  );
  return true;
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
  const column = columnOfType(type, before);
  table.columns.set(name.value, column);
  alteration.change = 'column';
  const retyped = { retypes: name.value, type: canonicalType(type) };
  alteration.columnChanges.push({ adds: null, drops: null, ...retyped });
  alteration.first(() => checkColumn(command, table, name.value, 'retype'));
  alteration.lockForeignKeysOn(name.value);
  if (before === undefined && table.leaves.length > 0) {
    tokens.warn(name, `is not a known column of ${table.name}; the table is taken to be rewritten`);
  }
  const isCast = using === undefined || columnOf(source) === name.value;
  if (before === undefined || !isCast || needsRewrite(before.type, type)) {
    alteration.rewrite ??= 'alter';
    const bytes = column.bytes - (before?.bytes ?? column.bytes);
    alteration.widens.push({ name: `${name.value} ${type}`, bytes, align: 1 });
    return;
  }
  const isOfTimeZone = changesTimeZone(before.type, type);
  if (isOfTimeZone) tokens.warn(name, 'is not rewritten, which assumes that TimeZone is UTC');
  if (!isOfTimeZone && !collates) return;
  alteration.later(() => {
    for (const index of alteration.rewrite === null ? table.indexes : []) {
      if (!index.columns.includes(name.value)) continue;
      const of = command.schema.indexName(index.name);
      command.steps.push({ kind: 'reindex', of, concurrently: false });
    }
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
