/**
 * A thread of a client program that serves many sessions: pgbench -j, a driver's event loop.
 *
 * Kept: pgbench's passes over its sessions, in the order of their numbers (pgbench.c:threadRun).
 * One reads the answers that are there when it looks (poll) and sends the sessions' next
 * statements; whose transaction has ended begins the next one in a pass of its own, which comes
 * before the thread looks again. pgbench's latency is from the one turn to the other: what a
 * session waits between its transactions is in no latency.
 *
 * Having sent a statement it looks for the answer at once (advanceConnectionState). If the backend
 * has taken its core, the answer is there when it has one again, and it goes on with the same
 * session while all others wait: on a machine that it shares with its server some transactions take
 * a twentieth of the mean, and others three times as long. That takes a profile with `loopback: 0`,
 * as a Unix socket has it: a message that is some time on its way finds the thread further on.
 */
import { type Cores, type Role, threadAmong } from '../hardware/cores/cores.ts';
import type { Nanoseconds, Process, ProcessId, Simulation } from '../kernel/index.ts';

/** What it does, as kinds of visits of a core: reading answers, beginning, and having a core. */
const ANSWERED = 0;
const BEGINNING = 1;
const LOOKING = 2;

/**
 * What a message costs it that it does not have to poll for, as a share of what others do: pgbench
 * 15.18 on the core of its backend took 6.1 and 6.4 us a message where that always preempted it,
 * 8.6 and 8.8 where it never did (select-only, simple-update; medians of 20 in turns).
 */
const WITHOUT_POLL = 0.71;

/** What a session wants of it. */
interface Turn {
  readonly session: number;
  readonly process: ProcessId;
  readonly ticket: number;
  readonly duration: Nanoseconds;
  /** What of it is for polling. */
  readonly polling: number;
}

export class ClientThread {
  private readonly sim: Simulation;
  private readonly cpu: Cores;
  private readonly role: Role;
  /** By session: those with an answer to read, and those that begin a transaction. */
  private readonly answered = new Map<number, Turn>();
  private readonly beginning = new Map<number, Turn>();
  private process: ProcessId = -1;
  private idleTicket = -1;

  /** One of so many threads of its program. */
  constructor(sim: Simulation, cpu: Cores, threads = 1) {
    this.sim = sim;
    this.cpu = cpu;
    this.role = threadAmong(threads);
  }

  start(): void {
    this.process = this.sim.spawn(this.run());
  }

  /**
   * `yield thread.serve(n, d, whole)`: session n, which runs, goes on when the thread has worked d
   * for it. `whole` is the work for the message whose answer it reads; 0 if it reads none.
   */
  serve(session: number, duration: Nanoseconds, whole: Nanoseconds = 0): undefined {
    this.ask(this.answered, session, duration, whole * (1 - WITHOUT_POLL));
  }

  /** `yield thread.begin(n)`: session n goes on when it is its turn to begin a transaction. */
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
