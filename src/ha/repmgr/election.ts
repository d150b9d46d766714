/**
 * What a standby makes of a primary that is gone for good: each standby asks all others, and
 * decides for itself whether it is the one to be promoted. There is no vote and no lease: two
 * standbys that ask at different times may both win (repmgrd-physical.c: do_election).
 */
import type { Lsn } from '../../postgres/lsn.ts';
import type { RepmgrSettings } from './settings.ts';

export interface Elector {
  /** The order in which nodes were registered. */
  readonly id: number;
  /** With 0 it is never promoted. */
  readonly priority: number;
  readonly location: string;
  /** The end of the WAL that it has received. */
  readonly lsn: Lsn;
}

/** Another node that followed the same primary, as it answers. */
export interface Sibling extends Elector {
  readonly name: string;
  readonly role: 'primary' | 'standby' | 'witness';
  /** repmgrd runs beside it. */
  readonly isWatched: boolean;
  /** It has seen the primary within two of its monitor intervals. */
  readonly seesPrimary: boolean;
  /** As a primary: it has all that this standby has. */
  readonly canBeFollowed: boolean;
}

export interface Ballot {
  readonly self: Elector;
  /** Where the primary is. */
  readonly location: string;
  /** How many siblings there are. */
  readonly registered: number;
  /** Those that answer. */
  readonly visible: readonly Sibling[];
  readonly settings: Pick<RepmgrSettings, 'failover' | 'primary_visibility_consensus'>;
}

export interface Result {
  /**
   * `lost`: somebody else is to say that it has been promoted; `cancelled`: nobody is promoted by
   * this node's doing, and it waits for a primary to appear.
   */
  readonly kind: 'won' | 'lost' | 'cancelled' | 'follow';
  /** Whom to follow, if somebody is a primary already. */
  readonly primary?: string;
  readonly why: string;
}

export function elect(ballot: Ballot): Result {
  const { self, location, registered, visible, settings } = ballot;
  if (settings.failover === 'manual') return { kind: 'lost', why: 'failover is manual' };
  if (self.priority <= 0) return { kind: 'lost', why: 'its priority is 0' };
  if (registered === 0) {
    return self.location === location
      ? { kind: 'won', why: 'there is no other standby' }
      : { kind: 'lost', why: 'the primary is in another location' };
  }
  const promoted = visible.find((node) => isPrimary(node) && node.canBeFollowed);
  if (promoted) return { kind: 'follow', primary: promoted.name, why: 'it is already a primary' };
  if (![self, ...visible].some((node) => node.location === location)) {
    return { kind: 'cancelled', why: `no node in the primary's location ${location} responds` };
  }
  const witness = visible.find((node) => node.seesPrimary && node.isWatched && !isPrimary(node));
  if (witness && settings.primary_visibility_consensus) {
    return { kind: 'cancelled', why: `${witness.name} still sees the primary` };
  }
  if (1 + visible.length <= (1 + registered) / 2) {
    return { kind: 'cancelled', why: `it sees ${visible.length} of ${registered} other nodes` };
  }
  const rival = visible.find((node) => isCandidate(node) && isAhead(node, self));
  return rival
    ? { kind: 'lost', why: `${rival.name} is a better candidate` }
    : { kind: 'won', why: 'it is the best candidate' };
}

/** Somebody has promoted it by hand; if it cannot be followed, it is left alone. */
function isPrimary({ role, isWatched }: Sibling): boolean {
  return role === 'primary' && isWatched;
}

function isCandidate({ role, isWatched, priority }: Sibling): boolean {
  return role === 'standby' && isWatched && priority > 0;
}

/** By position, then priority, then age. */
function isAhead(a: Elector, b: Elector): boolean {
  return (a.lsn - b.lsn || a.priority - b.priority || b.id - a.id) > 0;
}
