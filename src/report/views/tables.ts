import { PAGE_BYTES } from '../../postgres/buffers/page.ts';
import { formatBytes } from '../units.ts';
import { ofServers } from './view.ts';

export const pgStatUserTables = ofServers(
  'pg_stat_user_tables',
  'live and dead tuples, vacuum counts and size of each table',
  ['relname', 'n_live_tup', 'n_dead_tup', 'autovacuum_count', 'vacuum_count', 'pg_relation_size'],
  ({ server: { storage, autovacuum } }) =>
    storage.tables.map(({ definition, heap }, index) => {
      const { liveTuples, deadTuples, autovacuums, vacuums } = autovacuum.statistics[index]!;
      const counts = [liveTuples, deadTuples, autovacuums, vacuums].map(String);
      return [definition.name, ...counts, formatBytes(heap.pages * PAGE_BYTES)];
    }),
);
