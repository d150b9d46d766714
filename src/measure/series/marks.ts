import { type Nanoseconds, toSeconds } from '../../kernel/time.ts';
import { CONFLICT_REASONS } from '../../postgres/protocol/recovery-conflict.ts';
import type { Observed } from '../observed.ts';
import type { RunMark } from '../result.ts';

/** The number of intervals into which a run is divided at first. */
const INTERVALS = 200;
/** Above this number of marks, the intervals are widened until each kind has one per server. */
const MOST_MARKS = 400;

/** The marks that may be merged: those of one kind and reason on one server. */
interface Source {
  readonly kind: RunMark['kind'];
  readonly server: number;
  readonly reason: string;
}

interface Mark extends Source {
  readonly at: Nanoseconds;
  until: Nanoseconds | null;
  count: number;
}

/**
 * Records when checkpoints and recovery conflicts happen, over the whole run. Those of one source
 * that begin in the same interval share a mark, so that the number of marks is bounded.
 */
export class Marks {
  private readonly run: Observed;
  private width: Nanoseconds;
  /** By source and interval, in time order. */
  private marks = new Map<string, Mark>();

  constructor(run: Observed) {
    this.run = run;
    this.width = Math.max(1, Math.ceil(run.duration / INTERVALS));
    const { checkpoint, checkpointCompleted, recoveryConflict } = run.postgres;
    const running = new Map<number, Mark>();
    checkpoint.observe((at, server, _, requested) => {
      const reason = requested ? 'requested' : 'timed';
      const mark: Mark = { kind: 'checkpoint', server, reason, at, until: null, count: 1 };
      running.set(server, mark);
      this.add(mark);
    });
    checkpointCompleted.observe((at, server) => {
      const begun = running.get(server);
      if (begun) this.marks.get(this.keyOf(begun))!.until = at;
      running.delete(server);
    });
    recoveryConflict.observe((at, server, type) => {
      const reason = CONFLICT_REASONS[type]!;
      this.add({ kind: 'conflict', server, reason, at, until: at, count: 1 });
    });
  }

  results(): RunMark[] {
    return [...this.marks.values()].map(({ at, until, kind, server, reason, count }) => ({
      t: toSeconds(at),
      until: until === null ? null : toSeconds(until),
      kind,
      server: this.run.instances[server]!.server.name,
      reason,
      count,
    }));
  }

  private add(mark: Mark): void {
    this.merge(mark);
    while (this.marks.size > MOST_MARKS && this.width <= mark.at) {
      const narrow = this.marks;
      this.marks = new Map();
      this.width *= 2;
      for (const each of narrow.values()) this.merge(each);
    }
  }

  private merge(mark: Mark): void {
    const key = this.keyOf(mark);
    const earlier = this.marks.get(key);
    if (earlier === undefined) this.marks.set(key, mark);
    else {
      earlier.until = mark.until;
      earlier.count += mark.count;
    }
  }

  private keyOf({ kind, server, reason, at }: Mark): string {
    return `${kind} ${server} ${reason} ${Math.floor(at / this.width)}`;
  }
}
