import type { Host } from '../../hardware/host.ts';
import type { Network } from '../../hardware/network.ts';

/**
 * The hosts of a control plane, one per zone. Like its replicated store, it works only where a
 * majority reach each other. Left out: the few seconds needed to detect a partition.
 */
export class Majority {
  private readonly network: Network;
  private readonly hosts: readonly Host[];

  constructor(network: Network, hosts: readonly Host[]) {
    this.network = network;
    this.hosts = hosts;
  }

  /** The first host that reaches a majority, counting itself; null if none does. */
  get seat(): Host | null {
    const { hosts } = this;
    const isSeat = (host: Host) =>
      hosts.filter((other) => this.reach(host, other)).length * 2 > hosts.length;
    return hosts.find((host) => host.state === 'up' && isSeat(host)) ?? null;
  }

  /** Whether the control plane's host in this zone responds; true if it has none there. */
  isWhole(zone: string): boolean {
    const { seat } = this;
    const there = this.hosts.find((host) => host.zone === zone);
    return seat !== null && (there === undefined || this.reach(seat, there));
  }

  private reach(a: Host, b: Host): boolean {
    return a === b || (this.network.path(a, b).open && this.network.path(b, a).open);
  }
}
