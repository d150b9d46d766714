/** Divides the time in which client backends were not idle by wait event. */
import type { RunResult } from '../result.ts';

const PREFIX = 'waits.';
const IDLE = 'waits.Client.ClientRead';

/** A wait event such as `IPC.SyncRep`, or `CPU`, with its share of the busy time. */
export interface BusyShare {
  readonly event: string;
  readonly share: number;
}

/** Returns the events in which backends spent time, the largest first. The shares add up to 1. */
export function busyShares(metrics: RunResult['metrics']): BusyShare[] {
  const busy = Object.keys(metrics).filter(
    (name) => name.startsWith(PREFIX) && name !== IDLE && metrics[name],
  );
  const all = busy.reduce((sum, name) => sum + metrics[name]!, 0);
  return busy
    .map((name) => ({ event: name.slice(PREFIX.length), share: metrics[name]! / all }))
    .sort((a, b) => b.share - a.share);
}
