/**
 * A client thread that serves many sessions, as in pgbench -j or a driver's event loop.
 *
 * Like pgbench (pgbench.c:threadRun), it makes passes over its sessions in numeric order. One pass
 * reads the replies that poll found and sends those sessions' next statements. Sessions whose
 * transaction ended start the next one in a separate pass, before the next poll. pgbench measures
 * latency between these two passes, so the wait between transactions is not counted.
 *
 * After sending a statement, the thread checks for the reply at once (advanceConnectionState). If
 * the backend preempted it, the reply is ready when it gets the core back, and it continues with
 * the same session while the others wait. So when client and server share a host, some transactions
 * take a twentieth of the mean latency and others three times the mean. This needs a profile with
 * `loopback: 0`, as for a Unix socket; with any delay, the thread has moved on.
 */
import { type Cores, type ProcessRole, threadAmong } from '../hardware/cores/cores.ts';
import type { Nanoseconds, Process, ProcessId, Simulation } from '../kernel/index.ts';

/** The kinds of CPU burst: reading replies, starting a transaction, and waiting for a core. */
const ANSWERED = 0;
const BEGINNING = 1;
const LOOKING = 2;

/**
 * The relative cost of a message that needs no poll. pgbench 15.18, sharing a core with its
 * backend, took 6.1 and 6.4 us per message when always preempted, and 8.6 and 8.8 us when never
 * preempted (select-only, simple-update; medians of 20 interleaved runs).
 */
const WITHOUT_POLL = 0.71;

/** A session's request for the thread's time. */
interface Turn {
  readonly session: number;
  readonly process: ProcessId;
  readonly ticket: number;
  readonly duration: Nanoseconds;
  /** The part of `duration` spent polling. */
  readonly polling: number;
}

export class ClientThread {
  private readonly sim: Simulation;
  private readonly cpu: Cores;
  private readonly role: ProcessRole;
  /** Pending requests by session: to read a reply (`answered`) or start a transaction. */
  private readonly answered = new Map<number, Turn>();
  private readonly beginning = new Map<number, Turn>();
  private process: ProcessId = -1;
  private idleTicket = -1;

  /** `threads` is the total number of threads in the client process. */
  constructor(sim: Simulation, cpu: Cores, threads = 1) {
    this.sim = sim;
    this.cpu = cpu;
    this.role = threadAmong(threads);
  }

  start(): void {
    this.process = this.sim.spawn(this.run());
  }

  /**
   * `yield thread.serve(n, d, whole)` resumes session n once the thread has worked for time d on
   * it. `whole` is the total work for the message whose reply it reads, or 0 if it reads none.
   */
  serve(session: number, duration: Nanoseconds, whole: Nanoseconds = 0): undefined {
    this.ask(this.answered, session, duration, whole * (1 - WITHOUT_POLL));
  }

  /** `yield thread.begin(n)` resumes session n when it is its turn to start a transaction. */
  begin(session: number): undefined {
    this.ask(this.beginning, session, 0, 0);
  }

  private ask(
    turns: Map<number, Turn>,
    session: number,
    duration: Nanoseconds,
    polling: number,
  ): void {
    const { sim } = this;
    turns.set(session, { session, process: sim.running, ticket: sim.park(), duration, polling });
    sim.wake(this.process, this.idleTicket);
  }

  private *run(): Process {
    const { sim, cpu, role } = this;
    for (;;) {
      if (this.answered.size + this.beginning.size === 0) {
        this.idleTicket = sim.park();
        yield;
        yield cpu.serve(0, null, LOOKING, role);
      }
      const kind = this.beginning.size > 0 ? BEGINNING : ANSWERED;
      const turns = kind === BEGINNING ? this.beginning : this.answered;
      const pass = [...turns.values()].sort((a, b) => a.session - b.session);
      turns.clear();
      for (const first of pass) {
        for (let turn: Turn | undefined = first; turn; turn = this.takeAnswer(first.session)) {
          const spared = turn === first ? 0 : Math.round(turn.polling);
          if (turn.duration > 0) yield cpu.serve(turn.duration - spared, null, kind, role);
          sim.wake(turn.process, turn.ticket);
          yield cpu.serve(0, null, LOOKING, role);
        }
      }
    }
  }

  private takeAnswer(session: number): Turn | undefined {
    const turn = this.answered.get(session);
    this.answered.delete(session);
    return turn;
  }
}
