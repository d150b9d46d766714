/**
 * Names of tables and columns as people copy them into a scenario: from a dump (`public."Order"`),
 * from pg_stat_user_tables (`Order`, `order items`) or from a query (`ORDERS`).
 */
import { type Catalog, type CatalogColumn, type CatalogTable, tableName } from './catalog.ts';

const PART = /"((?:[^"]|"")*)"|([^."]+)/g;
const UNQUOTED = /^[\p{L}_][\p{L}\d_$]*$/u;

/** The parts of a qualified name, without quotes. `unquoted` maps each part that had none. */
function partsOf(written: string, unquoted: (part: string) => string): string[] {
  return [...written.matchAll(PART)].map(([, inQuotes, bare]) =>
    inQuotes === undefined ? unquoted(bare!) : inQuotes.replaceAll('""', '"'),
  );
}

/** Postgres folds only ASCII letters of an unquoted identifier (scansup.c). */
function folded(part: string): string {
  return part.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
}

function inQuotes(part: string): string {
  return `"${part.replaceAll('"', '""')}"`;
}

/** Returns the possible readings of a name, most literal first. */
function readings(written: string): string[] {
  return [written, partsOf(written, (part) => part).join('.'), partsOf(written, folded).join('.')];
}

/** Returns a look-up of the items that a written name fits best; several mean it is ambiguous. */
function finder<Item>(
  items: readonly Item[],
  spellings: readonly ((item: Item) => string)[],
): (written: string) => readonly Item[] {
  const exact = spellings.map((spelling) => Map.groupBy(items, spelling));
  const caseless = spellings.map((spelling) =>
    Map.groupBy(items, (item) => spelling(item).toLowerCase()),
  );
  return (written) => {
    const names = readings(written);
    const matches = [
      ...exact.flatMap((known) => names.map((name) => known.get(name))),
      ...caseless.map((known) => known.get(names[1]!.toLowerCase())),
    ];
    return matches.find((each) => each !== undefined) ?? [];
  };
}

/** Looks tables up by name. A name without a schema means `public`, or else any schema. */
export function tableFinder({ tables }: Catalog): (written: string) => readonly CatalogTable[] {
  return finder(tables, [tableName, ({ schema, name }) => `${schema}.${name}`, ({ name }) => name]);
}

/** Looks a table's columns up by name. */
export function columnFinder(table: CatalogTable): (written: string) => readonly CatalogColumn[] {
  return finder(table.columns, [({ name }) => name]);
}

/**
 * A table's name as `tableName` spells it, before there is a catalog. An unquoted part keeps its
 * case if the schema's text has it in quotes.
 */
export function plainName(written: string, schema: string): string {
  const isLiteral = (part: string) => !UNQUOTED.test(part) || schema.includes(inQuotes(part));
  const parts = partsOf(written, (part) => (isLiteral(part) ? part : folded(part)));
  return (parts.length > 1 && parts[0] === 'public' ? parts.slice(1) : parts).join('.');
}

/** A plain name as SQL. Parts that the schema's text quotes are quoted: they may be keywords. */
export function sqlName(plain: string, schema: string): string {
  const dot = plain.indexOf('.');
  const parts = dot < 0 ? [plain] : [plain.slice(0, dot), plain.slice(dot + 1)];
  const isBare = (part: string) =>
    UNQUOTED.test(part) && folded(part) === part && !schema.includes(inQuotes(part));
  return parts.map((part) => (isBare(part) ? part : inQuotes(part))).join('.');
}
