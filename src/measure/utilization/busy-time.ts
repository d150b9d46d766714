/** Divides the time in which client backends were not idle by wait event. */
import { type Metrics, read } from '../reading.ts';

const IDLE = 'Client.ClientRead';

/** A wait event such as `IPC.SyncRep`, or `CPU`, with its share of the busy time. */
export interface BusyShare {
  readonly event: string;
  readonly share: number;
}

/** Returns the events in which backends spent time, the largest first. The shares add up to 1. */
export function busyShares(metrics: Metrics): BusyShare[] {
  const busy = waitShares(metrics).filter(({ event }) => event !== IDLE);
  const all = busy.reduce((sum, { share }) => sum + share, 0);
  return busy.map(({ event, share }) => ({ event, share: share / all }));
}

/** Like `busyShares`, but as shares of all the backends' time, including the idle time. */
export function waitShares(metrics: Metrics): BusyShare[] {
  const waits = read(metrics, 'waits');
  return [...waits.ranked('<type>.<event>'), ...waits.ranked('CPU')]
    .map(({ name, value }) => ({ event: name, share: value }))
    .sort((a, b) => b.share - a.share);
}
