/** Summarizes the load on every connection pooler of a run, whichever product it is. */
import { type Metrics, read } from '../reading.ts';

export interface PoolLoad {
  /** The prefix of the pooler's metrics, such as `pgbouncer.main`. */
  readonly name: string;
  /** The mean share of the pool's server connections that clients held; null without a limit. */
  readonly utilization: number | null;
  /** The highest share of the pool's server connections that clients held at once. */
  readonly peakUtilization: number | null;
  /** The utilization of the pooler's busiest process or thread, as a share of one core. */
  readonly cpu: number;
  /** The mean number of clients that waited for a server connection. */
  readonly waiting: number;
  /** The mean wait in seconds; null if no client got a server connection. */
  readonly wait: number | null;
}

/** Any component that reports `SECTION.NAME.waiting` and `SECTION.NAME.servers` is a pooler. */
export function poolLoads(metrics: Metrics): PoolLoad[] {
  const waiting = read(metrics).all('<section>.<pool>.waiting.mean');
  return waiting.flatMap(({ parts, value }) => {
    const name = parts.join('.');
    const own = read(metrics, name);
    if (own.value('servers.max') === null) return [];
    const [utilization, busy] = [own.value('utilization'), own.value('busy.mean')];
    const most = own.value('busy.max');
    return {
      name,
      utilization,
      peakUtilization: utilization && busy && most ? (utilization * most) / busy : null,
      cpu: own.amount('cpu.utilization'),
      waiting: value,
      wait: own.value('wait.mean'),
    };
  });
}
