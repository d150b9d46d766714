/** Fits a workload's rate or weight, and its working set, to what a user sees on today's server. */

import { leastCpuSeconds } from '../../../components/workloads/catalog.ts';
import { ACTIVE_SHARE } from '../../../components/workloads/values.ts';
import { cpuSecondsAt } from '../../../components/workloads/weight.ts';
import { exp, ln } from '../../../kernel/arithmetic.ts';
import { significant } from '../../../kernel/format.ts';
import { firstTime } from '../../../postgres/steady/cycle.ts';
import { loadScenario } from '../../../run/load.ts';
import type { Run } from '../../../scenario/variants.ts';
import { CACHED_SHARE } from '../../choose/common/suitability.ts';
import { atLoad, type Demand } from '../../estimate/demand.ts';
import { type Estimate, reestimated } from '../../estimate/estimate.ts';
import { localSimulator } from '../../local-simulator.ts';
import { CannotStudy, type Simulator } from '../../simulator.ts';
import { type Application, applicationScenario } from '../application.ts';
import { type Basis, withoutSql } from '../basis/basis.ts';
import { builtInBasis } from '../basis/built-in.ts';
import { type Need, needOf } from '../choice/appraisal.ts';
import type { FittedServer, TodaysServer } from '../options.ts';
import { LOADS } from '../question.ts';
import { applicationDemand } from '../workloads/demand.ts';
import { type Fit, misfitOf, notesOn, TOLERANCE, workingSetNote } from './notes.ts';
import { placedOn, todaysNeed } from './server.ts';

export interface Derivation {
  readonly today: FittedServer;
  /** Undefined if the default share agrees with what is known. */
  readonly workingSet?: number | undefined;
  /** The CPU time of the mean transaction at speed 1, if the rate or the IOPS determine it. */
  readonly cpuSeconds?: number | undefined;
  /** Sentences that state what was derived. */
  readonly notes: readonly string[];
}

type Range = readonly [least: number, most: number];

/** The transactions per second that are searched, and the heaviest transaction. */
const RATES: Range = [LOADS[0], 1e8];
export const MOST_CPU_SECONDS = 2;

/**
 * Finds the application with which the estimator gives today's CPU and IOPS on the user's service.
 * The CPU determines the rate, or the weight of a transaction if the rate is known.
 */
export async function deriveFromServer(
  application: Application,
  today: TodaysServer,
  outlines: Map<string, Run> = new Map(),
): Promise<Derivation> {
  const { server, iops, load } = today;
  const { dataBytes, workingSet: stated } = application;
  const loaded = loadScenario(JSON.stringify(withoutSql(applicationScenario(application))));
  if (!loaded.ok) throw new CannotStudy(loaded.problems);
  const simulator = localSimulator();
  const basis = builtInBasis(loaded.runs[0]!, application, simulator, { seed: 1 });
  const need = await todaysNeed(today, { basis, simulator, outlines });
  const range: Range = load ? [leastCpuSeconds(application), MOST_CPU_SECONDS] : RATES;
  const fitWith = (workingSet: number, cpuSeconds = application.cpuSeconds): Fit =>
    fitToCpu(today, need, basis, range, (value) =>
      applicationDemand({
        ...application,
        workingSet,
        ...(load ? { cpuSeconds: value } : { cpuSeconds, load: value }),
      }),
    );
  // A server that its users are content with holds the data that they use.
  const cached = (CACHED_SHARE * server.memoryBytes) / dataBytes;
  const usual = significant(Math.min(cached, ACTIVE_SHARE), 2);
  const share = stated ?? (iops ? shareWithIops(iops, usual, fitWith) : usual);
  const weight = weightWithIops(application, today, (each) => fitWith(share, each));
  const fit = fitWith(share, weight);
  const misfit = misfitOf(today, fit, false);
  return {
    today: {
      ...today,
      load: load ?? fit.value,
      dataBytes,
      keepsMemory: !stated,
      misfit,
    },
    workingSet: share === ACTIVE_SHARE ? stated : share,
    cpuSeconds: load ? fit.value : weight,
    notes: [
      ...notesOn(today, fit),
      ...(stated ? [] : [workingSetNote(today, fit, { share, usual, dataBytes })]),
    ],
  };
}

/** Finds the rate at which a scenario's own transactions give today's CPU utilization. */
export async function deriveForScenario(
  basis: Basis,
  today: TodaysServer,
  simulator: Simulator,
): Promise<Derivation> {
  const need = await todaysNeed(today, { basis, simulator, outlines: new Map() });
  const [peak] = basis.demands.peaks;
  // As in `withArrivals`, a higher rate gets more sessions, and a lower one keeps them.
  const demandAt = (load: number): Demand => ({
    ...atLoad(peak, load / basis.load),
    sessions: peak.sessions * Math.max(1, load / basis.load),
  });
  const fit = fitToCpu(today, need, basis, RATES, demandAt);
  const [{ dataBytes }, misfit] = [basis.current, misfitOf(today, fit, true)];
  return {
    today: { ...today, load: fit.value, dataBytes, keepsMemory: true, misfit },
    notes: notesOn(today, fit),
  };
}

/** Finds the value in `range` whose demand gives today's CPU utilization, or comes nearest. */
function fitToCpu(
  { server, cpu }: TodaysServer,
  need: Need,
  basis: Basis,
  range: Range,
  demandAt: (value: number) => Demand,
): Fit {
  const placedAt = (value: number) => {
    const demand = demandAt(value);
    const demands = { peaks: [demand], mean: demand, grown: null } as const;
    const { run, current } = needOf(need.outline, basis, need.margin, demands);
    return placedOn({ ...need, run, current, demands }, server);
  };
  const valueOn = (found: Estimate): number =>
    leastIn(range, 14, (value) => reestimated(found, demandAt(value)).cpu >= cpu);
  // The disk and max_wal_size follow the load, and change the CPU time a little in turn.
  const { found, isSold } = placedAt(valueOn(placedAt(range[0]).found.busiest));
  const value = valueOn(found.busiest);
  const fitted = reestimated(found.busiest, demandAt(value));
  const full = found.busiest.resources.find(
    ({ kind, capacityShare }) => kind === 'disk' && capacityShare > 1,
  );
  // On separated storage, a server's only requests for pages are its reads.
  const iops = Math.max(...fitted.servers.map((each) => each.iops || each.readsPerSecond));
  return { value, cpu: fitted.cpu, iops, saturatesDisk: isSold && full !== undefined };
}

/** Returns the working set whose IOPS are nearest to `iops`. They grow with the working set. */
function shareWithIops(iops: number, usual: number, fitWith: (share: number) => Fit): number {
  if (iops <= (1 + TOLERANCE) * fitWith(usual).iops) return usual;
  if (iops > fitWith(1).iops) return 1;
  return leastIn([usual, 1], 11, (share) => fitWith(share).iops >= iops);
}

/**
 * Returns the weight, from light to heavy, that gives today's IOPS where the typical one does not.
 * Returns undefined if there is none, or if the user's figures already fix the weight.
 */
function weightWithIops(
  application: Application,
  today: TodaysServer,
  fitWith: (cpuSeconds?: number) => Fit,
): number | undefined {
  const { iops, load } = today;
  const fits = (fit: Fit): boolean => misfitOf(today, fit, false) === null;
  if (!iops || load || application.cpuSeconds || fits(fitWith())) return undefined;
  const range: Range = [cpuSecondsAt(application, 'light'), cpuSecondsAt(application, 'heavy')];
  const weight = leastIn(range, 7, (each) => fitWith(each).iops <= iops);
  const fit = fitWith(weight);
  return fits(fit) && fit.value <= LOADS[1] ? weight : undefined;
}

/** Bisects on a log scale for the least value that suffices; without one, returns the most. */
function leastIn([least, most]: Range, steps: number, suffices: (x: number) => boolean): number {
  const valueAt = (log: number): number => significant(least * exp(log), 3);
  return valueAt(firstTime(ln(most / least), (log) => suffices(valueAt(log)), steps));
}
