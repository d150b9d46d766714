/** Names the statements of imported transactions, so that measurements can refer to them. */
import { nameComment } from '../../sql/script/statement-names.ts';
import { scenarioName } from '../draft.ts';
import type { Transaction } from './scripts.ts';
import type { Statement } from './selection.ts';

export interface Named {
  /** With a comment line above each statement. */
  readonly transactions: readonly Transaction[];
  readonly statements: ReadonlyMap<string, Statement>;
}

/** `prefix` goes before the names of transactions and statements. Names follow the text alone. */
export function withNames(transactions: readonly Transaction[], prefix = ''): Named {
  const all = transactions.flatMap(({ lines }) =>
    lines.flatMap(({ statement }) => statement ?? []),
  );
  const statements = new Map<string, Statement>();
  const names = new Map<Statement, string>();
  for (const statement of [...new Set(all)].sort((a, b) => (a.sql < b.sql ? -1 : 1))) {
    const stem = scenarioName(`${prefix}${statement.verb}_${statement.subject}`);
    let name = stem;
    for (let number = 2; statements.has(name); number++) name = `${stem}_${number}`;
    statements.set(name, statement);
    names.set(statement, name);
  }
  return {
    statements,
    transactions: transactions.map((transaction) => ({
      ...transaction,
      name: `${prefix}${transaction.name}`.slice(-63),
      lines: transaction.lines.flatMap((line) => {
        if (line.statement === null) return line;
        return [{ text: nameComment(names.get(line.statement)!), statement: null }, line];
      }),
    })),
  };
}
