/** Replays the transactions of a jsonlog as fast as a server takes them. */
import pg from 'pg';

export interface Statement {
  readonly text: string;
  /** Absent for the simple protocol. */
  readonly values?: (string | null)[];
  /** The name of a prepared statement. */
  readonly name?: string;
}

export type Transaction = readonly Statement[];

const MESSAGE = /^duration: [\d.]+ ms {2}(?:statement|execute (\S+)): (.*)$/s;
const PARAMETER = /\$\d+ = (?:NULL|'((?:[^']|'')*)')/g;

/**
 * Returns the complete transactions of a log in the order of their ends. It shares no code with
 * pgherd's reader, since it supplies the truth that the import is judged by.
 */
export function transactionsOf(jsonlog: string): Transaction[] {
  const ended: Transaction[] = [];
  const open = new Map<number, Statement[]>();
  for (const line of jsonlog.split('\n').filter(Boolean)) {
    const { pid, message, detail = '' } = JSON.parse(line);
    const [, name, text] = MESSAGE.exec(message) ?? [];
    if (text === undefined) continue;
    const values = [...(detail as string).matchAll(PARAMETER)].map(
      ([, value]) => value?.replaceAll("''", "'") ?? null,
    );
    const statement = { text, ...(name && { values }), ...(name?.match(/^[^<]/) && { name }) };
    const statements = [...(open.get(pid) ?? []), statement];
    const isBlock = /^\s*(BEGIN|START)\b/i.test(statements[0]!.text);
    if (isBlock && !/\b(COMMIT|ROLLBACK)\s*;?\s*$/i.test(text)) open.set(pid, statements);
    else {
      open.delete(pid);
      ended.push(statements);
    }
  }
  return ended;
}

/** Rows stay text, so that the client needs less CPU time than the server. */
const LIGHT = { rowMode: 'array', types: { getTypeParser: () => String } } as const;

/**
 * Sends `transactions` in order over `sessions` connections, and returns the number that failed.
 * `onStart` is called with the index of each.
 */
export async function replay(
  url: string,
  transactions: readonly Transaction[],
  sessions: number,
  onStart: (index: number) => void,
): Promise<number> {
  const queue = transactions.entries();
  let failed = 0;
  const session = async () => {
    const client = new pg.Client(url);
    await client.connect();
    for (const [index, statements] of queue) {
      onStart(index);
      try {
        for (const statement of statements) await client.query({ ...statement, ...LIGHT });
      } catch {
        failed++;
        await client.query('ROLLBACK');
      }
    }
    await client.end();
  };
  await Promise.all(Array.from({ length: sessions }, session));
  return failed;
}
