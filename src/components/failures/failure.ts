/** What a component or an HA manager declares for drills and hunts: its failures. */

import type { Nanoseconds } from '../../kernel/time.ts';
import type { Values } from '../wiring/values.ts';
import type { FailureKind } from './kinds.ts';

export interface FailureMode {
  /** `HOW:SUBJECT`, such as `host:pg1`. */
  readonly id: string;
  /** Other ids that users may write, for the failures that this one replaces. */
  readonly aliases?: readonly string[];
  /** Decides how often it happens, how long it lasts and who ends it. */
  readonly kind: FailureKind;
  /** The kind that decides instead how long its outage lasts and who ends it. */
  readonly endsLike?: FailureKind;
  /** A clause that a report can print alone, such as `Patroni hangs on the primary pg1`. */
  readonly title: string;
  /** The number of symmetric cases that it stands for, after any first failure; default 1. */
  readonly cases?: number;
  /** A fault as written in a scenario, without its times. Null if nothing is left to simulate. */
  readonly fault: Values | null;
  /** Set if the fault takes no `for`. */
  readonly isPermanent?: true;
  /** Set if the fault always ends after this time, whatever its kind. */
  readonly lasts?: Nanoseconds | undefined;
  /** The time after which the pods that it takes away start on other nodes. */
  readonly evictsAfter?: Nanoseconds;
  /** The zones that it takes away. The application is assumed to run on in another one. */
  readonly zones?: readonly string[];
  /** Set if it stops a primary at once, so that the loss depends on the WAL in flight. */
  readonly stopsPrimary?: boolean;
  /** If it may also stop a primary at once: that fault, which shows whether commits are lost. */
  readonly atWorst?: FailureMode['fault'];
  /** Set if it does harm only once enough has been written, so that the probes must hurry. */
  readonly needsWrites?: boolean;
  /** A second fault at the same moment, which stands for the load that makes the first one felt. */
  readonly load?: Values | undefined;
  /** Set if it destroys the only copy of the data. */
  readonly needsRestore?: boolean;
  /** A clause that says why it does no harm, if that needs no simulation. */
  readonly avertedBecause?: string;
  /** Set if it takes the power from processes that do not start at boot. */
  readonly needsManualStart?: true;
  /** Set if it makes a server keep its WAL. */
  readonly backlog?: {
    readonly server: string;
    /** The size that its disk can reach. */
    readonly diskBytes: number;
    /** For each data directory on that server's disk, the primary of its cluster. */
    readonly sharedBy: readonly string[];
    /** The time after which the HA manager releases the WAL; Infinity if it never does. */
    readonly keptFor: Nanoseconds;
  };
  /** The primary of the cluster whose data it destroys; default all clusters. */
  readonly cluster?: string;
  /**
   * The sets of redundant parts that lack a member until it is repaired. Symmetric clusters share
   * their sets' names, so a name occurs once for each cluster that is affected.
   */
  readonly weakens?: readonly string[];
  /** The standbys that are synchronous when it happens, if the HA manager has a choice. */
  readonly synchronous?: readonly string[];
  /** For a second failure: the set that lacks a member already, and the fault that caused it. */
  readonly during?: { readonly set: string; readonly fault: Values };
}

/** Returns names of failures, with each alias replaced by the id that it stands for. */
export function withoutAliases(
  names: readonly string[],
  failures: readonly FailureMode[],
): string[] {
  return names.map((name) => failures.find(({ aliases }) => aliases?.includes(name))?.id ?? name);
}

/** Names a server with its role, as in "the primary pg1", unless the role is its name. */
export function withRole(role: 'primary' | 'standby', name: string): string {
  return name === role ? `the ${role}` : `the ${role} ${name}`;
}

/** Returns the first of each set of items with the same signature, and the size of its set. */
export function representatives<Item>(
  items: Iterable<Item>,
  signatureOf: (item: Item) => unknown,
): [Item, number][] {
  const sets = new Map<string, [Item, number]>();
  for (const item of items) {
    const signature = JSON.stringify(signatureOf(item));
    const [first, count] = sets.get(signature) ?? [item, 0];
    sets.set(signature, [first, count + 1]);
  }
  return [...sets.values()];
}
