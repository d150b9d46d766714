/**
 * A Kubernetes service, which routes to the ready pods that have one of some roles.
 *
 * Routing rules are kept on the client's node (kube-proxy), based on its last update from the API
 * server. A connection fails if there is no endpoint. Open connections stay with their pod.
 */

import type { PodRole } from '../ha/cloudnative-pg/api-server.ts';
import type { Pods } from '../ha/pods.ts';
import type { Host } from '../hardware/host.ts';
import type { Network } from '../hardware/network.ts';
import type { Nanoseconds, Random } from '../kernel/index.ts';
import type { Instance } from '../replication/instance.ts';
import type { Address, Target } from './address.ts';

/** A node's view of a service's pods, and when that view last changed. */
interface Endpoints {
  readonly names: readonly string[];
  readonly since: Nanoseconds;
}

export class KubernetesService implements Address {
  private readonly network: Network;
  private readonly pods: Pods;
  private readonly instances: ReadonlyMap<string, Instance>;
  private readonly roles: readonly PodRole[];
  private readonly random: Random;
  /** Each node's view of the endpoints. */
  private readonly endpoints = new Map<Host, Endpoints>();

  constructor(
    network: Network,
    pods: Pods,
    instances: ReadonlyMap<string, Instance>,
    name: string,
    roles: readonly PodRole[],
  ) {
    this.network = network;
    this.pods = pods;
    this.instances = instances;
    this.roles = roles;
    this.random = network.sim.random(`kubernetes/services/${name}`);
    pods.onChange(() => {
      for (const host of this.endpoints.keys()) this.refresh(host);
    });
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
    if (this.roles.some((role) => role !== 'primary')) return null;
    const leading = [...this.endpoints.values()].filter(
      ({ names: [name] }) => name !== undefined && this.instances.get(name)!.server.host === host,
    );
    return leading.length === 0 ? null : Math.min(...leading.map(({ since }) => since));
  }

  private refresh(host: Host): void {
    if (!this.pods.areVisibleFrom(host)) return;
    const names = this.selected();
    if (names.join() === this.endpoints.get(host)!.names.join()) return;
    this.endpoints.set(host, { names, since: this.network.sim.now });
  }

  private selected(): string[] {
    return [...this.pods.states()]
      .filter(([, { isReady, role }]) => isReady && this.roles.includes(role))
      .map(([name]) => name);
  }
}
