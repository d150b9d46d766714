import { COMPONENTS } from '../../components/catalog.ts';
import { pgStatActivity } from './activity.ts';
import { pgStatIo } from './io.ts';
import { pgLocks } from './locks.ts';
import { patronictlList } from './patronictl.ts';
import { pgStatReplication } from './replication.ts';
import { pgReplicationSlots } from './slots.ts';
import { pgStatStatements } from './statements.ts';
import { pgStatUserTables } from './tables.ts';
import type { View } from './view.ts';

/** The components' views. Several components may answer the same command. */
const OFFERED = new Map(
  COMPONENTS.flatMap(({ views = [] }) => views).map(({ name, doc }): [string, View] => [
    name,
    { name, doc, look: (world) => world.view(name) },
  ]),
);

export const VIEWS: readonly View[] = [
  pgStatReplication,
  pgStatActivity,
  pgLocks,
  pgReplicationSlots,
  pgStatUserTables,
  pgStatStatements,
  pgStatIo,
  patronictlList,
  ...OFFERED.values(),
];

/** Finds a view as a console would: case, extra spaces and a final semicolon do not matter. */
export function findView(typed: string): View | undefined {
  const wanted = typed.replace(/;\s*$/, '').trim().replace(/\s+/g, ' ').toLowerCase();
  return VIEWS.find(({ name }) => name.toLowerCase() === wanted);
}
