/**
 * A name in the DNS that stands for whoever is primary, as managed services and scripts on a change
 * of role keep it: RDS and Aurora give their records 5 s to live, many others minutes.
 *
 * Kept: whoever becomes primary has the record changed, which takes a while; the resolver of each
 * zone keeps an answer until its time to live is over, whenever it asked; an application may keep
 * what it was told for longer (a JVM for 30 s, or for ever). Open connections do not move. Left
 * out: the time that a look-up takes, and resolvers that keep records for longer than they may.
 * Source: RFC 1035, 3.2.1; java.security, networkaddress.cache.ttl; RDS user guide, failover.
 */
import type { Host } from '../hardware/host.ts';
import type { Nanoseconds, Process, Random, Simulation } from '../kernel/index.ts';
import type { Instance } from '../replication/instance.ts';
import type { Address, Target } from './address.ts';

export interface DnsOptions {
  readonly ttl: Nanoseconds;
  /** How long an application keeps an answer beyond the resolver's say; 0: it asks each time. */
  readonly resolverCache: Nanoseconds;
  /** From a promotion until the record is changed. */
  readonly update: Nanoseconds;
}

interface Answer {
  readonly target: Target;
  /** Since when it could have been given. */
  readonly since: Nanoseconds;
  readonly until: Nanoseconds;
}

export class DnsName implements Address {
  private record: Target;
  private changedAt: Nanoseconds = 0;
  private followsPrimary = false;
  private readonly name: string;
  private readonly sim: Simulation;
  private readonly random: Random;
  private readonly options: DnsOptions;
  private readonly resolvers = new Map<string, Answer>();
  private readonly applications = new Map<Host, Answer>();

  constructor(sim: Simulation, name: string, record: Target, options: DnsOptions) {
    this.name = name;
    this.sim = sim;
    this.random = sim.random(`dns/${name}`);
    this.record = record;
    this.options = options;
  }

  /** Changes the record for each of the cluster's servers that becomes primary and is to lead. */
  follow(
    instances: Iterable<Instance>,
    isLeader: (instance: Instance) => boolean = () => true,
  ): void {
    this.followsPrimary = true;
    for (const instance of instances) this.sim.spawn(this.watch(instance, isLeader));
  }

  lookUp(from: Host): Target {
    const known = this.applications.get(from);
    if (known && this.sim.now < known.until) return known.target;
    const answer = this.resolve(from.zone);
    const { resolverCache } = this.options;
    if (resolverCache > 0) this.keep(this.applications, from, answer, resolverCache);
    return answer.target;
  }

  connected(): void {}

  leadsSince(host: Host): Nanoseconds | null {
    if (!this.followsPrimary) return null;
    const answers = this.options.resolverCache > 0 ? this.applications : this.resolvers;
    const own = [...answers.values()].filter(({ target }) => target.host === host);
    return own.length === 0 ? null : Math.min(...own.map(({ since }) => since));
  }

  private resolve(zone: string): Answer {
    const known = this.resolvers.get(zone);
    if (known && this.sim.now < known.until) return known;
    const given = { target: this.record, since: this.changedAt };
    return this.keep(this.resolvers, zone, given, this.options.ttl);
  }

  /** The first answer that anybody is known to have is of some age already. */
  private keep<Key>(
    answers: Map<Key, Answer>,
    key: Key,
    { target, since: givenSince }: Pick<Answer, 'target' | 'since'>,
    life: Nanoseconds,
  ): Answer {
    const before = answers.get(key);
    const left = before ? life : Math.round(life * this.random.uniform());
    const isSame = before?.target.host === target.host;
    const since = isSame ? before!.since : Math.max(givenSince, before?.until ?? 0);
    const answer = { target, since, until: this.sim.now + left };
    answers.set(key, answer);
    return answer;
  }

  private *watch(instance: Instance, isLeader: (instance: Instance) => boolean): Process {
    const { server, changed } = instance;
    let wasPrimary = server.state === 'primary';
    for (;;) {
      const isPrimary = server.state === 'primary';
      if (isPrimary && !wasPrimary && isLeader(instance)) {
        yield this.sim.hold(this.options.update);
        if (server.state === 'primary') {
          this.record = { host: server.host, listener: () => server.listener };
          this.changedAt = this.sim.now;
          this.sim.trace.note('dns', `dns.${this.name} now points to ${server.name}`);
        }
      }
      wasPrimary = isPrimary;
      if (isPrimary === (server.state === 'primary')) yield changed.wait();
    }
  }
}
