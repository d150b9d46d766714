/** The `kubernetes` section. */

import type { EtcdSettings } from '../../ha/stores/etcd.ts';
import { kubernetes as model } from '../../ha/stores/kubernetes.ts';
import { etcd } from './etcd.ts';
import type { StoreDefinition } from './store.ts';

export const kubernetes: StoreDefinition<EtcdSettings> = {
  ...model,
  title: 'Kubernetes',
  version: '1.32',
  descriptions: etcd.descriptions,
  unused: [
    ...['namespace', 'labels', 'scope_label', 'role_label', 'use_endpoints', 'pod_ip', 'ports'],
    ...['leader_label_value', 'follower_label_value', 'standby_leader_label_value'],
    ...['tmp_role_label', 'bootstrap_labels', 'bypass_api_service', 'cacert'],
    ...['retriable_http_codes'],
  ],
};
