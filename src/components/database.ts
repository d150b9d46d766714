/** Builds the tables of a cluster as they are when the run starts. */
import { Database } from '../postgres/storage/database.ts';
import type { Scenario, Server as ServerSpec } from '../scenario/model.ts';
import { tablesOf } from '../scenario/scripts.ts';

/** Builds a cluster's tables, using the settings of its primary. */
export function databaseOf(scenario: Scenario, { primary }: ServerSpec): Database {
  const spec = scenario.servers.get(primary)!;
  const { xidAge, multixactAge = 0, multixactMembers = 0 } = spec.start;
  // Aged tables have been vacuumed, but not frozen.
  const isYoung = xidAge + multixactAge + multixactMembers === 0;
  const tables = tablesOf(scenario, spec);
  const copied = copiedTables(scenario, primary);
  const database = new Database(
    tables.map((table) => {
      const isFrozen = isYoung && (table.isFrozen ?? true);
      return { ...table, isFrozen, rows: copied(table.name) ? 0 : table.rows };
    }),
  );
  database.nextXid += xidAge;
  database.multixacts.startWith(multixactAge, multixactMembers);
  return database;
}

/** Returns a test for the tables that a subscription will copy, which start out empty. */
function copiedTables({ logical }: Scenario, subscriber: string): (table: string) => boolean {
  const publications = [...logical.values()].filter(
    ({ subscribers, copiesData }) => copiesData && subscribers.includes(subscriber),
  );
  return (table) => publications.some(({ tables }) => tables?.includes(table) ?? true);
}
