import type { Topic } from '../kernel/trace.ts';
import { Failovers } from './failovers.ts';
import { OperationHistory } from './history/history.ts';
import { InFlight } from './in-flight.ts';
import { Journal } from './journal.ts';
import { Ledger } from './ledger.ts';
import type { Observed } from './observed.ts';

/**
 * What several families, laws and invariants ask. Each part is made when it is first asked for, so
 * that a run which is only checked pays for what its checks need; that has to be before the run.
 */
export class SharedMeters {
  /** What sessions read and wrote; null where nobody has asked for it. */
  readonly history: OperationHistory | null;
  private readonly run: Observed;
  private readonly madeAt: number;
  private readonly journals = new Map<Topic<number[]>, Journal>();
  private ofCommits: Ledger | null = null;
  private ofTransactions: InFlight | null = null;
  private ofLeaders: Failovers | null = null;
  private ofSessions: OperationHistory | null = null;

  constructor(run: Observed, history: OperationHistory | null = null) {
    this.run = run;
    this.history = history;
    this.madeAt = run.clock.now;
  }

  /** Events of servers, for who can wait for them. */
  journalOf(topic: Topic<number[]>): Journal {
    const journal =
      this.journals.get(topic) ?? this.inTime(() => new Journal(topic, this.run.instances.length));
    this.journals.set(topic, journal);
    return journal;
  }

  get ledger(): Ledger {
    this.ofCommits ??= this.inTime(() => new Ledger(this.run));
    return this.ofCommits;
  }

  get inFlight(): InFlight {
    this.ofTransactions ??= this.inTime(() => new InFlight(this.run));
    return this.ofTransactions;
  }

  get failovers(): Failovers {
    this.ofLeaders ??= this.inTime(() => new Failovers(this.run));
    return this.ofLeaders;
  }

  /** The history for who cannot do without it. */
  get operations(): OperationHistory {
    this.ofSessions ??= this.history ?? this.inTime(() => new OperationHistory(this.run));
    return this.ofSessions;
  }

  /** Who begins to observe in the middle of a run would know half of it. */
  private inTime<Part>(make: () => Part): Part {
    if (this.run.clock.now === this.madeAt) return make();
    throw new Error('a shared meter was asked for after the run had begun');
  }
}
