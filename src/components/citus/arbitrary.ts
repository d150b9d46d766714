/** Makes the generated cluster the coordinator of two or three workers. */
import type { Generated } from '../component.ts';
import { clusterServers } from '../helpers.ts';

const DISTRIBUTE = {
  pgbench_accounts: 'aid',
  pgbench_history: 'aid',
  pgbench_tellers: 'tid',
  pgbench_branches: 'bid',
};

export const generatedCitus: Generated = {
  sections(draw) {
    if (!draw.onceIn(8)) return {};
    return {
      servers: { worker: { zone: draw.oneOf(draw.zones), replicas: draw.integer(2, 3) } },
      citus: {
        coordinator: 'pg1',
        workers: ['worker'],
        shard_count: draw.integer(3, 32),
        max_cached_conns_per_worker: draw.integer(0, 2),
        max_shared_pool_size: draw.oneOf([0, -1]),
        node_conninfo: draw.oneOf(['sslmode=require', 'sslmode=disable', 'tcp_user_timeout=3000']),
        recover_2pc_interval: `${draw.integer(1, 60)}s`,
      },
      workload: { distribute: DISTRIBUTE },
    };
  },
  clientKeys(topology) {
    if (!('citus' in topology)) return {};
    if ('pgbouncer' in topology) return { connect: 'pgbouncer.main' };
    const hosts = clusterServers(topology);
    return { connect: { hosts, target_session_attrs: 'read-write', connect_timeout: '2s' } };
  },
};
