/**
 * The keys that a GIN index extracts from a column, by operator class (jsonb_gin.c, ginarrayproc.c,
 * tsginidx.c, pg_trgm's trgm_gin.c), and the keys that a search looks up.
 *
 * Elements of arrays are equally frequent, like the values of any column. JSON values, lexemes and
 * trigrams follow Zipf's law: a few are in most rows, and most are in few.
 */
import { exp, pow } from '../../../kernel/index.ts';
import type { GinDefinition } from '../../../postgres/gin/gin.ts';
import type { KeyClass } from '../../../postgres/gin/gin-layout.ts';
import type { CatalogColumn, CatalogIndex, CatalogTable } from './catalog.ts';
import type { TableFacts } from './facts.ts';
import { storedWidth } from './widths.ts';

type Kind = 'jsonb' | 'jsonb paths' | 'array' | 'lexemes' | 'trigrams' | 'scalar';

/** One column of a GIN index. */
export interface GinColumn {
  readonly kind: Kind;
  /** The table's column; for an expression, the first one that it mentions. */
  readonly source: CatalogColumn | undefined;
  /** Elements of one value, and distinct ones in the table. */
  readonly elements: number;
  readonly distinct: number;
  /** Whether the scenario gives both numbers. */
  readonly isGiven: boolean;
  /** The fraction of rows that have a typical key, the median of the distinct ones. */
  readonly frequency: number;
  readonly classes: readonly KeyClass[];
}

/** Guesses by kind: bytes per element, and distinct elements given the `total` of all rows. */
const GUESSES: Record<Kind, { bytes: number; distinct: (total: number) => number }> = {
  jsonb: { bytes: 28, distinct: (total) => total / 10 },
  'jsonb paths': { bytes: 28, distinct: (total) => total / 10 },
  array: { bytes: 16, distinct: (total) => 10 * Math.sqrt(total) },
  // Heaps' law: a vocabulary grows with the square root of the text.
  lexemes: { bytes: 13, distinct: (total) => 40 * Math.sqrt(total) },
  trigrams: { bytes: 1.1, distinct: (total) => Math.min(total, 15_000) },
  scalar: { bytes: Number.POSITIVE_INFINITY, distinct: () => 200 },
};

/** A text key with its length word: a short word, or a number as jsonb_ops prints it. */
const TEXT_KEY = 8;
/** A table that begins empty or small is given the keys of one with this many rows. */
const FEWEST_ROWS = 10_000;

export function ginIndexes({ indexes }: CatalogTable): readonly CatalogIndex[] {
  return indexes.filter(({ method }) => method === 'gin');
}

/** `pendingLimit`: the server's gin_pending_list_limit, in bytes. */
export function ginDefinition(
  table: CatalogTable,
  index: CatalogIndex,
  facts: TableFacts | undefined,
  relation: number,
  pendingLimit: number,
): GinDefinition {
  const option = (name: string) =>
    new RegExp(`\\) WITH \\(.*?\\b${name}='?(\\w+)`).exec(index.definition)?.[1];
  const isFast = !/^(of|f|n|0)/i.test(option('fastupdate') ?? 'on');
  const own = Number(option('gin_pending_list_limit')) * 1024;
  const classes = ginColumns(table, index, facts).flatMap((column) => column.classes);
  return { name: index.name, relation, classes, pendingLimit: isFast ? own || pendingLimit : null };
}

export function ginColumns(
  table: CatalogTable,
  index: CatalogIndex,
  facts: TableFacts | undefined,
): GinColumn[] {
  const texts = columnTexts(index.definition);
  const rows = Math.max(facts?.rows ?? 0, FEWEST_ROWS);
  return index.columns.map((place, at) => {
    const text = texts[at] ?? '';
    const source = table.columns[place - 1] ?? mentionedIn(table, text);
    const kind = kindOf(text, source);
    const own = source && facts?.columns[source.name];
    const guess = GUESSES[kind];
    const width = source === undefined ? 0 : storedWidth(source, own);
    const elements = Math.max(1, own?.elements ?? Math.round(width / guess.bytes));
    const usual = (kind === 'scalar' ? own?.distinct : null) ?? guess.distinct(rows * elements);
    const distinct = Math.max(elements, Math.min(own?.distinctElements ?? usual, rows * elements));
    const stored = index.stored[at]?.length ?? -1;
    const keyBytes = (stored > 0 ? stored : TEXT_KEY) + (index.columns.length > 1 ? 4 : 0);
    const isEven = kind === 'array' || kind === 'scalar';
    const groups = isEven ? [{ perRow: elements, distinct }] : zipf(elements, distinct, rows);
    const names = kind === 'jsonb' ? [{ perRow: elements, distinct: elements }] : [];
    const notNull = Math.max(0.001, 1 - (own?.nullFraction ?? 0));
    const classes = [...names, ...groups].map((group) => ({
      perRow: group.perRow * notNull,
      distinct: (group.perRow * rows) / group.distinct < 1.5 ? null : group.distinct,
      keyBytes,
    }));
    const isGiven = own?.elements !== undefined && own.distinctElements !== undefined;
    const frequency = medianFrequency(groups, distinct) * notNull;
    return { kind, source, elements, distinct, isGiven, frequency, classes };
  });
}

/** The columns of `USING gin (...)` as pg_get_indexdef prints them, with their operator classes. */
function columnTexts(definition: string): string[] {
  const start = definition.indexOf(' USING gin (');
  const texts = [''];
  let depth = 0;
  const rest = start < 0 ? '' : definition.slice(start + ' USING gin ('.length);
  for (const [token] of rest.matchAll(/'[^']*'|"[^"]*"|./gs)) {
    depth += token === '(' ? 1 : token === ')' ? -1 : 0;
    if (depth < 0) break;
    if (token === ',' && depth === 0) texts.push('');
    else texts[texts.length - 1] += token;
  }
  return texts;
}

/** The names in an expression, without its string constants. */
export function namesIn(text: string): string[] {
  const tokens = text.matchAll(/'[^']*'|"((?:[^"]|"")*)"|([\p{L}_][\p{L}\d_$]*)/gu);
  return [...tokens].flatMap(([, quoted, bare]) => quoted?.replaceAll('""', '"') ?? bare ?? []);
}

function mentionedIn({ columns }: CatalogTable, text: string): CatalogColumn | undefined {
  const names = namesIn(text);
  return columns.find(({ name }) => names.includes(name));
}

function kindOf(text: string, source: CatalogColumn | undefined): Kind {
  const type = source?.type ?? '';
  if (/\bgin_trgm_ops\b/.test(text)) return 'trigrams';
  if (/\bjsonb_path_ops\b/.test(text)) return 'jsonb paths';
  if (type === 'tsvector' || /to_tsvector\(/.test(text)) return 'lexemes';
  if (type.endsWith('[]') || /ARRAY\[|_to_array\(/.test(text)) return 'array';
  return /^(jsonb?|(.*\.)?hstore)$/.test(type) ? 'jsonb' : 'scalar';
}

interface Group {
  readonly perRow: number;
  readonly distinct: number;
}

/** Keys by rank, in groups that double in size; each key is in one row at least. */
function zipf(elements: number, distinct: number, rows: number): Group[] {
  const groupsFor = (scale: number) => {
    const groups: Group[] = [];
    for (let first = 1; first <= distinct; first *= 2) {
      const keys = Math.min(first, distinct - first + 1);
      const frequency = Math.max(1 / rows, 1 - exp(-scale / (first + (keys - 1) / 2)));
      groups.push({ perRow: keys * frequency, distinct: keys });
    }
    return groups;
  };
  let [low, high] = [1e-9, 1e3 * distinct];
  for (let step = 0; step < 50; step++) {
    const middle = Math.sqrt(low * high);
    const perRow = groupsFor(middle).reduce((sum, group) => sum + group.perRow, 0);
    if (perRow < elements) low = middle;
    else high = middle;
  }
  return groupsFor(high);
}

function medianFrequency(groups: readonly Group[], distinct: number): number {
  let keys = 0;
  const median = groups.find((group) => {
    keys += group.distinct;
    return keys >= distinct / 2;
  });
  return median === undefined ? 1 : median.perRow / median.distinct;
}

/** What a search of a GIN index looks up. */
export interface GinQuery {
  /** For each key, the fraction of rows that have it. */
  readonly frequencies: readonly number[];
  /** The fraction of rows that match; null if the planner's estimate is to be used. */
  readonly selectivity: number | null;
}

/** `condition`: an Index Cond with its values. `expected`: the planner's selectivity. */
export function ginQuery(
  columns: readonly GinColumn[],
  condition: string,
  expected: number,
): GinQuery {
  const names = namesIn(condition);
  const column = columns.find(({ source }) => names.includes(source?.name ?? '')) ?? columns[0]!;
  const { kind, frequency, isGiven } = column;
  const values = valuesIn(condition, kind);
  const repeated = (each: number) => Array.from({ length: values }, () => each);
  if (kind === 'trigrams') {
    // The trigrams of one word occur together, and each is in many other words too.
    return { frequencies: repeated(Math.max(expected, frequency)), selectivity: null };
  }
  const isByValue = isGiven && / (@>|&&|@@|=) /.test(condition);
  const isAny = / && |' \| '/.test(condition);
  const share = isByValue ? frequency : isAny ? expected / values : pow(expected, 1 / values);
  const hasNames = kind === 'jsonb' && / @[>?@] /.test(condition);
  const frequencies = [...repeated(share), ...(hasNames ? repeated(1) : [])];
  const selectivity = isAny ? Math.min(1, share * values) : pow(share, values);
  return { frequencies, selectivity: isByValue ? selectivity : null };
}

/** How many values, elements, lexemes or trigrams a condition has; 1 if that cannot be seen. */
function valuesIn(condition: string, kind: Kind): number {
  const constants = [...condition.matchAll(/'((?:[^']|'')*)'/g)].map(([, text]) => text!);
  const last = constants.at(-1) ?? '';
  const count = (text: string, pattern: RegExp) => text.match(pattern)?.length ?? 0;
  if (kind === 'trigrams') return Math.max(1, count(last, /[\p{L}\d]/gu) - 2);
  if (kind === 'lexemes') return Math.max(1, count(last, /[\p{L}\d]{2,}/gu));
  const bare = condition.replace(/'(?:[^']|'')*'/g, "''");
  const list = /(?:ARRAY\[|jsonb_build_object\()(.*)/.exec(bare)?.[1];
  const commas = count(list ?? last.replace(/"(?:[^"\\]|\\.)*"/g, ''), /,/g);
  return bare.includes('jsonb_build_object(') ? Math.ceil((commas + 1) / 2) : commas + 1;
}
