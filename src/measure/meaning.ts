/** The meaning that each metric declares, so that no reader has to guess it from the name. */

/** The subject matter of a metric. The first five are as the clients experience them. */
export type Concern =
  | 'latency'
  | 'throughput'
  | 'errors'
  | 'downtime'
  | 'availability'
  /** Acknowledged commits that do not survive. */
  | 'loss'
  /** The other outcomes of commits: acknowledged, unknown, unreplicated or repeated. */
  | 'durability'
  | 'split-brain'
  /** Changes of primary, and their phases. */
  | 'failover'
  /** Elections, fencing and the repair of servers. */
  | 'recovery'
  /** Violations of isolation, which need the history of operations. */
  | 'anomalies'
  /** Stale reads, and copies that disagree. */
  | 'consistency'
  | 'lag'
  /** Statements that a standby cancels in order to replay. */
  | 'conflicts'
  | 'cost'
  | 'utilization'
  | 'connections'
  | 'buffers'
  | 'wal'
  | 'locks'
  | 'space'
  /** The time of one step within a transaction or a process. */
  | 'waits'
  /** Any other work of a server or a component. */
  | 'activity';

/**
 * Work without which a count stays 0 whatever happens: the commits of a workload or of steps, or
 * the transactions of a workload.
 */
export type Work = 'commits' | 'transactions';

/**
 * What `slo` does about a sample that fails or never ends, which a metric itself may leave out:
 *
 * - `ranked`: the meter reports a figure in which a failed sample is slower than all others;
 * - `request`: the sample is a part of a request, so cancelled requests leave a limit undecided;
 * - `owed`: it cannot fail, and the account of unfinished work lists what holds it up;
 * - `omitted`: it shows nothing, and only the completed samples are evidence.
 */
export type Incomplete = 'ranked' | 'request' | 'owed' | 'omitted';

/** The pieces of work over which a metric is taken. */
export interface Samples {
  /** A plural noun. */
  readonly of: string;
  readonly incomplete: Incomplete;
  /**
   * For a total, which is 0 without samples: the metrics of the same subject or component that
   * count the completed ones.
   */
  readonly countedBy?: readonly string[];
  /** The metric of the same harm in the caches, which these samples bypass. */
  readonly inCaches?: string;
}

export interface Meaning {
  readonly concern: Concern;
  /** The direction in which the value improves; null if neither is better. */
  readonly better: 'lower' | 'higher' | null;
  /**
   * A noun phrase without the subject and the statistic. `$1` and `$2` stand for the values of the
   * name's choices and placeholders after its subject.
   */
  readonly label: string;
  /** Joins the label to the clients or transactions; `of` if absent. */
  readonly preposition?: 'by';
  /** The work that a run must contain for a value of 0 to be evidence. */
  readonly needs: Work | null;
  /** Absent for a state or a count of events, which has no samples that could fail. */
  readonly samples?: Samples;
}

/** Declares a label that ends in a participle: "buffers read by" the transactions. */
export function doneBy(meaning: Meaning): Meaning {
  return { ...meaning, preposition: 'by' };
}

/** Declares what a metric samples. Every distribution of times must do so. */
export function sampling(
  meaning: Meaning,
  of: string,
  incomplete: Incomplete,
  more: Pick<Samples, 'countedBy' | 'inCaches'> = {},
): Meaning {
  return { ...meaning, samples: { of, incomplete, ...more } };
}

/** Declares a metric that is better when it is lower. */
export function lower(concern: Concern, label: string, needs: Work | null = null): Meaning {
  return { concern, better: 'lower', label, needs };
}

/** Declares a metric that is better when it is higher. */
export function higher(concern: Concern, label: string): Meaning {
  return { concern, better: 'higher', label, needs: null };
}

/** Declares a metric that only describes a run. */
export function neutral(concern: Concern, label: string): Meaning {
  return { concern, better: null, label, needs: null };
}
