/** Says where the CPU costs of a CPU-bound result come from, and how accurate such results were. */

import { instanceFamily } from '../hardware/presets/cpu-speeds.ts';
import {
  CLOUD_ERROR,
  type ErrorRange,
  fittedRange,
  MANY_CORES_ERROR,
  MANY_VCPUS,
  PROFILE_ERROR,
  symmetricRange,
} from '../measure/error-ranges.ts';
import type { Confidence, RunResult } from '../measure/result.ts';
import { cpuBoundServers } from '../measure/utilization/cpu-bound.ts';
import type { Measured } from '../scenario/measured-model.ts';
import type { Machine, Scenario } from '../scenario/model.ts';

/** Returns one entry for each CPU-bound server. */
export function confidenceOf(scenario: Scenario, metrics: RunResult['metrics']): Confidence[] {
  const { servers, hosts, measured } = scenario;
  return cpuBoundServers(metrics, [...servers.keys()]).map((server) => {
    const { machine } = hosts.get(servers.get(server)!.host)!;
    return {
      server,
      costs: measured?.match ? 'fitted' : originOf(machine),
      instance: machine.instance?.name ?? null,
      vcpus: machine.cores,
      error: errorOf(machine, measured),
    };
  });
}

function originOf({ profile, instance }: Machine): Confidence['costs'] {
  if (profile.hasOwnCosts) return profile.calibration ? 'calibration' : 'profile';
  return instance ? 'preset' : 'default';
}

/** Returns the error range of CPU-bound figures on `machine`. `measured` is its scenario's. */
export function errorOf(machine: Machine, measured?: Measured): ErrorRange {
  const unfitted = unfittedError(machine);
  if (!measured?.match) return unfitted;
  // A smaller server shows nothing of the contention on many cores.
  const isLarger = machine.cores > Math.max(MANY_VCPUS, measured.cores ?? 0);
  const isAlike = cpuRelation(machine, measured) === 'same' && !isLarger;
  return fittedRange(measured.match.errorFactor, isAlike ? null : unfitted);
}

/** Compares a host's CPU with the measured one. If neither is named, they are taken as the same. */
export function cpuRelation(
  { instance }: Machine,
  { instance: today }: Measured,
): 'same' | 'other' | 'unknown' {
  if (today === null) return instance === null ? 'same' : 'unknown';
  return instance && instanceFamily(instance) === instanceFamily(today) ? 'same' : 'other';
}

/** Profiles omit contention, so a check on few cores says nothing about many cores. */
function unfittedError({ profile: { hasOwnCosts, calibration }, cores }: Machine): ErrorRange {
  const checkError = hasOwnCosts ? (calibration?.checkError ?? null) : null;
  const isChecked = checkError !== null && cores <= Math.max(MANY_VCPUS, calibration?.cores ?? 0);
  if (isChecked) return symmetricRange('calibration-check', null, checkError);
  if (cores > MANY_VCPUS) return MANY_CORES_ERROR;
  return hasOwnCosts ? PROFILE_ERROR : CLOUD_ERROR;
}
