/** Applies the inputs of a comparison to a user's scenario, which has its own tables and SQL. */

import { wiringOf } from '../../../components/wiring/apply.ts';
import { cloudOf, nearestRegion, openRegions } from '../../../hardware/presets/clouds.ts';
import { formatNumber, significant } from '../../../kernel/format.ts';
import type { Run } from '../../../scenario/variants.ts';
import { withArrivals } from '../../baseline/arrivals.ts';
import { baselineOf } from '../../baseline/baseline.ts';
import { expectedTps } from '../../shortcuts/window.ts';
import type { SimulationRequest, Simulator } from '../../simulator.ts';
import { copyOf } from '../../values.ts';
import { measuredBasis } from '../basis/measured.ts';
import { loadFactor, periodText, YEAR_DAYS } from '../growth.ts';
import type { FittedServer } from '../options.ts';
import { type Input, LOADS } from '../question.ts';
import { deriveForScenario } from '../today/derivation.ts';
import {
  type Checked,
  checkedDerivation,
  type Inputs,
  impliedCloud,
  meanShareOf,
  survivalKeys,
  todaysServerOf,
} from './inputs.ts';

/** The inputs that only the typical application has. */
export const OF_THE_APPLICATION: readonly Input[] = [
  'workload',
  'cpuTime',
  'reads',
  'data',
  'workingSet',
];

/** Returns the scenario's keys that the inputs set, as `--set` takes them. */
export function scenarioSettings(inputs: Inputs): string[] {
  const { growth, period, commit } = inputs;
  const days = period ?? (growth && YEAR_DAYS);
  return [
    ...(days ? [`size.growth_days=${Math.round(days)}`] : []),
    ...(commit ? [`commitment=${commit}`] : []),
    ...Object.entries(survivalKeys(inputs)).map(([key, text]) => `drill.survive.${key}=${text}`),
  ];
}

/** Returns the region to which the inputs move a scenario; undefined if it stays. */
export function scenarioRegion(inputs: Inputs, run: Run): string | undefined {
  const cloud = impliedCloud(inputs);
  if (inputs.region || !cloud) return inputs.region;
  const { region } = wiringOf(copyOf(run));
  return (cloudOf(region) ?? cloud) === cloud
    ? undefined
    : nearestRegion(region, openRegions(cloud));
}

export interface ScenarioLoad {
  readonly today?: FittedServer;
  /** Transactions per second; undefined keeps the scenario's. */
  readonly load: number | undefined;
  readonly meanLoad: number | undefined;
  readonly derivations: readonly string[];
}

/** Returns the load at the end of the growth. Throws `CannotStudy`. */
export async function scenarioLoad(
  inputs: Inputs,
  request: SimulationRequest,
  simulator: Simulator,
  designs?: readonly string[],
): Promise<Checked<ScenarioLoad>> {
  const server = todaysServerOf(inputs, designs);
  if (server === null) return grownLoad(inputs, request, simulator);
  if (inputs.load) {
    const why =
      "follows from today's server, because a scenario's statements have their own CPU time; " +
      'give only one of the two';
    return { ok: false, problems: { load: why } };
  }
  const { run, seed = run.scenario.seed } = request;
  const basis = await measuredBasis(run, simulator, { seed });
  const derived = await checkedDerivation(deriveForScenario(basis, server, simulator));
  if (!derived.ok) return derived;
  const { today, notes } = derived.value;
  if (today.load > LOADS[1]) {
    const why = `means ${formatNumber(today.load)}/s of this scenario, over 100k/s; give the load`;
    return { ok: false, problems: { server: `${why} instead` } };
  }
  const grown = await grownLoad({ ...inputs, load: today.load }, request, simulator);
  if (!grown.ok) return grown;
  const derivations = [...notes, ...grown.value.derivations];
  return { ok: true, value: { ...grown.value, today, derivations } };
}

async function grownLoad(
  inputs: Inputs,
  request: SimulationRequest,
  simulator: Simulator,
): Promise<Checked<ScenarioLoad>> {
  const { load, meanLoad, growth, period = YEAR_DAYS } = inputs;
  if (growth?.added) {
    const why =
      "of a scenario's data follows from its own inserts; give only a factor for the load, " +
      'such as 2x/year, or only the period';
    return { ok: false, problems: { growth: why } };
  }
  if (!meanLoad && !growth) return { ok: true, value: { load, meanLoad, derivations: [] } };
  const peak = load ?? (await peakOf(request, simulator));
  const share = meanShareOf(inputs, peak);
  if (!share.ok) return share;
  const grown = peak * loadFactor(growth ?? {}, period);
  const [from, to] = [peak, grown].map((each) => `${formatNumber(significant(each, 3))}/s`);
  if (growth && grown > LOADS[1])
    return { ok: false, problems: { growth: `gives ${to}, over 100k/s; shorten the period` } };
  const note =
    `The hardware and the bills are those after ${periodText(period)}, in which the load grows ` +
    `from ${from} to ${to}.`;
  return {
    ok: true,
    value: {
      load: growth ? grown : load,
      meanLoad: share.value && share.value * grown,
      derivations: growth ? [note] : [],
    },
  };
}

/** Returns the transactions per second at the highest peak. Only a run shows a closed loop's. */
async function peakOf({ run, seed }: SimulationRequest, simulator: Simulator): Promise<number> {
  const baseline = await withArrivals(await baselineOf(run, simulator, { seed }), simulator);
  return expectedTps(baseline.peaks[0]!.frozen);
}
