/**
 * The Kubernetes services that clients connect to: -rw routes to the pod labelled primary, -ro to
 * replicas, and -r to any pod. All route only to ready pods.
 *
 * Routing rules are kept on the client's node (kube-proxy), based on its last update from the API
 * server. A connection fails if there is no endpoint. Open connections stay with their pod.
 */

import type { ApiServer, PodRole } from '../ha/cloudnative-pg/api-server.ts';
import type { Host } from '../hardware/host.ts';
import type { Network } from '../hardware/network.ts';
import type { Nanoseconds, Random } from '../kernel/index.ts';
import type { Instance } from '../replication/instance.ts';
import type { Address, Target } from './address.ts';

export const SERVICES = ['rw', 'ro', 'r'] as const;
export type ServiceName = (typeof SERVICES)[number];

const SELECTED: { readonly [name in ServiceName]: readonly PodRole[] } = {
  rw: ['primary'],
  ro: ['replica'],
  r: ['primary', 'replica', 'unhealthy'],
};

/** A node's view of a service's pods, and when that view last changed. */
interface Endpoints {
  readonly names: readonly string[];
  readonly since: Nanoseconds;
}

export class KubernetesService implements Address {
  private readonly network: Network;
  private readonly api: ApiServer;
  private readonly instances: ReadonlyMap<string, Instance>;
  private readonly roles: readonly PodRole[];
  private readonly random: Random;
  /** Each node's view of the endpoints. */
  private readonly endpoints = new Map<Host, Endpoints>();

  constructor(
    network: Network,
    api: ApiServer,
    instances: ReadonlyMap<string, Instance>,
    name: ServiceName,
  ) {
    this.network = network;
    this.api = api;
    this.instances = instances;
    this.roles = SELECTED[name];
    this.random = network.sim.random(`kubernetes/services/${name}`);
    const { objects } = api;
    const notify = objects.onChange;
    objects.onChange = () => {
      for (const host of this.endpoints.keys()) this.refresh(host);
      notify();
    };
  }

  lookUp(from: Host): Target | null {
    if (!this.endpoints.has(from)) this.endpoints.set(from, { names: this.selected(), since: 0 });
    this.refresh(from);
    const { names } = this.endpoints.get(from)!;
    if (names.length === 0) return null;
    const name = names.length === 1 ? names[0]! : names[this.random.integer(0, names.length - 1)]!;
    const { server } = this.instances.get(name)!;
    return { host: server.host, listener: () => server.listener };
  }

  connected(): void {}

  leadsSince(host: Host): Nanoseconds | null {
    if (this.roles !== SELECTED.rw) return null;
    const leading = [...this.endpoints.values()].filter(
      ({ names: [name] }) => name !== undefined && this.instances.get(name)!.server.host === host,
    );
    return leading.length === 0 ? null : Math.min(...leading.map(({ since }) => since));
  }

  private refresh(host: Host): void {
    const isReached = this.network.path(this.api.host, host).open;
    if (!isReached || !this.api.listening) return;
    const names = this.selected();
    if (names.join() === this.endpoints.get(host)!.names.join()) return;
    this.endpoints.set(host, { names, since: this.network.sim.now });
  }

  private selected(): string[] {
    return [...this.api.objects.state.pods]
      .filter(([, { isReady, role }]) => isReady && this.roles.includes(role))
      .map(([name]) => name);
  }
}
