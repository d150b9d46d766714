/** Applies the options of an experiment while its run goes on. */

import type { RunResult } from '../../measure/result.ts';
import type { Scenario } from '../../scenario/model.ts';
import { type PilotWork, unpaidWork } from '../build/pilot-work.ts';
import { limitWork, spentWork } from '../build/work-limit.ts';
import type { World } from '../build/world.ts';
import { watchForFailure } from './certain-failure.ts';
import { EarlyVacuums } from './early-vacuum.ts';
import type { ExperimentOptions } from './options.ts';
import { countTableUse } from './table-use.ts';

export interface ExperimentWatch {
  /** Must be called at each pause of the run. Returns whether the run should end. */
  pause(): boolean;
  fields(): Pick<RunResult, 'earlyVacuum' | 'limitedWork' | 'tableUse'>;
}

export function watchExperiment(
  world: World,
  scenario: Scenario,
  options: ExperimentOptions,
  pilots: PilotWork = {},
): ExperimentWatch {
  const { stop, vacuumHorizon, workLimit, paidPilots, countsTables, isMixEven } = options;
  if (options.opensConnections) for (const group of world.groups) group.opensConnections = true;
  if (isMixEven) for (const group of world.groups) group.evenOutMix();
  const hasFailed = stop && watchForFailure(world.observed, scenario, stop);
  const vacuums = vacuumHorizon ? new EarlyVacuums(world, scenario, vacuumHorizon) : null;
  const tableUse = countsTables ? countTableUse(world.observed.postgres) : null;
  const mostWork = stop?.mostWork;
  const left = (workLimit ?? Infinity) - unpaidWork(pilots, paidPilots) - world.pastWork;
  const limit = Math.min(2 * (mostWork || Infinity), left);
  if (limit < Infinity) limitWork(world, scenario, limit);
  return {
    pause() {
      const hasMeasured = world.sim.now > scenario.warmup;
      if (mostWork && hasMeasured && spentWork(world, scenario) > mostWork) return true;
      // A miss during an early vacuum decides nothing until it is weighed by how often one runs.
      if (!vacuums?.hasBegun && hasFailed?.()) return true;
      vacuums?.sample();
      return false;
    },
    fields() {
      const earlyVacuum = vacuums?.report();
      return {
        ...(tableUse && { tableUse: tableUse() }),
        ...(earlyVacuum && { earlyVacuum }),
        ...(workLimit !== undefined && {
          limitedWork: spentWork(world, scenario) + world.pastWork,
        }),
      };
    },
  };
}
