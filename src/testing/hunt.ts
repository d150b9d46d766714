/**
 * A hunt: schedules of faults are drawn for a run of a scenario until one of them breaks a promise.
 *
 * Each schedule has a safety phase, in which faults strike, and ends with all of them undone and
 * enough time to recover: what is promised `always` has to hold through all of it, what is promised
 * `eventually` within the analytic bound after the last fault. The n-th schedule depends on the
 * scenario, its seed and n alone: a hunt can be divided among threads and go on another day.
 */
import { Random } from '../kernel/random.ts';
import { type Nanoseconds, SECOND, toSeconds } from '../kernel/time.ts';
import { findInvariant } from '../measure/invariants/catalog.ts';
import type { Promised } from '../measure/invariants/watches.ts';
import { recoveryBound } from '../scenario/build/recovery-bound.ts';
import { unbuilt } from '../scenario/build/unbuilt.ts';
import type { Scenario } from '../scenario/model.ts';
import type { Finding } from '../scenario/problem.ts';
import { FAULTS_AT_MOST } from '../scenario/resolve/judgement.ts';
import type { FaultKind } from '../scenario/schema/faults.ts';
import type { Run } from '../scenario/variants.ts';
import { exhaust, type OnLevel } from './exhaust.ts';
import { FaultSpace } from './fault-space.ts';
import { replayText } from './replay.ts';
import { shrink } from './shrink.ts';
import { Subject } from './subject.ts';
import { type Found, foundIn, type Search, type Trial } from './trial.ts';

/** Faults strike for so long, if the scenario does not say how long a schedule is. */
const SAFETY_PHASE = 100 * SECOND;
/** Some writes after the bound: those by which it is known that there are any. */
const AFTERWARDS = 5 * SECOND;
/** Schedules asked for at a time: enough to keep threads busy, few enough to draw at once. */
const BATCH = 500;

export class Hunt {
  readonly subject: Subject;
  /** Kinds of faults that are drawn. */
  readonly kinds: readonly FaultKind[];
  /** Kinds that are to be drawn and fit nothing here. */
  readonly unfit: readonly FaultKind[];
  /** Faults in one schedule. */
  readonly atMost: number;
  /** Of one schedule. */
  readonly duration: Nanoseconds;
  /** From its beginning until all faults are undone. */
  readonly safetyPhase: Nanoseconds;
  readonly space: FaultSpace;
  private readonly values: Run['values'];
  private readonly seed: number;

  /** The run's own faults are left out. Of a run with `huntFindings` there is no hunt. */
  constructor({ scenario, values }: Pick<Run, 'scenario' | 'values'>, seed = scenario.seed) {
    const { hunt } = scenario;
    const progress = progressOf(scenario);
    this.values = values;
    this.seed = seed;
    this.subject = subjectOf(scenario);
    this.atMost = hunt?.atMost ?? FAULTS_AT_MOST;
    this.duration = hunt?.duration ?? SAFETY_PHASE + progress;
    this.safetyPhase = this.duration - progress;
    this.space = new FaultSpace(scenario, hunt?.faults ?? null, new Random(`${seed}/faults`));
    this.kinds = this.space.kinds;
    this.unfit = this.space.unfit;
  }

  /** The n-th schedule. */
  trial(n: number): Trial {
    const random = new Random(`${this.seed}/schedules/${n}`);
    const faults = this.space.draw(random, this.atMost, this.safetyPhase);
    return this.with(faults, this.seed + n);
  }

  with(faults: Trial['faults'], seed = this.seed): Trial {
    return { seed, duration: this.duration, faults, sessions: {}, invariant: null };
  }

  /** Tries `count` schedules; answers with the first that breaks a promise. */
  *explore(from: number, count: number): Search<Found | null> {
    for (let next = from; next < from + count; next += BATCH) {
      const length = Math.min(BATCH, from + count - next);
      const trials = Array.from({ length }, (_, i) => this.trial(next + i));
      const found = foundIn(trials, yield trials);
      if (found) return found;
    }
    return null;
  }

  /**
   * Promises that mean nothing here, since even without faults nothing happens that they are about:
   * who only reads can lose no commit.
   */
  *idle(): Search<readonly string[]> {
    const [calm] = yield [this.with([])];
    return calm!.unobserved;
  }

  /** Tries every combination of faults; see `exhaust.ts`. */
  exhaust(onLevel: OnLevel, from = 0): Search<Found | null> {
    return exhaust(this, onLevel, from);
  }

  /** The smallest trial that still breaks the promise. */
  shrink(found: Found): Search<Found> {
    return shrink(this.subject, found);
  }

  /** The text of a scenario that replays it. */
  replayText(name: string, found: Found): string {
    return replayText(name, this.values, found);
  }
}

/** Why there can be no hunt in a scenario. */
export function huntFindings(scenario: Scenario): Finding[] {
  const findings = unbuilt({ ...scenario, faults: [] });
  const progress = progressOf(scenario);
  const duration = scenario.hunt?.duration ?? null;
  if (duration === null || duration > progress) return findings;
  const why = `leaves no time for faults: recovery may take ${toSeconds(progress)} s; increase it`;
  return [...findings, { path: ['hunt', 'duration'], why }];
}

/** What a hunt in the scenario tries. */
export function subjectOf(scenario: Scenario): Subject {
  return new Subject(scenario, promisesOf(scenario));
}

/** From the end of the last fault until all that is promised is due. */
function progressOf(scenario: Scenario): Nanoseconds {
  return recoveryBound(scenario) + longestLimit(promisesOf(scenario)) + AFTERWARDS;
}

/**
 * What the scenario promises. One that does not say so promises what its topology does: one primary
 * at a time, writes after recovery, and no loss where Patroni keeps a synchronous standby.
 */
function promisesOf({ invariants, patroni }: Scenario): readonly Promised[] {
  if (invariants.length > 0) return invariants;
  const isSynchronous = patroni !== null && patroni.settings.synchronous_mode !== 'off';
  const names = ['noSplitBrain', 'eventuallyWritable'];
  return [...names, ...(isSynchronous ? ['noAcknowledgedLoss'] : [])].map((name) => {
    return { name, limit: findInvariant(name)!.limit?.default ?? 0 };
  });
}

/** What is due after the recovery and some time more. */
function longestLimit(promised: readonly Promised[]): Nanoseconds {
  const limits = promised.map(({ name, limit }) => {
    return findInvariant(name)!.limit?.unit === 'seconds' ? limit : 0;
  });
  return Math.max(0, ...limits);
}
