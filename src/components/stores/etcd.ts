/** The `etcd` section. */

import { type EtcdSettings, etcd as model } from '../../ha/stores/etcd.ts';
import { ETCD_KEYS } from '../../unmodelled/dcs.ts';
import type { StoreDefinition } from './store.ts';

export const etcd: StoreDefinition<EtcdSettings> = {
  ...model,
  title: 'etcd',
  version: '3.6',
  descriptions: {
    'heartbeat-interval': 'how often the etcd leader sends heartbeats',
    'election-timeout':
      'how long an etcd follower waits for a heartbeat before it starts an election',
    'pre-vote': 'check that an election can be won before starting it; default on from etcd 3.5',
    'initial-election-tick-advance': 'shorten the first election timeout after a member starts',
  },
  unused: ETCD_KEYS,
};
