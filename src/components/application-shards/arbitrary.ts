/** Makes the generated cluster one of two shards, with any way to reach them. */
import type { Generated, PlainValues } from '../component.ts';
import { someOf } from '../helpers.ts';

const STRATEGIES = [
  { by: 'hash' },
  { by: 'hash', count: 6 },
  { by: 'modulo' },
  { by: 'range', ranges: [20_000, 60_000] },
  { by: 'directory', count: 4, directory: { 7: 'shard' } },
];

const POOL = { pool_mode: 'transaction', default_pool_size: 2 };
const POOLERS = {
  router: [{ server: 'shards.router', ...POOL }],
  shard: [{ server: 'shard', ...POOL }],
};

export const generatedShards: Generated = {
  isInFront: true,
  sections(draw, ways, topology) {
    if ('citus' in topology || 'multi_primary' in topology || !draw.onceIn(6)) return {};
    const hasPooler = 'pgbouncer' in topology;
    const poolers = hasPooler ? someOf(draw, 2, POOLERS) : {};
    const hasPort = 'haproxy' in topology && !('shard' in poolers) && draw.onceIn(2);
    const connect = {
      ...(ways.length > 0 && !draw.onceIn(3) && { pg1: draw.oneOf(ways) }),
      ...('shard' in poolers && { shard: 'pgbouncer.shard' }),
      ...(hasPort && { shard: 'haproxy.shard' }),
    };
    const isAtomic = draw.onceIn(2);
    return {
      servers: {
        shard: { zone: draw.oneOf(draw.zones) },
        ...someOf(draw, 3, { shard_standby: [{ zone: 'b', standby_of: 'shard' }] }),
      },
      shards: {
        ...draw.oneOf(STRATEGIES),
        key: 'aid',
        servers: ['pg1', 'shard'],
        connect,
        ...someOf(draw, 3, { pool: [{ size: draw.integer(1, 3), timeout: '1s' }] }),
        ...someOf(draw, 6, { rebalance: [{ at: '500ms', to: ['shard'] }] }),
        ...(isAtomic && { commit: 'two-phase', recovery_interval: '2s' }),
      },
      ...(isAtomic && { postgresql: { max_prepared_transactions: 20 } }),
      ...(hasPooler && { pgbouncer: poolers }),
      ...(hasPort && { haproxy: { clusters: ['shard'] } }),
    };
  },
  clientKeys({ shards, pgbouncer = {} }) {
    if (shards === undefined) return {};
    return {
      connect: 'router' in (pgbouncer as PlainValues) ? 'pgbouncer.router' : 'shards.router',
    };
  },
};
