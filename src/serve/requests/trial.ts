/** Drives an application with requests, learns what healthy ones do, and checks their data. */
import { type Nanoseconds, SECOND } from '../../kernel/time.ts';
import type { Cluster, WaitUntil } from '../cluster.ts';
import type { RequestEvidence } from '../result/evidence.ts';
import { type Census, CensusTaker } from './census.ts';
import {
  areQueued,
  checkData,
  haveReached,
  isUnsettled,
  type Norm,
  normsOf,
  notChecked,
} from './data-check.ts';
import { hasSucceeded, haveWorked, latestSuccesses } from './recovery.ts';
import { listUntraced, type RequestStatement } from './request-statements.ts';
import { Requester, type SendRequest, type SentRequest, USUAL_INTERVAL } from './requester.ts';
import { StatementWatch } from './statement-watch.ts';
import { describeRows, TableWatch } from './table-watch.ts';
import { Tokens } from './tokens.ts';

/** What healthy requests do. A drill learns it once, and gives it to each of its tests. */
export interface Habits {
  readonly statements: readonly RequestStatement[];
  /** The rows that a finished request leaves. */
  readonly norms: readonly Norm[];
  /** The tables in which finished requests leave any rows, even a varying number. */
  readonly keptTables: ReadonlySet<string>;
  readonly mutableTables: ReadonlySet<string>;
  /** The tables in which requests leave rows without their token. */
  readonly untraced: readonly string[];
  /** The time between two requests at which the application's queue does not grow. */
  readonly interval: Nanoseconds;
}

const LEARNING = 1.5 * SECOND;
/** Healthy work is done once no row has changed for this long. Many queues poll every 5 s. */
export const QUIET = 6 * SECOND;
/** The last commit of a request can follow its last row by this much. */
const AFTERMATH = SECOND;
/** The time in which a worker must take up the requests that wait for it. */
const WORKER_START = 60 * SECOND;
const LONGEST_INTERVAL = 2 * SECOND;

export class Trial {
  /** Null until requests have succeeded. */
  habits: Habits | null = null;
  readonly requester: Requester;
  readonly watch: StatementWatch;
  private readonly cluster: Cluster;
  private readonly known: Habits | undefined;
  private readonly waitUntil: WaitUntil;
  private readonly mutableTables: Set<string>;
  private readonly tables: TableWatch;
  /** The rows of a request that succeeded without the application; null if none did. */
  private untouchedRows: string | null = null;
  private healthy: readonly string[] = [];
  private learned: Census = new Map();
  private channels: readonly string[] = [];
  private data = notChecked('the requests never succeeded');
  private isSettled = false;
  private isIgnored = false;
  private isUnfinished = false;
  private isStuck = false;

  /** Create it before the application connects. Always call `stop` at the end. */
  constructor(cluster: Cluster, send: SendRequest, waitUntil: WaitUntil, known?: Habits) {
    const tokens = new Tokens();
    this.cluster = cluster;
    this.known = known;
    this.waitUntil = waitUntil;
    this.requester = new Requester(cluster, tokens, send);
    this.requester.isPaused = true;
    this.watch = new StatementWatch(cluster, tokens);
    this.mutableTables = new Set(known?.mutableTables);
    this.tables = new TableWatch(cluster, new CensusTaker(tokens, this.mutableTables), waitUntil);
    cluster.watch = this.watch;
  }

  get evidence(): RequestEvidence {
    const { data, isSettled, isIgnored, isUnfinished, isStuck, channels } = this;
    const hasBegun = this.habits !== null;
    const untraced = this.habits?.untraced ?? [];
    const ofStart = { hasBegun, isIgnored, isUnfinished };
    return { sent: this.requester.sent, ...ofStart, channels, data, isSettled, isStuck, untraced };
  }

  /**
   * Sends a request before the application starts. If that stores its token, the application is a
   * worker, whose start only a change of those rows can show.
   */
  async probeWithoutApplication(): Promise<void> {
    if (this.known) return;
    await this.tables.take();
    const request = this.requester.sendOne();
    await this.drain();
    const census = hasSucceeded(request) ? await this.tables.take() : null;
    if (census?.size) this.untouchedRows = describeRows(census);
  }

  /**
   * Sends requests until they succeed, and learns from them. Returns false if they never do,
   * or if their work is not finished.
   */
  async begin(deadline: Nanoseconds): Promise<boolean> {
    const { cluster, requester, tables, untouchedRows } = this;
    await tables.take();
    const isTouched = (census: Census): boolean => describeRows(census) !== untouchedRows;
    this.isIgnored = untouchedRows !== null && !(await tables.until(isTouched, deadline));
    if (this.isIgnored) return false;

    // A worker may commit once for many requests, so only a second burst shows which commits recur.
    let habits: Habits | null = null;
    for (let bursts = this.known ? 1 : 2; bursts > 0; bursts--) {
      const successes = await this.sendBurst(deadline);
      if (successes === null) return false;
      habits = await this.learn(successes);
      if (habits === null) return false;
    }
    if (habits === null || !(await this.waitUntil(() => true))) return false;
    this.habits = habits;
    this.channels = cluster.account.receivedChannels;
    this.watch.know(habits.statements);
    this.data = notChecked('the test ended before the data could be read');
    requester.interval = habits.interval;
    requester.isPaused = false;
    return true;
  }

  /** Runs `work` while no request is open, so that the application's connections are idle. */
  async whileIdle<Result>(work: () => Promise<Result>): Promise<Result> {
    await this.drain();
    return work().finally(() => {
      this.requester.isPaused = false;
    });
  }

  /** Waits briefly for the work of a request, or as `settle` does. Returns whether it is done. */
  async awaitWork(token: string, deadline?: Nanoseconds): Promise<boolean> {
    const { habits, tables, cluster } = this;
    let isFinished = false;
    const isOver = (census: Census, unchangedFor: Nanoseconds): boolean => {
      isFinished = habits !== null && areDone(habits, census, [token]);
      this.isStuck = !isFinished && unchangedFor >= QUIET;
      return isFinished || (this.isStuck && cluster.now >= (deadline ?? 0));
    };
    await tables.until(isOver, deadline ? this.lastChanceAfter(deadline) : cluster.now + QUIET);
    return isFinished;
  }

  /**
   * Ends the requests, and checks the data once it has settled. Unfinished work gets until
   * `deadline`, and as long again while it makes progress.
   */
  async settle(deadline: Nanoseconds): Promise<void> {
    const { cluster, tables, healthy, learned } = this;
    await this.drain();
    const isDone = async (census: Census, unchangedFor: Nanoseconds): Promise<boolean> => {
      const lost = await tables.findLostTokens(census);
      const [{ sent }, rules] = [this.requester, cluster.tableRules];
      this.data = checkData({ sent, healthy, learned, census, lost, rules });
      this.isStuck = isUnsettled(this.data) && unchangedFor >= QUIET;
      if (!isUnsettled(this.data)) return unchangedFor >= AFTERMATH;
      return cluster.now >= deadline && unchangedFor >= QUIET;
    };
    this.isSettled = await tables.until(isDone, this.lastChanceAfter(deadline), deadline);
    const isShort = isUnsettled(this.data);
    if (isShort && tables.hasGap && (await cluster.countCommits().catch(() => null))?.lost !== 0)
      this.data = notChecked('a server could not be read in a failover that may have lost commits');
    if (tables.failure) this.data = notChecked(`the tables could not be read: ${tables.failure}`);
  }

  /** Lets the open requests end. Returns `isOver`, and resumes the requests if that is false. */
  async endIf(isOver: () => boolean): Promise<boolean> {
    await this.drain();
    this.requester.isPaused = isOver();
    return this.requester.isPaused;
  }

  stop(): void {
    this.requester.stop();
  }

  private lastChanceAfter(deadline: Nanoseconds): Nanoseconds {
    return Math.max(deadline, this.cluster.now) + Math.max(this.cluster.patience, 2 * QUIET);
  }

  private drain(): Promise<boolean> {
    this.requester.isPaused = true;
    return this.waitUntil(() => this.requester.isIdle);
  }

  /** Sends requests until a series of them succeeds. Returns that series, or null if none does. */
  private async sendBurst(deadline: Nanoseconds): Promise<SentRequest[] | null> {
    const { cluster, requester } = this;
    const from = cluster.now;
    const successes = (): SentRequest[] => latestSuccesses(requester.sent, from);
    const works = (): boolean => haveWorked(successes(), from, LEARNING);
    const end = Math.max(deadline, from + QUIET);
    const isLate = (): boolean => cluster.now > end && successes().length === 0;
    do {
      requester.isPaused = false;
      if (!(await this.waitUntil(() => works() || isLate())) || !works()) return null;
      if (!(await this.drain())) return null;
    } while (!works());
    return successes();
  }

  /** Waits until the work of the healthy requests is done. Returns null if it is not in time. */
  private async learn(successes: readonly SentRequest[]): Promise<Habits | null> {
    const { cluster, known, mutableTables } = this;
    const healthy = successes.map(({ token }) => token);
    const drainedAt = cluster.now;
    let doneAt = drainedAt;
    this.healthy = healthy;
    const end = drainedAt + Math.max(WORKER_START, cluster.patience);
    const isDone = await this.tables.until((census, unchangedFor) => {
      this.learned = census;
      doneAt = cluster.now - unchangedFor;
      return known ? areDone(known, census, healthy) : unchangedFor >= QUIET;
    }, end);
    // Tables that cannot be read leave only the check of the data undecided.
    this.isUnfinished = !isDone && cluster.now >= end && this.tables.failure === null;
    if (this.isUnfinished) return null;
    if (known) return known;

    const from = successes[0]?.at ?? 0;
    const hasBacklog = doneAt - drainedAt > AFTERMATH;
    const pace = hasBacklog ? (doneAt - from) / successes.length : 0;
    const interval = Math.min(LONGEST_INTERVAL, Math.max(USUAL_INTERVAL, pace));
    const statements = this.watch.learn(successes.length, from, doneAt + AFTERMATH);
    const [norms, keptTables] = [normsOf(this.learned, healthy), new Set(this.learned.keys())];
    const untraced = listUntraced(statements, [...keptTables, ...mutableTables]);
    return { statements, norms, keptTables, mutableTables, untraced, interval };
  }
}

function areDone({ norms, keptTables }: Habits, census: Census, tokens: string[]): boolean {
  return haveReached(norms, census, tokens) && !areQueued(keptTables, census, tokens);
}
