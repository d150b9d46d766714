/** Builds the DNS names and virtual IPs that follow the primary. */
import type { Network } from '../../hardware/network.ts';
import type { Instance } from '../../replication/instance.ts';
import type { Address, Target } from '../../routing/address.ts';
import { DnsName } from '../../routing/dns.ts';
import { VipManager, VirtualAddress } from '../../routing/virtual-address.ts';
import type { Scenario } from '../model.ts';
import { firstPrimary } from '../resolve/routes.ts';
import type { Cluster } from './cluster.ts';

/** Returns the addresses, keyed by connection target: `dns.NAME`, `vip.NAME`. */
export function buildAddresses(
  network: Network,
  scenario: Scenario,
  { instances, agents, leadership, brain }: Cluster,
): ReadonlyMap<string, Address> {
  const addresses = new Map<string, Address>(brain?.addresses);
  const leader = instances.get(firstPrimary(scenario.servers))!;
  const cluster = [...instances.values()].filter(
    ({ server }) => scenario.servers.get(server.name)!.primary === leader.server.name,
  );
  for (const [name, { target, ...options }] of scenario.dns) {
    const record = targetOf(target === null ? leader : instances.get(target)!);
    const dns = new DnsName(network.sim, name, record, options);
    if (target === null) dns.follow(cluster, (each) => (leadership?.leader ?? each) === each);
    addresses.set(`dns.${name}`, dns);
  }
  for (const [name, options] of scenario.vip) {
    const address = new VirtualAddress(network, targetOf(leader));
    for (const instance of cluster) {
      const check = agents.get(instance.server.name)?.api.status ?? null;
      new VipManager(network, address, instance, { ...options, check });
    }
    addresses.set(`vip.${name}`, address);
  }
  return addresses;
}

function targetOf({ server }: Instance): Target {
  return { host: server.host, listener: () => server.listener };
}
