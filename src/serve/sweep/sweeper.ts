/** Causes the faults of the sweep in turn, and lets the application recover between them. */
import { type Nanoseconds, SECOND } from '../../kernel/time.ts';
import type { Scene } from '../drill/failures.ts';
import { hasSucceeded, latestSuccesses } from '../requests/recovery.ts';
import type { RequestStatement, Step } from '../requests/request-statements.ts';
import { type SentRequest, USUAL_INTERVAL } from '../requests/requester.ts';
import { QUIET } from '../requests/trial.ts';
import type { SweepFault, SweepRow } from './plan.ts';

/** What has happened in the time of one row. */
export interface Turn {
  readonly row: SweepRow;
  readonly from: Nanoseconds;
  /** The fault that each token has met. */
  readonly hits: Map<string, SweepFault>;
}

type StatementFault = Extract<SweepFault, { kind: 'statement' }>;
type Hit = { readonly request: SentRequest; readonly step: Step };

/**
 * More breaks than the usual pools have connections, in a time that all of them share. Breaks of
 * one kind take the same path in an application, so their leaks add up, and each kind has a least.
 * A silent break and one with FATAL take different paths, so each form gets all of this.
 */
const REPEATS = { count: 16, time: 60 * SECOND, timeOfKind: 15 * SECOND } as const;
/** Stalls overlap if there are more of them than this, until the application has timed out. */
const MOST_WAVES = 10;
const TRIES = 3;
/**
 * The healthy requests after a row: enough to use each connection of a pool, within these limits.
 */
const HEALTHY = { perSession: 2, least: 3, most: 32 } as const;

export class Sweeper {
  readonly turns: Turn[] = [];
  /** Whether the application has recovered from every fault so far. */
  isHealed = true;
  /** Whether time has ended the repeats of any break. */
  isCutShort = false;
  /** When the last row ended. */
  endAt: Nanoseconds = 0;
  private readonly scene: Scene;
  private readonly missed = new Set<RequestStatement>();

  constructor(scene: Scene) {
    this.scene = scene;
  }

  /**
   * Ends at the first fault from which the application does not recover. `onNextRow` is called
   * between two rows.
   */
  async run(rows: readonly SweepRow[], onNextRow?: () => void): Promise<void> {
    const all = rows.flatMap(({ faults }) => faults).filter((each) => each.kind === 'statement');
    const stalls = all.filter(({ mishap }) => typeof mishap === 'object');
    const wave = Math.ceil(stalls.length / MOST_WAVES);
    const shareOf = ({ statement: { role }, mishap }: StatementFault): Nanoseconds => {
      const alike = all.filter((each) => each.statement.role === role && each.mishap === mishap);
      const common = REPEATS.time / (all.length - stalls.length);
      return Math.max(common, REPEATS.timeOfKind / alike.length);
    };
    let hasTimedOut = false;
    for (const row of rows) {
      if (this.turns.length > 0) onNextRow?.();
      const turn: Turn = { row, from: this.now, hits: new Map() };
      this.turns.push(turn);
      for (const fault of row.faults) {
        if (fault.kind === 'idle') await this.closeIdle(fault, turn);
        else if (fault.kind === 'refusal') await this.refuse(fault, turn);
        else if (stalls.includes(fault)) {
          const isFirst =
            stalls.find((each) => each.statement.role === fault.statement.role) === fault;
          const hit = await this.strike(fault, turn);
          const awaited = hit?.request.endedAt === null ? hit.request : null;
          const answeredAt = this.scene.cluster.faults.disturbedUntil;
          if (hit && isFirst) await this.pileUp(fault, turn);
          const endsWave = (stalls.length - 1 - stalls.indexOf(fault)) % wave === 0;
          if (isFirst || endsWave || hasTimedOut) await this.outlast();
          hasTimedOut ||= (awaited?.endedAt ?? Infinity) < answeredAt - SECOND / 2;
        } else await this.repeat(fault, turn, shareOf(fault));
        this.endAt = this.now;
        if (!this.isHealed) return;
      }
      // Stalls that overlap share the healthy requests after the last of them.
      if (this.now >= this.scene.cluster.faults.disturbedUntil) await this.confirm();
      this.endAt = this.now;
      if (!this.isHealed) return;
    }
  }

  private get now(): Nanoseconds {
    return this.scene.cluster.now;
  }

  private async repeat(fault: StatementFault, turn: Turn, share: Nanoseconds): Promise<void> {
    const { trial, waitUntil } = this.scene;
    // A server that has committed sends its reply before any FATAL, or else neither of them.
    const forms = fault.statement.role === 'commit' && fault.mishap === 'after' ? 1 : 2;
    const until = this.now + forms * share;
    for (let i = 0; i < forms * REPEATS.count && this.isHealed; i++) {
      this.isCutShort ||= this.now >= until;
      if (this.now >= until) return;
      const hit = await this.strike(fault, turn, i % forms === 1);
      if (hit === null) return;
      await waitUntil(() => trial.requester.isIdle);
      // Without a token, the retry of this job would look like the next job.
      const mayRetry = hit.step.token === null && hasSucceeded(hit.request);
      const isFinished = !mayRetry || (await trial.awaitWork(hit.request.token));
      await this.heal();
      if (!isFinished) return;
    }
  }

  /** Stalls more requests during the first half of a stall, since a timeout can leak too. */
  private async pileUp(fault: StatementFault, turn: Turn): Promise<void> {
    const until = (this.now + this.scene.cluster.faults.disturbedUntil) / 2;
    for (let i = 1; i < REPEATS.count && this.now < until; i++)
      if ((await this.aim(fault, turn, until)) === null) return;
  }

  /** Sends requests until one meets the fault. Returns null if none does. */
  private async strike(fault: StatementFault, turn: Turn, isFatal = false): Promise<Hit | null> {
    for (let i = 0; i < TRIES && this.isHealed && !this.missed.has(fault.statement); i++) {
      const hit = await this.aim(fault, turn, Infinity, isFatal);
      if (hit !== null) return hit;
      await this.heal();
    }
    this.missed.add(fault.statement);
    return null;
  }

  private async aim(
    fault: StatementFault,
    turn: Turn,
    until: Nanoseconds,
    isFatal = false,
  ): Promise<Hit | null> {
    const { cluster, trial, waitUntil } = this.scene;
    const { statement, mishap, title } = fault;
    let step = null as Step | null;
    const request = trial.requester.sendOne();
    const span = typeof mishap === 'object' ? mishap.stall : 0;
    const ownerOf = ({ token }: Step): string =>
      token ?? (request.endedAt === null ? null : trial.watch.latestToken) ?? request.token;
    trial.watch.arm({
      ...{ statement, mishap, isFatal },
      // No job meets two faults, so none uses up its retries.
      spares: (each) => this.turns.some(({ hits }) => hits.has(ownerOf(each))),
      onSpring(each) {
        step = each;
        turn.hits.set(ownerOf(each), fault).set(request.token, fault);
        request.grace = span;
        queueMicrotask(() => cluster.faults.note(title, span));
      },
    });
    const end = (): Nanoseconds =>
      (request.endedAt ?? Infinity) + (hasSucceeded(request) ? QUIET : 0);
    await waitUntil(() => step !== null || this.now >= Math.min(until, end()));
    trial.watch.arm(null);
    return step && { request, step };
  }

  /** A new connection takes the place of a closed one, so each kind of use goes first. */
  private async closeIdle(fault: SweepFault, turn: Turn): Promise<void> {
    const { cluster, trial } = this.scene;
    const first = new Set(trial.watch.sessions);
    const uses = new Set<string | undefined>();
    for (let i = 0; i < REPEATS.count && this.isHealed; i++) {
      const idle = [...trial.watch.sessions].filter(({ isIdle }) => isIdle);
      const next = idle.find(({ use }) => !uses.has(use)) ?? idle.find((each) => first.has(each));
      if (next === undefined) return;
      uses.add(next.use);
      next.cut(i % 2 === 1);
      cluster.faults.note('an idle connection closes', USUAL_INTERVAL);
      await this.expose(fault, turn);
    }
  }

  private async refuse(fault: SweepFault & { span: Nanoseconds }, turn: Turn): Promise<void> {
    const { cluster, trial } = this.scene;
    cluster.isRefusing = true;
    cluster.faults.note(fault.title, fault.span);
    for (const [i, session] of [...trial.watch.sessions].entries()) session.cut(i % 2 === 1);
    await this.expose(fault, turn);
  }

  /** Counts all requests as hits until the application has recovered. */
  private async expose(fault: SweepFault, turn: Turn): Promise<void> {
    const { sent } = this.scene.trial.requester;
    const start = sent.length;
    await this.outlast();
    for (const { token } of sent.slice(start)) turn.hits.set(token, fault);
  }

  /** Lets requests flow for as long as a fault lasts, and then lets the application recover. */
  private async outlast(): Promise<void> {
    const { cluster, trial, waitUntil } = this.scene;
    trial.requester.isPaused = false;
    await waitUntil(() => this.now >= cluster.faults.disturbedUntil);
    trial.requester.isPaused = true;
    cluster.isRefusing = false;
    await this.heal();
  }

  /** Once the faults are over, sends requests until one succeeds and no channel is missing. */
  private async heal(): Promise<void> {
    const { cluster, trial, waitUntil } = this.scene;
    const { requester } = trial;
    const calmSince = cluster.faults.disturbedUntil;
    this.isHealed = await waitUntil(() => requester.isIdle && this.now >= calmSince);
    if (!this.isHealed) return;

    const { at } = requester.sendOne();
    await waitUntil(() => requester.isIdle || this.now > at + SECOND);
    const works = (): boolean =>
      latestSuccesses(requester.sent, at).length > 0 &&
      cluster.account.receivedChannels.length >= trial.evidence.channels.length;
    const deadline = at + cluster.evidence().patience;
    requester.isPaused = false;
    this.isHealed = (await waitUntil(() => works() || this.now > deadline)) && works();
    requester.isPaused = true;
    if (this.isHealed) await waitUntil(() => requester.isIdle);
  }

  /**
   * Lets healthy requests and their work follow a row. Otherwise the next fault could close a
   * spoiled connection, or wake a stopped worker, before anything had shown the harm.
   */
  private async confirm(): Promise<void> {
    const { cluster, trial, waitUntil } = this.scene;
    const { requester } = trial;
    const { perSession, least, most } = HEALTHY;
    const needed = Math.min(most, Math.max(least, perSession * trial.watch.sessions.size));
    const from = this.now;
    const deadline = from + cluster.evidence().patience;
    let successes = 0;
    while (successes < needed && this.isHealed) {
      const request = requester.sendOne();
      // A worker that is slower than the usual pace must not get a backlog.
      const hasEnded = (): boolean =>
        (hasSucceeded(request) && requester.interval <= USUAL_INTERVAL) ||
        this.now > request.at + requester.interval;
      this.isHealed = await waitUntil(() => requester.isIdle && hasEnded());
      successes = hasSucceeded(request) ? successes + 1 : 0;
      this.isHealed &&= successes > 0 || this.now <= deadline;
      if (successes === needed && this.isHealed)
        this.isHealed = await trial.awaitWork(request.token, deadline);
    }
  }
}
