/** Writes groups of statements as pgbench scripts. */
import { scenarioName } from '../draft.ts';
import type { SchemaOutline } from '../table-outline.ts';
import type { ImportedWorkload } from '../workload.ts';
import type { Group } from './grouping.ts';
import type { Statement } from './selection.ts';
import { shareKeys } from './shared-keys.ts';

export interface Transaction {
  readonly name: string;
  /** How often it ran in the period. */
  readonly count: number;
  /** The script; `statement` is null for BEGIN, COMMIT and meta-commands. */
  readonly lines: readonly { readonly text: string; readonly statement: Statement | null }[];
  /** The server's own means for one transaction; null if the source lacks the counter. */
  readonly buffers: number | null;
  readonly walBytes: number | null;
}

/** The real order is unknown. One fixed order of tables keeps the guess from causing deadlocks. */
const ORDER = ['select', 'call', 'update', 'merge', 'insert', 'delete'];

export function transactionsOf(
  groups: readonly Group<Statement>[],
  schema: SchemaOutline,
  workload: ImportedWorkload,
): Transaction[] {
  const tables = [...schema.tables.values()].map(({ name }) => name);
  const names = new Set<string>();
  return groups.map((group) => {
    const members = [...group.members].sort(
      ({ statement: a }, { statement: b }) =>
        ORDER.indexOf(a.verb) - ORDER.indexOf(b.verb) ||
        tables.indexOf(a.subject) - tables.indexOf(b.subject),
    );
    const unbound = members.flatMap(({ statement, repeats }) => linesOf(statement, repeats));
    const bound = shareKeys(
      unbound.map(({ statement }) => statement?.sql ?? ''),
      schema,
      workload,
    );
    const lines = unbound.map(({ text, statement }, at) => ({
      text: statement === null ? text : `${bound.statements[at]};`,
      statement,
    }));
    const mean = (counter: 'buffers' | 'walBytes') =>
      members.some(({ statement }) => statement[counter] === null)
        ? null
        : members.reduce(
            (sum, { statement: s, repeats }) => sum + (repeats * s[counter]!) / s.calls,
            0,
          );
    const statements = members.map(({ statement }) => statement);
    const { verb, subject } = statements.find((each) => each.verb !== 'select') ?? statements[0]!;
    const stem = scenarioName(`${verb}_${subject}`);
    let name = stem;
    for (let number = 2; names.has(name); number++) name = `${stem}_${number}`;
    names.add(name);
    return {
      name,
      count: group.count,
      lines: group.isExplicit
        ? [...bound.variables.map(plain), plain('BEGIN;'), ...lines, plain('COMMIT;')]
        : lines,
      buffers: mean('buffers'),
      walBytes: mean('walBytes'),
    };
  });
}

function plain(text: string): Transaction['lines'][number] {
  return { text, statement: null };
}

function linesOf(statement: Statement, repeats: number): Transaction['lines'] {
  const line = { text: `${statement.sql};`, statement };
  const thousandths = Math.max(1, Math.round(1000 * repeats));
  const always = Array.from({ length: Math.floor(thousandths / 1000) }, () => line);
  if (thousandths % 1000 === 0) return always;
  return [
    ...always,
    plain(`\\if random(1, 1000) <= ${thousandths % 1000}`),
    line,
    plain('\\endif'),
  ];
}
