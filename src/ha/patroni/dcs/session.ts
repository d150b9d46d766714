/**
 * The etcd lease, Consul session or ZooKeeper session that an agent's leader key and member key are
 * attached to. Unless it is kept alive, it expires and the keys are deleted.
 */
import {
  type Nanoseconds,
  type Process,
  type ProcessGroup,
  SECOND,
  Signal,
} from '../../../kernel/index.ts';
import type { LeaseId } from '../../etcd/index.ts';
import type { StoreClient } from './client.ts';
import type { Waiting } from './dcs.ts';

export abstract class Session {
  /** Null if there is no session, or the DCS has reported it expired. */
  id: LeaseId | null;
  protected readonly client: StoreClient;
  private readonly ttlSeconds: number;

  constructor(client: StoreClient, ttl: Nanoseconds, id: LeaseId) {
    this.client = client;
    this.ttlSeconds = Math.floor(ttl / SECOND);
    this.id = id;
  }

  /** Called when the agent starts. */
  abstract start(): void;
  /** Called at the start of each HA cycle. */
  abstract newCycle(): void;
  /** Ensures that a session exists. Returns false if the DCS does not reply. */
  abstract refresh(force?: boolean): Waiting<boolean>;

  /** Renews the session or creates a new one. Returns false if the DCS does not reply. */
  protected *renew(): Waiting<boolean> {
    if (this.id !== null) {
      const answer = yield* this.client.request({ type: 'lease-keepalive', id: this.id });
      if (answer === 'failed') return false;
      if (answer.type !== 'lease-keepalive' || answer.ttlSeconds <= 0) this.id = null;
    }
    if (this.id === null) {
      const { ttlSeconds } = this;
      const answer = yield* this.client.request({ type: 'lease-grant', ttlSeconds });
      if (answer === 'failed' || answer.type !== 'lease-grant') return false;
      this.id = answer.id;
    }
    return true;
  }
}

/** A session kept alive by the HA loop (etcd3.py:_do_refresh_lease, consul.py). */
export class LoopSession extends Session {
  private lastRefresh: Nanoseconds = -1;
  /** If false, refresh only after loop_wait, which on a standby is every other cycle. */
  private readonly inEachCycle: boolean;

  constructor(client: StoreClient, ttl: Nanoseconds, id: LeaseId, inEachCycle: boolean) {
    super(client, ttl, id);
    this.inEachCycle = inEachCycle;
  }

  start(): void {
    this.lastRefresh = -1;
  }

  newCycle(): void {
    if (this.inEachCycle) this.lastRefresh = -1;
  }

  *refresh(force = false): Waiting<boolean> {
    const { network, settings } = this.client.options;
    const due = this.lastRefresh + settings.loop_wait <= network.sim.now;
    if (!force && this.id !== null && this.lastRefresh >= 0 && !due) return true;
    if (!(yield* this.renew())) return false;
    this.lastRefresh = network.sim.now;
    return true;
  }
}

/**
 * A session kept alive by any request and by kazoo's background thread. The thread pings after
 * being idle for half the read timeout, which Patroni sets to loop_wait minus 2 s
 * (zookeeper.py:_kazoo_connect).
 */
export class PingedSession extends Session {
  private readonly group: ProcessGroup;
  private readonly asked: Signal;

  constructor(client: StoreClient, ttl: Nanoseconds, id: LeaseId, group: ProcessGroup) {
    super(client, ttl, id);
    this.group = group;
    this.asked = new Signal(client.options.network.sim);
  }

  start(): void {
    this.client.options.host.spawn(this.ping(), this.group);
  }

  newCycle(): void {
    this.asked.fire();
  }

  *refresh(): Waiting<boolean> {
    return this.id !== null || (yield* this.renew());
  }

  private *ping(): Process {
    const { network, random, settings } = this.client.options;
    const interval = readTimeout(settings.loop_wait) / 2;
    for (;;) {
      const jitter = random.integer(1, 40) * (SECOND / 100);
      yield this.asked.wait(network.sim.now + interval - jitter);
      yield* this.renew();
    }
  }
}

/** How long kazoo, as configured by Patroni, waits for a reply before reconnecting elsewhere. */
export function readTimeout(loopWait: Nanoseconds): Nanoseconds {
  return Math.max(loopWait - 2 * SECOND, 2 * SECOND);
}
