/** The interface between the scenario pipeline and a DCS. */

import type { StoreKind } from '../../ha/stores/store.ts';
import type { Descriptions } from '../../scenario/schema/values.ts';
import type { KeyTable } from '../../unmodelled/key-table.ts';
import type { Cause } from '../causes/cause.ts';
import type { PhaseText } from '../outage-causes.ts';

/** A DCS's definition: its model from `ha/stores/`, and what its section accepts. */
export interface StoreDefinition<Settings> extends StoreKind<Settings> {
  readonly title: string;
  /** The default release. */
  readonly version: string;
  /** The description of each of the `facts`. */
  readonly descriptions: Descriptions;
  /** Settings of the real tool that are accepted but not modelled. Some may be `facts`. */
  readonly unused: KeyTable;
  /** A section of the tool's configuration file, with the `facts` and unused settings inside it. */
  readonly nested?: {
    readonly name: string;
    readonly facts: readonly string[];
    readonly unused: KeyTable;
  };
  /** Explains a delay before an expired leader key can be acquired; null if there is none. */
  lockCause?(settings: Settings): PhaseText | null;
  /** Returns its entries in the catalog of causes. */
  causes?(settings: Settings): Cause[];
}
