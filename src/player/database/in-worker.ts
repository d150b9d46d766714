/**
 * The database of steps in a browser. It runs in the simulator's worker, which the page watches.
 */
import { Unsupported } from '../../postgres/rows/messages.ts';
import {
  Allowance,
  type Database,
  type DatabaseAnswer,
  DatabaseStopped,
  provideDatabase,
} from '../../sql/compile/steps/database.ts';
import type { Engine } from '../../sql/planner/steps/engine.ts';
import { DATABASE_SCRIPT, type DatabaseMessage, type DatabaseSetup } from './protocol.ts';

const tell = (message: DatabaseMessage): void => self.postMessage(message);

/** Without a setup, the first query asks the page to repeat the request in another worker. */
export async function setUpDatabase(setup: DatabaseSetup | null): Promise<void> {
  let engine: Engine | null = setup && (await Reflect.get(self, DATABASE_SCRIPT)(setup.files));
  const overdue = new Set(setup?.overdue);
  /** The characters sent in this transaction, which tell apart one query on different rows. */
  let sent = 0;
  /** All starts of a query go by the name of the first, so that a repeat refuses it at once. */
  const names = new WeakMap<Allowance, string>();

  const database: Database = {
    query(sql: string, clock: number, allowance = new Allowance()): DatabaseAnswer {
      if (engine === null) {
        tell({ kind: 'database', state: 'needed' });
        throw new Unsupported('further queries after an oversized one');
      }

      sent = sql.startsWith('BEGIN') ? 0 : sent + sql.length;
      const query = names.getOrInsertComputed(allowance, () => `${clock} ${sent} ${sql}`);
      if (overdue.has(query) || allowance.milliseconds <= 0) {
        // A later request gets a new attempt.
        setTimeout(() => overdue.clear());
        engine('ROLLBACK; DEALLOCATE ALL', clock);
        throw new DatabaseStopped('time');
      }

      tell({ kind: 'database', state: 'querying', query, milliseconds: allowance.milliseconds });
      const start = performance.now();
      const reply = engine(sql, clock);
      allowance.milliseconds -= performance.now() - start;
      tell({ kind: 'database', state: typeof reply === 'string' ? 'stopped' : 'idle' });
      if (typeof reply !== 'string') return reply;

      engine = null;
      throw new DatabaseStopped(reply);
    },
  };
  provideDatabase(() => database);
}
