/**
 * Parses VACUUM, with parenthesized or legacy options (gram.y: VacuumStmt). A partitioned table
 * means all its partitions, and no name means all tables. FULL is handled in `ddl/`. Options
 * without an effect on the model (VERBOSE, PARALLEL ...) are accepted and ignored.
 */
import type { VacuumOptions } from '../../../postgres/autovacuum/autovacuum.ts';
import type { Relation } from '../../../postgres/protocol/statement.ts';
import type { Token, Tokens } from '../lexer.ts';
import { PLAIN, type Template } from '../template.ts';
import { readTable } from './table-commands.ts';

/** A parsed VACUUM statement. */
export interface VacuumText {
  readonly kind: 'vacuum';
  readonly place: Token;
  readonly options: VacuumOptions;
  /** Empty means all tables. */
  readonly tables: readonly Token[];
}

type Options = { -readonly [Name in keyof VacuumOptions]: VacuumOptions[Name] };

/** The handlers of the parenthesized options, by name. */
const OPTIONS: Readonly<Record<string, (options: Options, value: string, isOn: boolean) => void>> =
  {
    freeze: (options, _, isOn) => {
      options.freeze = isOn;
    },
    analyze: (options, _, isOn) => {
      options.analyze = isOn;
    },
    truncate: (options, _, isOn) => {
      options.truncate = isOn;
    },
    disable_page_skipping: (options, _, isOn) => {
      options.readsAll = isOn;
    },
    index_cleanup: (options, value, isOn) => {
      options.indexCleanup = value === 'auto' ? 'auto' : isOn ? 'on' : 'off';
    },
    full: () => {},
    verbose: () => {},
    parallel: () => {},
    process_toast: () => {},
    process_main: () => {},
  };

const OFF = ['off', 'false', '0', 'no'];

/** Parses VACUUM, or returns null if it does not start here. */
export function readVacuum(tokens: Tokens): VacuumText | null {
  const place = tokens.next;
  if (!tokens.skipWords('vacuum')) return null;
  const options: Options = {};
  if (tokens.isSymbol('(')) inBrackets(tokens, options);
  else {
    if (tokens.skipWords('freeze')) options.freeze = true;
    tokens.skipWords('verbose');
    if (tokens.skipWords('analyze')) options.analyze = true;
  }
  const tables: Token[] = [];
  if (!tokens.isAtEnd) {
    do tables.push(readTable(tokens));
    while (tokens.skipSymbol(','));
  }
  tokens.expectEnd('is not supported after the table list of VACUUM');
  return { kind: 'vacuum', place, options, tables };
}

function inBrackets(tokens: Tokens, options: Options): void {
  tokens.expectSymbol('(');
  do {
    const names = Object.keys(OPTIONS).map((name) => name.toUpperCase());
    const take = OPTIONS[tokens.next.value];
    if (take === undefined)
      tokens.refuse(`is not supported; supported: ${names.join(', ')}`, names);
    tokens.take();
    const isBare = tokens.isSymbol(',', ')');
    const value = isBare ? 'on' : tokens.take().value;
    take(options, value, !OFF.includes(value));
  } while (tokens.skipSymbol(','));
  tokens.expectSymbol(')');
}

/** Compiles a VACUUM of `tables`. `first` is the relation of the first one. */
export function vacuumOf(
  { options }: VacuumText,
  first: Relation,
  tables: readonly number[],
): Template {
  const details = { ...PLAIN, vacuum: { tables, options } };
  return { verb: 'vacuum', relation: first, rows: { kind: 'none' }, details };
}
