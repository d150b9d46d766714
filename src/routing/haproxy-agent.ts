/**
 * The agent on a server's host that answers HAProxy's `agent-check`. In its reply, `idle%` is
 * replaced by the host's CPU idle percentage, sampled over one second as in vmstat(8) and HAProxy's
 * own example. An operator can override the reply temporarily. Source:
 * github.com/haproxytechblog/haproxy-agent-check-example, github.com/clearcare/agent_check.
 */
import type { Host } from '../hardware/host.ts';
import type { Service } from '../hardware/service.ts';
import { type Process, type ProcessGroup, SECOND, type Simulation } from '../kernel/index.ts';

export const IDLE_SHARE = 'idle%';

export class HaproxyAgent implements Service<null, string> {
  readonly host: Host;
  readonly group: ProcessGroup;
  private readonly sim: Simulation;
  private readonly usual: string;
  private readonly orders: { readonly line: string }[] = [];

  constructor(sim: Simulation, host: Host, line: string) {
    this.sim = sim;
    this.host = host;
    this.group = host.newGroup();
    this.usual = line;
  }

  get listening(): boolean {
    return this.host.state === 'up';
  }

  /** Overrides the reply; the latest override wins. Returns a function that removes it. */
  order(line: string): () => void {
    const order = { line };
    this.orders.push(order);
    return () => this.orders.splice(this.orders.indexOf(order), 1);
  }

  handle(_: null, respond: (answer: string) => void): void {
    const line = this.orders.at(-1)?.line ?? this.usual;
    if (line.includes(IDLE_SHARE)) this.host.spawn(this.measure(line, respond), this.group);
    else respond(line);
  }

  private *measure(line: string, respond: (answer: string) => void): Process {
    const { cpu } = this.host;
    const { served, offered } = cpu;
    yield this.sim.hold(SECOND);
    const busy = (cpu.served - served) / (cpu.offered - offered);
    respond(line.replaceAll(IDLE_SHARE, `${Math.round(100 * (1 - busy))}%`));
  }
}
