/** Summarizes the load on every connection pooler of a run, whichever product it is. */
import type { RunResult } from '../result.ts';

type Metrics = RunResult['metrics'];

export interface PoolLoad {
  /** The prefix of the pooler's metrics, such as `pgbouncer.main`. */
  readonly name: string;
  /** The mean share of the pool's server connections that clients held. */
  readonly utilization: number;
  /** The utilization of the pooler's busiest process or thread, as a share of one core. */
  readonly cpu: number;
  /** The mean number of clients that waited for a server connection. */
  readonly waiting: number;
  /** The mean wait in seconds; null if no client got a server connection. */
  readonly wait: number | null;
}

/** Any component that reports `SECTION.NAME.waiting` and `SECTION.NAME.servers` is a pooler. */
export function poolLoads(metrics: Metrics): PoolLoad[] {
  return Object.keys(metrics).flatMap((metric) => {
    const name = /^([^.]+\.[^.]+)\.waiting\.mean$/.exec(metric)?.[1];
    if (name === undefined || !(`${name}.servers.max` in metrics)) return [];
    const of = (suffix: string) => metrics[`${name}.${suffix}`] ?? null;
    return {
      name,
      utilization: of('utilization') ?? 0,
      cpu: of('cpu.utilization') ?? 0,
      waiting: of('waiting.mean') ?? 0,
      wait: of('wait.mean'),
    };
  });
}
