/** Matches the sampled transactions of a log with the statements that the import has selected. */
import { SESSION_SETTINGS } from '../../postgres/guc/session-settings.ts';
import { findNodes, nodeAs, parseSql } from '../../sql/parse/parser.ts';
import { statementKey } from '../log/template.ts';
import type { Statement } from '../statements/selection.ts';
import { quoteName, type SchemaOutline } from '../table-outline.ts';
import { placesIn } from './places.ts';
import type { SampledStatement, SampledTransaction, Text, TransactionSample } from './sample.ts';

/** One execution of a statement, or of a command such as SET LOCAL. */
export interface Step {
  /** The SQL of the script, which identifies the step. */
  readonly sql: string;
  /** Null for a command. */
  readonly statement: Statement | null;
  readonly logged: SampledStatement;
}

export interface Example {
  /** The number of logged transactions that it stands for. */
  readonly weight: number;
  /** BEGIN with its modes; null for a statement that commits by itself. */
  readonly begin: string | null;
  readonly isRolledBack: boolean;
  readonly steps: readonly Step[];
}

/** Returns the transactions that have any of `statements`, without their other statements. */
export function examplesOf(
  sample: TransactionSample,
  statements: readonly Statement[],
  schema: SchemaOutline,
): Example[] {
  const byKey = Map.groupBy(statements, ({ query }) => statementKey(query));
  const known = new Map<Text, Omit<Step, 'logged'> | null>();
  const match = (text: Text) => {
    const statement = text.kind === 'work' ? nearest(byKey.get(text.key) ?? [], text) : null;
    const sql = statement?.sql ?? (text.kind === 'lock' ? lockOf(text, schema) : commandOf(text));
    return sql === null ? null : { sql, statement };
  };
  return sample.transactions().flatMap(({ transaction, weight }) => {
    const steps = transaction.statements.flatMap((logged) => {
      const found = known.getOrInsertComputed(logged.text, () => match(logged.text));
      return found ? [{ sql: found.sql, statement: found.statement, logged }] : [];
    });
    if (!steps.some(({ statement }) => statement !== null)) return [];
    return [{ weight, begin: beginOf(transaction), isRolledBack: transaction.isRolledBack, steps }];
  });
}

/** Before version 18, pg_stat_statements has a row for each length of a list. */
function nearest(statements: readonly Statement[], { text }: Text): Statement | null {
  if (statements.length < 2) return statements[0] ?? null;
  const distance = ({ sql }: Statement) => Math.abs(placesIn(sql).length - placesIn(text).length);
  return statements.toSorted((a, b) => distance(a) - distance(b) || b.calls - a.calls)[0]!;
}

/** Returns a savepoint command, or a setting that the model knows with a valid value. */
function commandOf({ kind, text }: Text): string | null {
  if (kind === 'savepoint' || kind === 'release' || kind === 'rollback to') return text;
  const [, name = '', value = ''] = /^SET (?:LOCAL )?(\w+) = ([^$]+)$/.exec(text) ?? [];
  if (kind !== 'set' || !SESSION_SETTINGS.has(name) || name.startsWith('default_')) return null;
  // A plain SET would reach the other scripts of the client, which the log does not show.
  return `SET LOCAL ${name} = ${value}`;
}

/** Rebuilds a LOCK statement with the schema's names. Returns null if a table is unknown. */
function lockOf({ text }: Text, schema: SchemaOutline): string | null {
  const parsed = parseSql(text);
  const lock = parsed.ok ? nodeAs(parsed.value[0]?.node, 'LockStmt') : undefined;
  if (lock === undefined) return null;
  const names = findNodes(lock.relations, 'RangeVar').map(({ schemaname, relname, inh }) => {
    const named = [...schema.tables.values()].filter(({ name }) => name === relname);
    // The application's search_path is unknown.
    const table =
      named.find((each) => each.schema === (schemaname ?? 'public')) ??
      (schemaname === undefined ? named[0] : undefined);
    if (table === undefined) return null;
    const parts = table.schema === 'public' ? [table.name] : [table.schema, table.name];
    return `${inh ? '' : 'ONLY '}${parts.map(quoteName).join('.')}`;
  });
  if (names.includes(null)) return null;
  const mode = / in [a-z ]+ mode(?=(?: nowait)?$)/i.exec(text)?.[0].toUpperCase() ?? '';
  return `LOCK TABLE ${names.join(', ')}${mode}${lock.nowait ? ' NOWAIT' : ''}`;
}

function beginOf({ isExplicit, isolation, statements }: SampledTransaction): string | null {
  if (!isExplicit) return null;
  const modes = statements.flatMap(
    ({ text: { text } }) =>
      /^(?:BEGIN|SET TRANSACTION)\b.*READ (ONLY|WRITE)/.exec(text)?.[1] ??
      /^SET (?:LOCAL )?transaction_read_only = (on|off)$/.exec(text)?.[1] ??
      [],
  );
  const level = isolation === null ? '' : ` ISOLATION LEVEL ${isolation.toUpperCase()}`;
  return `BEGIN${level}${/ONLY|on/.test(modes.at(-1) ?? '') ? ' READ ONLY' : ''}`;
}
