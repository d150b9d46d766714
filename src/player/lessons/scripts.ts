/** Collects the SQL that the clients of a lesson run. */

import { BUILTIN_TEXTS } from '../../postgres/protocol/statement-text.ts';
import type { TransactionSpec, Workload } from '../../scenario/workload-model.ts';
import { KEY_INSERT_SQL } from '../../workload/idempotency.ts';
import type { ClientScript } from './model.ts';

const builtin = (command: string, table: string): string =>
  `${BUILTIN_TEXTS[command]?.[`pgbench_${table}`]};`;

/** A user's script may have several transactions or none, so its keys are described in words. */
const KEY_COMMENTS = [
  `-- Before a transaction's first write, the client sends: ${KEY_INSERT_SQL}`,
  '-- If that inserts no row, it rolls back and skips the transaction.',
];

/** Returns each transaction that the clients of one run send. */
export function scriptsOf({ clients, transactions }: Workload): ClientScript[] {
  return [...transactions].flatMap(([name, spec]) => {
    const senders = [...clients.values()].filter(({ run }) =>
      run.some(({ transaction, weight }) => transaction === name && weight > 0),
    );
    const forms = new Set(senders.map(({ retry }) => Boolean(retry?.hasKey)));
    return [...forms].map((hasKey) => ({ name, lines: hasKey ? addKey(spec) : linesOf(spec) }));
  });
}

/** Returns a transaction with its idempotency key, and the client's decision in psql's syntax. */
function addKey(spec: TransactionSpec): string[] {
  const lines = linesOf(spec);
  if (spec.kind === 'script') return [...KEY_COMMENTS, ...lines];
  if (spec.builtin === 'select-only') return lines;
  const ifKeyIsNew = ['\\if :ROW_COUNT', ...lines.slice(1), '\\else', 'ROLLBACK;', '\\endif'];
  return ['BEGIN;', KEY_INSERT_SQL, ...ifKeyIsNew];
}

function linesOf(spec: TransactionSpec): string[] {
  if (spec.kind === 'script') return spec.script.split('\n').flatMap((line) => line.trim() || []);
  const select = builtin('select', 'accounts');
  if (spec.builtin === 'select-only') return [select];
  const totals = spec.builtin === 'tpcb-like' ? ['tellers', 'branches'] : [];
  return [
    'BEGIN;',
    builtin('update', 'accounts'),
    select,
    ...totals.map((table) => builtin('update', table)),
    builtin('insert', 'history'),
    'COMMIT;',
  ];
}
