/** Estimates a search's candidates, each with the correction of the most similar run so far. */

import type { Machine } from '../../scenario/model.ts';
import { calibratedBy } from '../estimate/calibration.ts';
import { missesLatency } from '../estimate/checks.ts';
import type { Demand } from '../estimate/demand.ts';
import { type Estimate, estimate, resourcesOf } from '../estimate/estimate.ts';
import { excessesOver } from '../review/margin.ts';
import type { Sample } from '../simulator.ts';
import { type Candidate, setupOf } from './candidate.ts';
import { type Choice, topologyOf } from './choice.ts';
import type { Forecast } from './common/pruning.ts';
import { choiceAsWritten } from './current.ts';
import { type GrownTable, grownDemand } from './grown-data.ts';
import type { Plan } from './plan.ts';

/** A run at one peak, and the corrected estimate of it. */
export interface Reference {
  readonly choice: Choice;
  readonly sample: Sample;
  readonly fitted: Estimate;
}

/** Holds the forecasts for one size of the data. Each list has one entry for each peak. */
export class Forecasts {
  private readonly demands: readonly Demand[];
  private readonly asWritten: readonly Reference[];
  private readonly references = new Map<Candidate, readonly Reference[]>();
  private readonly latest = new Map<Candidate, readonly Forecast<Reference>[]>();
  private readonly replacing = new Map<Candidate, Map<Candidate, Forecast[]>>();

  constructor({ peaks, current }: Plan, grown: readonly GrownTable[]) {
    this.demands = peaks.map(({ demand }) => grownDemand(demand, grown));
    const choice = choiceAsWritten(current);
    this.asWritten = peaks.map((peak) => ({ choice, sample: peak, fitted: peak.estimate }));
  }

  /** Corrects later forecasts by a candidate's windows. */
  record(candidate: Candidate, samples: readonly Sample[]): void {
    const references = samples.map((sample, peak) => {
      const fitted = calibratedBy(sample, this.demands[peak]!, setupOf(candidate).topology);
      return { choice: candidate.choice, sample, fitted };
    });
    this.references.set(candidate, references);
  }

  of(candidate: Candidate): readonly Forecast<Reference>[] {
    const references = this.nearestTo(candidate);
    const known = this.latest.get(candidate);
    if (known && known[0]?.reference === references[0]) return known;
    const forecasts = references.map((each, i) => forecastOf(candidate, each, this.demands[i]!));
    this.latest.set(candidate, forecasts);
    return forecasts;
  }

  /** Estimates a candidate in the place of `other`, at the loads that its runs have completed. */
  inPlaceOf(other: Candidate, candidate: Candidate): Forecast[] {
    const references = this.references.get(other);
    if (references === undefined) throw new Error('a forecast needs the runs of its reference');
    return this.replacing
      .getOrInsertComputed(other, () => new Map())
      .getOrInsertComputed(candidate, () =>
        references.map((each) => forecastOf(candidate, each, each.fitted.situation.demand)),
      );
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

function forecastOf(candidate: Candidate, reference: Reference, demand: Demand) {
  const { topology, scenario } = setupOf(candidate);
  const { correction } = reference.fitted.situation;
  return { estimate: estimate(demand, topology, scenario, correction), reference };
}

/**
 * Returns the first of `ranked` that is expected to have the margin and to meet the latency limits.
 * Estimated latencies are rough, so they are ignored if they rule out all.
 */
export function favouriteOf(
  { slo, margin, current: { openEntry } }: Plan,
  forecasts: Forecasts,
  ranked: readonly Candidate[],
): Candidate | undefined {
  const resourcesIn = ({ resources, servers, situation }: Estimate) =>
    openEntry
      ? servers
          .filter(({ member }) => openEntry.servers.includes(member.name))
          .flatMap((server) => resourcesOf(situation.scenario, server))
      : resources;
  const isQuick = (each: Candidate) =>
    forecasts.of(each).every(({ estimate }) => !missesLatency(estimate, slo));
  const hasMargin = (each: Candidate) =>
    !forecasts
      .of(each)
      .flatMap(({ estimate }) => excessesOver(margin, { resources: resourcesIn(estimate) }))
      .some(({ kind }) => kind === 'cpu' || kind === 'disk' || kind === 'network');
  return ranked.find((each) => hasMargin(each) && isQuick(each)) ?? ranked.find(hasMargin);
}
