/**
 * `LOCK TABLE name [IN mode MODE] [NOWAIT]`, and `ALTER TABLE name` with one change that leaves the
 * rows as they are (gram.y: LockStmt, AlterTableStmt). Other statements go on as if nothing had
 * changed, so a script cannot use a column that another has added.
 */
import type { ColumnChange } from '../../postgres/heap/changed-columns.ts';
import {
  ACCESS_EXCLUSIVE,
  LOCK_MODE_NAMES,
  type LockMode,
  SHARE_UPDATE_EXCLUSIVE,
} from '../../postgres/locking/lock-modes.ts';
import type { CatalogChange } from '../../postgres/partitioning/catalog-pages.ts';
import type { Relation } from '../../postgres/statement.ts';
import type { TableCommand } from '../../postgres/table-command.ts';
import type { Token, Tokens } from './lexer.ts';
import { PLAIN, type Template } from './template.ts';

/** A command as it is written; whose table it names is for the reader of the script to say. */
export interface TableCommandText {
  readonly kind: 'table command';
  readonly table: Token;
  readonly does: TableCommand;
}

/** The words of each mode: ACCESS SHARE, ROW SHARE ... */
const MODES = LOCK_MODE_NAMES.map((name) =>
  name
    .replace(/Lock$/, '')
    .replace(/(?<=[a-z])(?=[A-Z])/g, ' ')
    .toUpperCase(),
);

/** Reads a LOCK TABLE if one begins here. */
export function readLock(tokens: Tokens): TableCommandText | null {
  if (!tokens.skipWords('lock')) return null;
  tokens.skipWords('table');
  const table = readTable(tokens);
  let lock: LockMode = ACCESS_EXCLUSIVE;
  if (tokens.skipWords('in')) {
    const found = MODES.findIndex(
      (mode) => mode !== '' && tokens.skipWords(...mode.toLowerCase().split(' '), 'mode'),
    );
    if (found < 0)
      tokens.refuse(
        `is not a lock mode; expected one of ${MODES.slice(1).join(', ')}, followed by MODE`,
      );
    lock = found as LockMode;
  }
  const waits = !tokens.skipWords('nowait');
  tokens.expectEnd(
    'is not supported here; supported syntax: LOCK TABLE name [IN mode MODE] [NOWAIT]',
  );
  const does = { lock, waits, change: null, scans: false, columns: null };
  return { kind: 'table command', table, does };
}

/** What ALTER TABLE changes: its lock, what it writes, whether it looks at the rows. */
type Change = readonly [
  lock: LockMode,
  change: CatalogChange,
  scans?: boolean,
  columns?: ColumnChange,
];

const FORMS = [
  ...['ADD COLUMN', 'ADD CHECK', 'VALIDATE CONSTRAINT', 'DROP COLUMN', 'DROP CONSTRAINT'],
  ...['RENAME COLUMN', 'ALTER COLUMN', 'SET (...)'],
];

/** Behind ALTER TABLE and the name of the table: one change. */
export function readAlteration(tokens: Tokens, table: Token): TableCommandText {
  const [lock, change, scans = false, columns = null] = readChange(tokens);
  return { kind: 'table command', table, does: { lock, waits: true, change, scans, columns } };
}

function readChange(tokens: Tokens): Change {
  if (tokens.skipWords('validate', 'constraint')) {
    return ended(tokens, [SHARE_UPDATE_EXCLUSIVE, 'attribute', true]);
  }
  if (tokens.skipWords('set')) {
    if (!tokens.isSymbol('('))
      tokens.refuse('is not supported; supported syntax: SET (storage parameters)');
    return ended(tokens, [SHARE_UPDATE_EXCLUSIVE, 'attribute']);
  }
  if (tokens.skipWords('drop')) return ofColumns(tokens, (drops) => ({ adds: null, drops }));
  if (tokens.skipWords('rename')) {
    if (tokens.isWord('to')) tokens.refuse('is not supported; tables cannot be renamed');
    return ofColumns(tokens, (drops, adds) => ({ adds, drops }));
  }
  if (tokens.skipWords('alter')) return readColumnChange(tokens);
  if (tokens.skipWords('add')) return readAddition(tokens);
  return tokens.refuse(`is not supported in ALTER TABLE; supported: ${FORMS.join(', ')}`, FORMS);
}

/** DROP and RENAME, of a column or a constraint. */
function ofColumns(tokens: Tokens, change: (first: string, last: string) => ColumnChange): Change {
  const isConstraint = tokens.skipWords('constraint');
  tokens.skipWords('column');
  tokens.skipWords('if', 'exists');
  const words = rest(tokens).map(({ value }) => value);
  if (isConstraint) return [ACCESS_EXCLUSIVE, 'column'];
  return [ACCESS_EXCLUSIVE, 'column', false, change(words[0]!, words.at(-1)!)];
}

function readColumnChange(tokens: Tokens): Change {
  tokens.skipWords('column');
  tokens.expectName('a column name');
  if (tokens.skipWords('set', 'statistics')) {
    return ended(tokens, [SHARE_UPDATE_EXCLUSIVE, 'attribute']);
  }
  if (tokens.skipWords('set', 'default')) return ended(tokens, [ACCESS_EXCLUSIVE, 'default']);
  const whole = WHOLE.find(([words]) => tokens.skipWords(...words.split(' ')));
  if (whole !== undefined) {
    tokens.expectEnd('is not supported; use one action per ALTER TABLE');
    return whole[1];
  }
  return tokens.refuse(
    'is not supported; only DEFAULT, NOT NULL and STATISTICS can be set or dropped',
  );
}

/** Changes of a column that say all in these words. */
const WHOLE: readonly (readonly [words: string, change: Change])[] = [
  ['set not null', [ACCESS_EXCLUSIVE, 'attribute', true]],
  ['drop not null', [ACCESS_EXCLUSIVE, 'attribute']],
  ['drop default', [ACCESS_EXCLUSIVE, 'default']],
];

/** ADD CHECK looks at the rows unless it says NOT VALID; ADD COLUMN with a constant does not. */
function readAddition(tokens: Tokens): Change {
  if (tokens.skipWords('constraint')) tokens.expectName('a constraint name');
  if (tokens.isWord('check')) {
    const words = rest(tokens).map(({ value }) => value);
    const isValid = words.at(-2) !== 'not' || words.at(-1) !== 'valid';
    return [ACCESS_EXCLUSIVE, 'constraint', isValid];
  }
  if (tokens.isWord(...OF_INDEXES)) tokens.refuse('is not supported; only CHECK constraints are');
  tokens.skipWords('column');
  tokens.skipWords('if', 'not', 'exists');
  const words = rest(tokens).map(({ value }) => value);
  const change = words.includes('default') ? 'default' : 'column';
  return [ACCESS_EXCLUSIVE, change, false, { adds: words[0]!, drops: null }];
}

/** Constraints that build an index, or look into another table. */
const OF_INDEXES = ['primary', 'unique', 'foreign', 'references', 'exclude'];
/** What makes Postgres write each row anew. */
const REWRITES = ['generated', 'serial', 'bigserial', 'smallserial', 'random', 'gen_random_uuid'];

function ended(tokens: Tokens, change: Change): Change {
  rest(tokens);
  return change;
}

/** All that follows, which has to be one change. */
function rest(tokens: Tokens): Token[] {
  const words: Token[] = [];
  for (let depth = 0; !tokens.isAtEnd; words.push(tokens.take())) {
    if (tokens.isSymbol('(')) depth++;
    else if (tokens.isSymbol(')')) depth--;
    else if (tokens.isSymbol(',') && depth === 0)
      tokens.refuse('is not supported; use one action per ALTER TABLE');
    else if (tokens.isWord(...OF_INDEXES)) tokens.refuse('is not supported in ADD COLUMN');
    else if (tokens.isWord(...REWRITES)) {
      tokens.refuse('is not supported, because it would rewrite the table');
    }
  }
  if (words.length === 0) tokens.refuse('the statement is incomplete');
  return words;
}

/** A name, with its schema or without. */
export function readTable(tokens: Tokens): Token {
  const first = tokens.expectName('a table name');
  if (!tokens.skipSymbol('.')) return first;
  const second = tokens.expectName('a table name');
  const value = first.value === 'public' ? second.value : `${first.value}.${second.value}`;
  return { ...second, value };
}

/** The command as the simulator executes it. */
export function tableCommandTemplate({ does }: TableCommandText, relation: Relation): Template {
  const verb = does.change === null ? 'lock' : 'alter';
  return { verb, relation, rows: { kind: 'none' }, details: { ...PLAIN, tableCommand: does } };
}
