import { pgStatActivity } from './activity.ts';
import { pgLocks } from './locks.ts';
import { patronictlList } from './patronictl.ts';
import { pgReplicationSlots, pgStatReplication } from './replication.ts';
import { pgStatUserTables } from './tables.ts';
import type { View } from './view.ts';

export const VIEWS: readonly View[] = [
  pgStatReplication,
  pgStatActivity,
  pgLocks,
  pgReplicationSlots,
  pgStatUserTables,
  patronictlList,
];
