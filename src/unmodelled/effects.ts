/** The effects that input has on a verdict when the model does not simulate it. */

/** `measure/uncertainty/gaps.ts` says which requirements each kind could break. */
export type GapKind =
  | 'work'
  | 'write-back'
  | 'plan'
  | 'overstated'
  | 'waits'
  | 'errors'
  | 'conflicts'
  | 'staleness'
  | 'lag'
  | 'space'
  | 'cost'
  | 'delay'
  | 'failover'
  | 'durability'
  | 'corruption'
  | 'wiring'
  | 'anything';

/** The quantities of a run that can close a gap. `run/judge/gap-evidence.ts` measures them. */
export type Quantity =
  /** The faults that were injected. */
  | 'faults'
  /** The promotions that were made or could have been attempted. */
  | 'promotions'
  /** The statements that failed. */
  | 'errors'
  /** The transactions that wrote. */
  | 'writes'
  /** The bytes of all temporary files. */
  | 'temporaryBytes'
  /** The bytes of WAL that one server wrote. */
  | 'walBytes'
  /** The age that a snapshot can have reached, in seconds. */
  | 'snapshotSeconds'
  /** The most connections that the clients can have opened in one second. */
  | 'connectionRate';

/** A gap with a condition matters only to a run in which the quantity is above the limit. */
export interface Condition {
  readonly quantity: Quantity;
  readonly above: number;
}

/** What decides, from a run, whether a gap matters and by how much. It is plain data. */
export interface Evidence {
  readonly when?: Condition;
  /** The factor by which the real figures differ at most; absent if that is unknown. */
  readonly factor?: number;
  /** The CPU time that each statement takes in addition, at most. It gives the factor. */
  readonly secondsPerStatement?: number;
}

/** Input that could change a result. */
export interface GapEffect extends Evidence {
  readonly gap: GapKind;
}

/** Input that changes no result. */
export interface Harmless {
  readonly gap: 'none';
  /** A clause that gives the reason, such as `it only names a file`. */
  readonly because: string;
}

export type Effect = GapEffect | Harmless;

export function harmless(because: string): Harmless {
  return { gap: 'none', because };
}

/** Returns a gap that matters only to a run in which `quantity` is above `limit`. */
export function gapWhen(gap: GapKind, quantity: Quantity, limit = 0): GapEffect {
  return { gap, when: { quantity, above: limit } };
}
