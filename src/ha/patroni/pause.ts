/**
 * Patroni's loop in maintenance mode (`patronictl pause`). It renews the leader key for a running
 * primary and otherwise leaves Postgres alone: no demotion, restart or promotion, except for a
 * failover to a named candidate. Standbys still follow the leader.
 *
 * Source: the `is_paused()` branches in patroni/ha.py.
 */
import { type ClusterView, isUnlocked } from './cluster.ts';
import { type Decision, type HaInput, hasLock, isPrimary, isRunning } from './decision.ts';
import { failoverFromLeader, failoverName } from './failover.ts';
import { nodeToFollow, orphaned, rewindOrReinitialize } from './recover.ts';
import type { Rule } from './rules.ts';
import { beforePromotion } from './synchronous.ts';

export function whilePaused(input: HaInput, cluster: ClusterView): Decision {
  const mine = hasLock(input, cluster);
  if (input.asyncAction !== null) {
    if (mine && input.progress.renewal === null) return renewal(input, false);
    return nothing(`${input.asyncAction} in progress`);
  }
  const orphan = orphaned(input);
  if (orphan !== null) return orphan;
  const { dataDirectory } = input.postgres;
  if (dataDirectory !== 'present' || !isRunning(input.postgres)) {
    const isThere = dataDirectory === 'present';
    const what = isThere ? 'postgres is not running' : `data directory is ${dataDirectory}`;
    return mine ? release(`removed leader lock because ${what}`) : nothing(what);
  }
  if (isUnlocked(cluster) || input.progress.race !== null) return withoutLeader(input, cluster);
  return mine ? withLock(input, cluster) : follow(input, cluster);
}

function withLock(input: HaInput, cluster: ClusterView): Decision {
  if (!isPrimary(input.postgres)) {
    if (input.postgres.role === 'promoted') {
      return nothing('waiting to become primary after promote...');
    }
    return release('removed leader lock because postgres is not running as primary');
  }
  if (input.progress.renewal === null) return renewal(input, true);
  if (input.progress.renewal === 'refused') {
    return nothing('continue to run as primary after failing to update leader lock in DCS');
  }
  const message = `no action. I am (${input.me}), the leader with the lock`;
  return failoverFromLeader(input, cluster) ?? { kind: 'lead', failsafe: false, message };
}

/** A primary takes the free key, a standby only as the candidate of a failover. */
function withoutLeader(input: HaInput, cluster: ClusterView): Decision {
  const { race } = input.progress;
  if (race === 'won') return afterVictory(input, cluster);
  if (race !== null) return follow(input, cluster);
  if (isPrimary(input.postgres) && (cluster.failover?.candidate ?? null) === null) {
    return { kind: 'acquire', message: 'running as primary while the leader key has no holder' };
  }
  if (cluster.failover?.candidate === input.me)
    return { kind: 'acquire', message: `${failoverName(cluster)}: this member is the candidate` };
  const rule: Rule = 'pause';
  return { kind: 'reread', after: 0, rule, message: 'no leader race in the maintenance mode' };
}

function afterVictory(input: HaInput, cluster: ClusterView): Decision {
  if (cluster.failover !== null) {
    return { kind: 'clear failover', message: 'Cleaning up failover key after acquiring lock' };
  }
  const message = 'acquired session lock as a leader';
  if (isPrimary(input.postgres)) return { kind: 'lead', failsafe: false, message };
  const before = beforePromotion(input.me, input.settings, cluster.sync, input.behaviour);
  return { kind: 'promote', before, message: 'promoted self to leader by acquiring session lock' };
}

function follow(input: HaInput, cluster: ClusterView): Decision {
  if (isPrimary(input.postgres)) return nothing('continue to run as primary without lock');
  const rewinding = rewindOrReinitialize(input, cluster);
  if (rewinding !== null) return rewinding;
  const leader = nodeToFollow(input, cluster);
  if (leader === null || leader === input.postgres.following) {
    return nothing(`no action. I am (${input.me})`);
  }
  return { kind: 'follow', leader, message: `following ${leader}` };
}

function renewal(input: HaInput, publish: boolean): Decision {
  return { kind: 'renew', publish, message: `keeping the leader key of ${input.me}` };
}

function release(message: string): Decision {
  return { kind: 'release', message };
}

function nothing(message: string): Decision {
  return { kind: 'nothing', message };
}
