import type { FaultKind, FaultOf } from './fault.ts';
import type { FaultWorld } from './world.ts';

/**
 * What a cluster needs to keep its invariants under a fault. `outside fencing` means a watchdog or
 * STONITH, to stop a primary that cannot stop itself.
 */
export type Demand = 'nothing' | 'outside fencing';

/** A kind of fault. A new one needs a file with its definition and a line in `catalog.ts`. */
export interface FaultDefinition<K extends FaultKind> {
  readonly kind: K;
  /** The description shown in the reference. */
  readonly doc: string;
  /** The reason this fault cannot be injected, or null. Checked when the run is built. */
  refusal?(fault: FaultOf<K>): string | null;
  /** The fault can target single processes, rather than only hosts or network links. */
  readonly targetsProcesses?: true;
  /**
   * What a cluster needs to survive this fault. By default a hunt draws only faults that the
   * cluster is equipped for. Omitted for faults that no cluster is expected to survive, such as
   * operator errors and exhausted resources.
   */
  demands?(fault: FaultOf<K>): Demand;
  /** The event log text for the start, without a full stop: 'pg1 loses power'. */
  begins(fault: FaultOf<K>): string;
  /** The event log text for the end. */
  ends(fault: FaultOf<K>): string;
  /** Injects the fault now. Returns a function that undoes it, or null if there is none. */
  apply(world: FaultWorld, fault: FaultOf<K>): (() => void) | null;
}
