/** Follows the statements of all sessions, and lets a chosen one meet a mishap. */
import type { Nanoseconds } from '../../kernel/time.ts';
import type { Session } from '../clients/session.ts';
import {
  learnStatements,
  type RequestStatement,
  type Seen,
  type Step,
  type Transaction,
} from './request-statements.ts';
import type { Tokens } from './tokens.ts';

/** The connection closes before the statement or before its answer, or that answer is late. */
export type Mishap = 'before' | 'after' | { readonly stall: Nanoseconds };

export interface Trap {
  readonly statement: RequestStatement;
  readonly mishap: Mishap;
  /** Whether a break follows the FATAL error of a shutdown. */
  readonly isFatal: boolean;
  /** Whether a statement is to be left alone, and not counted. */
  spares(step: Step): boolean;
  /** Called in the middle of a step of the simulation. */
  onSpring(step: Step): void;
}

export class StatementWatch {
  readonly sessions = new Set<Session>();
  /** The newest token in the last bytes that had any. */
  latestToken: string | null = null;
  private readonly clock: { readonly now: Nanoseconds };
  private readonly tokens: Tokens;
  /** The transactions so far; null once the requests' statements are known. */
  private seen: Seen[] | null = [];
  private commits = new Set<string>();
  private trap: Trap | null = null;
  /** The trap springs when this count of its statement's occurrences reaches 0. */
  private left = 0;

  constructor(clock: StatementWatch['clock'], tokens: Tokens) {
    this.clock = clock;
    this.tokens = tokens;
  }

  /** Returns the newest token in a session's bytes. */
  findToken(bytes: Buffer): string | null {
    if (!bytes.includes(this.tokens.prefix)) return null;
    const newest = [...this.tokens.findIn(bytes.toString('latin1'))].sort().at(-1) ?? null;
    this.latestToken = newest ?? this.latestToken;
    return newest;
  }

  learn(requests: number, from: Nanoseconds, quietFrom: Nanoseconds): RequestStatement[] {
    return learnStatements(this.seen ?? [], requests, from, quietFrom);
  }

  /** Ends the learning. */
  know(statements: readonly RequestStatement[]): void {
    const commits = statements.filter(({ role }) => role === 'commit');
    this.seen = null;
    this.commits = new Set(commits.map(({ signature }) => signature));
  }

  /** Whether a commit may be a request's. If requests make none, any commit will do. */
  isOfRequest({ last }: Transaction): boolean {
    return this.commits.size === 0 || this.commits.has(last.signature);
  }

  /** Sets a trap, or removes it. */
  arm(trap: Trap | null): void {
    this.trap = trap;
    this.left = trap?.statement.occurrence ?? 0;
  }

  /**
   * Notes a statement that is about to reach a server. Returns the trap that it springs, if any.
   */
  sent(step: Step): Trap | null {
    return this.awaitsCommit ? null : this.spring(step);
  }

  /** Notes a transaction whose last answer is about to leave. Returns the trap of that answer. */
  ended(transaction: Transaction): Trap | null {
    this.seen?.push({ ...transaction, at: this.clock.now });
    return this.awaitsCommit && transaction.commits ? this.spring(transaction.last) : null;
  }

  /** A worker that finds no job sends the same statement, but commits nothing. */
  private get awaitsCommit(): boolean {
    return this.trap?.statement.role === 'commit' && this.trap.mishap !== 'before';
  }

  private spring(step: Step): Trap | null {
    const { trap } = this;
    if (trap?.statement.signature !== step.signature || trap.spares(step)) return null;
    if (--this.left > 0) return null;
    this.trap = null;
    trap.onSpring(step);
    return trap;
  }
}
