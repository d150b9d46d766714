/**
 * Delays packets in user space, because many kernels lack netem. A rule readdresses each frame of a
 * slow link to `delay-line.py`, and writes the delay and both hosts into its source address. That
 * process restores the addresses, and returns the frame to the bridge when it is due.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { system } from './isolation.ts';
import { macOf, portOf } from './network.ts';
import type { HostPlan, LinkDelay, Slowdown } from './protocol.ts';

const DEVICE = 'delay';
const ADDRESS = '02:00:00:00:01:00';
const TICK_SECONDS = 0.0001;
const MOST_TICKS = 0xffffff;
const SCRIPT = fileURLToPath(new URL('delay-line.py', import.meta.url));

export class SlowLinks {
  private readonly hosts: ReadonlyMap<string, HostPlan>;
  private readonly delays: readonly LinkDelay[];
  private readonly slowdowns = new Set<Slowdown>();

  constructor(hosts: readonly HostPlan[], delays: readonly LinkDelay[]) {
    this.hosts = new Map(hosts.map((host) => [host.name, host]));
    this.delays = delays;
  }

  /** Gives the links their usual delays. */
  async start(): Promise<void> {
    if (this.delays.length === 0) return;
    // The bridge must not learn that the hosts are behind this port.
    const commands = [
      `tuntap add ${DEVICE} mode tap`,
      `link set ${DEVICE} master hub txqueuelen 20000 up`,
      `link set ${DEVICE} type bridge_slave learning off flood off`,
    ];
    system('ip -batch -', `${commands.join('\n')}\n`);
    const line = spawn('python3', [SCRIPT, DEVICE, ADDRESS, String(TICK_SECONDS)], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    line.on('exit', () => {
      throw new Error('the process that delays packets has ended');
    });
    await once(line.stdout, 'data');
    system(`bridge fdb add ${ADDRESS} dev ${DEVICE} master static`);
    this.load();
  }

  /** Slows links further. Returns the undo. */
  slow(slowdown: Slowdown): () => void {
    this.slowdowns.add(slowdown);
    this.load();
    return () => {
      this.slowdowns.delete(slowdown);
      this.load();
    };
  }

  private ruleOf({ link: [sender, receiver], seconds }: LinkDelay): string {
    const total = [...this.slowdowns]
      .filter(({ links }) => links.some(([a, b]) => a === sender && b === receiver))
      .reduce((sum, { factor, added }) => sum * factor + added, seconds);
    const ticks = Math.min(MOST_TICKS, Math.round(total / TICK_SECONDS));
    const [from, to] = [this.hosts.get(sender)!, this.hosts.get(receiver)!];
    const bytes = [6, ticks >> 16, (ticks >> 8) & 255, ticks & 255, from.number, to.number];
    const label = bytes.map((byte) => byte.toString(16).padStart(2, '0')).join(':');
    const match = `iifname "${portOf(from)}" ether daddr ${macOf(to)}`;
    return `${match} ether saddr set ${label} ether daddr set ${ADDRESS}`;
  }

  private load(): void {
    const lines = [
      'add table bridge lab',
      'add chain bridge lab delays { type filter hook prerouting priority 0; }',
      'flush chain bridge lab delays',
      ...this.delays.map((each) => `add rule bridge lab delays ${this.ruleOf(each)}`),
    ];
    system(`nft ${lines.join('; ')}`);
  }
}
