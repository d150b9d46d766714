/** Estimates a search's candidates, each with the correction of the most similar run so far. */

import type { Machine, Scenario } from '../../scenario/model.ts';
import { mapValues } from '../baseline/scenario-copies.ts';
import { calibratedBy } from '../estimate/calibration.ts';
import type { Demand } from '../estimate/demand.ts';
import { type Estimate, estimate } from '../estimate/estimate.ts';
import type { Sample } from '../simulator.ts';
import { type Candidate, setupOf } from './candidate.ts';
import { type Choice, topologyOf } from './choice.ts';
import { type Forecast, sharesFailure } from './common/pruning.ts';
import { cpuSlowdown } from './cpu-error.ts';
import { choiceAsWritten } from './current.ts';
import { type GrownTable, grownDemand } from './grown-data.ts';
import { labelOf } from './labels.ts';
import type { Plan } from './plan.ts';

/** A run at one peak, and the corrected estimate of it. */
export interface Reference {
  readonly choice: Choice;
  readonly sample: Sample;
  readonly fitted: Estimate;
}

/** Holds the forecasts under one set of conditions. Each list has one entry for each peak. */
export class Forecasts {
  private readonly plan: Plan;
  private readonly hasMargin: boolean;
  private readonly demands: readonly Demand[];
  private readonly asWritten: readonly Reference[];
  private readonly references = new Map<Candidate, readonly Reference[]>();
  private readonly failures: [Candidate, Candidate['missed']][] = [];
  /** For each candidate, the number of failures with which it has been compared. */
  private readonly compared = new Map<Candidate, number>();
  private readonly latest = new Map<Candidate, readonly Forecast<Reference>[]>();

  /** With `grown`, the conditions are those of the margin: these tables, and a slower CPU. */
  constructor(plan: Plan, grown?: readonly GrownTable[]) {
    this.plan = plan;
    this.hasMargin = grown !== undefined;
    this.demands = plan.peaks.map(({ demand }) => grownDemand(demand, grown ?? []));
    const choice = choiceAsWritten(plan.current);
    this.asWritten = plan.peaks.map((peak) => {
      return { choice, sample: peak.baseline, fitted: peak.estimate };
    });
  }

  /** Corrects later forecasts by a candidate's runs under these conditions. */
  record(candidate: Candidate, samples: readonly Sample[], missed: Candidate['missed']): void {
    const references = samples.map((sample, peak) => {
      const fitted = calibratedBy(sample, this.demands[peak]!, setupOf(candidate).topology);
      return { choice: candidate.choice, sample, fitted };
    });
    this.references.set(candidate, references);
    if (missed.length > 0) this.failures.push([candidate, missed]);
  }

  /** Describes a failure since the last call that a candidate would repeat; null if none. */
  findSharedFailure(candidate: Candidate, tolerance = 1): string | null {
    const { slo, section, current } = this.plan;
    if (setupOf(candidate).isResized) return null;
    const shared = this.failures.slice(this.compared.get(candidate)).find(([other, missed]) => {
      if (topologyOf(other) !== topologyOf(candidate)) return false;
      const failure = { slo, missed, mostUtilization: section?.max_utilization };
      return sharesFailure(failure, this.inPlaceOf(other, candidate), tolerance);
    });
    this.compared.set(candidate, this.failures.length);
    if (!shared) return null;
    const miss = `${labelOf(shared[0].choice, current)} misses a requirement`;
    return `${miss}, and this candidate has no more of the resource that limits it`;
  }

  of(candidate: Candidate): readonly Forecast<Reference>[] {
    const references = this.nearestTo(candidate);
    const known = this.latest.get(candidate);
    if (known && known[0]?.reference === references[0]) return known;
    const forecasts = references.map((each, peak) =>
      this.forecast(candidate, each, this.demands[peak]!),
    );
    this.latest.set(candidate, forecasts);
    return forecasts;
  }

  /** Estimates a candidate in the place of `other`, at the loads that its runs have completed. */
  inPlaceOf(other: Candidate, candidate: Candidate): Forecast[] {
    const references = this.references.get(other);
    if (references === undefined) throw new Error('a forecast needs the runs of its reference');
    return references.map((each) => this.forecast(candidate, each, each.fitted.situation.demand));
  }

  private forecast(
    candidate: Candidate,
    reference: Reference,
    demand: Demand,
  ): Forecast<Reference> {
    const { topology, scenario } = setupOf(candidate);
    const { correction } = reference.fitted.situation;
    const own = this.hasMargin ? slowed(scenario, cpuSlowdown(this.plan, candidate)) : scenario;
    return { estimate: estimate(demand, topology, own, correction), reference };
  }

  /** The scenario as written serves until the candidate's topology has runs. */
  private nearestTo(candidate: Candidate): readonly Reference[] {
    const [topology, { machine }] = [topologyOf(candidate), setupOf(candidate)];
    let [nearest, least] = [this.asWritten, Infinity];
    for (const [other, references] of this.references) {
      const own = distance(setupOf(other).machine, machine);
      if (own < least && topologyOf(other) === topology) [nearest, least] = [references, own];
    }
    return nearest;
  }
}

/** Returns the product of the factors by which two machines differ in memory and CPU. */
function distance(a: Machine, b: Machine): number {
  const factor = (x: number, y: number) => Math.max(x / y, y / x);
  return factor(a.memoryBytes, b.memoryBytes) * factor(a.cores * a.speed, b.cores * b.speed);
}

function slowed(scenario: Scenario, factor: number): Scenario {
  const hosts = mapValues(scenario.hosts, (host) => {
    return { ...host, machine: { ...host.machine, speed: host.machine.speed / factor } };
  });
  return { ...scenario, hosts };
}
