/**
 * Guesses transactions from call counts, because pg_stat_statements does not record which
 * statements ran together. Statements of one transaction are called equally often, or a whole
 * multiple of that. The counts of BEGIN and of commits say how far to take this.
 */

export interface Counted {
  readonly calls: number;
  readonly writes: boolean;
}

export interface Group<S> {
  /** How often the transaction ran. */
  readonly count: number;
  /** `repeats` is the mean number of executions in one transaction; it may be fractional. */
  readonly members: { readonly statement: S; repeats: number }[];
  /** Whether it runs between BEGIN and COMMIT. */
  isExplicit: boolean;
}

export interface Evidence {
  /** The calls of BEGIN; null if the source shows none. */
  readonly begins: number | null;
  /** An upper bound on the number of transactions; null if unknown. */
  readonly transactions: number | null;
}

/** Below this, equal counts are likely to be a coincidence. */
const MIN_CALLS = 10;
/** The server's counters lag and include its own transactions, so they are matched loosely. */
const SLACK = 1.1;
const MAX_REPEATS = 50;

/** Whether two counts are equal, but for transactions that were in progress or failed. */
function isNear(a: number, b: number): boolean {
  return Math.abs(a - b) <= 0.005 * Math.max(a, b) + Math.min(2, a / 50);
}

const total = <S>(groups: readonly Group<S>[]) => groups.reduce((sum, each) => sum + each.count, 0);

/** Groups statements into transactions. Each statement keeps its number of calls. */
export function groupStatements<S extends Counted>(
  statements: readonly S[],
  evidence: Evidence,
): Group<S>[] {
  return new Grouping(statements, evidence).groups.sort((a, b) => b.count - a.count);
}

class Grouping<S extends Counted> {
  groups: Group<S>[];
  private readonly evidence: Evidence;

  constructor(statements: readonly S[], evidence: Evidence) {
    this.evidence = evidence;
    this.groups = statements.map((statement) => groupOf([statement], statement.calls, false));
    this.mergeEqualCounts(statements);
    this.attachMultiples();
    this.attachShared();
    this.spendRemainingBegins();
    this.foldToCommitCount();
  }

  private get explicit(): Group<S>[] {
    return this.groups.filter(({ isExplicit }) => isExplicit);
  }

  /** The statements that still run on their own, writes and frequent ones first. */
  private get single(): S[] {
    return this.groups
      .flatMap(({ isExplicit, members }) => (isExplicit ? [] : [members[0]!.statement]))
      .sort((a, b) => Number(b.writes) - Number(a.writes) || b.calls - a.calls);
  }

  private get hasTooManyCommits(): boolean {
    return total(this.groups) > SLACK * (this.evidence.transactions ?? Infinity);
  }

  private hasBeginsFor(count: number): boolean {
    return SLACK * (this.evidence.begins ?? 0) >= total(this.explicit) + count;
  }

  private remove(statement: S): void {
    this.groups = this.groups.filter(
      ({ isExplicit, members }) => isExplicit || members[0]!.statement !== statement,
    );
  }

  private mergeEqualCounts(statements: readonly S[]): void {
    const clusters: S[][] = [];
    for (const statement of [...statements].sort((a, b) => b.calls - a.calls)) {
      const last = clusters.at(-1);
      if (last !== undefined && isNear(last[0]!.calls, statement.calls)) last.push(statement);
      else clusters.push([statement]);
    }
    const writes = (cluster: readonly S[]) => cluster.some((each) => each.writes);
    const { begins, transactions } = this.evidence;
    const candidates = clusters
      .filter((cluster) => cluster.length > 1 && cluster[0]!.calls >= MIN_CALLS)
      // A cluster of multiples comes after the transaction that it belongs to.
      .sort((a, b) => Number(writes(b)) - Number(writes(a)) || a[0]!.calls - b[0]!.calls);
    for (const cluster of candidates) {
      const { calls } = cluster[0]!;
      if (this.explicit.some(({ count }) => multipleOf(calls, count) > 1)) continue;
      const isLikely = begins === null && transactions === null && writes(cluster);
      if (!isLikely && !this.hasBeginsFor(calls) && !this.hasTooManyCommits) continue;
      for (const statement of cluster) this.remove(statement);
      this.groups.push(groupOf(cluster, calls, true));
    }
  }

  /** A statement in a loop, such as one INSERT for each line of an order. */
  private attachMultiples(): void {
    for (const statement of this.single) {
      const group = this.explicit.find(({ count }) => multipleOf(statement.calls, count) > 1);
      if (group === undefined || !this.mayAttach) continue;
      this.remove(statement);
      group.members.push({ statement, repeats: multipleOf(statement.calls, group.count) });
    }
  }

  /** A statement that two transactions share is called as often as both together. */
  private attachShared(): void {
    for (const statement of this.single) {
      const { explicit } = this;
      const pair = explicit
        .flatMap((a, at) => explicit.slice(at + 1).map((b) => [a, b]))
        .find((both) => isNear(total(both), statement.calls));
      if (pair === undefined || !this.mayAttach) continue;
      this.remove(statement);
      for (const group of pair) group.members.push({ statement, repeats: 1 });
    }
  }

  /** False once the number of transactions is the server's. */
  private get mayAttach(): boolean {
    return this.evidence.transactions === null || total(this.groups) > this.evidence.transactions;
  }

  /** BEGINs that are left belong to single statements, or to transactions with equal counts. */
  private spendRemainingBegins(): void {
    for (const statement of this.single) {
      if (!this.hasBeginsFor(statement.calls) || statement.calls < MIN_CALLS) continue;
      if (!statement.writes && total(this.explicit) * SLACK > this.evidence.begins!) continue;
      this.remove(statement);
      this.groups.push(groupOf([statement], statement.calls, true));
    }
    for (;;) {
      const group = this.explicit.find(
        ({ members, count }) =>
          members.length > 1 && this.hasBeginsFor(count) && count > 0.2 * this.evidence.begins!,
      );
      if (group === undefined) return;
      const members = group.members.splice(Math.ceil(group.members.length / 2));
      this.groups.push({ count: group.count, members, isExplicit: true });
    }
  }

  /** While there are more transactions than the server committed, statements join the largest. */
  private foldToCommitCount(): void {
    while (this.hasTooManyCommits) {
      const excess = total(this.groups) - this.evidence.transactions!;
      const distance = ({ calls }: S) => Math.abs(calls - excess);
      const [statement] = this.single
        .filter(({ calls }) => calls < 2 * excess)
        .sort((a, b) => distance(a) - distance(b));
      const [host] = this.groups
        .filter(({ members }) => members[0]!.statement !== statement)
        .sort((a, b) => Number(b.isExplicit) - Number(a.isExplicit) || b.count - a.count);
      if (statement === undefined || host === undefined) return;
      if (statement.calls > MAX_REPEATS * host.count) return;
      this.remove(statement);
      host.members.push({ statement, repeats: statement.calls / host.count });
      host.isExplicit = true;
    }
  }
}

function groupOf<S>(statements: readonly S[], count: number, isExplicit: boolean): Group<S> {
  return { count, members: statements.map((statement) => ({ statement, repeats: 1 })), isExplicit };
}

/** The whole factor by which `calls` exceeds `count`; 0 if there is none. */
function multipleOf(calls: number, count: number): number {
  const factor = Math.round(calls / count);
  // The tolerance shrinks with the factor, or every large count would be a multiple.
  const isWhole = Math.abs(calls / count - factor) <= Math.min(0.005 * factor + 2 / count, 0.04);
  return isWhole && factor <= MAX_REPEATS ? factor : 0;
}
