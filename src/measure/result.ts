import type { Rule } from '../ha/patroni/rules.ts';
import type { ServerState } from '../postgres/events.ts';
import type { CostCategory } from './charges.ts';
import type { Diagnosed } from './diagnosis.ts';
import type { ErrorRange, Regime } from './error-ranges.ts';
import type { Estimation } from './estimation.ts';
import type { OperationHistory } from './history/history.ts';
import type { Matched } from './match.ts';
import type { Phase } from './outages/failovers.ts';
import type { RequestFigures } from './requests/figures.ts';
import type { SeriesPoints } from './series/series.ts';
import type { Estimate } from './statistics/estimates.ts';
import type { Precision } from './statistics/precision.ts';
import type { StatementTables } from './tables/activity.ts';
import type { Transcribed } from './transcript.ts';
import type { CommitWaits } from './uncertainty/commit-waits.ts';
import type { Gap } from './uncertainty/gaps.ts';
import type { StorageBasis } from './uncertainty/storage.ts';
import type { Division, PartErrors, TimeShares } from './uncertainty/time-shares.ts';
import type { Accounted } from './unfinished/entry.ts';
import type { LimitKind } from './utilization/limit.ts';
import type { Warned } from './warnings.ts';

/**
 * The result of a run. Everything except `history` is plain data and can be passed between threads.
 * Everything except `cost` depends only on scenario, seed and version.
 */

/** `inconclusive` means that a precondition in `observe` was not met. */
export type Verdict = 'held' | 'failed' | 'inconclusive';

/** Why a check passed, failed or is undecided. `run/judge/reason.ts` describes each. */
export type Basis =
  | 'measured'
  | 'no-failover-needed'
  | 'missed-failover'
  | 'unserved-requests'
  | 'ongoing-outage'
  | 'lasting-harm'
  | 'no-samples'
  | 'no-work'
  | 'none-finished'
  | 'stale-cache'
  | 'abandoned-requests'
  | 'before-write-back'
  | 'unnoticed-outage'
  | 'shard-down'
  | 'unfinished'
  | 'gap'
  | 'no-evidence';

/** The result of one `observe`, `slo` or `expect` comparison. */
export interface ComparisonResult {
  /** The comparison as written in the scenario. */
  text: string;
  /** Each side's value in SI base units; null if one of its metrics has no observations. */
  left: number | null;
  right: number | null;
  holds: boolean;
  /** Absent if the values decide the check. */
  basis?: Exclude<Basis, 'measured'>;
  /** What a value counts, if it is not that of the metric: `for the clients "app"`. */
  counting?: string;
  /** The `basis` in words, such as a metric without observations; for a step, its outcome. */
  reason?: string;
  /** The subjects of the gaps that leave it undecided. */
  gaps?: string[];
  /**
   * Present if it neither passed nor failed: the run lacks the evidence for it, `--fast` cannot
   * estimate one of its metrics, or a run that it names gave no conclusive result.
   */
  undecided?: true;
}

/** The result of an invariant, with its first violation. */
export interface InvariantResult {
  name: string;
  /** `not observed` means that the run does not decide the invariant. */
  verdict: 'held' | 'broken' | 'not observed';
  /** For `not observed`: why, and what would decide it. */
  reason?: string;
  /** For `not observed`: present if it held, but unfinished work or a gap could break it. */
  undecided?: true;
  /** The subjects of the gaps that leave it undecided. */
  gaps?: string[];
  /** For `held`: a clause for each harm that happened, but that the invariant does not cover. */
  exemptions?: string[];
  /** For a violation only: the simulated second, the servers or sessions, and the reason. */
  at?: number;
  who?: string;
  why?: string;
}

/** A row of a scenario's `figures`. */
export interface StatedFigure {
  readonly label?: string;
  /** A metric's name, or an expression. */
  readonly metric: string;
}

/** A scenario's claim, and whether this run bears it out. */
export interface ClaimResult {
  id: string;
  says: string;
  source: string;
  /** A true claim that has `byConstruction` is 'by construction' instead of 'holds'. */
  verdict: 'holds' | 'by construction' | 'contradicted' | 'not observed';
  expect: ComparisonResult[];
  /** Why the result was fixed before the run; absent if the claim is a test. */
  byConstruction?: string;
}

/** A single event, such as a fault or a failover step. `t` is in seconds. */
export interface RunEvent {
  t: number;
  kind: string;
  text: string;
}

/** Checkpoints or recovery conflicts of one server. Frequent ones are merged into one mark. */
export interface RunMark {
  /** The simulated second at which the first one began. */
  t: number;
  /** The second at which the last one ended; null for a checkpoint that did not complete. */
  until: number | null;
  kind: 'checkpoint' | 'conflict';
  server: string;
  /** `timed` or `requested` for checkpoints; the conflict type, such as `snapshot`. */
  reason: string;
  count: number;
}

/** The simulated seconds that a server spent in one state. */
export interface StateSpan {
  server: string;
  /** Servers with the same number are copies of one database. */
  cluster: number;
  state: ServerState;
  /** Set while its host is off, its processes are paused, or it is a primary that only reads. */
  restriction: 'off' | 'paused' | 'read-only' | null;
  from: number;
  until: number;
}

/** One SQL statement on one server after the warm-up, as in pg_stat_statements. */
export interface StatementResult {
  server: string;
  query: string;
  /** The name in `-- name: NAME` above it, if it has one. */
  name?: string;
  /** The transactions that contain the statement. */
  transactions: string[];
  /** Successful executions. All other figures, except the next four, are of these. */
  calls: number;
  errors: number;
  /** The seconds of the executions that failed; absent if none did. */
  failedTime?: number;
  /** The executions that still run at the end, and their seconds so far; absent if none does. */
  running?: number;
  runningTime?: number;
  /** Time in the server, in seconds. The mean and maximum are null without calls. */
  totalTime: number;
  meanTime: number | null;
  maxTime: number | null;
  /** Totals over all calls; null if the model does not know them for this statement. */
  rows: number | null;
  buffersHit: number | null;
  buffersRead: number | null;
  walBytes: number | null;
  /** Not in the JSON. */
  times?: StatementTimes;
}

/** Where the time of all calls of a statement went, in seconds. */
export interface StatementTimes {
  /** Elapsed times, as in pg_stat_statements. Waiting for locks and I/O is part of execution. */
  execution: number;
  waiting: number;
  planning: number;
  /** The CPU time that was charged, on the reference CPU and without the cost of cold caches. */
  executionCpu: number;
  planningCpu: number;
  /** The part of `planningCpu` that is for partitions. */
  partitionCpu: number;
  overheadCpu: number;
  /** The time for rows and pages before any fitted factor: in all, and the most in one call. */
  rowCpu: number;
  mostRowCpu: number;
  /** The number of calls that were planned. */
  plans: number;
  /** The full-page images that the calls logged. */
  images: number;
  /** The bytes of those images, and the calls' WAL records. */
  imageBytes: number;
  walRecords: number;
  /** The WAL bytes that `wal_correction` added; negative if it removed some. */
  addedBytes: number;
}

/** An acknowledged commit that is missing from the surviving timeline. */
export interface LostCommit {
  session: string;
  /** The end of its commit record, in Postgres's format: `0/16B3740`. */
  lsn: string;
  /** The simulated second at which it was acknowledged. */
  acknowledgedAt: number;
  cause: string;
}

/**
 * A period without writes. The kinds are:
 *
 * - `failover`: the leader was lost and another server took over;
 * - `switchover`: a requested leader change;
 * - `restart`: the primary restarted as primary, or is still expected to;
 * - `demotion`: a healthy leader was stopped by its own agent and no other server took over;
 * - `vacancy`: the leader was lost and no other server took over;
 * - `confirmation`: the primary was up, but all commits waited for synchronous standbys;
 * - `storage`: the primary was up, but its separated storage confirmed no WAL.
 */
export interface Outage {
  kind: 'failover' | 'switchover' | 'restart' | 'demotion' | 'vacancy' | 'confirmation' | 'storage';
  /** Server names; `to` is null if there is no leader at the end. */
  from: string;
  to: string | null;
  /** The simulated second in which it began. */
  at: number;
  /** Consecutive phases up to the first successful write; `seconds` is null if unfinished. */
  phases: { name: OutagePhase; seconds: number | null }[];
  /** The DCS had to elect its own leader during the outage. */
  storeElected: boolean;
  /** The leader's agent released the leader key well before its lease expired. */
  released?: true;
  /** The old leader was shut down cleanly rather than lost. */
  shutDown?: true;
  /** The second until which the old leader accepted writes, before the new one's first write. */
  servedUntil?: number;
  /**
   * Servers that a Patroni rule blocked from promotion, if any. For a failover, only the new leader
   * is listed, if it was blocked at first.
   */
  refused?: { server: string; rule: Rule }[];
}

/**
 * The phases of a leader change, plus: `down` (until the server starts) and `recovery` for a
 * restart; `store` (until a demoted leader regains its key); `choice` (until other synchronous
 * standbys are configured) and `reply` (until enough of them, or of the storage nodes, have
 * replied).
 */
export type OutagePhase =
  Exclude<Phase, 'total'> | 'down' | 'recovery' | 'store' | 'choice' | 'reply';

/**
 * A time in which some reads or writes of a client group were served and others were not. Several
 * entries can describe the same failure. The kinds are:
 *
 * - `node`: one node of a sharded database was down, and no request that needed it succeeded;
 * - `failing`: requests kept failing between successes, for a cause outside the workload;
 * - `waiting`: some sessions waited for a reply or a connection while others were served.
 */
export interface PartialOutage {
  clients: string;
  operation: 'read' | 'write';
  kind: 'node' | 'failing' | 'waiting';
  /** The name of the node; null for the other kinds. */
  destination: string | null;
  /** Simulated seconds; `until` is null if it lasted to the end of the run. */
  from: number;
  until: number | null;
  /** The requests that succeeded in it. For a node, those between two successes on that node. */
  served: number;
  /** The requests that failed in it, or for `waiting` the number of long waits. */
  unserved: number;
}

/** The transactions that were acknowledged between two simulated seconds. */
export interface PeriodResult {
  from: number;
  until: number;
  /** Transactions that never finished. The latencies count them with their age at the end. */
  unfinished: { read: number; write: number };
  /** Throughput, and the median and 99th percentile of read and of write latency. */
  metrics: { readonly [name: string]: number | null };
  /** Present on `before` if its load may not be steady, so that it is not normal running. */
  hasVaryingLoad?: true;
}

/** A run divided by its downtime. A period is null if no measured time falls into it. */
export interface OutagePeriods {
  /** Normal running, which ends with the first fault or downtime; also null if it is too brief. */
  before: PeriodResult | null;
  /** Includes the time in which the backlog is served, and any time between several outages. */
  during: PeriodResult | null;
  after: PeriodResult | null;
}

/** A scenario value as represented in YAML or JSON. */
export type PlainValue =
  string | number | boolean | null | readonly PlainValue[] | { readonly [key: string]: PlainValue };

/** The real time that the run took. Omitted from the JSON, which must be deterministic. */
export interface RunCost {
  machineSeconds: number;
  simulatedSeconds: number;
  transactions: number;
}

/** The origin of a CPU-bound server's costs, and the error measured for such predictions. */
export interface Confidence {
  server: string;
  /**
   * `calibration`: a profile from `pgherd calibrate`; `profile`: other user-defined statement
   * costs; `preset`: an instance type; `default`: the generic CPU; `fitted`: a server's
   * measurements.
   */
  costs: 'calibration' | 'profile' | 'preset' | 'default' | 'fitted';
  instance: string | null;
  vcpus: number;
  error: ErrorRange;
}

/** The measurement behind a run's ranges. `server` is the one nearest to the limit. */
export interface RangeBasis extends Confidence {
  regime: Regime;
  storage?: StorageBasis;
  /** Null if the run is far from any limit. */
  limit: LimitKind | null;
  /** False if no published result has this limit. */
  isMeasured: boolean;
  /** The error of each part of a transaction's time. */
  errors: PartErrors;
  /** Describes the hosts of all servers; equal hardware has equal text. */
  hardware: string;
}

/** The values that a real server may show for a metric, in the metric's unit. */
export interface FigureRange {
  metric: string;
  value: number;
  /** Null if no measurement exists. */
  low: number | null;
  /** Also null for a latency without a bound, because the real server may saturate or stall. */
  high: number | null;
  /** Present if only stalls of the disk leave a latency without a bound. */
  mayStall?: true;
  /** The division of the time that decides the figure. */
  shares?: TimeShares;
}

export interface Ranges extends RangeBasis {
  figures: FigureRange[];
  /** Present if the variant can be ranked by what its commits wait for. */
  commitWaits?: CommitWaits;
  /** In a capacity: the division of the time that decides it. */
  shares?: TimeShares;
}

/** The disk load that a primary will have once write-back begins, if a run ended before that. */
export interface WriteBackEstimate {
  server: string;
  /** The time between checkpoints. */
  cycleSeconds: number;
  /** The page writes that the run did not see. */
  pagesPerSecond: number;
  /** All I/O as a share of the disk's tightest limit; above 1, the disk cannot keep up. */
  demand: number;
  demandWithoutCredits: number;
}

/** One line of the monthly bill. Amounts are in US dollars, and null if the price is unknown. */
export interface BillItem {
  category: CostCategory;
  /** The host, cluster or pair of zones that is billed. */
  subject: string;
  item: string;
  /** For one month of 730 hours at the run's load, in `unit`. */
  quantity: number;
  unit: string;
  unitPrice: number | null;
  monthly: number | null;
  /** The key under `prices` that replaces the unit price. */
  priceKey: string;
  source: string | null;
  date: string | null;
  estimate: boolean;
  /** For a database server on AWS: the list that its price comes from. */
  priceList?: string;
  /** The commitment that lowers the price, such as `1-year reserved instances, no upfront`. */
  tariff?: string;
}

export interface RunResult extends Warned, Matched, Diagnosed, Accounted, Transcribed {
  /** `base`, the variant's name, or `path=value,...` for a point of a sweep. */
  variant: string;
  title?: string;
  set: { readonly [path: string]: PlainValue };
  seed: number;
  digest: string;
  verdict: Verdict;
  /** Values by dotted name, in SI base units; null means no observations. */
  metrics: { readonly [name: string]: number | null };
  /**
   * Lower bounds for the latency metrics that are higher if stalled transactions count with their
   * age at the end of the run. Present only if an outage lasted to the end.
   */
  withUnfinished?: { readonly [name: string]: number };
  /** The figures by which `slo` judges the clients' metrics. Not in the JSON. */
  requests?: RequestFigures;
  /**
   * Present if an import guessed the transactions, with each statement's mean execution time on the
   * real server. Not in the JSON.
   */
  guessedGrouping?: { measuredTimes: { name: string; seconds: number }[] };
  /** What the run knows it has left out, unless that is accepted; absent if there is nothing. */
  gaps?: readonly Gap[];
  /** The scenario's `accept_gaps`, if it has any. Not in the JSON. */
  acceptedGaps?: readonly string[];
  observe: ComparisonResult[];
  /** Absent if the scenario has no `slo`. */
  slo?: ComparisonResult[];
  expect: ComparisonResult[];
  claims: ClaimResult[];
  /** The scenario's `figures`, if it has any. */
  figures?: readonly StatedFigure[];
  invariants: InvariantResult[];
  /** One entry for each CPU-bound server; absent if there is none. */
  confidence?: Confidence[];
  /** Present if the run is near a limit, or `slo` has a throughput, utilization or tail latency. */
  ranges?: Ranges;
  /** Present if the storage is separated, or its commit time is assumed. */
  storage?: StorageBasis;
  /** The division of the latencies that ranges need, by metric. Not in the JSON. */
  timeShares?: { readonly [metric: string]: Division };
  /** One entry for each primary that wrote and began no checkpoint. Not in the JSON. */
  writeBack?: WriteBackEstimate[];
  /** The latencies that later write-back would raise, by metric. Not in the JSON. */
  lastingLatencies?: { readonly [metric: string]: LastingLatency };
  /** Present if a study has brought vacuums forward. Not in the JSON. */
  earlyVacuum?: EarlyVacuum;
  /** Set if an experiment asked for it. It includes the warm-up. */
  tableUse?: StatementTables[];
  /** The CPU seconds of the simulation, estimated from counts of its work. Not in the JSON. */
  work?: number;
  /** Only in a run with a `workLimit`: the work that counted, which includes that within steps. */
  limitedWork?: number;
  /** Only in the run of a study: the work of the pilots that prepared its start, by their ids. */
  pilots?: Record<string, number>;
  /** Present if a precision was requested. */
  precision?: Precision;
  /** The items that sum to `cost.monthly`. */
  bill: BillItem[];
  /** For studies. Present if the bill has a charge for usage. Not in the JSON. */
  jobUsage?: JobUsage;
  /** Present if the figures are estimates, as with `--fast`. */
  estimated?: Estimation;
  series: { readonly [name: string]: SeriesPoints };
  events: RunEvent[];
  /** The share of the measured time for each group that works in part of it. Not in the JSON. */
  workingShares?: { readonly [group: string]: number };
  /** The servers that ran statements of each client group. Not in the JSON. */
  serversOfGroups?: { readonly [group: string]: readonly string[] };
  /** Checkpoints and recovery conflicts in time order; absent if none, and in estimates. */
  marks?: RunMark[];
  /** Each server's states in time order; absent in estimates and studies. Not in the JSON. */
  states?: StateSpan[];
  /** By total time, highest first; absent if there are none, or in estimates. */
  statements?: StatementResult[];
  outages: Outage[];
  /** Measured only in runs with faults; absent if there are none. Not in the JSON. */
  partialOutages?: PartialOutage[];
  /** Present if the run has faults, except in estimates. Not in the JSON. */
  periods?: OutagePeriods;
  /** Lost commits, up to 100,000; `commits.lost` has the full count. */
  losses: LostCommit[];
  /** Messages of failed consistency checks. Any entry is an internal error in the simulator. */
  lawsBroken: string[];
  cost: RunCost;
  /** The reads and writes of all sessions, if a history was requested. */
  history?: OperationHistory;
}

/** One variant over all seeds. */
export interface VariantSummary {
  variant: string;
  set: { readonly [path: string]: PlainValue };
  metrics: { readonly [name: string]: Estimate };
  /** Variant minus base, paired by seed; absent for the base itself. */
  difference?: { readonly [name: string]: Estimate };
  /** Absent if the scenario has no `slo`. */
  slo?: CheckSummary[];
  expect: CheckSummary[];
}

/** A comparison that was true with `held` of `of` seeds. */
export interface CheckSummary {
  text: string;
  held: number;
  of: number;
}

/** The autovacuums that a run has started before they were due. */
export interface EarlyVacuum {
  /** The table with the largest of them, and the time between its real vacuums. */
  table: string;
  everySeconds: number;
  /** The share of the time for which such runs would do as much work as the real vacuums. */
  share: number;
}

/** An estimate of a latency with the write-back that its run was too short for. */
export interface LastingLatency {
  readonly seconds: number;
  /** The server that adds most. */
  readonly server: string;
  /** Whether that server has `start.steady`, but started without a checkpoint. */
  readonly isSteadyIgnored: boolean;
}

/** What jobs do to a run's bill. */
export interface JobUsage {
  /** The recurring jobs that began after the warm-up, and the open ones that finished nothing. */
  readonly weights: { readonly [job: string]: number };
  readonly unfinished: readonly string[];
  /** The lowest share of its executions that one of the others has finished. */
  readonly finishedShare: number;
  /** The jobs' part of the bill, without CPU time. */
  readonly items: readonly BillItem[];
  /** The CPU time of all clients, without weights. Credits that are left over are negative. */
  readonly cpuTime: readonly BillItem[];
  /** The bill has at least this share of the usage. Jobs may have held up or not done the rest. */
  readonly leastShare: number;
}

export type MeteredJobs = Pick<JobUsage, 'items' | 'cpuTime' | 'leastShare'>;
