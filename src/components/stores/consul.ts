/** The `consul` section. */

import { type ConsulSettings, consul as model } from '../../ha/stores/consul.ts';
import { SECOND } from '../../kernel/time.ts';
import { writeDuration } from '../../scenario/units.ts';
import { CONSUL_KEYS, CONSUL_PERFORMANCE_KEYS } from '../../unmodelled/dcs.ts';
import type { StoreDefinition } from './store.ts';

export const consul: StoreDefinition<ConsulSettings> = {
  ...model,
  title: 'Consul',
  version: '1.20',
  descriptions: {
    raft_multiplier: "scales Raft's timeouts, where 1 is the value advised for production",
    rpc_hold_timeout: 'how long a server holds a request while there is no leader',
    session_ttl_min: 'the shortest session TTL; Patroni requests half of its ttl',
    lock_delay: 'how long a lock stays unavailable after its session expires',
  },
  unused: CONSUL_KEYS,
  nested: {
    name: 'performance',
    facts: ['raft_multiplier', 'rpc_hold_timeout'],
    unused: CONSUL_PERFORMANCE_KEYS,
  },
  causes: ({ lock_delay }) => [
    {
      name: 'consul-lock-delay',
      applies: lock_delay >= SECOND,
      harms: ['race'],
      why: 'Consul blocks the key of an expired session for lock_delay',
      title: 'a shorter lock_delay',
      edit: ['consul.lock_delay=1ms'],
      price: 'the former primary has less time to stop',
    },
  ],
  lockCause({ lock_delay: delay }) {
    const why =
      `Consul blocks the key of an expired session for ${writeDuration(delay)} (lock_delay), and ` +
      'sends no notification when that ends';
    return delay < SECOND ? null : { why };
  },
};
