/** The options of a run that only the experiments of a study use. They are plain data. */
import type { WorkLimit } from '../build/pilot-work.ts';
import type { OutageDetail } from '../observe-outage.ts';

/** Ends a run as soon as it is certain to fail, whatever would happen in the rest of it. */
export interface StopRule {
  /** The factor by which a latency in `slo` must be certain to exceed its limit; at least 1. */
  readonly missesBy: number;
  /** Whether any error fails the run. */
  readonly failsOnError?: boolean;
  /**
   * Also ends the run at the first pause after this work, in estimated CPU seconds. If none comes
   * before twice as much, the run throws the error of `limitWork`.
   */
  readonly mostWork?: number;
}

export interface ExperimentOptions extends WorkLimit {
  /** Measures only the downtime and the loss of the clients, as a drill does. */
  readonly observes?: OutageDetail | undefined;
  readonly stop?: StopRule | undefined;
  /** Counts what each statement does to each table. */
  readonly countsTables?: boolean | undefined;
  /**
   * Draws the mixes evenly. In a few thousand transactions, chance would otherwise move their mean
   * cost by several percent, if rare ones do much of the work.
   */
  readonly isMixEven?: boolean | undefined;
  /** Lets sessions with a route connect to all their servers when they start. */
  readonly opensConnections?: boolean | undefined;
  /** Starts from the steady load that the pilots of this seed measure; default the run's own. */
  readonly pilotSeed?: number | undefined;
  /** Brings forward the autovacuums that the load would cause within this many seconds. */
  readonly vacuumHorizon?: number | undefined;
}
