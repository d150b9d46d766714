/**
 * A gap is something that pgherd knows it has not simulated or counted. The place that leaves it
 * out declares its kind, and the judge passes no requirement that it could break.
 */

import type { Evidence, GapKind } from '../../unmodelled/effects.ts';
import type { Concern } from '../meaning.ts';
import type { Warned, Warning } from '../warnings.ts';

/** Whether the simulated figures are too good, too bad, or wrong in an unknown direction. */
export type Direction = 'optimistic' | 'pessimistic' | 'unknown';

const OF_WORK: readonly Concern[] = [
  ...(['latency', 'throughput', 'errors', 'availability', 'lag', 'conflicts'] as const),
  ...(['utilization', 'connections', 'buffers', 'wal', 'locks', 'space', 'waits'] as const),
];
const OF_ERRORS: readonly Concern[] = ['throughput', 'errors', 'availability', 'downtime'];
const OF_OUTAGES: readonly Concern[] = ['errors', 'availability', 'downtime', 'failover'];
const OF_FAILOVERS: readonly Concern[] = [...OF_OUTAGES, 'recovery', 'split-brain'];
const OF_COMMITS: readonly Concern[] = ['loss', 'durability'];
const OF_READS: readonly Concern[] = ['consistency', 'anomalies'];

interface Effect {
  readonly concerns: readonly Concern[];
  readonly direction: Direction;
  /** Set if it changes nothing while no part fails. */
  readonly needsFault?: true;
}

const EFFECTS = {
  /** The real system does work that the run does not. */
  work: { concerns: OF_WORK, direction: 'optimistic' },
  /** Dirty pages have yet to be written. The judge has an estimate of each latency with them. */
  'write-back': { concerns: OF_WORK.filter((each) => each !== 'latency'), direction: 'optimistic' },
  /** The real system does other work than the run. */
  plan: { concerns: OF_WORK, direction: 'unknown' },
  /** The run does work that the real system does not. */
  overstated: { concerns: OF_WORK, direction: 'pessimistic' },
  /** Real requests wait, for locks or for a server that starts. */
  waits: { concerns: [...OF_ERRORS, 'latency', 'locks', 'waits'], direction: 'optimistic' },
  /** Real requests fail, or reach no server. */
  errors: { concerns: OF_ERRORS, direction: 'optimistic' },
  /** Real standbys cancel more statements. */
  conflicts: { concerns: ['conflicts', 'errors', 'availability'], direction: 'optimistic' },
  /** Real reads return older data. */
  staleness: { concerns: OF_READS, direction: 'optimistic' },
  /** Real replicas are further behind. */
  lag: { concerns: [...OF_READS, 'lag'], direction: 'optimistic' },
  /** Real disks fill faster, or transaction IDs get older. */
  space: { concerns: ['space'], direction: 'optimistic' },
  /** The real bill differs. */
  cost: { concerns: ['cost'], direction: 'unknown' },
  /** A real recovery succeeds as the simulated one does, but takes longer. */
  delay: { concerns: OF_OUTAGES, direction: 'optimistic', needsFault: true },
  /** The real cluster reacts to a fault in another way. */
  failover: { concerns: OF_FAILOVERS, direction: 'optimistic', needsFault: true },
  /** A real fault can lose more commits. */
  durability: { concerns: OF_COMMITS, direction: 'optimistic', needsFault: true },
  /** The real HA manager may decide otherwise after a fault, and so may also lose more. */
  management: {
    concerns: [...OF_FAILOVERS, ...OF_COMMITS],
    direction: 'optimistic',
    needsFault: true,
  },
  /** A real fault can leave a server unusable. */
  corruption: {
    concerns: [...OF_COMMITS, ...OF_OUTAGES, 'recovery'],
    direction: 'optimistic',
    needsFault: true,
  },
  /** Real backups restore less, or more slowly. */
  restore: { concerns: [...OF_COMMITS, 'recovery'], direction: 'optimistic', needsFault: true },
  /** A real base backup takes longer. */
  rebuild: { concerns: ['recovery'], direction: 'optimistic', needsFault: true },
  /** Real standbys receive no WAL. While no part fails, that is a gap of the kind `lag`. */
  replication: {
    concerns: [...OF_READS, 'lag', ...OF_FAILOVERS, ...OF_COMMITS],
    direction: 'optimistic',
  },
  /** The real cluster is wired in another way, so it may be down even without a fault. */
  wiring: { concerns: OF_FAILOVERS, direction: 'optimistic' },
  /** What is missing could be any setting or event. */
  anything: {
    concerns: [...new Set([...OF_WORK, ...OF_FAILOVERS, ...OF_COMMITS, ...OF_READS])],
    direction: 'unknown',
  },
} as const satisfies Record<GapKind, Effect>;

export type { GapKind };

/** What a place that skips or ignores something must declare. */
export type Declared = GapKind | 'none';

export interface Gap extends Effect, Evidence {
  /** The key or object that it is about, by which `accept_gaps` names it. */
  readonly subject: string;
  readonly kind: GapKind;
  /** A clause that says what is missing, and often how to supply it. */
  readonly text: string;
  /** Set if it arose during a run, and was not known from the scenario. */
  readonly isOfRun?: true;
  /** Set if it is about the scenario's own duration and faults, which studies and hunts replace. */
  readonly isOfTimeline?: true;
  /** Set if it is about the simulated clients and their SQL, which `serve` replaces. */
  readonly isOfWorkload?: true;
}

/** Returns the name by which `accept_gaps` knows a key, a `key: token` or an object. */
export function gapName(what: string): string {
  return what
    .replace(/: .*/s, '')
    .replace(/[^\p{L}\p{N}_.]+/gu, '-')
    .replace(/^-|-$/g, '');
}

/** `what` is a key, or an object such as `function audit`, which becomes `function-audit`. */
export function gapOf(kind: GapKind, what: string, text: string): Gap {
  return { subject: gapName(what), kind, ...EFFECTS[kind], text };
}

/** Returns what remains of the gaps in a run in which no part fails. */
export function gapsWithoutFault(gaps: readonly Gap[]): Gap[] {
  return gaps
    .filter(({ needsFault }) => !needsFault)
    .map((gap) => (gap.kind === 'replication' ? { ...gap, kind: 'lag', ...EFFECTS.lag } : gap));
}

/** Returns the name of the gap that a warning declares: its subject, or else its code. */
export function gapSubjectOf(warning: Warning, names: Warned['gapNames'] = {}): string {
  const subject = ('subject' in warning && warning.subject) || warning.code;
  return Object.hasOwn(names, subject) ? names[subject]! : gapName(subject);
}

/** Whether the figures of a run can close a gap or bound it, even in a run with faults. */
export function dependsOnRun({ when, factor }: Gap): boolean {
  return factor !== undefined || (when !== undefined && when.quantity !== 'faults');
}

/** The subject of the gaps that leave a bill's fixed charges as they are. */
export const OF_USAGE = 'inexact-cost';

/** The subject of a gap which says that the real server would not start. */
export const STARTUP = 'startup';

/** No result is real if the server would not start, so that gap cannot be accepted. */
export function isAcceptable(subject: string): boolean {
  return subject !== STARTUP && !subject.startsWith(`unread.${STARTUP}`);
}

/** Whether a gap's subject is in `accepted`, or is a key below one of them. */
export function isAccepted(subject: string, accepted: readonly string[]): boolean {
  return isAcceptable(subject) && accepted.some((key) => `${subject}.`.startsWith(`${key}.`));
}

export function unaccepted(gaps: readonly Gap[], accepted: readonly string[]): Gap[] {
  return gaps.filter(({ subject }) => !isAccepted(subject, accepted));
}

/** Returns the gaps that could make a harm with this concern greater than it was simulated. */
export function gapsHiding(concern: Concern, gaps: readonly Gap[]): Gap[] {
  return gaps.filter((gap) => gap.direction !== 'pessimistic' && gap.concerns.includes(concern));
}

/** Returns the names of the gaps, each once. */
export function subjectsOf(gaps: readonly Gap[]): string[] {
  return [...new Set(gaps.map(({ subject }) => subject))];
}

/** Says why a requirement that these gaps could break is undecided; null without a gap. */
export function undecidedByGaps(gaps: readonly Gap[]): string | null {
  const [first] = gaps;
  if (first === undefined) return null;
  const fatal = gaps.find(({ subject }) => !isAcceptable(subject));
  if (fatal !== undefined) return fatal.text;
  const subjects = subjectsOf(gaps);
  const them = subjects.length === 1 ? 'this gap' : `this gap and ${subjects.length - 1} more`;
  return (
    `it could fail for what was not simulated: ${first.text}. To accept ${them}, add ` +
    `\`accept_gaps: [${subjects.join(', ')}]\``
  );
}
