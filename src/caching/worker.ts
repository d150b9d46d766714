/** A daemon next to a cache that keeps one connection to each of its targets. */
import type { Host } from '../hardware/host.ts';
import type { Endpoint, Packet } from '../hardware/tcp.ts';
import { Mailbox, type Process, type ProcessGroup, type Random, SECOND } from '../kernel/index.ts';
import type { WireMessage } from '../postgres/protocol/statement.ts';
import { type ConnectionOptions, open } from '../routing/libpq.ts';
import type { Cache } from './cache.ts';

const RECONNECT_DELAY = SECOND;

export abstract class CacheWorker {
  readonly host: Host;
  readonly group: ProcessGroup;
  protected readonly cache: Cache;
  private readonly targets: readonly (() => ConnectionOptions)[];
  private readonly random: Random;
  private readonly endpoints = new Set<Endpoint<WireMessage>>();
  private isRunning = false;

  constructor(
    cache: Cache,
    name: string,
    host: Host,
    targets: readonly (() => ConnectionOptions)[],
  ) {
    this.cache = cache;
    this.host = host;
    this.group = host.newGroup();
    this.targets = targets;
    this.random = cache.sim.random(`cache/${cache.name}/${name}`);
    host.onPowerOff(() => {
      for (const endpoint of this.endpoints) endpoint.abandon();
      this.crash();
    });
    host.onPowerOn(() => this.start());
  }

  start(): void {
    if (this.isRunning) return;
    this.isRunning = true;
    for (const target of this.targets) this.host.spawn(this.run(target), this.group);
  }

  crash(): void {
    this.isRunning = false;
    this.group.kill();
    for (const endpoint of this.endpoints) endpoint.close();
    this.endpoints.clear();
  }

  /** Uses an open connection. Returns when the worker must reconnect. */
  protected abstract work(endpoint: Endpoint<WireMessage>): Process;

  /** Waits for the next message. Returns null if the connection has ended. */
  protected *receive(
    endpoint: Endpoint<WireMessage>,
  ): Generator<undefined, WireMessage | null, undefined> {
    const { inbox } = endpoint;
    for (;;) {
      const packet = inbox.take();
      if (packet === undefined) yield inbox.receive();
      else if (packet.endpoint === endpoint) return packet.message;
    }
  }

  private *run(target: () => ConnectionOptions): Process {
    const { sim, network } = this.cache;
    for (;;) {
      const inbox = new Mailbox<Packet<WireMessage>>(sim);
      const opened = yield* open(network, this.host, inbox, target(), this.random);
      if (!('failure' in opened)) {
        this.endpoints.add(opened);
        yield* this.work(opened);
        opened.close();
        this.endpoints.delete(opened);
      }
      yield sim.hold(RECONNECT_DELAY);
    }
  }
}
