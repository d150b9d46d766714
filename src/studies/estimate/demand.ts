/** What a workload demands, whatever the machine. All of it is plain data. */

export interface Demand {
  /** Set if the load is about the most that is sustained, so that sessions queue for a CPU. */
  readonly isAtLimit?: true;
  /** The mean load of a day as a share of this load; default 1. */
  readonly meanShare?: number;
  /** The reading and the writing transactions of each client group. */
  readonly transactions: readonly TransactionDemand[];
  /** The tables and indexes that they reach. */
  readonly files: readonly FileDemand[];
  /** The size of all tables and indexes. */
  readonly dataBytes: number;
  readonly sessions: number;
}

/** The means of one kind of transaction, when all its pages are in shared buffers. */
export interface TransactionDemand {
  /** The client group that runs it. */
  readonly group: string;
  readonly writes: boolean;
  readonly perSecond: number;
  /** On the servers that hold the rows, and on a coordinator in front of them. */
  readonly cpu: CpuDemand;
  readonly coordinatorCpu: CpuDemand;
  /** The statements that the client sends, and those that a coordinator passes on. */
  readonly roundTrips: number;
  readonly shardRoundTrips: number;
  /** The bytes that the servers send and receive for those statements. */
  readonly networkBytes: number;
  /** The time in `\sleep` and `pg_sleep`. */
  readonly pauseSeconds: number;
  /** The 99th percentile of its time without queueing, as a multiple of the mean. */
  readonly tailRatio: number;
  readonly commits: number;
  /** The statements that write WAL, and that WAL without full-page images. */
  readonly changingStatements: number;
  readonly walRecords: number;
  readonly walBytes: number;
  /** The share of its time for which it holds the lock that is most in demand. */
  readonly lockedShare: number;
  readonly pageAccesses: number;
  /** With empty caches, the read requests for each missed page. Adjacent pages share one. */
  readonly requestsPerMiss: number;
  /** The growth of the tables and indexes. */
  readonly addedBytes: number;
  /** Absent if it uses no row by its key, or if it was measured behind a cache already. */
  readonly byKey?: readonly KeyDemand[];
  /** Those of this kind that a cache answers whole, beyond `perSecond`, and the time of one. */
  readonly hits?: { readonly perSecond: number; readonly seconds: number };
}

/** The rows of one table that a transaction names by their key. */
export interface KeyDemand {
  readonly table: string;
  readonly rowsPerPage: number;
  /** The statements that a cache could answer, and the CPU time of one at speed 1. */
  readonly reads: number;
  readonly cpuSeconds: number;
  readonly changes: number;
}

export interface CpuDemand {
  /** At speed 1, with warm CPU caches, and without flushing or sending WAL. */
  readonly seconds: number;
  /**
   * Its bursts, grouped by their length. `switched` is the share that follow a switch; default 1.
   */
  readonly bursts: readonly (readonly [count: number, seconds: number, switched?: number])[];
}

/** The use of one table's heap or of one index. */
export interface FileDemand {
  readonly table: string;
  readonly isIndex: boolean;
  readonly pages: number;
  readonly accesses: PageDemand;
  readonly changes: PageDemand;
}

export interface PageDemand {
  /** The different pages in one transaction, for each of `Demand.transactions`. */
  readonly perTransaction: readonly number[];
  /** Groups of about equally popular pages. Their shares add up to 1. */
  readonly spread: readonly (readonly [pages: number, share: number])[];
}

export function sumOf<Item>(
  items: readonly Item[],
  amount: (item: Item, index: number) => number,
): number {
  return items.reduce((sum, item, index) => sum + amount(item, index), 0);
}

/** Returns the transactions per second. */
export function loadOf({ transactions }: Demand): number {
  return sumOf(transactions, ({ perSecond }) => perSecond);
}

/** Returns an amount of all transactions together, per second. */
export function perSecondOf(
  { transactions }: Demand,
  amount: (transaction: TransactionDemand) => number,
): number {
  return sumOf(transactions, (each) => each.perSecond * amount(each));
}

/** Returns the demand at a multiple of its load, with the same sessions and data. */
export function atLoad(demand: Demand, factor: number): Demand {
  if (factor === 1) return demand;
  const transactions = demand.transactions.map((each) => ({
    ...each,
    perSecond: factor * each.perSecond,
  }));
  return { ...demand, transactions };
}

/** Returns the demand with multiples of its data and of the part in use, except `fixedTables`. */
export function withData(
  demand: Demand,
  dataFactor: number,
  activeFactor: number,
  fixedTables: readonly string[] = [],
): Demand {
  const scaled = ({ perTransaction, spread }: PageDemand): PageDemand => ({
    perTransaction,
    spread: spread.map(([pages, share]) => [pages * activeFactor, share]),
  });
  const files = demand.files.map((file) => {
    if (fixedTables.includes(file.table)) return file;
    const [accesses, changes] = [scaled(file.accesses), scaled(file.changes)];
    return { ...file, pages: file.pages * dataFactor, accesses, changes };
  });
  return { ...demand, files, dataBytes: demand.dataBytes * dataFactor };
}
