/**
 * Patroni's pods as Kubernetes services see them, as under Zalando's and Crunchy's operators. The
 * primary service has the address in the leader's Endpoints object, which is also the leader key.
 * The replica service selects the ready pods that Patroni has labelled as running replicas.
 *
 * Labels and readiness are sampled once a second. Left out: the delay until the HA loop writes a
 * label, and the thresholds of the readiness probe.
 */
import type { Host } from '../../hardware/host.ts';
import type { Network } from '../../hardware/network.ts';
import { type Nanoseconds, type Process, SECOND } from '../../kernel/index.ts';
import type { Instance } from '../../replication/instance.ts';
import type { PodState } from '../cloudnative-pg/api-server.ts';
import { type HaEvents, noLeader } from '../events.ts';
import type { Leadership } from '../leadership.ts';
import type { Pods } from '../pods.ts';
import type { Store } from '../stores/store.ts';

export const SELECTORS = { primary: ['primary'], replica: ['replica'] } as const;

/** The default node-monitor-grace-period of kube-controller-manager from Kubernetes 1.32. */
const NODE_GRACE_PERIOD = 50 * SECOND;

export interface PatroniPodsOptions {
  readonly network: Network;
  readonly events: HaEvents;
  /** Gives the cluster's number and its first leader. */
  readonly leadership: Leadership;
  readonly instances: ReadonlyMap<string, Instance>;
  readonly dcs: Store;
  /** Whether Patroni runs in a pod. */
  isRunning(pod: string): boolean;
}

export class PatroniPods implements Pods {
  private readonly options: PatroniPodsOptions;
  private readonly listeners: (() => void)[] = [];
  /** The holder of the leader key. */
  private holder: Instance | null;
  /** The holder, from its promotion on. */
  private primary: Instance | null;
  /** By replica: when its node last reported it as running. Null until a service is used. */
  private replicas: Map<Instance, Nanoseconds> | null = null;

  constructor(options: PatroniPodsOptions) {
    const { events, leadership, instances } = options;
    this.options = options;
    this.holder = this.primary = leadership.leader;
    events.leaderKey.observe((_, index) => {
      const holder = [...instances.values()].find(({ server }) => server.index === index) ?? null;
      if (holder === null && index !== noLeader(leadership.cluster)) return;
      this.holder = holder;
      this.updatePrimary();
    });
    leadership.leader.server.context.events.state.observe(() => this.updatePrimary());
  }

  states(): ReadonlyMap<string, PodState> {
    if (this.replicas === null) {
      this.replicas = new Map();
      this.sample(this.replicas);
      this.options.network.sim.spawn(this.keepSampling(this.replicas));
    }
    const states = new Map<string, PodState>();
    for (const [name, instance] of this.options.instances) {
      if (instance === this.primary) states.set(name, { isReady: true, role: 'primary' });
      else if (this.replicas.has(instance)) states.set(name, { isReady: true, role: 'replica' });
    }
    return states;
  }

  areVisibleFrom(host: Host): boolean {
    const { dcs, network } = this.options;
    const members = [...dcs.members.values()].map((member) => member.host);
    const reach = (a: Host, b: Host) => a.state === 'up' && network.path(a, b).open;
    const hasQuorum = (member: Host) =>
      members.filter((other) => reach(other, member)).length * 2 > members.length;
    return members.some((member) => reach(member, host) && hasQuorum(member));
  }

  onChange(listener: () => void): void {
    this.listeners.push(listener);
  }

  private updatePrimary(): void {
    const { holder } = this;
    const primary = holder === this.primary || holder?.server.state === 'primary' ? holder : null;
    if (primary === this.primary) return;
    this.primary = primary;
    for (const listener of this.listeners) listener();
  }

  private *keepSampling(replicas: Map<Instance, Nanoseconds>): Process {
    for (;;) {
      yield this.options.network.sim.hold(SECOND);
      this.sample(replicas);
      for (const listener of this.listeners) listener();
    }
  }

  private sample(replicas: Map<Instance, Nanoseconds>): void {
    const { instances, network, dcs, isRunning } = this.options;
    const { now } = network.sim;
    const isApiUp = [...dcs.members.values()].some(({ host }) => this.areVisibleFrom(host));
    for (const [name, instance] of instances) {
      const { host, state } = instance.server;
      if (!isApiUp) {
        // No controller can mark a node as not ready.
        if (replicas.has(instance)) replicas.set(instance, now);
      } else if (host.state !== 'up' || !this.areVisibleFrom(host)) {
        if (now - (replicas.get(instance) ?? now) > NODE_GRACE_PERIOD) replicas.delete(instance);
      } else if (state === 'hot standby' && isRunning(name)) replicas.set(instance, now);
      else replicas.delete(instance);
    }
  }
}
