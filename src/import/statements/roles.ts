/**
 * Chooses how each cluster of statements runs, so that the BEGINs, commits and writing commits add
 * up to the server's. Costs are rough negative log-likelihoods. They are flat wherever counts
 * differ only by noise, so that structure and text decide between equal weights.
 */
import type { WritingTransactions } from '../workload.ts';
import { inProgress } from './call-counts.ts';
import type { Intervals } from './intervals.ts';

export interface Evidence {
  /** The calls of BEGIN; null if the source shows none. */
  readonly begins: number | null;
  /** An upper bound on the number of transactions; null if unknown. */
  readonly transactions: number | null;
  /** The share by which `transactions` may be off because backends report late. */
  readonly lag?: number;
  /** Undefined if the server's transaction IDs were not counted. */
  readonly writing?: WritingTransactions | undefined;
  /** The calls of BEGIN in each interval of a sample. */
  readonly beginIntervals?: Intervals | undefined;
}

/** One way for a cluster to run, with the BEGINs and commits that it would account for. */
export interface Role {
  /**
   * `attached`: inside the transaction of another cluster. `looped`: a block of one loop. `mixed`:
   * a block of its writes, while its reads commit by themselves.
   */
  readonly kind: 'autocommit' | 'explicit' | 'attached' | 'looped' | 'mixed';
  readonly cost: number;
  readonly begins: number;
  readonly commits: number;
  readonly writingCommits: number;
}

export interface Choice {
  /** One for each cluster. */
  readonly roles: readonly Role[];
  readonly cost: number;
  /** The part of `cost` that is due to missing the server's counts. */
  readonly mismatch: number;
}

/** The server's commit counter lags and includes its own transactions. */
const SLACK = 0.02;
/** The cost of missing the calls of BEGIN by more than the transactions in progress. */
const INEXACT = 7;

export function matchesBegins(begins: number, evidence: Evidence): boolean {
  return evidence.begins !== null && Math.abs(begins - evidence.begins) <= 3 * inProgress(begins);
}

/** The share of `a` by which it exceeds `b`, less the slack. */
function beyond(a: number, b: number, lag = 0): number {
  return Math.max(0, 1 - b / Math.max(a, 1) - SLACK - lag);
}

/** Whether the server counted clearly fewer transactions than `commits`. */
export function exceedsCommits(commits: number, { transactions, lag }: Evidence): boolean {
  return transactions !== null && beyond(commits, transactions, lag) > 0;
}

/** Whether the server counted clearly fewer transactions that write than `commits`. */
export function exceedsWriting(commits: number, { writing }: Evidence): boolean {
  return writing !== undefined && beyond(commits, writing.transactions, 2 * writing.error) > 0;
}

/** A guessed block may have this many statements, or this multiple of the server's mean. */
const LARGEST_BLOCK = { statements: 20, ofMean: 2 };

/** The most statements that a block may get without evidence, if the server had `calls` in all. */
export function largestBlock(calls: number, { transactions }: Evidence): number {
  const mean = calls / (transactions || Number.POSITIVE_INFINITY);
  return Math.max(LARGEST_BLOCK.statements, LARGEST_BLOCK.ofMean * mean);
}

function mismatch(begins: number, commits: number, writing: number, evidence: Evidence): number {
  let cost = 0;
  if (evidence.begins !== null && !matchesBegins(begins, evidence)) {
    // A prepared BEGIN is undercounted, so too many of them cost less than too few.
    cost += INEXACT + 100 * beyond(evidence.begins, begins) + 20 * beyond(begins, evidence.begins);
  }
  if (evidence.transactions !== null) {
    cost += 300 * beyond(commits, evidence.transactions, evidence.lag);
    cost += Math.min(4, 40 * beyond(evidence.transactions, commits, evidence.lag));
  }
  return cost + writingMismatch(writing, evidence);
}

/** The cost of missing the server's count of writing transactions. */
export function writingMismatch(commits: number, { writing }: Evidence): number {
  if (writing === undefined) return 0;
  const { transactions, error } = writing;
  // Statements that the import leaves out write too, so too few cost less than too many.
  const tooFew = Math.min(15, 80 * beyond(transactions, commits, error));
  return 150 * beyond(commits, transactions, error) + tooFew;
}

/** Picks one of each cluster's `options`, by local search from several starts. */
export function chooseRoles(options: readonly (readonly Role[])[], evidence: Evidence): Choice {
  const cheapest = options.map((roles) => roles.reduce((a, b) => (b.cost < a.cost ? b : a)));
  const all = (kind: Role['kind']) =>
    options.map((roles) => roles.find((role) => role.kind === kind) ?? roles[0]!);
  return [cheapest, all('explicit'), all('autocommit')]
    .map((start) => descend(start, options, evidence))
    .reduce((a, b) => (b.cost < a.cost ? b : a));
}

/** Makes the best change of one or two roles until none lowers the cost. */
function descend(roles: Role[], options: readonly (readonly Role[])[], evidence: Evidence): Choice {
  for (;;) {
    const sum = (field: keyof Omit<Role, 'kind'>) =>
      roles.reduce((total, role) => total + role[field], 0);
    const [cost, begins, commits] = [sum('cost'), sum('begins'), sum('commits')];
    const writing = sum('writingCommits');
    const moves = options.flatMap((each, at) =>
      each.flatMap((role) => (role === roles[at] ? [] : [moveOf(at, roles[at]!, role)])),
    );
    const current = cost + mismatch(begins, commits, writing, evidence);
    let best = { cost: current - 1e-9, moves: [] as Move[] };
    const seconds = [NO_MOVE, ...moves];
    for (const a of moves) {
      for (const b of seconds) {
        if (b.at >= a.at) break;
        const prior = cost + a.cost + b.cost;
        if (prior >= best.cost) continue;
        const total =
          prior +
          mismatch(
            begins + a.begins + b.begins,
            commits + a.commits + b.commits,
            writing + a.writingCommits + b.writingCommits,
            evidence,
          );
        if (total < best.cost) best = { cost: total, moves: [a, b] };
      }
    }
    if (best.moves.length === 0) return { roles, cost: current, mismatch: current - cost };
    for (const { at, role } of best.moves) if (role !== null) roles[at] = role;
  }
}

/** A new role for the cluster with index `at`, and the differences that it makes. */
interface Move extends Omit<Role, 'kind'> {
  readonly at: number;
  readonly role: Role | null;
}

const NO_MOVE: Move = { at: -1, role: null, cost: 0, begins: 0, commits: 0, writingCommits: 0 };

function moveOf(at: number, from: Role, role: Role): Move {
  const [cost, begins] = [role.cost - from.cost, role.begins - from.begins];
  const writingCommits = role.writingCommits - from.writingCommits;
  return { at, role, cost, begins, commits: role.commits - from.commits, writingCommits };
}
