/** Names the physical replication slots of a scenario. */
import { slotNameOf } from '../ha/patroni/member-slots.ts';
import type { Server } from '../scenario/model.ts';
import type { SlotPolicy } from './managers/manager.ts';

/** Returns the slot through which a server streams while it is a standby; null if it has none. */
export function physicalSlotOf(
  { name, slot, settings }: Server,
  policy: SlotPolicy | null,
): string | null {
  if (settings.primary_slot_name) return settings.primary_slot_name;
  return slot || policy ? (policy?.nameOf ?? slotNameOf)(name) : null;
}

/** Returns every physical slot that can exist. `policy` is that of the HA manager. */
export function physicalSlots(servers: Iterable<Server>, policy: SlotPolicy | null): string[] {
  return [...servers].flatMap((server) => {
    const own = server.isUnmanaged ? null : policy;
    return [physicalSlotOf(server, own), own?.nameOf(server.name)].flatMap((name) => name ?? []);
  });
}
