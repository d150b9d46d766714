import type { Host } from '../hardware/host.ts';
import type { Process, ProcessGroup } from '../kernel/index.ts';

/**
 * A program that its machine starts at boot and that a fault can kill: the agent beside a server, a
 * monitor, a witness. What it remembers it has to forget by itself when `main` begins anew.
 */
export class Daemon {
  readonly host: Host;
  readonly group: ProcessGroup;
  isRunning = true;
  private readonly main: (begins: 'in service' | 'restart') => Process;

  /** The run begins: it has been running for long. */
  constructor(host: Host, main: (begins: 'in service' | 'restart') => Process) {
    this.host = host;
    this.group = host.newGroup();
    this.main = main;
    host.onPowerOff(() => {
      this.isRunning = false;
    });
    host.onPowerOn(() => this.start());
    host.spawn(main('in service'), this.group);
  }

  start(): void {
    if (this.isRunning || this.host.state === 'off') return;
    this.isRunning = true;
    this.host.spawn(this.main('restart'), this.group);
  }

  /** SIGKILL; what it was doing to a server beside it is left half done. */
  crash(): void {
    this.isRunning = false;
    this.group.kill();
  }
}
