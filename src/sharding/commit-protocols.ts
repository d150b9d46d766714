/** The three ways to commit a transaction that is open on several connections. */
import type { Host } from '../hardware/host.ts';
import { MICROSECOND } from '../kernel/index.ts';
import { BackgroundSession } from '../postgres/protocol/background-session.ts';
import type { CommitRecord, ErrorResponse } from '../postgres/protocol/statement.ts';
import type { Server } from '../postgres/server.ts';
import { command, NODE_FAILED, OUTCOME_UNKNOWN } from './commands.ts';
import { COORDINATOR, CommitPart, DistributedCommit } from './distributed-commit.ts';
import type { NodeConnection, NodeConnections } from './node-connections.ts';
import type { ShardedDatabase } from './nodes.ts';

/** A step that may take time. It returns its error, or null on success. */
export type CommitStep = Generator<undefined, ErrorResponse | null, undefined>;

/** Commits on the coordinator, with a decision for each of `gids`, and fills in `record`. */
export type Decide = (record: CommitRecord, gids: readonly string[]) => CommitStep;

/** A transaction that is about to commit. */
export interface Committing {
  readonly database: ShardedDatabase;
  readonly connections: NodeConnections;
  readonly host: Host;
  readonly session: number;
  /** The participants that have written, in the order in which they joined, and the others. */
  readonly writers: readonly NodeConnection[];
  readonly readers: readonly NodeConnection[];
  /** The client's commit record. */
  readonly record: CommitRecord;
}

/** An assumed size for the heap and index records of one row in pg_dist_transaction. */
export const DECISION_BYTES = 240;
/** An assumed time between the decision and the second phase, in which the router can fail. */
const SECOND_PHASE_DELAY = 5 * MICROSECOND;

/** Returns a `Decide` that commits in a transaction of its own, in a process of `server`. */
export function decideOn(server: Server): Decide {
  return function* (record, gids) {
    const local = new BackgroundSession(server);
    try {
      local.begin();
      local.transaction.assignXid();
      server.wal.insert(DECISION_BYTES * gids.length, 'Heap/INSERT');
      yield* local.commit(record);
    } finally {
      local.exit();
    }
    return null;
  };
}

/** Commits a transaction with at most one writer: one round trip, to all nodes in parallel. */
export function* commitInOnePhase(committing: Committing): CommitStep {
  const { connections, session, writers, readers, record } = committing;
  const [writer] = writers;
  if (writer) connections.send(writer, command('commit', session, record));
  for (const reader of readers) connections.send(reader, command('commit', session));
  yield* connections.settle([...writers, ...readers]);
  return writer?.error ?? null;
}

/** Commits one writer after another and stops at the first error. Earlier commits stay. */
export function* commitInOrder(committing: Committing): CommitStep {
  const { connections, session, writers, record } = committing;
  const commit = register(committing, 1);
  commit.parts.push(...writers.map(({ node }) => new CommitPart(node, null)));
  try {
    for (const [index, writer] of writers.entries()) {
      const part = commit.parts[index]!;
      if (record.branch === null) part.commit = record;
      const error = yield* connections.ask(writer, command('commit', session, part.commit));
      writer.inBlock = false;
      if (error !== null) return error;
      record.unreplicated ||= part.commit.unreplicated;
      part.isEmpty = part.commit.branch === null;
    }
    return yield* commitInOnePhase({ ...committing, writers: [] });
  } finally {
    commit.release();
  }
}

/**
 * Two-phase commit with presumed abort: PREPARE TRANSACTION on the writers in parallel, the
 * decision, then COMMIT PREPARED in parallel. Without `decide`, the first writer does not prepare,
 * and its ordinary commit is the decision. Once the decision is made the commit succeeds, and
 * recovery finishes the parts that could not be reached.
 */
export function* commitInTwoPhases(
  committing: Committing,
  decide: Decide | null,
  hasLocalWrites: boolean,
): CommitStep {
  const { database, connections, session, writers, readers, record } = committing;
  const commit = register(committing, 2);
  const voters = decide === null ? writers.slice(1) : writers;
  const name = `pgherd_${database.commits.length}`;
  const parts = voters.map(({ node }, index) => new CommitPart(node, `${name}_${index}`));
  commit.parts.push(...parts);
  if (decide === null) commit.decider = writers[0]!.node;
  if (decide === null || hasLocalWrites) {
    const own = new CommitPart(decide === null ? commit.decider : COORDINATOR, null);
    own.commit = record;
    commit.parts.push(own);
  }
  database.unresolved.add(commit);
  try {
    let error = yield* prepare(committing, voters, parts);
    if (error === null) database.events.prepared.emit(session, commit.parts.length);
    const gids = parts.map(({ gid }) => gid!);
    error ??= yield* decide?.(record, gids) ?? decideByFirstWriter(committing, commit);
    if (error === OUTCOME_UNKNOWN) return error;
    const commits = error === null;
    if (commits) database.events.decided.emit(session, commit.parts.length);
    yield database.network.sim.hold(SECOND_PHASE_DELAY);
    const open = [...parts.keys()].filter((index) => parts[index]!.resolvedAt === null);
    for (const index of open)
      connections.send(voters[index]!, ending(parts[index]!, session, commits));
    if (commits) for (const reader of readers) connections.send(reader, command('commit', session));
    yield* connections.settle([...voters, ...readers]);
    for (const index of open) {
      if (voters[index]!.error === null) resolve(database, parts[index]!, commits);
    }
    if (commit.isDecidedWithoutRecord) Object.assign(record, parts[0]!.commit);
    return error;
  } finally {
    commit.release();
    if (commit.isResolved) database.unresolved.delete(commit);
  }
}

/** Returns COMMIT PREPARED or ROLLBACK PREPARED for a part. */
export function ending({ gid, commit }: CommitPart, session: number, commits: boolean) {
  return command(commits ? 'commit prepared' : 'rollback prepared', session, commit, { gid });
}

/** Records that a part is no longer prepared. */
export function resolve(database: ShardedDatabase, part: CommitPart, committed: boolean): void {
  part.resolvedAt = database.network.sim.now;
  part.isRolledBack = !committed;
}

function register({ database, host, session, record }: Committing, phases: 1 | 2) {
  const commit = new DistributedCommit(database.network.sim, host, session, record, phases);
  database.commits.push(commit);
  return commit;
}

/** The first phase. Returns the first error; a node that answers with one has rolled back. */
function* prepare(
  { database, connections, session }: Committing,
  voters: readonly NodeConnection[],
  parts: readonly CommitPart[],
): CommitStep {
  voters.forEach((voter, index) => {
    const { gid, prepare: record } = parts[index]!;
    connections.send(voter, command('prepare transaction', session, record, { gid }));
  });
  yield* connections.settle(voters);
  let failure: ErrorResponse | null = null;
  voters.forEach((voter, index) => {
    voter.inBlock = false;
    failure ??= voter.error;
    const hasRefused = voter.error !== null && voter.error !== NODE_FAILED;
    if (hasRefused) resolve(database, parts[index]!, false);
  });
  return failure;
}

function* decideByFirstWriter(committing: Committing, commit: DistributedCommit): CommitStep {
  const { connections, session, writers, record } = committing;
  const first = writers[0]!;
  commit.deciding = first.endpoint;
  const error = yield* connections.ask(first, command('commit', session, record));
  commit.isDecidedWithoutRecord = error === null && record.branch === null;
  commit.parts.at(-1)!.isEmpty = commit.isDecidedWithoutRecord;
  first.inBlock = false;
  if (error !== OUTCOME_UNKNOWN) commit.deciding = null;
  return error;
}
