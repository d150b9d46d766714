/** Keeps a bounded sample of a run's transactions, with their statements and wait events. */
import type { Nanoseconds } from '../../kernel/time.ts';
import { waitEventName } from '../../measure/metrics/server/waits.ts';
import { groupsOfSessions, type Observed, sessionName } from '../../measure/observed.ts';
import type { Executor } from '../../postgres/executor/executor.ts';
import type { Statement } from '../../postgres/protocol/statement.ts';
import type { StatementProbe } from '../../postgres/protocol/statement-meter.ts';
import { textOf } from '../../postgres/protocol/statement-text.ts';
import type { World } from '../../run/build/world.ts';
import { FAILURES } from '../../workload/events.ts';

/** The size of each of the two samples of slow transactions: by latency and by service time. */
const SLOWEST = 25;
/** A run has this many intervals. Each contributes its first success and its first failure. */
const INTERVALS = 100;
/** The most statements kept of a transaction, and the most wait events of a statement. */
const MOST_STATEMENTS = 50;
const MOST_WAITS = 20;

export interface WaitSpan {
  event: string;
  from: Nanoseconds;
  to: Nanoseconds;
}

export interface StatementSpan {
  text: string;
  server: string;
  failed: boolean;
  from: Nanoseconds;
  to: Nanoseconds;
  waits: WaitSpan[];
}

export interface SampledTransaction {
  name: string;
  group: string;
  session: string;
  /** `acknowledged`, `retried`, `unknown`, `unfinished`, or the error's SQLSTATE. */
  outcome: string;
  sample: 'slowest' | 'regular' | 'unsuccessful' | 'unfinished';
  /** Its arrival, the time at which a session began it, and its end. */
  from: Nanoseconds;
  began: Nanoseconds;
  to: Nanoseconds;
  statements: StatementSpan[];
  /** The number of statements beyond `MOST_STATEMENTS`. */
  omitted: number;
}

/** A statement in a backend. `to` is null while it runs. */
interface Execution {
  statement: Statement;
  server: string;
  failed: boolean;
  from: Nanoseconds;
  to: Nanoseconds | null;
  waits: WaitSpan[];
}

/** The transaction that a session is running. */
interface Attempt {
  transaction: number;
  from: Nanoseconds;
  began: Nanoseconds;
  executions: Execution[];
  omitted: number;
}

type Ranked = { key: number; transaction: SampledTransaction }[];

export class TransactionSampler implements StatementProbe {
  private readonly run: Observed;
  private readonly groupOf: Int32Array;
  private readonly attempts = new Map<number, Attempt>();
  private readonly running = new Map<Executor, Execution>();
  private readonly periodic: SampledTransaction[] = [];
  private readonly dueAt = { regular: 0, unsuccessful: 0 };
  private readonly byLatency: Ranked = [];
  private readonly byService: Ranked = [];

  constructor({ observed }: World) {
    this.run = observed;
    this.groupOf = groupsOfSessions(observed.groups);
    const { workload, postgres } = observed;
    postgres.statementProbes.push(this);
    workload.invoked.observe((at, session, transaction) => {
      if (session >= 0) this.start(session, transaction, at, at);
    });
    workload.began.observe((at, session, transaction, waited) =>
      this.start(session, transaction, at - waited, at),
    );
    workload.acknowledged.observe((at, session, _, latency, service) =>
      this.acknowledged(session, at - latency, at - service),
    );
    workload.failed.observe((_, session, __, failure) => this.failed(session, FAILURES[failure]!));
    workload.unknown.observe((_, session) => this.failed(session, 'unknown'));
    workload.retried.observe((at, session, transaction) => {
      const from = this.attempts.get(session)?.from ?? at;
      this.failed(session, 'retried');
      this.start(session, transaction, from, at);
    });
  }

  begin(executor: Executor, statement: Statement): void {
    const attempt = this.attempts.get(statement.session);
    if (attempt === undefined) return;
    if (attempt.executions.length === MOST_STATEMENTS) {
      attempt.omitted++;
      return;
    }
    const { clock } = this.run;
    const { wait, server } = executor;
    const waits: WaitSpan[] = [];
    const from = clock.now;
    const execution = { statement, server: server.name, failed: false, from, to: null, waits };
    attempt.executions.push(execution);
    this.running.set(executor, execution);
    wait.onChange = () => extend(waits, wait.name, clock.now);
    wait.onChange();
  }

  end(executor: Executor, _: Statement, succeeded: boolean): void {
    const execution = this.running.get(executor);
    if (execution === undefined) return;
    this.running.delete(executor);
    executor.wait.onChange = null;
    execution.to = this.run.clock.now;
    execution.failed = !succeeded;
  }

  /** Returns the sample in order of arrival, with the oldest transactions that never ended. */
  finish(): SampledTransaction[] {
    const unfinished = [...this.attempts]
      .sort(([, a], [, b]) => a.from - b.from)
      .slice(0, SLOWEST)
      .map(([session, attempt]) => this.sampleOf(session, attempt, 'unfinished', 'unfinished'));
    const slowest = [...this.byLatency, ...this.byService].map(({ transaction }) => transaction);
    for (const transaction of slowest) transaction.sample = 'slowest';
    const all = new Set([...slowest, ...this.periodic, ...unfinished]);
    return [...all].sort((a, b) => a.from - b.from);
  }

  private start(session: number, transaction: number, from: Nanoseconds, began: Nanoseconds): void {
    this.attempts.set(session, { transaction, from, began, executions: [], omitted: 0 });
  }

  private acknowledged(session: number, from: Nanoseconds, began: Nanoseconds): void {
    const attempt = this.attempts.get(session);
    if (attempt === undefined) return;
    this.attempts.delete(session);
    const { clock, warmup } = this.run;
    const [latency, service] = [clock.now - from, clock.now - began];
    const isDue = this.takeTurn('regular');
    const isWarm = clock.now >= warmup;
    const isSlow = isWarm && (ranks(this.byLatency, latency) || ranks(this.byService, service));
    if (!isDue && !isSlow) return;
    const transaction = this.sampleOf(session, { ...attempt, from, began }, 'acknowledged');
    if (isDue) this.periodic.push(transaction);
    if (!isSlow) return;
    rank(this.byLatency, latency, transaction);
    rank(this.byService, service, transaction);
  }

  private failed(session: number, outcome: string): void {
    const attempt = this.attempts.get(session);
    this.attempts.delete(session);
    if (attempt === undefined || !this.takeTurn('unsuccessful')) return;
    this.periodic.push(this.sampleOf(session, attempt, outcome, 'unsuccessful'));
  }

  /** Returns true once per interval and sample. */
  private takeTurn(sample: 'regular' | 'unsuccessful'): boolean {
    const { clock, duration } = this.run;
    if (clock.now < this.dueAt[sample]) return false;
    const interval = Math.max(duration, clock.now) / INTERVALS;
    this.dueAt[sample] = (Math.floor(clock.now / interval) + 1) * interval;
    return true;
  }

  private sampleOf(
    session: number,
    { transaction, from, began, executions, omitted }: Attempt,
    outcome: string,
    sample: SampledTransaction['sample'] = 'regular',
  ): SampledTransaction {
    const { groups, transactions, clock } = this.run;
    return {
      name: transactions[transaction]!.name,
      group: groups[this.groupOf[session]!]!.options.name,
      session: sessionName(groups, session),
      ...{ outcome, sample, from, began, to: clock.now, omitted },
      statements: executions.filter((each) => each.from >= began).map((each) => this.spanOf(each)),
    };
  }

  /** A statement that is still running is cut off at the present time. */
  private spanOf({ statement, server, failed, from, to: end, waits }: Execution): StatementSpan {
    const { clock, postgresVersion } = this.run;
    const to = end ?? clock.now;
    const named = waits
      .map((wait, i) => ({
        event: waitEventName(wait.event, postgresVersion),
        from: wait.from,
        to: i === waits.length - 1 ? to : wait.to,
      }))
      .filter((wait) => wait.to > wait.from);
    return { text: textOf(statement), server, failed, from, to, waits: named };
  }
}

/** Ends the last wait and begins `event`. Waits beyond the limit become one span. */
function extend(waits: WaitSpan[], event: string, at: Nanoseconds): void {
  if (waits.length > MOST_WAITS) return;
  if (waits.at(-1)?.from === at) waits.pop();
  const last = waits.at(-1);
  if (last?.event === event) return;
  if (last) last.to = at;
  waits.push({ event: waits.length < MOST_WAITS ? event : 'further waits', from: at, to: at });
}

function ranks(ranked: Ranked, key: number): boolean {
  return ranked.length < SLOWEST || key > ranked[SLOWEST - 1]!.key;
}

function rank(ranked: Ranked, key: number, transaction: SampledTransaction): void {
  ranked.push({ key, transaction });
  ranked.sort((a, b) => b.key - a.key).splice(SLOWEST);
}
