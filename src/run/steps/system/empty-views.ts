/** The views that steps can read only while they are certainly empty. */
import { Unsupported } from '../../../postgres/rows/messages.ts';
import type { SystemRelation } from '../../../sql/compile/steps/environment.ts';
import type { Processes } from './processes.ts';
import { defineRelation } from './relations.ts';

const PREPARED = 'transaction:xid gid prepared:timestamptz owner:name database:name';
const VACUUM = `pid:int4 datid:oid datname:name relid:oid phase heap_blks_total:int8
  heap_blks_scanned:int8 heap_blks_vacuumed:int8 index_vacuum_count:int8 max_dead_tuple_bytes:int8
  dead_tuple_bytes:int8 num_dead_item_ids:int8 indexes_total:int8 indexes_processed:int8
  delay_time:float8 -mode@19 -started_by@19`;

export function defineEmptyViews(processes: Processes): Record<string, SystemRelation> {
  const { groups } = processes.world;
  return {
    pg_prepared_xacts: defineRelation(PREPARED, ({ backend: { server } }) => {
      if (Number(server.settings['max_prepared_transactions']) === 0) return [];
      throw new Unsupported('pg_prepared_xacts with max_prepared_transactions above 0');
    }),
    pg_stat_progress_vacuum: defineRelation(VACUUM, ({ backend }) => {
      const { backends, autovacuum } = backend.server;
      const mayVacuum = [...backends].some((each) => {
        const query = processes.sessionOf(each)?.query;
        const isRunning = each !== backend && each.proc.entry.executing;
        return query === undefined || (isRunning && /\bvacuum\b/i.test(query));
      });
      if (!mayVacuum && groups.length + autovacuum.workers.length === 0) return [];
      throw new Unsupported('pg_stat_progress_vacuum while a vacuum or a workload runs');
    }),
  };
}
