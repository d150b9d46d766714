import { type Nanoseconds, NEVER, SECOND } from '../../kernel/index.ts';
import type { EtcdError, LeaseId } from './api.ts';
import { NO_LEASE } from './api.ts';
import type { LeaseRules } from './config.ts';
import type { LeaseAttachments } from './store.ts';

/** server/lease/lessor.go: MaxLeaseTTL, in seconds. */
const MAX_LEASE_TTL_SECONDS = 9_000_000_000;

/** leaseRevokeRate = 1000 a second; a scan yields at most half of it. */
const REVOKE_RATE = 1000;
const REVOKES_PER_SCAN = REVOKE_RATE / 2;
/** A new primary spreads expiries so that no second has more than three quarters of the rate. */
const EXPIRIES_PER_SECOND = (3 * REVOKE_RATE) / 4;

interface Lease {
  readonly id: LeaseId;
  readonly ttlSeconds: number;
  /** NEVER except on the leader. */
  expiry: Nanoseconds;
  /** When a scan should next return the lease: at its expiry, or to retry its revocation. */
  due: Nanoseconds;
  readonly keys: Set<string>;
}

/** The result of a renewal: the TTL in seconds, or the reason for failure. */
export type Renewal = number | 'lease-not-found' | 'not-primary' | 'being-revoked';

/**
 * One member's lease manager (etcd: server/lease/lessor.go). Grants and revocations go through the
 * log and are the same on all members. Expiry times exist only in the memory of the leader's
 * lessor, the primary. It renews without a log entry, and scans twice a second for expired leases,
 * which its member revokes through the log.
 *
 * Modelled: minimum TTL, rate limit and retry of revocations, promotion and demotion, spreading of
 * expiries after a promotion with 1,000 or more leases. Left out: checkpoints of remaining TTLs
 * (off by default before 3.6, and only for leases longer than five minutes).
 */
export class Lessor implements LeaseAttachments {
  isPrimary = false;
  private readonly rules: LeaseRules;
  private readonly retryInterval: Nanoseconds;
  private readonly leases = new Map<LeaseId, Lease>();
  /** The end of the lock delay for each key of an expired lease. */
  private readonly lockedUntil = new Map<string, Nanoseconds>();

  /** `retryInterval` is the delay before a revocation is retried: etcd's request timeout. */
  constructor(rules: LeaseRules, retryInterval: Nanoseconds) {
    this.rules = rules;
    this.retryInterval = retryInterval;
  }

  get size(): number {
    return this.leases.size;
  }

  exists(id: LeaseId): boolean {
    return this.leases.has(id);
  }

  /** When a lease expires: NEVER where the lessor is not primary, undefined if it is gone. */
  expiryOf(id: LeaseId): Nanoseconds | undefined {
    return this.leases.get(id)?.expiry;
  }

  attach(id: LeaseId, key: string): void {
    this.leases.get(id)!.keys.add(key);
  }

  detach(id: LeaseId, key: string): void {
    this.leases.get(id)?.keys.delete(key);
  }

  /** Grants a lease; returns its time to live in seconds. */
  grant(id: LeaseId, ttlSeconds: number, now: Nanoseconds): number | EtcdError {
    if (id === NO_LEASE) return 'lease-not-found';
    if (ttlSeconds > MAX_LEASE_TTL_SECONDS) return 'lease-ttl-too-large';
    if (this.leases.has(id)) return 'lease-exists';
    const { minTtlSeconds, maxTtlSeconds } = this.rules;
    const ttl = Math.min(Math.max(ttlSeconds, minTtlSeconds), maxTtlSeconds ?? Infinity);
    const lease = { id, ttlSeconds: ttl, expiry: NEVER, due: NEVER, keys: new Set<string>() };
    if (this.isPrimary) this.refresh(lease, now, 0);
    this.leases.set(id, lease);
    return ttl;
  }

  /** Removes a lease. Returns its keys for deletion, or null if the lease does not exist. */
  revoke(id: LeaseId, now: Nanoseconds): string[] | null {
    const lease = this.leases.get(id);
    if (!lease) return null;
    this.leases.delete(id);
    const { lockDelay } = this.rules;
    if (lockDelay > 0) for (const key of lease.keys) this.lockedUntil.set(key, now + lockDelay);
    return [...lease.keys];
  }

  /** Whether a key is still within the lock delay after its lease expired. */
  isDelayed(key: string, now: Nanoseconds): boolean {
    return now < (this.lockedUntil.get(key) ?? 0);
  }

  /** Extends a lease by its full time to live from now on. Expired ones wait to be revoked. */
  renew(id: LeaseId, now: Nanoseconds): Renewal {
    if (!this.isPrimary) return 'not-primary';
    const lease = this.leases.get(id);
    if (!lease) return 'lease-not-found';
    if (lease.expiry <= now) return 'being-revoked';
    this.refresh(lease, now, 0);
    return lease.ttlSeconds;
  }

  /** Called on becoming leader: restarts every lease with its full TTL plus the extension. */
  promote(now: Nanoseconds): void {
    const { extension } = this.rules;
    this.isPrimary = true;
    for (const lease of this.leases.values()) this.refresh(lease, now, extension);
    if (this.leases.size >= REVOKE_RATE) this.spread(now, extension);
  }

  /** Called on losing leadership: leases no longer expire on this member. */
  demote(): void {
    this.isPrimary = false;
    for (const lease of this.leases.values()) {
      lease.expiry = NEVER;
      lease.due = NEVER;
    }
  }

  /** When the next lease is due to be found by a scan; NEVER if none is. */
  get nextDue(): Nanoseconds {
    let next = NEVER;
    for (const lease of this.leases.values()) if (lease.due < next) next = lease.due;
    return next;
  }

  /** Expired leases to revoke, the longest overdue first; each is found again after the retry. */
  findExpired(now: Nanoseconds): LeaseId[] {
    if (!this.isPrimary) return [];
    const due = [...this.leases.values()].filter((lease) => lease.due <= now);
    due.sort((a, b) => a.due - b.due || a.id - b.id);
    const found = due.slice(0, REVOKES_PER_SCAN);
    for (const lease of found) lease.due = now + this.retryInterval;
    return found.map((lease) => lease.id);
  }

  /** lessor.go, Promote: leases that would expire in the same second are pushed apart. */
  private spread(now: Nanoseconds, extension: Nanoseconds): void {
    const leases = [...this.leases.values()].sort((a, b) => a.expiry - b.expiry || a.id - b.id);
    let base = leases[0]!.expiry - now;
    let next = base + SECOND;
    let expiries = 0;
    for (const lease of leases) {
      const remaining = lease.expiry - now;
      if (remaining > next) {
        base = remaining;
        next = base + SECOND;
        expiries = 1;
        continue;
      }
      expiries++;
      if (expiries <= EXPIRIES_PER_SECOND) continue;
      const delay = Math.trunc(SECOND * (expiries / EXPIRIES_PER_SECOND) - (remaining - base));
      next = base + delay;
      this.refresh(lease, now, delay + extension);
    }
  }

  private refresh(lease: Lease, now: Nanoseconds, extension: Nanoseconds): void {
    lease.expiry = now + extension + this.rules.lives * lease.ttlSeconds * SECOND;
    lease.due = lease.expiry;
  }
}
