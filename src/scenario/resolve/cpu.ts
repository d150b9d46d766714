/** Resolves the CPU speed of an instance type. */
import { cpuSpeedOf } from '../../hardware/presets/cpu-speeds.ts';
import type { Instance } from '../../hardware/presets/instances.ts';
import type { Path } from '../problem.ts';
import type { Context } from './context.ts';

/** Returns the speed of the instance's family: 1 without an instance, or with a warning. */
export function familySpeed(context: Context, path: Path, instance: Instance | null): number {
  if (instance === null) return 1;
  const speed = cpuSpeedOf(instance);
  if (speed !== null) return speed;
  const why =
    'has no CPU score, so its CPUs are assumed to be as fast as those of m7a; set `speed`';
  context.findings.warning('assumed-value', [...path, 'instance'], why);
  return 1;
}
