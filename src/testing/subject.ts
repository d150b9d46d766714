/**
 * A scenario under test. It is run repeatedly with different seeds and faults, observed only by
 * invariants and consistency checks.
 */
import { type Nanoseconds, SECOND, toSeconds } from '../kernel/time.ts';
import { consistencyChecks } from '../measure/consistency/catalog.ts';
import { InvariantWatches, type Promised } from '../measure/invariants/watches.ts';
import type { InvariantResult } from '../measure/result.ts';
import { SharedMeters } from '../measure/shared-meters.ts';
import { buildWorld } from '../run/build/world.ts';
import { type Rescheduled, reschedule } from '../run/reschedule.ts';
import type { Scenario } from '../scenario/model.ts';
import { pathText } from '../scenario/problem.ts';
import { buildScripts } from '../scenario/scripts.ts';
import type { Script } from '../workload/script.ts';
import { CONSISTENCY, type Trial, type Tried, type Violation } from './trial.ts';

/** How many times per trial the consistency checks sample state. */
const LOOKS = 20;

export class Subject {
  readonly scenario: Scenario;
  readonly promised: readonly Promised[];
  /** The minimum trial duration, long enough for all client groups to start. */
  readonly shortest: Nanoseconds;
  private readonly scripts: ReadonlyMap<string, Script>;

  constructor(scenario: Scenario, promised: readonly Promised[]) {
    this.scenario = scenario;
    this.promised = promised;
    const starts = [...scenario.workload.clients.values()].map((group) => group.starts);
    this.shortest = Math.max(...starts) + SECOND;
    this.scripts = buildScripts(scenario);
  }

  /** The scenario with the trial applied, or the validation errors in the trial's faults. */
  read({ duration, faults, sessions }: Trial): Rescheduled {
    const { scenario } = this;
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

  /** Runs a trial to its end. Throws if its faults are invalid, which is an internal error. */
  readonly attempt = (trial: Trial): Tried => {
    const read = this.read(trial);
    if (!read.ok) {
      const reasons = read.findings.map(({ path, why }) => `${pathText(path)} ${why}`);
      throw new Error(`no such trial: ${reasons.join('; ')}`);
    }
    const { sim, observed } = buildWorld(read.scenario, trial.seed, this.scripts);
    const shared = new SharedMeters(observed);
    const { invariant } = trial;
    const promised = this.promised.filter(({ name }) => invariant === null || name === invariant);
    const invariants = new InvariantWatches(observed, shared, promised);
    const checks = consistencyChecks(observed, shared);
    for (let look = 1; look <= LOOKS; look++) {
      sim.run(Math.round((trial.duration * look) / LOOKS));
      for (const check of checks) check.sample?.();
    }
    const broken = checks.flatMap((check) => check.violations());
    const results = invariants.results();
    const violation = broken.length > 0 ? ofLaw(broken) : firstOf(results);
    const idle = results.filter(({ verdict }) => verdict === 'not observed');
    const unobserved = idle.map(({ name }) => name);
    const { digest, notes } = sim.trace;
    const events = notes.map(({ at, kind, text }) => ({ t: toSeconds(at), kind, text }));
    return { violation, unobserved, digest, events };
  };
}

function ofLaw(broken: readonly string[]): Violation {
  return { invariant: CONSISTENCY, at: 0, who: 'the simulator', why: broken.join('; ') };
}

function firstOf(results: readonly InvariantResult[]): Violation | null {
  const broken = results.filter(({ verdict }) => verdict === 'broken');
  const [first] = broken.sort((a, b) => a.at! - b.at!);
  if (!first) return null;
  return { invariant: first.name, at: first.at!, who: first.who!, why: first.why! };
}
