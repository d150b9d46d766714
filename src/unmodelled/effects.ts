/** The effects that input has on a verdict when the model does not simulate it. */

/** `measure/uncertainty/gaps.ts` says which requirements each kind could break. */
export const GAP_KINDS = [
  ...(['work', 'write-back', 'plan', 'overstated', 'waits', 'errors', 'conflicts'] as const),
  ...(['staleness', 'lag', 'space', 'cost', 'delay', 'failover', 'durability'] as const),
  ...(['management', 'corruption', 'restore', 'wiring', 'anything'] as const),
  ...(['rebuild', 'replication'] as const),
] as const;

export type GapKind = (typeof GAP_KINDS)[number];

/** The quantities of a run that can close a gap. `run/judge/gap-evidence.ts` measures them. */
export const QUANTITIES = [
  // The faults that were injected, and the failures that arose without one.
  'faults',
  'promotions',
  // The base backups that rebuilt a server.
  'base_backups',
  // The attempts at a transaction that failed.
  'errors',
  // The transactions that wrote.
  'writes',
  // The bytes of all temporary files.
  'temporary_bytes',
  // The most bytes of WAL that one server wrote.
  'wal_bytes',
  // The age that a snapshot can have reached.
  'snapshot_seconds',
  // The scripts and faults that may lock a whole table.
  'table_locks',
  // The sessions of all clients.
  'sessions',
  // The client groups that have `options`, and do not connect straight to a server.
  'client_options',
  // The most connections that the clients can have opened in one second.
  'connection_rate',
] as const;

export type Quantity = (typeof QUANTITIES)[number];

/** Whether a quantity counts what happens when a part fails, and not what the load does. */
export function followsFault(quantity: Quantity): boolean {
  return quantity === 'faults' || quantity === 'promotions' || quantity === 'base_backups';
}

/** A gap with a condition matters only to a run in which the quantity is above the limit. */
export interface Condition {
  readonly quantity: Quantity;
  readonly above: number;
}

/** What decides, from a run, whether a gap matters and by how much. It is plain data. */
export interface Evidence {
  readonly when?: Condition;
  /** The metrics of which any that is above 0 shows that the input was simulated after all. */
  readonly closedBy?: readonly string[];
  /** The factor by which the real figures differ at most; absent if that is unknown. */
  readonly factor?: number;
  /** The most CPU time that each statement takes in addition. It bounds the added queueing. */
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

/** Returns the fields by which a warning declares an effect. */
export function declaring(effect: Effect): { gap: Effect['gap']; evidence?: Evidence } {
  if (effect.gap === 'none') return { gap: 'none' };
  const { gap, ...evidence } = effect;
  return { gap, ...(Object.keys(evidence).length > 0 && { evidence }) };
}
