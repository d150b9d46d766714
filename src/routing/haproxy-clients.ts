/**
 * The client limits of one HAProxy process: the global `maxconn` across all ports, and each port's
 * `maxconn`. At the limit, HAProxy stops accepting. New clients then appear connected but wait in
 * the kernel's accept queue, which holds the port's `maxconn` plus one, and at most 4,097
 * (net.core.somaxconn). Further clients get no reply and retry after 1, 3, 7, ... s.
 *
 * A waiting client is accepted as soon as another leaves. Left out: connection rate limits. Without
 * `maxconn` the model has no limit; the real one is half the open file limit, hundreds of thousands
 * on current systems. Source: HAProxy src/listener.c: listener_accept, listener_release,
 * listener_backlog; src/limits.c: compute_ideal_maxconn; Linux net/sock.h: sk_acceptq_is_full.
 * Verified on HAProxy 2.6.
 */
import { Signal, type Simulation } from '../kernel/index.ts';
import type { HaproxySettings } from './haproxy-settings.ts';

const SOMAXCONN = 4096; // since Linux 5.4

export class HaproxyClients {
  /** Fired when a client disconnects. */
  readonly left: Signal;
  private readonly most: number;
  private readonly mostOfPort: number;
  private readonly ofPort = new Map<string, number>();
  private all = 0;

  constructor(sim: Simulation, settings: HaproxySettings) {
    this.left = new Signal(sim);
    this.most = settings.global?.maxconn ?? Number.POSITIVE_INFINITY;
    this.mostOfPort = settings.frontend?.maxconn ?? this.most;
  }

  hasRoom(port: string): boolean {
    return this.all < this.most && this.count(port) < this.mostOfPort;
  }

  /** Whether the kernel's accept queue is full with `waiting` connections in it. */
  isQueueFull(waiting: number): boolean {
    return waiting > Math.min(this.mostOfPort, SOMAXCONN);
  }

  enter(port: string): void {
    this.all++;
    this.ofPort.set(port, this.count(port) + 1);
  }

  leave(port: string): void {
    this.all--;
    this.ofPort.set(port, this.count(port) - 1);
    this.left.fire();
  }

  private count(port: string): number {
    return this.ofPort.get(port) ?? 0;
  }
}
