import type { Interrupt, ProcessId, Simulation } from './simulation.ts';

/** Processes that are frozen and killed together, such as those of one host or server. */
export class ProcessGroup {
  frozen = false;
  private readonly sim: Simulation;
  private readonly members = new Set<ProcessId>(); // a Set keeps the order of creation

  constructor(sim: Simulation) {
    this.sim = sim;
  }

  get isEmpty(): boolean {
    return this.members.size === 0;
  }

  add(process: ProcessId): void {
    this.members.add(process);
  }

  delete(process: ProcessId): void {
    this.members.delete(process);
  }

  /** Ends all members in the order of their creation. */
  kill(): void {
    for (const process of [...this.members]) this.sim.kill(process);
  }

  interrupt(interrupt: Interrupt): void {
    for (const process of [...this.members]) this.sim.interrupt(process, interrupt);
  }

  freeze(): void {
    this.frozen = true;
    for (const process of this.members) this.sim.freeze(process);
  }

  thaw(): void {
    this.frozen = false;
    for (const process of this.members) this.sim.thaw(process);
  }
}
