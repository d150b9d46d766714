/** A client that inserts numbered rows. It drives psql, so that the real libpq connects. */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Host } from './host.ts';
import type { WriterPlan } from './protocol.ts';

export interface Ledger {
  nextId: number;
  /** `at` is a reading of `performance.now()`. */
  readonly acknowledged: { readonly id: number; readonly at: number }[];
}

export class Writer {
  hasWritten = false;
  private readonly plan: WriterPlan;
  private readonly host: Host;
  private readonly ledger: Ledger;

  constructor(plan: WriterPlan, host: Host, ledger: Ledger) {
    this.plan = plan;
    this.host = host;
    this.ledger = ledger;
    void this.run();
  }

  private async run(): Promise<never> {
    for (;;) {
      for (const pause of this.plan.pauses) {
        while (!this.host.isUp) await sleep(100);
        await sleep(((await this.session()) ? this.plan.interval : pause) * 1000);
      }
    }
  }

  /** Writes until the connection breaks or a timeout expires. Returns whether it had connected. */
  private async session(): Promise<boolean> {
    const { host, conninfo, interval, loginTimeout, socketTimeout } = this.plan;
    const psql = this.host.spawn({ host, words: ['psql', '-Xq', conninfo] }, 'clients', 'pipe');
    const { stdin, stdout } = psql;
    if (stdin === null || stdout === null) throw new Error('psql has no pipes');
    stdin.on('error', () => {}); // Its output ends too.
    const lines = createInterface(stdout)[Symbol.asyncIterator]();
    const replyTo = async (text: string, timeout: number): Promise<string | undefined> => {
      const timer =
        timeout > 0 ? setTimeout(() => psql.kill('SIGKILL'), timeout * 1000) : undefined;
      stdin.write(`${text}\n`);
      const { value } = await lines.next();
      clearTimeout(timer);
      return value;
    };
    if ((await replyTo('\\echo connected', loginTimeout)) === undefined) return false;
    for (;;) {
      const id = this.ledger.nextId++;
      const insert = `INSERT INTO writes VALUES (${id});\n\\echo :SQLSTATE`;
      const sqlstate = await replyTo(insert, socketTimeout);
      if (sqlstate === undefined) return true;
      if (sqlstate === '00000') {
        this.ledger.acknowledged.push({ id, at: performance.now() });
        this.hasWritten = true;
      }
      await sleep(interval * 1000);
    }
  }
}
