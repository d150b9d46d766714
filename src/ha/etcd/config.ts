import { MILLISECOND, type Nanoseconds, type Random, SECOND } from '../../kernel/index.ts';
import type { NodeId } from '../raft/index.ts';

/**
 * When the leader confirms its leadership before renewing or revoking a lease
 * (server/etcdserver/v3_server.go:LeaseRenew, server.go:revokeExpiredLeases, by version):
 * - `never`, before 3.4.31 and 3.5.13: an isolated leader renews until check-quorum deposes it, and
 *   one that was stalled on disk revokes leases that its successor has renewed;
 * - `always`, from those versions (pull requests 17425 and 17465): a linearizable read each time;
 * - `when-stuck`, from 3.4.34 and 3.5.16 (pull requests 18439 and 18440): that read only if the
 *   Raft loop has not ticked for three heartbeat intervals. An isolated leader that still ticks
 *   therefore again renews until check-quorum deposes it.
 */
export type LeadershipCheck = 'never' | 'always' | 'when-stuck';

/** etcd's flags, by their names. */
export interface EtcdFlags {
  readonly version?: string;
  readonly heartbeatInterval?: Nanoseconds;
  readonly electionTimeout?: Nanoseconds;
  readonly preVote?: boolean;
  readonly initialElectionTickAdvance?: boolean;
}

/** The lease expiry rules of a DCS. */
export interface LeaseRules {
  /** Shorter TTLs are raised to this. */
  readonly minTtlSeconds: number;
  /** Longer TTLs are capped to this. If null, only TTLs of centuries are rejected. */
  readonly maxTtlSeconds: number | null;
  /** The lifetime of a renewed lease, as a multiple of its TTL. */
  readonly lives: number;
  /** The interval between scans for expired leases; 0 if each lease has its own timer. */
  readonly scanInterval: Nanoseconds;
  /** Extra time that a new leader adds to every lease's full TTL. */
  readonly extension: Nanoseconds;
  /** How long a key stays unavailable to other leases after its lease expires. */
  readonly lockDelay: Nanoseconds;
}

/**
 * A member's configuration: etcd's flags with their defaults, and derived values. Consul and
 * ZooKeeper servers use the same member with different values (`ha/stores/`).
 */
export interface EtcdConfig {
  /** The Raft tick interval; in etcd, the heartbeat interval. */
  readonly tickInterval: Nanoseconds;
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  /** Ticks after which a leader without a majority steps down. */
  readonly quorumTicks: number;
  readonly electionTimeout: Nanoseconds;
  /** Draws the number of ticks without a leader after which this member starts an election. */
  readonly drawElectionTicks: (random: Random, member: NodeId) => number;
  readonly preVote: boolean;
  readonly initialElectionTickAdvance: boolean;
  readonly leadershipCheck: LeadershipCheck;
  /** How long a member tries to serve a request: 5 s and two election timeouts. */
  readonly requestTimeout: Nanoseconds;
  readonly leases: LeaseRules;
}

/**
 * The configuration of a member (server/embed/config.go, server/config/config.go). Version 3.5.16
 * if none is given; --pre-vote is on by default since 3.5.0; one tick is the heartbeat interval.
 */
export function etcdConfig(flags: EtcdFlags = {}): EtcdConfig {
  const version = parseVersion(flags.version ?? '3.5.16');
  const tickInterval = flags.heartbeatInterval ?? 100 * MILLISECOND;
  const electionTicks = Math.floor((flags.electionTimeout ?? 1000 * MILLISECOND) / tickInterval);
  const electionTimeout = electionTicks * tickInterval;
  const minTtl = Math.floor((3 * electionTicks) / 2) * tickInterval;
  return {
    tickInterval,
    heartbeatTicks: 1,
    electionTicks,
    quorumTicks: electionTicks,
    electionTimeout,
    drawElectionTicks: (random) => random.integer(electionTicks, 2 * electionTicks - 1),
    preVote: flags.preVote ?? isAtLeast(version, [3, 5, 0]),
    initialElectionTickAdvance: flags.initialElectionTickAdvance ?? true,
    leadershipCheck: leadershipCheckOf(version),
    requestTimeout: 5 * SECOND + 2 * electionTimeout,
    leases: {
      minTtlSeconds: Math.ceil(minTtl / SECOND),
      maxTtlSeconds: null,
      lives: 1,
      scanInterval: EXPIRY_SCAN_INTERVAL,
      extension: electionTimeout,
      lockDelay: 0,
    },
  };
}

/** server/lease/lessor.go, runLoop. */
const EXPIRY_SCAN_INTERVAL: Nanoseconds = SECOND / 2;

type Version = readonly [number, number, number];

function leadershipCheckOf(version: Version): LeadershipCheck {
  const old = !isAtLeast(version, [3, 5, 0]);
  if (isAtLeast(version, old ? [3, 4, 34] : [3, 5, 16])) return 'when-stuck';
  return isAtLeast(version, old ? [3, 4, 31] : [3, 5, 13]) ? 'always' : 'never';
}

/** Missing parts are the latest: 3.5 is every fix in 3.5. */
function parseVersion(text: string): Version {
  const parts = text.replace(/^v/, '').split('.').map(Number);
  const part = (i: number) => parts[i] ?? Number.MAX_SAFE_INTEGER;
  return [part(0), part(1), part(2)];
}

function isAtLeast(version: Version, other: Version): boolean {
  for (let i = 0; i < 3; i++) {
    if (version[i]! !== other[i]!) return version[i]! > other[i]!;
  }
  return true;
}
