/** CloudNativePG's services: -rw selects the primary, -ro the replicas, and -r any pod. */
import type { Network } from '../../hardware/network.ts';
import type { Pods } from '../pods.ts';
import type { ApiServer } from './api-server.ts';

export const SELECTORS = {
  rw: ['primary'],
  ro: ['replica'],
  r: ['primary', 'replica', 'unhealthy'],
} as const;

export const SERVICES = Object.keys(SELECTORS);

export function podsOf(network: Network, api: ApiServer): Pods {
  const { objects } = api;
  return {
    states: () => objects.state.pods,
    areVisibleFrom: (host) => network.path(api.host, host).open && api.listening,
    onChange(listener) {
      const notify = objects.onChange;
      objects.onChange = () => {
        listener();
        notify();
      };
    },
  };
}
