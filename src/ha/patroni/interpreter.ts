/**
 * What Patroni takes of its machine's cores. It is written in Python, whose threads take turns (the
 * global interpreter lock): little work, but it all lies between the end of a leader key and the
 * first write after it, where a step is a matter of milliseconds.
 *
 * Measured with 3.0.2 on an AMD EPYC of 2.6 GHz: 5 to 7 ms a cycle with one or two requests to the
 * store, and the others each by itself. Together they make a switchover as long as it was where a
 * prepared SELECT took a backend 23 us (`test/ha/patroni/switchover-time.test.ts`); a profile's
 * `agent_factor` scales them. Left out: a thread that has its turn is not interrupted after 5 ms.
 */
import type { Host } from '../../hardware/host.ts';
import { MICROSECOND, type Simulation, Station } from '../../kernel/index.ts';

const WORK = {
  /** Up to its decision a cycle reads what the store and Postgres say, */
  looking: 2500 * MICROSECOND,
  /** and after it, it sees to slots, its member key and the log. */
  closing: 2000 * MICROSECOND,
  /** A request to the store, and the reading of its answer. */
  request: 500 * MICROSECOND,
  /** An answer of the REST API: a thread, a query, JSON. */
  answer: 1700 * MICROSECOND,
  /** A pool of threads, to ask several members at once. */
  threads: 2000 * MICROSECOND,
} as const;

/** A program that Patroni runs to its end, such as pg_controldata. */
const PROGRAM = 1700 * MICROSECOND;

export class Interpreter {
  private readonly host: Host;
  private readonly lock: Station;

  constructor(sim: Simulation, host: Host) {
    this.host = host;
    this.lock = new Station(sim, 1);
  }

  /** `yield python.does('answer')`: the running process goes on when that is done. */
  does(work: keyof typeof WORK): undefined {
    const time = Math.round(WORK[work] * this.host.agentFactor);
    this.host.cpu.serveWhole(time, this.lock.occupy(time));
  }

  /** `yield python.runs(2)`: so many programs one after the other, beside its own threads. */
  runs(programs: number): undefined {
    this.host.cpu.serveWhole(Math.round(programs * PROGRAM * this.host.agentFactor));
  }
}
