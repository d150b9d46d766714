/** Names machines and disks. */

import { managerOf } from '../../components/managers/catalog.ts';
import { serviceWith } from '../../components/services/catalog.ts';
import { MIB } from '../../hardware/sizes.ts';
import { counted } from '../../kernel/format.ts';
import type { Machine, Scenario } from '../../scenario/model.ts';
import { machineOf } from '../../scenario/server-machine.ts';
import { writeSize } from '../../scenario/units.ts';
import type { DiskChoice } from '../experiments/hardware.ts';

/** Returns an instance type, or vCPUs and memory where the service sells those. */
export function machineName({ instance, cores, memoryBytes }: Machine, unit = 'vCPU'): string {
  return instance?.name ?? `${counted(cores, unit)}, ${writeSize(memoryBytes, MIB)}`;
}

/** Returns what `cores` counts on a machine that no service sells. A vCPU may be half a core. */
export function cpuUnitOf({ threadsPerCore }: Machine): 'core' | 'thread' {
  return threadsPerCore > 1 ? 'thread' : 'core';
}

/** Names the machine of a server, with vCPUs only if a service sells those. */
export function serverMachineName(scenario: Scenario, server: string): string {
  const machine = machineOf(scenario, server);
  const storage = scenario.servers.get(server)?.storage.kind ?? 'local';
  const service = serviceWith({ storage, manager: managerOf(scenario).manager, instance: null });
  return machineName(machine, service ? 'vCPU' : cpuUnitOf(machine));
}

export function diskLabel({ kind, iops, bytesPerSecond, bytes }: DiskChoice): string {
  const throughput = bytesPerSecond !== null && iops === null && `${bytesPerSecond / MIB}MB/s`;
  const requests = iops !== null && `${iops % 1000 === 0 ? `${iops / 1000}k` : iops} IOPS`;
  return [kind, bytes !== null && writeSize(bytes, MIB), requests, throughput]
    .filter(Boolean)
    .join(' ');
}
