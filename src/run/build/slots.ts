import { managerOf } from '../../components/managers/catalog.ts';
import type { SlotPolicy } from '../../components/managers/manager.ts';
import { physicalSlotOf } from '../../components/slot-names.ts';
import { isNofailover } from '../../ha/patroni/cluster.ts';
import type { ReplicationSlots } from '../../postgres/wal/slots.ts';
import type { Instance } from '../../replication/instance.ts';
import type { Scenario, Server } from '../../scenario/model.ts';
import { managedServers } from '../../scenario/resolve/managed-cluster.ts';

/**
 * Creates the slots that exist when the run starts: those of the HA manager, and one on the
 * upstream of each standby with `slot: true` or primary_slot_name.
 */
export function createSlots(scenario: Scenario, instances: ReadonlyMap<string, Instance>): void {
  const { manager, spec } = managerOf(scenario);
  const servers = managedServers(scenario.servers);
  createClusterSlots(servers, manager?.slots?.(spec) ?? null, instances);
  const others = new Map([...scenario.servers].filter(([name]) => !servers.has(name)));
  createClusterSlots(others, null, instances);
}

function createClusterSlots(
  servers: Scenario['servers'],
  policy: SlotPolicy | null,
  instances: ReadonlyMap<string, Instance>,
): void {
  for (const server of servers.values()) {
    const { name, standbyOf, primary, tags } = server;
    const instance = instances.get(name)!;
    instance.primarySlotName ??= physicalSlotOf(server, policy);
    const { primarySlotName } = instance;
    if (policy && (tags.nostream || (standbyOf === null && !policy.includesPrimary))) continue;
    if (primarySlotName === null) continue;
    const isKeptBy = (other: Server) =>
      policy?.isOnCandidates && other.name !== name && !isNofailover(other.tags);
    for (const other of servers.values()) {
      if (other.primary !== primary) continue;
      if (other.name !== standbyOf && !isKeptBy(other)) continue;
      reserve(instances.get(other.name)!.slots, primarySlotName);
    }
  }
}

function reserve(slots: ReplicationSlots, name: string): void {
  const slot = slots.find(name) ?? slots.create(name);
  if (typeof slot === 'string') throw new Error(slot);
  slots.reserve(slot);
}
