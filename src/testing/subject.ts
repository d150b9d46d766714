/**
 * A scenario under test. It is run repeatedly with different seeds and faults. A trial is observed
 * only by invariants and consistency checks, unless it has checks or user-defined functions to
 * judge: those need the metrics of an ordinary run.
 */

import { Random } from '../kernel/random.ts';
import { type Nanoseconds, SECOND, toSeconds } from '../kernel/time.ts';
import { findInvariant } from '../measure/invariants/catalog.ts';
import type { Promised } from '../measure/invariants/watches.ts';
import { dependsOnRun } from '../measure/uncertainty/gaps.ts';
import { buildWorld, dependsOnDuration } from '../run/build/world.ts';
import { type Rescheduled, reschedule } from '../run/reschedule.ts';
import { simulateAlone } from '../run/simulate.ts';
import type { Comparison } from '../scenario/checks/expression.ts';
import { lastingGaps } from '../scenario/lint/gaps.ts';
import type { Scenario } from '../scenario/model.ts';
import { pathText, problemText } from '../scenario/problem.ts';
import { buildScripts } from '../scenario/scripts.ts';
import type { Run } from '../scenario/variants.ts';
import type { Script } from '../workload/script.ts';
import { harmIn, hitsOnePart } from './coverage/harm.ts';
import { withFailoverTime } from './failovers.ts';
import {
  doubtProgress,
  excusing,
  judgeThreats,
  markDoubt,
  ofBrokenInvariants,
  ofFailedChecks,
  ofLaw,
  remarksOn,
} from './outcomes.ts';
import { whyUnsurvivable } from './permanent-losses.ts';
import { judgePredicate, type Predicate } from './predicates.ts';
import { canSettle } from './runs/settling.ts';
import { type Observation, type TrialWatches, WatchedRun, watchTrial } from './runs/watched-run.ts';
import { FaultSpace } from './schedules/fault-space.ts';
import { drawSchedule } from './schedules/patterns.ts';
import { Pilot, type PilotedRun } from './schedules/pilot.ts';
import { Schedule } from './schedules/schedule.ts';
import { CONSISTENCY, type Trial, type Tried } from './trial.ts';

/** What one trial judges, and how. */
interface Judging {
  readonly promised: readonly Promised[];
  readonly checks: readonly Comparison[];
  readonly needsMetrics: boolean;
  readonly mayEndEarly: boolean;
}

export class Subject {
  readonly run: Run;
  readonly scenario: Scenario;
  readonly promised: readonly Promised[];
  /** The checks of `slo` that every trial must pass. */
  readonly checks: readonly Comparison[];
  /** The minimum trial duration, long enough for all client groups to start. */
  readonly shortest: Nanoseconds;
  private readonly predicates: readonly Predicate[];
  private readonly scripts: ReadonlyMap<string, Script>;
  private faultSpace: FaultSpace | undefined;
  /** The run that aimed the latest schedule under this subject's observers, and its trial's key. */
  private piloted: { readonly key: string; readonly run: WatchedRun } | null = null;

  constructor(
    run: Run,
    promised: readonly Promised[],
    checks: readonly Comparison[] = [],
    predicates: readonly Predicate[] = [],
  ) {
    const { scenario } = run;
    this.run = run;
    this.scenario = scenario;
    this.promised = promised;
    this.checks = checks;
    this.predicates = predicates;
    const starts = [...scenario.workload.clients.values()].map((group) => group.starts);
    this.shortest = Math.max(...starts) + SECOND;
    this.scripts = buildScripts(scenario);
  }

  get space(): FaultSpace {
    this.faultSpace ??= new FaultSpace(this.scenario);
    return this.faultSpace;
  }

  /**
   * Draws the faults of a trial's plan, and gives the cluster its time to recover from them. They
   * may create the threats to the invariants that are named in `aims`, or else to the scenario's.
   * The run that aims them has the observers of `judge`, whose next attempt may continue it.
   */
  draw({ plan, ...trial }: Trial, aims?: readonly string[], judge?: Subject): Trial {
    if (plan === undefined) return trial;
    const scenario = this.scenarioOf(trial);
    const pilot = new Pilot(
      scenario,
      trial.faults,
      (each) => judge?.startPilot(each, trial) ?? this.startUnwatched(each, trial),
    );
    const schedule = new Schedule(scenario, this.space, pilot, new Random(plan.stream), aims);
    drawSchedule(schedule, plan.number);
    const duration = scenario.hunt?.duration ?? schedule.phases.durationOf(pilot.faults);
    const drawn = { ...trial, faults: pilot.faults, duration };

    const run = judge && pilot.handOver();
    if (judge) judge.piloted = run instanceof WatchedRun ? { key: keyOf(drawn), run } : null;
    return drawn;
  }

  /** The scenario with the trial applied, or the validation errors in the trial's faults. */
  read({ duration, faults, sessions, failoverTime }: Trial): Rescheduled {
    const scenario = failoverTime ? withFailoverTime(this.scenario, failoverTime) : this.scenario;
    const { workload } = scenario;
    const groups = [...workload.clients].map(([name, group]) => {
      const count = sessions[name];
      // A fixed number replaces a curve of session counts, as it does in the replay file.
      const { countCurve, ...fixed } = group;
      return [name, count === undefined ? group : { ...fixed, count }] as const;
    });
    const clients = new Map(groups.filter(([, { count }]) => count > 0));
    const fewer = { ...scenario, workload: { ...workload, clients } };
    return reschedule(fewer, faults, duration);
  }

  /**
   * Runs a trial. A violation always comes from a run of the plain faults and the full duration,
   * like that of its replay. Throws if the faults are invalid, which is an internal error.
   */
  readonly attempt = (trial: Trial): Tried => {
    if (trial.plan) {
      const drawn = this.draw(trial, undefined, this);
      return { drawn, ...this.attempt(drawn) };
    }
    const piloted = this.takePiloted(trial);
    const tried = this.attemptOnce(trial, piloted);
    const hasPassed =
      !tried.violation &&
      !tried.undecided?.length &&
      !doubtProgress(tried) &&
      !tried.checks?.some((check) => check.hidesFailure);
    const isFinal = tried.settledAt === undefined && !(piloted && tried.violation);
    return hasPassed || isFinal ? tried : this.attemptOnce({ ...trial, mayEndEarly: false });
  };

  /** Returns the run that aimed this trial's faults, if it is still at hand. */
  private takePiloted(trial: Trial): WatchedRun | null {
    const { piloted } = this;
    this.piloted = null;
    const fits = piloted?.key === keyOf(trial) && piloted.run.world.sim.now <= trial.duration;
    return fits ? piloted.run : null;
  }

  /** Returns null if the trial needs a run that knows its faults and its length from the start. */
  private startPilot(scenario: Scenario, trial: Trial): WatchedRun | null {
    const judging = this.judgingOf(scenario, trial);
    if (judging.needsMetrics || dependsOnDuration(scenario)) return null;
    return this.startWatched(scenario, trial, judging);
  }

  private startWatched(scenario: Scenario, { seed }: Trial, judging: Judging): WatchedRun {
    const world = buildWorld(scenario, seed, this.scripts);
    return new WatchedRun(watchTrial(scenario, world, judging.mayEndEarly), judging.promised);
  }

  private startUnwatched(scenario: Scenario, { seed }: Trial): PilotedRun {
    const world = buildWorld(scenario, seed, this.scripts);
    return { world, runUntil: (until) => world.sim.run(until) };
  }

  private judgingOf(scenario: Scenario, trial: Trial): Judging {
    const { invariant, check, mayEndEarly = false } = trial;
    const promised = this.promised.filter(({ name }) => invariant === null || name === invariant);
    // A failed consistency check is shrunk under the observers that found it.
    const judgesAll = invariant === null || invariant === CONSISTENCY;
    const checks = this.checks.filter(({ text }) => judgesAll || text === check);
    const hasPredicates = this.predicates.length > 0;
    return {
      promised,
      checks,
      needsMetrics: checks.length > 0 || hasPredicates,
      mayEndEarly: mayEndEarly && !hasPredicates && canSettle(scenario, promised, checks),
    };
  }

  private scenarioOf(trial: Trial): Scenario {
    const read = this.read(trial);
    if (read.ok) return read.scenario;
    const reasons = read.findings.map(({ path, why }) => `${pathText(path)} ${why}`);
    throw new Error(`no such trial: ${reasons.join('; ')}`);
  }

  private attemptOnce(trial: Trial, piloted: WatchedRun | null = null): Tried {
    const scenario = this.scenarioOf(trial);
    const { invariant, seed, warmup = 0 } = trial;
    const judging = this.judgingOf(scenario, trial);
    const {
      watches,
      harm,
      lawsBroken,
      invariants: results,
      checks,
    } = judging.needsMetrics
      ? this.measure({ ...scenario, warmup }, seed, judging)
      : (piloted ?? this.startWatched(scenario, trial, judging)).finish(scenario.duration);
    const { trace, now } = watches.world.sim;
    const { failoverAt, covered, promotions } = watches.coverage;
    const invariants = excusing(results, whyUnsurvivable(scenario, watches.world));
    const failed = invariant === CONSISTENCY ? [] : ofFailedChecks(checks ?? [], trial);
    const [violation = null, ...laterViolations] =
      lawsBroken.length > 0 ? [ofLaw(lawsBroken)] : [...ofBrokenInvariants(invariants), ...failed];
    const groups = [...scenario.workload.clients.values()];
    const idle = invariants.filter(({ name, verdict, undecided }) => {
      return (
        verdict === 'not observed' && !undecided && !findInvariant(name)?.awaitsFault?.(groups)
      );
    });
    const unobserved = idle.map(({ name }) => name);
    const events = trace.notes.map(({ at, kind, text }) => ({ t: toSeconds(at), kind, text }));
    return {
      violation,
      laterViolations,
      unobserved,
      covered,
      harm: {
        isOfOnePart: hitsOnePart(scenario.faults),
        splitBrain: watches.splitBrain.length,
        ...harm,
      },
      promotions,
      ...remarksOn(invariants),
      ...judgeThreats(invariants, watches.coverage.threatWatch.threats),
      digest: trace.digest,
      events,
      ...(checks && { checks }),
      ...(failoverAt !== undefined && { failoverAt }),
      ...(now < trial.duration && { settledAt: now }),
    };
  }

  /**
   * Runs a scenario as `pgherd run` runs a counterexample. That has the trial's warm-up, because
   * the scenario's would hide the effects of early faults.
   */
  private measure(
    rescheduled: Scenario,
    seed: number,
    { promised: invariants, checks: slo, mayEndEarly }: Judging,
  ): Observation {
    // `openByGaps` applies the scenario's other gaps to all trials at once.
    const gaps = slo.length > 0 ? lastingGaps(rescheduled).filter(dependsOnRun) : [];
    const scenario = { ...rescheduled, invariants, slo, claims: [], gaps };
    let watches!: TrialWatches;
    const result = simulateAlone(
      { ...this.run, scenario, observe: [], expect: [] },
      {
        seed,
        history: this.predicates.length > 0,
        isBrief: this.predicates.length === 0,
        endsWhen: () => watches.settling?.isSettled() ?? false,
        onBuilt: (world) => {
          watches = watchTrial(rescheduled, world, mayEndEarly);
        },
      },
    );
    if ('refused' in result)
      throw new Error(`no such trial: ${result.refused.map(problemText).join('; ')}`);
    const fixed = lastingGaps(rescheduled).filter((gap) => !gaps.includes(gap));
    const withGaps = { ...result, gaps: [...fixed, ...(result.gaps ?? [])] };
    const checks = [
      ...(result.slo ?? []),
      ...this.predicates.map((each, i) => judgePredicate(each, i + 1, scenario, withGaps)),
    ].map((check) => markDoubt(check, result));
    return {
      watches,
      harm: harmIn(result),
      lawsBroken: result.lawsBroken,
      invariants: result.invariants,
      checks,
    };
  }
}

/** Equal for trials that have the same world and the same observers, whatever their length. */
function keyOf({ seed, faults, sessions, failoverTime, invariant, mayEndEarly }: Trial): string {
  return JSON.stringify([seed, faults, sessions, failoverTime, invariant, mayEndEarly]);
}
