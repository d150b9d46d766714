/** The `kubernetes` section. */

import type { EtcdSettings } from '../../ha/stores/etcd.ts';
import { kubernetes as model } from '../../ha/stores/kubernetes.ts';
import { KUBERNETES_KEYS } from '../../unmodelled/dcs.ts';
import { etcd } from './etcd.ts';
import type { StoreDefinition } from './store.ts';

export const kubernetes: StoreDefinition<EtcdSettings> = {
  ...model,
  title: 'Kubernetes',
  version: '1.32',
  descriptions: etcd.descriptions,
  unused: KUBERNETES_KEYS,
};
