import type { ConsistencyCheck } from './laws/law.ts';
import { LocksAreInOrder } from './laws/locks.ts';
import { ReplicationOrder } from './laws/replication-order.ts';
import { busyAndIdleFillTheTime, ClockIsMonotone, WaitsFillConnections } from './laws/resources.ts';
import {
  hitsAndMissesAreAccesses,
  NothingVisibleIsRemoved,
  versionsAddUp,
} from './laws/storage.ts';
import { OneWriterPerTimeline } from './laws/timelines.ts';
import { sentIsAccountedFor } from './laws/traffic.ts';
import { acknowledgedIsDurableOrLost, invokedIsAccountedFor, little } from './laws/transactions.ts';
import type { Observed } from './observed.ts';
import type { SharedMeters } from './shared-meters.ts';

/** The consistency checks made throughout every run, including the warm-up. */
export function lawsOf(run: Observed, { ledger, inFlight }: SharedMeters): ConsistencyCheck[] {
  return [
    acknowledgedIsDurableOrLost(run, ledger),
    invokedIsAccountedFor(run, inFlight),
    little(inFlight),
    new ReplicationOrder(run),
    new OneWriterPerTimeline(run),
    sentIsAccountedFor(run),
    hitsAndMissesAreAccesses(run),
    versionsAddUp(run),
    new NothingVisibleIsRemoved(run),
    new LocksAreInOrder(run),
    busyAndIdleFillTheTime(run),
    new WaitsFillConnections(run),
    new ClockIsMonotone(run),
  ];
}
