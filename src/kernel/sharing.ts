import type { Process, ProcessId, Simulation } from './simulation.ts';
import { type Nanoseconds, NEVER } from './time.ts';
import { Signal } from './waiting.ts';

interface Visit {
  readonly end: number; // in virtual time
  readonly process: ProcessId;
  readonly ticket: number;
}

/**
 * Processor sharing: n servers divide their capacity evenly among all jobs, and no job gets more
 * than one server. A virtual clock runs at the rate at which each job is served, so a job ends at a
 * fixed virtual time regardless of later arrivals and departures.
 */
export class SharingStation {
  private readonly sim: Simulation;
  private readonly servers: number;
  private readonly visits: Visit[] = []; // sorted by end
  private readonly arrival: Signal;
  private ownTime = 0;
  private since: Nanoseconds = 0;

  constructor(sim: Simulation, servers: number) {
    this.sim = sim;
    this.servers = servers;
    this.arrival = new Signal(sim);
    sim.spawn(this.departures());
  }

  /** `yield station.serve(d)` resumes the running process after it has received service d. */
  serve(duration: Nanoseconds): undefined {
    this.catchUp();
    const end = this.ownTime + duration;
    let at = this.visits.length;
    while (at > 0 && this.visits[at - 1]!.end > end) at--;
    this.visits.splice(at, 0, { end, process: this.sim.running, ticket: this.sim.park() });
    this.arrival.fire();
  }

  private get rate(): number {
    return Math.min(1, this.servers / this.visits.length);
  }

  private catchUp(): void {
    if (this.visits.length === 0)
      this.ownTime = 0; // keeps it small, for precision
    else this.ownTime += (this.sim.now - this.since) * this.rate;
    this.since = this.sim.now;
  }

  private *departures(): Process {
    for (;;) {
      const next = this.visits[0];
      const left = next ? Math.ceil((next.end - this.ownTime) / this.rate) : NEVER;
      yield this.arrival.wait(this.sim.now + left);
      this.catchUp();
      while (this.visits.length > 0 && this.visits[0]!.end <= this.ownTime + 1e-6) {
        const { process, ticket } = this.visits.shift()!;
        this.sim.wake(process, ticket);
      }
    }
  }
}
