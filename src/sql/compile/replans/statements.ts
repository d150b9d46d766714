/** Picks the statements of a workload's scripts that may build, drop or rename an index. */

const CHANGES_INDEX = new RegExp(
  '^(create\\s+(unique\\s+)?index|drop\\s+index|alter\\s+index\\s.*\\srename|' +
    'alter\\s+table\\s.*\\s(drop\\s+constraint|' +
    'add\\s+(constraint\\s+\\S+\\s+)?(unique|primary)))\\b',
  'is',
);

const NAME = '("[^"]+"|[\\w$\\u0080-\\uffff]+)';
const NAMES = new RegExp(NAME, 'g');
const DROPPED_COLUMN = new RegExp(
  `[\\s,]drop\\s+(?:column\\b\\s*)?(?:if\\s+exists\\s+)?${NAME}`,
  'gi',
);
const RENAMED_COLUMN = new RegExp(`\\srename\\s+(?:column\\s+)?${NAME}\\s+to\\s+${NAME}`, 'gi');

/** The parts of a schema that can name an indexed column. */
const INDEX_DEFINITIONS = [
  // An index or a table constraint, up to the end of its statement.
  /\b(?:index|exclude|(?:unique|primary\s+key)\s*(?:\(|nulls\b))[^;]*/gi,
  // A column with a constraint of its own. A type's modifiers may contain a comma.
  /(?<=[(,]|\badd\s)(?:[^(),;]|\([^()]*\)){0,1000}?\b(?:unique|primary\s+key)\b/gi,
];

/**
 * Returns the statements that belong in `ChangesRequest.statements`. The catalog is not known yet,
 * so a column counts as indexed if the text of `schema` has its name in an index's definition.
 */
export function indexChanges(statements: readonly string[], schema: string): string[] {
  const dropped = statements.flatMap((sql) => namesIn(sql, DROPPED_COLUMN));
  const indexed = dropped.length > 0 ? indexedNames(schema, statements) : new Set<string>();
  const isLost = (name: string) => dropped.includes(name) && indexed.has(name);
  const dropsIndex = (sql: string) =>
    [...namesIn(sql, DROPPED_COLUMN), ...namesIn(sql, RENAMED_COLUMN)].some(isLost);
  return [...new Set(statements.filter((sql) => CHANGES_INDEX.test(sql) || dropsIndex(sql)))];
}

/** The names that `pattern` captures in an ALTER TABLE. */
function namesIn(sql: string, pattern: RegExp): string[] {
  if (!/^alter\s+table\s/i.test(sql)) return [];
  return [...sql.matchAll(pattern)].flatMap((found) => found.slice(1).map(folded));
}

function indexedNames(schema: string, statements: readonly string[]): Set<string> {
  const definitions = INDEX_DEFINITIONS.flatMap((pattern) => schema.match(pattern) ?? []);
  const names = new Set(definitions.flatMap((text) => text.match(NAMES) ?? []).map(folded));
  for (const [, from, to] of [schema, ...statements].join(';').matchAll(RENAMED_COLUMN)) {
    if (names.has(folded(from!))) names.add(folded(to!));
  }
  return names;
}

function folded(name: string): string {
  return name.replaceAll('"', '').toLowerCase();
}
