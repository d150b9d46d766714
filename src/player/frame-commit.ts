/** Follows clients' commits from the commit record to the acknowledgement, and samples one. */
import { MILLISECOND, type Nanoseconds, SECOND } from '../kernel/time.ts';
import { sessionName } from '../measure/observed.ts';
import type { Executor } from '../postgres/executor/executor.ts';
import type { Lsn } from '../postgres/lsn.ts';
import { type Branch, lastCommon } from '../postgres/wal/timeline.ts';
import type { Instance } from '../replication/instance.ts';
import type { World } from '../run/build/world.ts';
import type { CommitFrame, CommitStep, QuorumFrame } from './frame-model.ts';
import { standbysOf, stateOf } from './frame-servers.ts';

/** A sample stays for this long, so that it can be read, unless another commit is stuck. */
const SAMPLE_INTERVAL = SECOND;
const STUCK_AFTER = 100 * MILLISECOND;

/** A step that is done once enough standbys have taken it. */
interface StandbyStep {
  /** The standbys that have not taken it, and the number of them that still have to. */
  readonly standbys: Set<Instance>;
  missing: number;
  at: Nanoseconds | null;
}

interface Commit {
  readonly session: number;
  readonly primary: Instance;
  readonly branch: Branch;
  readonly lsn: Lsn;
  /** The number of the branch's `cuts`, and of the primary's starts, at the time of the record. */
  readonly cuts: number;
  readonly starts: number;
  readonly began: Nanoseconds;
  readonly recordedAt: Nanoseconds;
  /** Whether the acknowledgement waits for standbys. */
  readonly isSynchronous: boolean;
  /** The standbys' flush and replay; null if the commit has no such step. */
  readonly copy: StandbyStep | null;
  readonly replay: StandbyStep | null;
  flushedAt: Nanoseconds | null;
  acknowledgedAt: Nanoseconds | null;
}

export class CommitSampler {
  private readonly world: World;
  private readonly instances: readonly Instance[];
  /** The executors that are running a statement, by process. */
  private readonly executors = new Map<number, Executor>();
  private readonly beganAt = new Map<number, Nanoseconds>();
  /** The commits whose clients are still waiting, by session, oldest first. */
  private readonly pending = new Map<number, Commit>();
  private lastAcknowledged: Commit | null = null;
  private shown: Commit | null = null;
  private nextSampleAt: Nanoseconds = 0;

  constructor(world: World) {
    this.world = world;
    this.instances = [...world.cluster.instances.values()];
    const { sim } = world;
    const { workload, postgres } = world.observed;
    postgres.statementProbes.push({
      begin: (executor) => this.executors.set(sim.running, executor),
      end: () => this.executors.delete(sim.running),
    });
    postgres.committed.observe((_at, server, _branch, lsn) => this.follow(server, lsn));
    postgres.flushed.observe((_at, server, lsn) => this.recordProgress(server, lsn, 'copy'));
    postgres.standbyFlushed.observe((_at, server, lsn) => this.recordProgress(server, lsn, 'copy'));
    postgres.replayed.observe((_at, server, lsn) => this.recordProgress(server, lsn, 'replay'));
    const restart = (at: Nanoseconds, session: number) => {
      this.beganAt.set(session, at);
      this.pending.delete(session);
    };
    workload.invoked.observe(restart);
    workload.began.observe(restart);
    workload.retried.observe(restart);
    const abandon = (_at: Nanoseconds, session: number) => {
      this.beganAt.delete(session);
      this.pending.delete(session);
    };
    workload.failed.observe(abandon);
    workload.unknown.observe(abandon);
    workload.commitAcknowledged.observe((_at, session) => this.acknowledge(session));
    workload.acknowledged.observe((_at, session) => this.acknowledge(session));
  }

  /**
   * Returns the oldest stuck commit, or else a recently acknowledged one. A pending commit is stuck
   * at once if its server has lost one of `quorums`.
   */
  sample(quorums: readonly QuorumFrame[]): CommitFrame | null {
    const { sim, observed } = this.world;
    const lost = quorums.filter(({ reachable, needed }) => reachable.length < needed);
    const isStuck = ({ recordedAt, primary }: Commit) =>
      sim.now - recordedAt >= STUCK_AFTER ||
      lost.some(({ owner }) => owner === primary.server.name);
    const stuck = [...this.pending.values()].find((each) => isStuck(each) && !isInterrupted(each));
    const latest = this.lastAcknowledged;
    const isNewer = latest !== null && latest.recordedAt > (this.shown?.recordedAt ?? -1);
    if (stuck || (isNewer && (sim.now >= this.nextSampleAt || isInterrupted(latest)))) {
      this.shown = stuck ?? latest;
      this.nextSampleAt = sim.now + SAMPLE_INTERVAL;
    }
    const { shown } = this;
    if (shown === null) return null;
    return {
      session: sessionName(observed.groups, shown.session),
      server: shown.primary.server.name,
      began: shown.began,
      steps: stepsOf(shown, this.pending.get(shown.session) === shown),
    };
  }

  /** A transaction that commits on several servers is followed on the first of them. */
  private follow(server: number, lsn: Lsn): void {
    const { sim } = this.world;
    const transaction = this.executors.get(sim.running)?.transaction;
    if (transaction?.commit.recordEnd !== lsn) return;
    const { session } = transaction;
    const began = this.beganAt.get(session);
    if (session < 0 || began === undefined || this.pending.has(session)) return;
    const primary = this.instances[server]!;
    const { branch, remote } = primary.server.wal;
    const isShared = remote || primary.volume || primary.server.host.disk.elsewhere;
    const standbys = isShared ? [] : standbysOf(primary, this.world);
    const { names, instead } = primary.syncRep;
    const level = transaction.settings.now.synchronousCommit;
    const isNamed = names !== null && level !== 'off' && level !== 'local';
    const standbyStep = (): StandbyStep | null =>
      standbys.length > 0 || (isNamed && !isShared)
        ? { standbys: new Set(standbys), missing: names?.count ?? 1, at: null }
        : null;
    this.pending.set(session, {
      session,
      primary,
      branch,
      lsn,
      began,
      cuts: branch.cuts.length,
      starts: primary.starts,
      recordedAt: sim.now,
      isSynchronous: isNamed || instead !== null,
      copy: standbyStep(),
      replay: isNamed && level === 'remote_apply' ? standbyStep() : null,
      flushedAt: null,
      acknowledgedAt: null,
    });
  }

  /** Records that a server has flushed (`copy`) or replayed its WAL up to `end`. */
  private recordProgress(server: number, end: Lsn, kind: 'copy' | 'replay'): void {
    const instance = this.instances[server]!;
    const { now } = this.world.sim;
    for (const commit of [this.shown, this.lastAcknowledged, ...this.pending.values()]) {
      if (commit === null || end < commit.lsn) continue;
      const { primary, branch, cuts, lsn, [kind]: step } = commit;
      const isOwnFlush = instance === primary && kind === 'copy' && commit.flushedAt === null;
      if (!isOwnFlush && !step?.standbys.has(instance)) continue;
      // After a crash or a promotion, other records can have the commit's position.
      if (branch.cuts.slice(cuts).some((cut) => cut < lsn)) continue;
      if (lastCommon(instance.server.wal.branch, end, branch, lsn) < lsn) continue;
      if (isOwnFlush) commit.flushedAt = now;
      else if (step?.standbys.delete(instance) && --step.missing === 0) step.at = now;
    }
  }

  private acknowledge(session: number): void {
    const commit = this.pending.get(session);
    if (commit === undefined) return;
    this.pending.delete(session);
    commit.acknowledgedAt = this.world.sim.now;
    this.lastAcknowledged = commit;
  }
}

/** Whether the commit's server has stopped since it inserted the record. */
function isInterrupted({ primary, starts }: Commit): boolean {
  return primary.starts !== starts || !primary.server.isRunning;
}

/** Leaves out a step that the commit does not wait for and that no running standby can take. */
function standbyStepsOf(commit: Commit): Omit<CommitStep, 'state'>[] {
  const isAwaited = commit.isSynchronous && commit.acknowledgedAt === null;
  const isRunning = ({ server }: Instance) => server.isRunning && stateOf(server) !== 'off';
  const shown = (kind: CommitStep['kind'], step: StandbyStep | null) =>
    step && (step.at !== null || isAwaited || [...step.standbys].some(isRunning))
      ? [{ kind, at: step.at }]
      : [];
  return [...shown('standby', commit.copy), ...shown('replay', commit.replay)];
}

function stepsOf(commit: Commit, isClientWaiting: boolean): CommitStep[] {
  const { primary, recordedAt, flushedAt, acknowledgedAt, isSynchronous } = commit;
  const onStandbys = standbyStepsOf(commit);
  const steps: Omit<CommitStep, 'state'>[] = [
    { kind: 'record', at: recordedAt },
    { kind: primary.server.wal.remote ? 'storage' : 'flush', at: flushedAt },
    ...(isSynchronous ? onStandbys : []),
    { kind: 'acknowledgement', at: acknowledgedAt },
    ...(isSynchronous ? [] : onStandbys),
  ];
  const next = acknowledgedAt === null ? 'waiting' : 'behind';
  const done = steps.filter(({ at }) => at !== null).sort((a, b) => a.at! - b.at!);
  const open = steps.filter(({ at }) => at === null);
  return [
    ...done.map((step): CommitStep => ({ state: 'done', ...step })),
    ...open.map((step, i): CommitStep => {
      const hasFailed =
        isInterrupted(commit) || (step.kind === 'acknowledgement' && !isClientWaiting);
      return { state: hasFailed ? 'failed' : i === 0 ? next : 'ahead', ...step };
    }),
  ];
}
