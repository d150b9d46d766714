/** Says where the CPU costs of a CPU-bound result come from, and how accurate such results were. */

import {
  CLOUD_ERROR,
  type ErrorRange,
  MANY_CORES_ERROR,
  MANY_VCPUS,
  PROFILE_ERROR,
  symmetricRange,
} from '../measure/error-ranges.ts';
import type { Confidence, RunResult } from '../measure/result.ts';
import { cpuBoundServers } from '../measure/utilization/cpu-bound.ts';
import type { Machine, Scenario } from '../scenario/model.ts';

/** Returns one entry for each CPU-bound server. */
export function confidenceOf(scenario: Scenario, metrics: RunResult['metrics']): Confidence[] {
  const { servers, hosts } = scenario;
  return cpuBoundServers(metrics, [...servers.keys()]).map((server) => {
    const { machine } = hosts.get(servers.get(server)!.host)!;
    return {
      server,
      costs: originOf(machine),
      instance: machine.instance?.name ?? null,
      vcpus: machine.cores,
      error: errorOf(machine),
    };
  });
}

function originOf({ profile, instance }: Machine): Confidence['costs'] {
  if (profile.hasOwnCosts) return profile.calibration ? 'calibration' : 'profile';
  return instance ? 'preset' : 'default';
}

/** Profiles omit contention, so a check on few cores says nothing about many cores. */
export function errorOf({ profile: { hasOwnCosts, calibration }, cores }: Machine): ErrorRange {
  const checkError = hasOwnCosts ? (calibration?.checkError ?? null) : null;
  const isChecked = checkError !== null && cores <= Math.max(MANY_VCPUS, calibration?.cores ?? 0);
  if (isChecked) return symmetricRange('calibration-check', null, checkError);
  if (cores > MANY_VCPUS) return MANY_CORES_ERROR;
  return hasOwnCosts ? PROFILE_ERROR : CLOUD_ERROR;
}
