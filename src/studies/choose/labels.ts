/** Names candidates and their disks. */

import { findInstance } from '../../hardware/presets/instances.ts';
import { MIB } from '../../hardware/sizes.ts';
import { writeSize } from '../../scenario/units.ts';
import { diskLabel } from '../review/labels.ts';
import type { Choice } from './choice.ts';
import { type Current, hostingFor } from './current.ts';

export function standbysText(count: number): string {
  return count === 1 ? '1 standby' : `${count || 'no'} standbys`;
}

/** Names the machine and the disk of a choice. */
export function hardwareLabel(choice: Choice, current: Current): string {
  const { storage, disk } = choice;
  const instance = choice.instance === null ? null : findInstance(choice.instance)!;
  const { name, sellsShapes: isShape } = hostingFor(current, choice);
  const shape =
    instance && isShape ? `${instance.vcpus} vCPU ${writeSize(instance.memoryBytes, MIB)}` : null;
  const machine = shape ?? instance?.name ?? current.machine.instance?.name ?? 'own hardware';
  return [
    storage === 'local' ? machine : `${name} ${machine}`,
    ...(disk ? [diskLabel(disk)] : []),
  ].join(', ');
}

/** Names what all candidates may differ in, and their topology where it differs from `current`. */
export function labelOf(choice: Choice, current: Current): string {
  const { storage, replicas, poolSize, commit } = choice;
  return [
    hardwareLabel(choice, current),
    ...(replicas > 0 || current.replicas > 0 ? [standbysText(replicas)] : []),
    ...(commit === 'off' || (storage === 'local' && replicas > 0) ? [COMMITS[commit]] : []),
    ...(poolSize > 0 ? [`pool ${poolSize}`] : []),
  ].join(', ');
}

const COMMITS = {
  off: 'commit off',
  local: 'async',
  remote_write: 'remote_write',
  on: 'sync',
  remote_apply: 'remote_apply',
};
