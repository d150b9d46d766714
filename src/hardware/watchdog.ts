/**
 * A host's hardware watchdog (/dev/watchdog). The process that opens it must write to it within
 * every timeout, or the host is reset. The timer keeps running while processes or the whole host
 * are paused. It also keeps running if its owner dies without the magic close, and another process
 * may then open it.
 *
 * Left out: nowayout devices, pretimeouts, and softdog, whose timer pauses with its host. Source:
 * Documentation/watchdog/watchdog-api.rst in the Linux kernel.
 */
import { type Nanoseconds, NEVER, type Process, Signal, type Simulation } from '../kernel/index.ts';
import type { Host } from './host.ts';

export class WatchdogDevice {
  /** A process has the device open, so a second open fails. */
  isOpen = false;
  private timeout: Nanoseconds = 0;
  private deadline: Nanoseconds = NEVER;
  private readonly sim: Simulation;
  private readonly host: Host;
  private readonly bootTime: Nanoseconds;
  private readonly armed: Signal;
  private readonly onReset: (timeout: Nanoseconds) => void;

  /** `onReset` is called just before the host is reset. */
  constructor(
    sim: Simulation,
    host: Host,
    bootTime: Nanoseconds,
    onReset: (timeout: Nanoseconds) => void,
  ) {
    this.sim = sim;
    this.host = host;
    this.bootTime = bootTime;
    this.onReset = onReset;
    this.armed = new Signal(sim);
    host.onPowerOff(() => this.close());
    sim.spawn(this.timer());
  }

  /** Opens the device and starts the timer. Returns false if it is already open. */
  open(timeout: Nanoseconds): boolean {
    if (this.isOpen) return false;
    this.isOpen = true;
    this.timeout = timeout;
    this.keepalive();
    this.armed.fire();
    return true;
  }

  keepalive(): void {
    this.deadline = this.sim.now + this.timeout;
  }

  /** The magic close: the timer stops. */
  close(): void {
    this.isOpen = false;
    this.deadline = NEVER;
  }

  /** Releases the device without the magic close, so the timer keeps running. */
  abandon(): void {
    this.isOpen = false;
  }

  private *timer(): Process {
    const { sim, host } = this;
    for (;;) {
      if (sim.now < this.deadline) yield this.armed.wait(this.deadline);
      else {
        this.onReset(this.timeout);
        host.reset(this.bootTime);
      }
    }
  }
}
