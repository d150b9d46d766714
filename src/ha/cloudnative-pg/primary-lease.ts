/**
 * The Lease that an instance must hold to promote itself, since 1.30
 * (internal/cmd/manager/instance/run/lease/runnable.go). It delays promotion but does not fence: a
 * primary that cannot renew it keeps running.
 */
import type { Host } from '../../hardware/host.ts';
import type { Network } from '../../hardware/network.ts';
import type { Nanoseconds, Process } from '../../kernel/index.ts';
import type { Waiting } from '../postgres-control.ts';
import type { ApiServer, Lease } from './api-server.ts';
import type { PrimaryLeaseSettings } from './settings.ts';

/** The lease as a contender last saw it, and since when it has been unchanged. */
export interface Observed {
  readonly lease: Lease;
  readonly since: Nanoseconds;
}

/**
 * Whether the lease can be taken: it was released, or has not been renewed for `duration`. Only the
 * contender's own clock is used.
 */
export function isFree(
  lease: Lease,
  observed: Observed | null,
  now: Nanoseconds,
  duration: Nanoseconds,
): boolean {
  if (lease.holder === '') return true;
  const isSame =
    observed?.lease.holder === lease.holder && observed.lease.renewals === lease.renewals;
  return isSame && now - observed.since >= duration;
}

export class PrimaryLease {
  isHeld: boolean;
  private observed: Observed | null = null;
  private readonly network: Network;
  private readonly api: ApiServer;
  private readonly host: Host;
  private readonly name: string;
  private readonly settings: PrimaryLeaseSettings;

  constructor(
    network: Network,
    api: ApiServer,
    host: Host,
    name: string,
    settings: PrimaryLeaseSettings,
  ) {
    this.network = network;
    this.api = api;
    this.host = host;
    this.name = name;
    this.settings = settings;
    this.isHeld = api.objects.lease.holder === name;
  }

  get retryPeriod(): Nanoseconds {
    return this.settings.retryPeriodSeconds;
  }

  /** Makes one attempt to acquire the lease. Returns true if it is now held. */
  *acquire(): Waiting<boolean> {
    const { now } = this.network.sim;
    const { name, observed } = this;
    const found = yield* this.api.request(this.host, (objects) => {
      const { lease } = objects;
      const mine = lease.holder === name;
      if (!mine && !isFree(lease, observed, now, this.settings.leaseDurationSeconds)) return lease;
      objects.lease = { holder: name, renewals: lease.renewals + 1 };
      return objects.lease;
    });
    if (found === null) return false;
    this.isHeld = found.holder === name;
    const isSame =
      observed?.lease.holder === found.holder && observed.lease.renewals === found.renewals;
    if (this.isHeld) this.observed = null;
    else if (!isSame) this.observed = { lease: found, since: now };
    return this.isHeld;
  }

  /** Renews the lease while it is held. Calls `lost` if another instance has taken it. */
  *keep(lost: () => void): Process {
    for (;;) {
      yield this.network.sim.hold(this.retryPeriod);
      if (!this.isHeld) continue;
      const { name } = this;
      const isMine = yield* this.api.request(this.host, (objects) => {
        const { holder, renewals } = objects.lease;
        if (holder === name) objects.lease = { holder, renewals: renewals + 1 };
        return holder === name;
      });
      if (isMine !== false) continue;
      this.isHeld = false;
      lost();
    }
  }

  /** Releases the lease, so that the next primary need not wait for it to expire. */
  *release(): Waiting {
    const { name } = this;
    this.isHeld = false;
    this.observed = null;
    yield* this.api.request(this.host, (objects) => {
      const { holder, renewals } = objects.lease;
      if (holder === name) objects.lease = { holder: '', renewals: renewals + 1 };
    });
  }
}
