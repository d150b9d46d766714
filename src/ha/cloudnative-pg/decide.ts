/**
 * What the operator does about a cluster's primary, as a pure function of what it sees
 * (internal/controller: cluster_controller.go:reconcile, replicas.go, replicas_quorum.go;
 * pkg/postgres/status.go:Less). It believes the kubelet, and not its own failed requests.
 */
import { type Nanoseconds, SECOND } from '../../kernel/index.ts';
import type { Lsn } from '../../postgres/lsn.ts';

/** What an instance manager says of its Postgres (/pg/status). */
export interface InstanceStatus {
  readonly isPrimary: boolean;
  readonly receivedLsn: Lsn;
  readonly replayedLsn: Lsn;
  /** Its walreceiver streams. */
  readonly isReceiving: boolean;
}

export interface Pod {
  readonly name: string;
  /** Its condition `Ready`, as the kubelet or the controller of nodes has set it. */
  readonly isReady: boolean;
  /** Null: it has not answered, or its Postgres does not run. */
  readonly status: InstanceStatus | null;
}

/** What synchronous_standby_names was when the primary last said (FailoverQuorum). */
export interface FailoverQuorum {
  readonly standbys: readonly string[];
  readonly number: number;
}

export interface Situation {
  readonly primary: string;
  readonly pods: readonly Pod[];
  /** Since it was first seen to want a failover. */
  readonly failingFor: Nanoseconds;
  readonly failoverDelay: Nanoseconds;
  /** Null: failoverQuorum is off. */
  readonly quorum: FailoverQuorum | null;
}

export type Decision =
  /** The primary is well, or nobody could take its place. */
  | { readonly kind: 'nothing'; readonly why: string }
  | { readonly kind: 'look again'; readonly after: Nanoseconds; readonly why: string }
  | { readonly kind: 'wait for failoverDelay' }
  /** The primary is told to stop; `to` null: others still receive WAL from it. */
  | { readonly kind: 'fail over'; readonly to: string | null };

export function decide(situation: Situation): Decision {
  const { primary, pods, quorum } = situation;
  const reason = unclear(situation);
  if (reason !== null) return reason;
  const first = inElectionOrder(pods)[0]!;
  if (first.name === primary) return { kind: 'nothing', why: 'the primary is healthy' };
  if (first.status === null) return { kind: 'nothing', why: 'no instance responds' };
  if (situation.failingFor < situation.failoverDelay) return { kind: 'wait for failoverDelay' };
  if (quorum !== null && !hasEveryCommit(quorum, pods)) {
    return {
      kind: 'nothing',
      why: 'the remaining instances may be missing commits (failoverQuorum)',
    };
  }
  const isReceiving = pods.some(({ name, status }) => name !== primary && status?.isReceiving);
  return { kind: 'fail over', to: isReceiving ? null : first.name };
}

/** What has to pass first; null: what is seen can be acted upon. */
function unclear({ primary, pods }: Situation): Decision | null {
  const later = (seconds: number, why: string): Decision => {
    return { kind: 'look again', after: seconds * SECOND, why };
  };
  if (pods.filter(({ status }) => status?.isPrimary).length > 1) {
    return later(5, 'a former primary has not yet switched to its new role');
  }
  const ready = pods.filter(({ isReady }) => isReady);
  if (ready.length > 0 && ready.every(({ status }) => status === null)) {
    return later(10, 'no ready instance responds');
  }
  const first = inElectionOrder(pods)[0]!;
  if (first.status !== null && !first.isReady) return later(10, `${first.name} is not ready yet`);
  if (ready.some(({ name, status }) => name === primary && status === null)) {
    return later(10, 'the primary does not respond, but the kubelet reports it as ready');
  }
  return null;
}

/** Who answers before who does not, a primary first, then who has received most WAL. */
export function inElectionOrder(pods: readonly Pod[]): Pod[] {
  return [...pods].sort((a, b) => {
    if (a.status === null || b.status === null) {
      return Number(a.status === null) - Number(b.status === null) || byName(a, b);
    }
    return (
      Number(b.status.isPrimary) - Number(a.status.isPrimary) ||
      b.status.receivedLsn - a.status.receivedLsn ||
      b.status.replayedLsn - a.status.replayedLsn ||
      byName(a, b)
    );
  });
}

function byName(a: Pod, b: Pod): number {
  return a.name < b.name ? -1 : 1;
}

/**
 * R + W > N: of the N standbys that commits may have waited for, W had each commit, so that one of
 * the R that can be promoted has them all.
 */
export function hasEveryCommit(
  { standbys, number }: FailoverQuorum,
  pods: readonly Pod[],
): boolean {
  const promotable = pods.filter(
    ({ name, isReady, status }) => isReady && status !== null && standbys.includes(name),
  );
  return standbys.length > 0 && promotable.length + number > standbys.length;
}

/**
 * Whether the liveness probe of an instance succeeds (probes/liveness.go). The manual says that a
 * primary is isolated when it reaches neither the API server nor any other instance; the source
 * wants to reach them all.
 */
export function isAlive(
  isPrimary: boolean,
  reachesApiServer: boolean,
  reachesOther: readonly boolean[],
): boolean {
  return !isPrimary || reachesApiServer || reachesOther.every((isReached) => isReached);
}
