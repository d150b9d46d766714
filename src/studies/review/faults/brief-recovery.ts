/** Judges loss, downtime and availability with few runs, for a search among many topologies. */

import { type CheckRequirement, requirementsOf } from '../../../run/requirements.ts';
import type { Run } from '../../../scenario/variants.ts';
import { shortDrill } from '../../failover/availability.ts';
import { type StandardFailure, standardFailure } from '../../failover/standard-failure.ts';
import { type Testbed, testbedOf } from '../../failover/testbed.ts';
import type { Simulator } from '../../simulator.ts';
import type { ReviewOptions } from '../options.ts';
import type { Runs } from '../review.ts';
import { judgeFaults, runOwnFaults } from './own-faults.ts';

/** Adds a run with faults, and a short drill if availability is required. Throws `CannotStudy`. */
export async function withBriefRecovery(
  run: Run,
  runs: Runs,
  options: ReviewOptions,
  simulator: Simulator,
): Promise<Runs> {
  let testbed: Testbed | undefined;
  let first: StandardFailure | undefined;
  const bed = async () => (testbed ??= await testbedOf(runs.given, simulator));
  const fail = async (seed: number) => {
    const failure = await standardFailure({ ...(await bed()), seed }, simulator);
    first ??= failure;
    return failure;
  };

  const requirements = requirementsOf(run.scenario);
  const stated = requirements.filter((each): each is CheckRequirement => each.needs === 'faults');
  const faults =
    runs.faults ??
    (await runOwnFaults(run, simulator, options)) ??
    (await judgeFaults(stated, options, fail));
  const known = runs.drilled ?? options.known?.drilled;
  if (known || requirements.every(({ needs }) => needs !== 'year'))
    return { ...runs, faults, drilled: known };

  const { canLoseCommits = false } = (first ?? (await fail(options.seed))).row;
  return { ...runs, faults, drilled: await shortDrill(await bed(), simulator, canLoseCommits) };
}
