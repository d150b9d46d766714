/** Lays out the timelines of a cluster and their commit records for the WAL view. */
import { type Nanoseconds, SECOND } from '../../kernel/time.ts';
import type { Lsn } from '../../postgres/lsn.ts';
import type { CommitRecord } from '../../postgres/protocol/statement.ts';
import { type Branch, writerOf } from '../../postgres/wal/timeline.ts';
import type { Instance } from '../../replication/instance.ts';
import type { World } from '../../run/build/world.ts';
import { CommitPositions, countUpTo } from '../frame-positions.ts';
import { acknowledgedCommits, keptEnd } from '../frame-risk.ts';
import {
  CELLS,
  type ClusterWal,
  COMMITS_PER_CELL,
  type CommitKind,
  lsnAt,
  type WalAxis,
} from './wal-model.ts';

/** A fork or a loss stays on the axis for this long after it last changed. */
const INCIDENT_TIME: Nanoseconds = 60 * SECOND;
/** The axis begins at least this many commits before the earliest position of interest. */
const LEADING_COMMITS = 12;
const LEAST_BYTES = 256;

/** A lane before the axis is known. Its lists are in ascending order. */
interface Piece {
  /** Null for WAL that a crash erased. */
  readonly branch: Branch | null;
  readonly parent: Branch | null;
  readonly from: Lsn;
  readonly to: Lsn;
  /** The end of the part that survives. */
  readonly kept: Lsn;
  readonly records: readonly Lsn[];
  readonly acknowledged: readonly Lsn[];
  readonly repeated: readonly Lsn[];
}

export class WalLanes {
  private readonly world: World;
  private readonly records = new CommitPositions();
  private readonly acknowledged: CommitPositions;
  /** The time at which each incident was first seen, by its range. */
  private readonly seen = new Map<string, Nanoseconds>();

  constructor(world: World) {
    const { postgres, branches } = world.observed;
    this.world = world;
    this.acknowledged = acknowledgedCommits(world);
    postgres.committed.observe((_at, _server, branch, lsn) =>
      this.records.add(branches[branch], lsn),
    );
  }

  /** Lays out the cluster of `members`. `repeats` are the commits that applied a request again. */
  read(
    members: readonly Instance[],
    repeats: readonly CommitRecord[],
  ): Pick<ClusterWal, 'axis' | 'lanes'> {
    const pieces = this.world.observed.branches
      .filter((branch) => members.some(({ server }) => server.name === branch.server))
      .flatMap((branch) => this.piecesOf(branch, members, repeats));
    const axis = this.axisOf(members, pieces);
    const drawn = pieces.filter((piece) => piece.to > axis.from || lostOf(piece) > 0);
    const lanes = drawn.map((piece) => ({
      timeline: piece.branch?.timeline ?? null,
      from: piece.from,
      to: piece.to,
      parent: piece.parent ? drawn.findIndex(({ branch }) => branch === piece.parent) : -1,
      abandonedAt: piece.kept < piece.to ? piece.kept : null,
      lost: lostOf(piece),
      earlier: sampleUpTo(piece.acknowledged, Math.min(axis.from, piece.kept)),
      cells: Array.from({ length: CELLS }, (_, i) =>
        commitsBetween(piece, lsnAt(axis, i / CELLS), lsnAt(axis, (i + 1) / CELLS)),
      ),
    }));
    return { axis, lanes };
  }

  /** Counts the commits that a primary has acknowledged but not flushed. */
  unflushedOn({ wal, inRecovery }: Instance['server']): number {
    if (inRecovery) return 0;
    const { lsns } = this.acknowledged.of(wal.branch);
    return countUpTo(lsns, wal.insertLsn) - countUpTo(lsns, wal.flushed.value);
  }

  /** Returns a branch, followed by its erased ends that held acknowledged commits. */
  private piecesOf(
    branch: Branch,
    members: readonly Instance[],
    repeats: readonly CommitRecord[],
  ): Piece[] {
    const { lsns: acknowledged, erased } = this.acknowledged.of(branch);
    const records = this.records.of(branch).lsns;
    const ends = [
      ...members.map(({ server: { wal } }) => (wal.branch === branch ? wal.insertLsn : 0)),
      ...this.world.observed.branches.map((each) => (each.parent === branch ? each.forkLsn : 0)),
    ];
    const whole: Piece = {
      branch,
      parent: branch.parent,
      from: branch.forkLsn,
      to: Math.max(branch.forkLsn, records.at(-1) ?? 0, ...ends),
      kept: Math.max(branch.forkLsn, keptEnd(branch, members)),
      records,
      acknowledged,
      repeated: repeats
        .flatMap((each) => (each.branch === branch ? each.lsn : []))
        .sort((a, b) => a - b),
    };
    const tails = erased.map(
      ({ from, lsns }): Piece => ({
        branch: null,
        parent: branch,
        from,
        to: lsns.at(-1) ?? from,
        kept: from,
        records: lsns,
        acknowledged: lsns,
        repeated: [],
      }),
    );
    return [whole, ...tails];
  }

  /** The axis covers the positions of the running servers, and recent forks and losses. */
  private axisOf(members: readonly Instance[], pieces: readonly Piece[]): WalAxis {
    const incidents = pieces
      .flatMap(incidentsOf)
      .filter((range) => this.isRecent(range))
      .flat();
    const positions = members
      .filter(({ server }) => server.isRunning)
      .map(
        ({ server, replay }) => (server.inRecovery ? replay.position : server.wal.flushed).value,
      );
    const to = Math.max(...incidents, ...members.map(({ server }) => server.wal.insertLsn));
    const knee = incidents.length > 0 ? Math.max(...incidents) : to;
    const first = Math.min(knee, ...incidents, ...positions);
    const leads = members.map(({ server }) => {
      const { lsns } = this.records.of(writerOf(server.wal.branch, first));
      return lsns[Math.max(0, countUpTo(lsns, first) - LEADING_COMMITS)] ?? first;
    });
    const margin = Math.max(LEAST_BYTES, Math.round((knee - first) / 3));
    return { from: Math.max(0, Math.min(first - margin, ...leads)), knee, to };
  }

  private isRecent(range: readonly Lsn[]): boolean {
    const { now } = this.world.sim;
    const since = this.seen.getOrInsert(range.join(), now);
    return now - since < INCIDENT_TIME;
  }
}

/** Returns the positions that bound a piece's fork, its abandoned part and its repeated commits. */
function incidentsOf({ parent, from, to, kept, repeated }: Piece): Lsn[][] {
  const repeats = [...repeated.slice(0, 1), ...repeated.slice(-1)];
  return [parent ? [from] : [], kept < to ? [kept, to] : [], repeats];
}

/** Samples the positions up to `end`. Older ones are sparser, but still fill an axis's cells. */
function sampleUpTo(lsns: readonly Lsn[], end: Lsn): Lsn[] {
  const count = countUpTo(lsns, end);
  const sample: Lsn[] = [];
  for (let back = 1; back <= count; back += Math.ceil(back / (CELLS * COMMITS_PER_CELL)))
    sample.push(lsns[count - back] ?? end);
  return sample;
}

function lostOf({ acknowledged, kept }: Piece): number {
  return acknowledged.length - countUpTo(acknowledged, kept);
}

/** Returns the most important commits after `low` and up to `high`. */
function commitsBetween(piece: Piece, low: Lsn, high: Lsn): CommitKind[] {
  const between = (lsns: readonly Lsn[]): Lsn[] =>
    lsns.slice(countUpTo(lsns, low), countUpTo(lsns, high));
  const count = (lsns: readonly Lsn[], after = low): number =>
    Math.max(0, countUpTo(lsns, high) - countUpTo(lsns, after));
  const { acknowledged, records, kept } = piece;
  const repeats = between(piece.repeated);
  const acknowledgedRepeats = repeats.filter(
    (lsn) => acknowledged[countUpTo(acknowledged, lsn) - 1] === lsn,
  ).length;
  const lost = count(acknowledged, Math.max(low, kept));
  const safe = count(acknowledged) - lost - acknowledgedRepeats;
  const marks = (kind: CommitKind, length: number): CommitKind[] =>
    Array.from({ length: Math.min(length, COMMITS_PER_CELL) }, () => kind);
  return [
    ...marks('lost', lost),
    ...marks('repeated', repeats.length),
    ...marks('unacknowledged', count(records) - lost - safe - repeats.length),
    ...marks('acknowledged', safe),
  ].slice(0, Math.min(count(records), COMMITS_PER_CELL));
}
