/** One bridge that joins the hosts' network namespaces, and leads nowhere else. */
import { system } from './isolation.ts';
import type { HostPlan, Link } from './protocol.ts';

const MILLION = 1_000_000;

/** The name of a host's namespace and of its port on the bridge. */
export const portOf = ({ number }: HostPlan): string => `host${number}`;
export const macOf = ({ number }: HostPlan): string =>
  `02:00:00:00:00:${number.toString(16).padStart(2, '0')}`;

export class Network {
  private readonly hosts: readonly HostPlan[];
  private readonly rules = new Set<readonly string[]>();

  constructor(hosts: readonly HostPlan[]) {
    this.hosts = hosts;
    system('ip -batch -', 'link add hub type bridge\nlink set hub up\n');
  }

  /** ARP entries are static, so that a dead host is silent, as it is behind a router. */
  attach(host: HostPlan): void {
    const port = portOf(host);
    const outside = [
      `netns add ${port}`,
      `link add ${port} type veth peer name eth0 address ${macOf(host)} netns ${port}`,
      `link set ${port} master hub up`,
    ];
    const inside = [
      'link set lo up',
      `address add ${host.address}/24 dev eth0`,
      'link set eth0 up',
      ...this.hosts
        .filter((other) => other !== host)
        .map((other) => `neighbour replace ${other.address} lladdr ${macOf(other)} dev eth0`),
    ];
    system('ip -batch -', `${outside.join('\n')}\n`);
    system(`ip -netns ${port} -batch -`, `${inside.join('\n')}\n`);
  }

  detach(host: HostPlan): void {
    system('ip -batch -', `link delete ${portOf(host)}\nnetns delete ${portOf(host)}\n`);
  }

  /** Drops packets on the bridge, where the sender gets no error. Returns the undo. */
  drop(links: readonly Link[], share: number): () => void {
    const hosts = new Map(this.hosts.map((host) => [host.name, host]));
    const chance = share < 1 ? `numgen random mod ${MILLION} < ${Math.round(share * MILLION)}` : '';
    // A delayed frame arrives on another port than its sender's.
    const rules = links.map(
      ([from, to]) =>
        `ether saddr ${macOf(hosts.get(from)!)} oifname "${portOf(hosts.get(to)!)}" ${chance} drop`,
    );
    this.rules.add(rules);
    this.load();
    return () => {
      this.rules.delete(rules);
      this.load();
    };
  }

  isolate(name: string): () => void {
    const links = this.hosts.flatMap((other): Link[] => [
      [name, other.name],
      [other.name, name],
    ]);
    return this.drop(links, 1);
  }

  private load(): void {
    const lines = [
      'add table bridge lab',
      'add chain bridge lab faults { type filter hook forward priority 0; }',
      'flush chain bridge lab faults',
      ...[...this.rules].flat().map((rule) => `add rule bridge lab faults ${rule}`),
    ];
    system(`nft ${lines.join('; ')}`);
  }
}
