/** All fault kinds, in alphabetical order. */

import { agentCheck } from './agent-check.ts';
import { basebackup } from './basebackup.ts';
import { bulkLoad } from './bulk-load.ts';
import { cancelQueries } from './cancel-queries.ts';
import { clockDrift } from './clock-drift.ts';
import { clockJump } from './clock-jump.ts';
import { connectionStorm } from './connection-storm.ts';
import { crash } from './crash.ts';
import { cut } from './cut.ts';
import type { FaultDefinition } from './definition.ts';
import { diskFull } from './disk-full.ts';
import { drop } from './drop.ts';
import { dropSlot } from './drop-slot.ts';
import type { Fault, FaultKind } from './fault.ts';
import { packetLoss } from './packet-loss.ts';
import { partition } from './partition.ts';
import { patronictl } from './patronictl.ts';
import { pause } from './pause.ts';
import { powerOff } from './power-off.ts';
import { promote } from './promote.ts';
import { reload } from './reload.ts';
import { removeDataDirectory } from './remove-data-directory.ts';
import { resize } from './resize.ts';
import { restart } from './restart.ts';
import { restore } from './restore.ts';
import { rollingRestart } from './rolling-restart.ts';
import { slowDisk } from './slow-disk.ts';
import { slowNetwork } from './slow-network.ts';
import { snapshot } from './snapshot.ts';
import { switchover } from './switchover.ts';
import { zoneOutage } from './zone-outage.ts';

/** A definition of any kind. It only ever receives faults of its own kind. */
export type AnyFault = FaultDefinition<FaultKind>;

export const FAULTS: readonly AnyFault[] = [
  agentCheck,
  basebackup,
  bulkLoad,
  cancelQueries,
  clockDrift,
  clockJump,
  connectionStorm,
  crash,
  cut,
  diskFull,
  drop,
  dropSlot,
  packetLoss,
  partition,
  patronictl,
  pause,
  powerOff,
  promote,
  reload,
  removeDataDirectory,
  resize,
  restart,
  restore,
  rollingRestart,
  slowDisk,
  slowNetwork,
  snapshot,
  switchover,
  zoneOutage,
];

/** The definition of a fault kind; undefined if it is not implemented. */
export function findFault(kind: string): AnyFault | undefined {
  return FAULTS.find((definition) => definition.kind === kind);
}

/** The reason a fault cannot be injected, or null if it can. */
export function faultRefusal(fault: { readonly kind: string }): string | null {
  const definition = findFault(fault.kind);
  if (!definition) return `${fault.kind} is not implemented`;
  return definition.refusal?.(fault as Fault) ?? null;
}
