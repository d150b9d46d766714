/** The locks by which the coordinator orders statements before it sends them (executor locks). */
import { tableLockOf } from '../../postgres/executor/statement-rows.ts';
import type { LockRequest } from '../../postgres/locking/lock-manager.ts';
import { SHARE_UPDATE_EXCLUSIVE } from '../../postgres/locking/lock-modes.ts';
import { lockError } from '../../postgres/partitioning/opening.ts';
import type { Backend } from '../../postgres/protocol/backend.ts';
import type { ShardTask } from '../../postgres/protocol/shard-route.ts';
import type { Statement } from '../../postgres/protocol/statement.ts';
import { command } from '../commands.ts';
import type { CommitStep } from '../commit-protocols.ts';

/** Citus's resource locks are advisory locks of its own class; these keys keep them apart. */
const FIRST_KEY = -4_503_599_627_370_496;
const KEYS_PER_TABLE = 65_536;

/** Locks the coordinator's empty copy of the table, so that DDL and queries wait for each other. */
export function* lockTable(backend: Backend, statement: Statement): CommitStep {
  const { server, owner } = backend;
  const { relation } = statement;
  if (relation === null) return null;
  const request = server.locks.lockRelation(owner, relation.index, tableLockOf(statement));
  return request === 'granted' ? null : yield* finish(backend, request);
}

/**
 * Locks the shards of a multi-shard UPDATE or DELETE in order. Such statements exclude each other,
 * which prevents deadlocks between them, and do not block statements on single shards.
 */
export function* lockShards(
  backend: Backend,
  table: number,
  shards: readonly ShardTask[],
): CommitStep {
  const { server, owner } = backend;
  for (const { shard } of shards) {
    const key = FIRST_KEY + table * KEYS_PER_TABLE + shard;
    const request = server.locks.lockInTable(owner, 'advisory', key, SHARE_UPDATE_EXCLUSIVE, true);
    const error = request === 'granted' ? null : yield* finish(backend, request);
    if (error !== null) return error;
  }
  return null;
}

/** lock_shard_resources(), which orders the writers of a reference table. INSERTs share it. */
export function referenceLock({ verb, session }: Statement, table: number): Statement {
  const advisory = { does: 'lock', isShared: verb === 'insert', isOfTransaction: true } as const;
  return { ...command('select', session, null, { advisory }), key: FIRST_KEY + table };
}

function* finish({ server, owner, transaction }: Backend, request: LockRequest): CommitStep {
  const outcome = yield* server.locks.finish(owner, request);
  return outcome === 'granted' ? null : lockError(outcome, server, transaction);
}
