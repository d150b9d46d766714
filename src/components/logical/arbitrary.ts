/** Adds a subscriber to the generated cluster. Options that its version lacks fail to load. */
import type { Generated } from '../component.ts';
import { someOf } from '../helpers.ts';

const SMALL_TABLES = ['pgbench_tellers', 'pgbench_branches', 'pgbench_history'];

export const generatedLogical: Generated = {
  sections(draw, _, topology) {
    if ('multi_primary' in topology || !draw.onceIn(3)) return {};
    const starts = someOf(draw, 2, { starts: ['0s', '1s', '4s'] });
    // Copying pgbench_accounts takes as long as several whole runs.
    const isSmall = 'starts' in starts && !draw.onceIn(10);
    const feed = {
      publisher: draw.servers > 1 && draw.onceIn(8) ? 'pg2' : 'pg1',
      subscribers: 'sub',
      ...starts,
      ...(isSmall && { tables: SMALL_TABLES }),
      ...someOf(draw, 4, {
        connect_timeout: ['2s'],
        slot_copies: ['2s'],
        slot_recreated: ['1s'],
        synchronous_commit: ['on'],
        streaming: ['on'],
      }),
      ...someOf(draw, 6, { failover: [true] }),
      ...someOf(draw, 12, { cutover: [{ at: '8s' }] }),
    };
    return {
      postgresql: { wal_level: 'logical' },
      servers: {
        sub: { zone: 'c', postgresql: someOf(draw, 4, { version: [18] }) },
        ...someOf(draw, 5, { sub2: [{ zone: 'b', standby_of: 'sub' }] }),
      },
      logical: { feed },
    };
  },
};
