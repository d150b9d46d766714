/** The review of topologies as they are written. Its fields are named as those of designs. */

import type { Matched } from '../../../measure/match.ts';
import type { Warned } from '../../../measure/warnings.ts';
import type { Assumed } from '../../../run/assumptions.ts';
import type { OpenChoice } from '../../hardware-search/open/choose.ts';
import type { Judgement } from '../../verdicts/judge.ts';
import type {
  ComparedDesign,
  DesignFigures,
  DesignReviewRow,
  Latency,
  RequiredSurvival,
} from '../result.ts';

export interface WrittenComparison extends Assumed, Warned {
  readonly isAsWritten: true;
  /** The files with their variants, and then the named designs. The first is the reference. */
  readonly designs: readonly ReviewedTopology[];
}

export interface ReviewedTopology
  extends Pick<ComparedDesign, 'name' | 'summary' | 'reason' | 'checks' | 'warningDetails'>,
    Assumed,
    Matched {
  readonly kind: 'file' | 'variant' | 'design';
  readonly status: Exclude<ComparedDesign['status'], 'estimated'>;
  readonly seed: number;
  readonly requiredSurvival: RequiredSurvival | null;
  /** Null for a design that cannot be built. */
  readonly figures: WrittenFigures | null;
}

export type BuiltTopology = ReviewedTopology & { readonly figures: WrittenFigures };

/** `review` is empty if no failure was run. */
export interface FailureFigures extends Pick<DesignFigures, 'review' | 'availability'> {
  /** The loss of each part, of which `review` has the worst of each kind. */
  readonly losses: readonly PartLoss[];
  /** Null if it was not run. */
  readonly siteCut: SiteCut | null;
}

/** One run in which the primary's site or region is cut off from the others. */
export interface SiteCut {
  readonly site: string;
  readonly hasSplitBrain: boolean;
  readonly losesCommits: boolean;
}

export interface PartLoss extends DesignReviewRow {
  /** The name of the host, zone or region; null for a mistake. */
  readonly part: string | null;
  /** The user's own site, if the part is the whole of one. A site's only zone has it too. */
  readonly site: string | null;
  readonly hasPrimary: boolean;
  /**
   * Explains a promotion, a repair, a delayed standby, a quiet hour's loss, or the harm that the
   * part's return would do; otherwise null.
   */
  readonly cause: string | null;
  /** The number of equal parts that it stands for. */
  readonly cases: number;
}

export interface WrittenFigures
  extends FailureFigures,
    Pick<DesignFigures, 'servers' | 'region' | 'otherRegions' | 'cloud'>,
    Pick<DesignFigures, 'cpuUtilization' | 'diskUtilization' | 'readLatency' | 'writeLatency'>,
    Pick<DesignFigures, 'responseTime' | 'isResponseGiven' | 'hasBackups' | 'monthly' | 'bill'> {
  readonly question: ReviewQuestion;
  readonly machines: readonly ServerFigures[];
  readonly clientGroups: readonly GroupFigures[];
  /** Present if `size.hardware` left an entry open. */
  readonly openHardware?: OpenChoice;
  /** The regions that are the user's own sites. */
  readonly ownSites: readonly string[];
  /** The keys that would supply the prices which the bill lacks. */
  readonly missingPrices: readonly string[];
}

/** The facts for which a review holds, at the peak with the most transactions. */
export interface ReviewQuestion {
  /** Transactions per second, without jobs. */
  readonly load: number;
  /** The tables and indexes of the largest server. */
  readonly dataBytes: number;
  /** The mean number of statements for whose reply a transaction waits; null without a load. */
  readonly statements: number | null;
  /** The CPU time of all servers for each transaction; null if none was completed. */
  readonly cpuSeconds: number | null;
  readonly links: readonly Link[];
}

/** The network between two zones, or within one. */
export interface Link {
  readonly zones: readonly [string, string];
  readonly regions: readonly [string, string];
  /** The mean, in seconds. */
  readonly roundTrip: number;
}

/** One server, with its highest utilization at any peak. */
export interface ServerFigures
  extends Pick<DesignFigures, 'machine' | 'vcpus' | 'memoryBytes' | 'disk' | 'region'>,
    Pick<DesignFigures, 'cpuUtilization' | 'diskUtilization'> {
  readonly server: string;
  /** Null for a primary. */
  readonly standbyOf: string | null;
  readonly zone: string;
  /** The name of its entry of `hardware`. */
  readonly hardware: string;
}

export interface MeasuredLatency extends Latency {
  /** The number of transactions on which it rests. */
  readonly samples: number;
}

/** One client group, at the peak where the tail of its latency is longest. */
export interface GroupFigures {
  readonly name: string;
  readonly zone: string;
  readonly region: string;
  /** The transactions per second that it sends at its highest peak; null for a job. */
  readonly load: number | null;
  /** Null if no transaction was completed. */
  readonly latency: Latency | null;
  /** The number of transactions on which the latency rests. */
  readonly samples: number;
  /** Its transactions that only read, and those that write; null if it completed none. */
  readonly read: MeasuredLatency | null;
  readonly write: MeasuredLatency | null;
  /** Set if they ran beside a lighter load: the whole load may multiply the latency by this. */
  readonly slowdown?: number;
  /** The checks of `slo` that name this group. */
  readonly checks: readonly Judgement[];
}
