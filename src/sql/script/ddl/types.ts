/** Column types: their widths, and which changes of type leave the stored values as they are. */
import { findNodes, namesOf, type TypeName } from '../../parse/tree.ts';
import type { SchemaColumn } from './schema.ts';

const ALIASES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    smallint: ['int2', 'smallserial', 'serial2'],
    integer: ['int', 'int4', 'serial', 'serial4'],
    bigint: ['int8', 'bigserial', 'serial8'],
    real: ['float4'],
    'double precision': ['float', 'float8'],
    boolean: ['bool'],
    numeric: ['decimal'],
    varchar: ['character varying', 'char varying'],
    character: ['char', 'bpchar'],
    varbit: ['bit varying'],
    timestamp: ['timestamp without time zone'],
    timestamptz: ['timestamp with time zone'],
    time: ['time without time zone'],
  }).flatMap(([name, aliases]) => aliases.map((alias) => [alias, name] as const)),
);

/** Bytes and alignment of the types of fixed length. */
const FIXED = new Map<string, readonly [number, number]>([
  ['boolean', [1, 1]],
  ['smallint', [2, 2]],
  ...['integer', 'real', 'date'].map((name) => [name, [4, 4]] as const),
  ...['bigint', 'double precision', 'money', 'time', 'timestamp', 'timestamptz'].map(
    (name) => [name, [8, 8]] as const,
  ),
  ['uuid', [16, 1]],
  ['interval', [16, 8]],
]);

/** lsyscache.c: get_typavgwidth, for a type of which nothing is known. */
export const UNKNOWN_BYTES = 32;

/** Types whose modifier is a limit that can be raised without touching the values. */
const LIMITED = ['varchar', 'varbit', 'numeric', 'time', 'timestamp', 'timestamptz', 'interval'];

/** The types of object identifiers, such as `regclass`, share the representation of `oid`. */
const OID_ALIAS =
  /^reg(proc|procedure|oper|operator|class|collation|type|config|dictionary|role|namespace)$/;

/**
 * The binary-coercible casts, by source type: those of pg_cast.dat with `castmethod => 'b'`, and
 * those that citext--1.4.sql creates WITHOUT FUNCTION. `oid` also stands for its aliases.
 */
const BINARY_CASTS: ReadonlyMap<string, readonly string[]> = new Map([
  ['text', ['varchar', 'character', 'citext']],
  ['varchar', ['text', 'character', 'citext']],
  ['citext', ['text', 'varchar', 'character']],
  ['xml', ['text', 'varchar', 'character']],
  ['cidr', ['inet']],
  ['bit', ['varbit']],
  ['varbit', ['bit']],
  ['integer', ['oid']],
  ['oid', ['integer', 'oid']],
]);

/** The types that are indexed with the default operator class of another type (pg_opclass.dat). */
const INDEXED_AS: ReadonlyMap<string, string> = new Map([
  ['varchar', 'text'],
  ['cidr', 'inet'],
]);

function parse(type: string) {
  const modifiers = /\(([\d,\s]+)\)/.exec(type)?.[1]?.split(',').map(Number) ?? [];
  const words = type.replace(/\([^()]*\)/, ' ').replace(/^(pg_catalog|public)\s*\.\s*/, '');
  const [base = '', ...dimensions] = words.split('[').map((each) => each.trim());
  const name = base.replace(/\s+/g, ' ').replaceAll('"', '');
  return { name: (ALIASES.get(name) ?? name) + (dimensions.length > 0 ? '[]' : ''), modifiers };
}

/** Returns a type's name as `BINARY_CASTS` has it. An extension may be in any schema. */
function castName(type: string): string {
  const { name } = parse(type);
  return name.replace(OID_ALIAS, 'oid').replace(/^.*\.citext$/, 'citext');
}

/** One spelling for all names of a type, with its modifiers. */
export function canonicalType(type: string): string {
  const { name, modifiers } = parse(type);
  return modifiers.length === 0 ? name : `${name}(${modifiers})`;
}

/** Writes a type under one name for all its aliases, such as `varchar(10)[]`. */
export function typeText({ names, typmods, arrayBounds }: TypeName): string {
  const written = namesOf(names).join('.');
  const { name } = parse(written);
  const numbers = findNodes(typmods, 'A_Const').map(({ ival }) => ival?.ival ?? 0);
  // Without a length, these mean a length of 1, whereas `bpchar` has no limit.
  if (numbers.length === 0 && ['char', 'character', 'bit'].includes(written)) numbers.push(1);
  // The first modifier of an interval is the mask of its fields.
  const modifiers = numbers.slice(name === 'interval' ? 1 : 0);
  return name + (modifiers.length > 0 ? `(${modifiers})` : '') + (arrayBounds ? '[]' : '');
}

export function isSerial({ names }: TypeName): boolean {
  return /^(small|big)?serial\d?$/.test(namesOf(names).join('.'));
}

/** A column of this type; `before` is the column that it replaces. */
export function columnOfType(type: string, before?: SchemaColumn): SchemaColumn {
  const { name } = parse(type);
  const kept = before !== undefined && !FIXED.has(parse(before.type).name) ? before.bytes : null;
  const [bytes, align] = FIXED.get(name) ?? [kept ?? (name === 'numeric' ? 8 : UNKNOWN_BYTES), 1];
  return { distinct: null, isAscending: false, notNull: false, ...before, type, bytes, align };
}

/** Whether only the time zone differs, which needs no rewrite if TimeZone is UTC. */
export function changesTimeZone(from: string, to: string): boolean {
  return String([parse(from).name, parse(to).name].sort()) === 'timestamp,timestamptz';
}

/** Whether two types that are not domains have different default operator classes. */
export function changesOperatorClass(from: string, to: string): boolean {
  const [old, next] = [from, to].map(castName).map((name) => INDEXED_AS.get(name) ?? name);
  return old !== next;
}

/** Whether a change between two types that are not domains converts or checks each value. */
export function needsRewrite(from: string, to: string): boolean {
  const [old, next] = [parse(from), parse(to)];
  if (old.name !== next.name && !changesTimeZone(from, to)) {
    const isSameBytes = BINARY_CASTS.get(castName(from))?.includes(castName(to));
    return !isSameBytes || next.modifiers.length > 0;
  }
  if (String(old.modifiers) === String(next.modifiers)) return false;
  if (next.modifiers.length === 0) return false;
  if (!LIMITED.includes(old.name)) return true;
  const isTime = old.name.startsWith('time') || old.name === 'interval';
  const [limit = isTime ? 6 : Number.POSITIVE_INFINITY, scale = 0] = old.modifiers;
  return next.modifiers[0]! < limit || (next.modifiers[1] ?? 0) !== scale;
}

/** nbtree README: equal values of these types may differ, so their entries are never merged. */
export function isDeduplicated(type: string): boolean {
  return !/^(numeric|jsonb|real|double precision)$|\[\]$|range$/.test(parse(type).name);
}
