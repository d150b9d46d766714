/** How closely a scenario reproduces the server that it was imported from. */
import { formatPercent } from '../kernel/format.ts';

/** One figure on the server and in the model. */
export interface Compared {
  readonly server: number;
  readonly model: number;
}

/** Totals per second, with times in seconds. Null if the server did not report the figure. */
export interface ComparedTotals {
  readonly executionTime: Compared | null;
  readonly planningTime: Compared | null;
  readonly buffers: Compared | null;
  readonly walBytes: Compared | null;
  /** Of the primary, as a fraction of its cores. */
  readonly cpuUtilization: Compared | null;
}

export type MatchVerdict = 'good' | 'fair' | 'poor';

export interface Match {
  readonly verdict: MatchVerdict;
  /** What keeps the match from being good, the worst first, each as a clause. */
  readonly reasons: readonly string[];
  readonly totals: ComparedTotals;
  /** The share of execution time that falls on the same statements; null without times. */
  readonly overlap: number | null;
  /** The share of the primary's execution time that belongs to databases outside the scenario. */
  readonly otherDatabases: number;
  /**
   * The model's demand for CPU may be too high or too low by this factor, at least 1, even on the
   * measured server and under its load.
   */
  readonly errorFactor: number;
}

/** The field in which a result holds the match of its scenario. */
export interface Matched {
  /** Absent if the scenario has no `measured` section, and null if it was never fitted. */
  match?: Match | null;
}

/** Whether the scenario is so far from its server that its figures are unreliable. */
export function isPoorMatch({ match }: Readonly<Matched>): boolean {
  return match?.verdict === 'poor';
}

/** The largest ratios between server and model in a good and in a fair match. */
const LIMITS = {
  executionTime: { name: 'execution time', good: 1.15, fair: 1.5 },
  cpuUtilization: { name: 'CPU utilization', good: 1.15, fair: 1.5 },
  buffers: { name: 'number of buffers', good: 1.15, fair: 2 },
  walBytes: { name: 'WAL volume', good: 1.25, fair: 3 },
} as const;
const LEAST_OVERLAP = { good: 0.85, fair: 0.6 } as const;
/** Less WAL than this many bytes per second decides nothing. */
const IDLE_WAL_RATE = 1024;
/** Without CPU utilization, the time outside planning and execution is only the model's guess. */
const UNMEASURED_CPU_FACTOR = 1.25;
const LARGEST_FACTOR = 100;
/** Ratios closer than this say the same. */
const LEAST_DIFFERENCE = 1.02;
const VERDICTS: readonly MatchVerdict[] = ['poor', 'fair', 'good'];

interface Finding {
  readonly verdict: MatchVerdict;
  readonly reason: string;
}

/** Times are fitted, so they agree whether or not the model does the server's work. */
const NO_BUFFERS: Finding = { verdict: 'fair', reason: 'the source has no counts of buffers' };

/** `ownTime` is the server's execution time per second for the statements of the scenario. */
export function matchOf(
  totals: ComparedTotals,
  overlap: number | null,
  otherDatabases = 0,
  ownTime = 0,
): Match {
  const { executionTime, cpuUtilization } = totals;
  const whole = executionTime ? ratioOf(executionTime) : LARGEST_FACTOR;
  // Time that the scenario lacks must not cancel time that the model has too much of.
  const own = executionTime && ownTime > 0 ? executionTime.model / ownTime : 1;
  const findings = [
    ...ofOtherDatabases(otherDatabases),
    ...ofTotals(totals),
    ...(own > whole * LEAST_DIFFERENCE ? ofOwnTime(own) : []),
    ...ofTimes(overlap),
  ]
    .filter(({ verdict }) => verdict !== 'good')
    .sort((a, b) => VERDICTS.indexOf(a.verdict) - VERDICTS.indexOf(b.verdict));
  const ofTime = Math.max(whole, own);
  const ofCpu = cpuUtilization ? ratioOf(cpuUtilization) : ofTime * UNMEASURED_CPU_FACTOR;
  return {
    verdict: findings[0]?.verdict ?? 'good',
    reasons: findings.map(({ reason }) => reason),
    totals,
    overlap,
    otherDatabases,
    errorFactor: Math.min(LARGEST_FACTOR, Math.max(ofTime, ofCpu)),
  };
}

/** The larger figure divided by the smaller. */
export function ratioOf({ server, model }: Compared): number {
  return server === model ? 1 : Math.max(server, model) / Math.min(server, model);
}

function ofTotals(totals: ComparedTotals): Finding[] {
  return Object.entries(LIMITS).flatMap(([key, { name, ...limits }]): Finding[] => {
    const compared = totals[key as keyof typeof LIMITS];
    if (compared === null) return key === 'buffers' ? [NO_BUFFERS] : [];
    const { server, model } = compared;
    if (key === 'walBytes' && Math.max(server, model) < IDLE_WAL_RATE) return [];
    const verdict = verdictOf(ratioOf(compared), limits);
    const size = server > 0 ? `${formatPercent(model / server)} of the server's` : 'above zero';
    return [{ verdict, reason: `the model's ${name} is ${size}` }];
  });
}

function ofTimes(overlap: number | null): Finding[] {
  if (overlap === null) return [{ verdict: 'poor', reason: 'the source has no execution times' }];
  const { good, fair } = LEAST_OVERLAP;
  const verdict = overlap >= good ? 'good' : overlap >= fair ? 'fair' : 'poor';
  return [
    { verdict, reason: `only ${formatPercent(overlap)} of the time is on the same statements` },
  ];
}

function verdictOf(ratio: number, { good, fair }: { good: number; fair: number }): MatchVerdict {
  return ratio <= good ? 'good' : ratio <= fair ? 'fair' : 'poor';
}

function ofOwnTime(ratio: number): Finding[] {
  const reason = `the scenario's own statements take ${formatPercent(ratio)} of their real time`;
  return [{ verdict: verdictOf(ratio, LIMITS.executionTime), reason }];
}

function ofOtherDatabases(share: number): Finding[] {
  const verdict = verdictOf(1 / (1 - share), LIMITS.executionTime);
  const reason = `databases that are not in the scenario have ${formatPercent(share)} of the time`;
  return [{ verdict, reason }];
}
