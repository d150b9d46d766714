/**
 * A DNS name that spreads connections over standbys. The name server answers each query with the
 * next running standby, or with the primary if there is none. Resolvers and applications cache an
 * answer, so all connections that open meanwhile go to one server, and stay there.
 */
import type { Endpoint } from '../hardware/tcp.ts';
import type { Simulation } from '../kernel/index.ts';
import type { WireMessage } from '../postgres/protocol/statement.ts';
import type { Instance } from '../replication/instance.ts';
import type { Target } from './address.ts';
import { DnsName, type DnsOptions } from './dns.ts';

export class ReaderEndpoint extends DnsName {
  private readonly readers: readonly Instance[];
  private readonly cluster: readonly Instance[];
  private readonly endpoints = new Set<Endpoint<WireMessage>>();
  private turn = 0;

  constructor(
    sim: Simulation,
    name: string,
    { readers, cluster }: { readers: readonly Instance[]; cluster: readonly Instance[] },
    options: DnsOptions,
  ) {
    super(sim, name, targetOf(readers[0]!), options);
    this.readers = readers;
    this.cluster = cluster;
  }

  override connected(endpoint: Endpoint<WireMessage>): void {
    this.endpoints.add(endpoint);
  }

  /** Returns the number of open connections that were made through the name, for each reader. */
  connections(): number[] {
    for (const endpoint of this.endpoints) if (endpoint.gone) this.endpoints.delete(endpoint);
    const open = [...this.endpoints];
    return this.readers.map(
      ({ server }) => open.filter(({ peer }) => peer.host === server.host).length,
    );
  }

  protected override authoritativeAnswer(): Target {
    const running = this.readers.filter(
      ({ server }) => server.state === 'hot standby' && server.listener,
    );
    if (running.length > 0) return targetOf(running[this.turn++ % running.length]!);
    const primary = this.cluster.find(({ server }) => server.state === 'primary');
    return targetOf(primary ?? this.readers[0]!);
  }
}

function targetOf({ server }: Instance): Target {
  return { host: server.host, listener: () => server.listener };
}
