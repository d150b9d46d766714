/**
 * The files in pg_wal: one per 16 MiB segment, from the oldest still needed to the last that is
 * ready for writing. A checkpoint recycles old files by renaming them, or removes them. When WAL
 * grows beyond the last file, the writer must create a new one and fill it with zeros
 * (xlog.c:XLogFileInit) while all commits wait.
 *
 * The files are a range of segment numbers that takes disk space. Recycling follows the estimated
 * distance between checkpoints, and a checkpoint late in a segment preallocates one more
 * (PreallocXlogFiles). Left out: timeline history files, and a promotion's copy of the segment in
 * which timelines fork.
 */
import type { VolumeSpace } from '../../hardware/volume-space.ts';
import type { PostgresSettings } from '../guc/settings.ts';
import type { Lsn } from '../lsn.ts';
import {
  checkpointSegments,
  firstKept,
  nextDistanceEstimate,
  recycleUpTo,
  segmentOf,
} from './retention.ts';

/** Reasons other than redo to retain old segments. */
export interface SegmentNeeds {
  /** The least restart_lsn of all replication slots; 0 if there is none. */
  readonly slotsLsn: Lsn;
  /** The last segment that is archived or does not need to be. */
  readonly archivedSegment: number;
}

/** The file operations of one checkpoint. */
export interface SegmentChanges {
  /** Files renamed or removed, each followed by an fsync (fd.c: durable_rename, durable_unlink). */
  readonly retired: number;
  /** Bytes of zeros written to a preallocated file. */
  readonly filled: number;
}

/** A checkpoint past this fraction of a segment preallocates the next one. */
const PREALLOCATE_FROM = 0.75;
/** A running server has free space for one more WAL file, and as much again for its tables. */
const SPARE_FILES = 2;
/** The files of a server that writes little, as under the default min_wal_size. */
const QUIET_FILES = 5;

/** The space for the files. */
export type Space = Pick<VolumeSpace, 'allocate' | 'hasRoom' | 'release'>;

/** The space of a log service, which is not on the server's disk. */
export const ENDLESS_SPACE: Space = {
  allocate: () => true,
  hasRoom: () => true,
  release: () => {},
};

export class WalSegments {
  /** The oldest file, and the newest; the newest may be one not written to yet. */
  first: number;
  last: number;
  /** All files were deleted while the server was running; see `unlink`. */
  areUnlinked = false;
  /** Counts of files created, recycled and removed. */
  created = 0;
  recycled = 0;
  removed = 0;
  private estimateBytes: number;
  private readonly segmentBytes: number;
  /** A reload replaces them. */
  settings: PostgresSettings;
  private readonly disk: Space;

  /**
   * Starts in the steady state of a server whose checkpoints are driven by max_wal_size, with the
   * recycled files already present. A server whose disk they would fill cannot have been that busy,
   * so it starts with a few files: Postgres recycles only files that it has written.
   */
  constructor(settings: PostgresSettings, disk: Space, at: Lsn) {
    this.settings = settings;
    this.disk = disk;
    this.segmentBytes = settings.wal_segment_size;
    this.estimateBytes = checkpointSegments(settings) * this.segmentBytes;
    this.first = this.last = segmentOf(at, this.segmentBytes);
    disk.allocate(this.segmentBytes);
    const busy = recycleUpTo(at, this.estimateBytes, settings);
    const fits = disk.hasRoom((busy - this.last + SPARE_FILES) * this.segmentBytes);
    const ahead = fits ? busy : Math.min(busy, this.first + QUIET_FILES - 1);
    if (ahead < busy) this.estimateBytes = 0;
    while (settings.wal_recycle && this.last < ahead && disk.allocate(this.segmentBytes))
      this.last++;
  }

  /** The disk space that pg_wal uses. */
  get bytes(): number {
    return (this.last - this.first + 1) * this.segmentBytes;
  }

  /** Creates the next file. Returns false if the disk is full or the directory was deleted. */
  create(): boolean {
    if (this.areUnlinked || !this.disk.allocate(this.segmentBytes)) return false;
    this.last++;
    this.created++;
    return true;
  }

  /**
   * The end of a checkpoint (a restartpoint on a standby): xlog.c:RemoveOldXlogFiles.
   *
   * @param priorRedo the redo pointer of the checkpoint before.
   * @param end the end of the WAL.
   */
  checkpointed(priorRedo: Lsn, redo: Lsn, end: Lsn, needs: SegmentNeeds): SegmentChanges {
    this.estimateBytes = nextDistanceEstimate(this.estimateBytes, redo - priorRedo);
    const ahead = recycleUpTo(redo, this.estimateBytes, this.settings);
    const kept = firstKept(redo, end, needs.slotsLsn, this.settings);
    const stop = Math.min(kept, needs.archivedSegment + 1);
    const retired = Math.max(0, stop - this.first);
    for (; this.first < stop; this.first++) this.retire(ahead);
    const isLate = end % this.segmentBytes >= PREALLOCATE_FROM * this.segmentBytes;
    return {
      retired,
      filled: isLate ? this.preallocate(segmentOf(end, this.segmentBytes) + 1) : 0,
    };
  }

  /** Deletes pg_wal's files. Only the open one, which contains `at`, remains usable. */
  unlink(at: Lsn): void {
    this.disk.release(this.bytes - this.segmentBytes);
    this.first = this.last = segmentOf(at, this.segmentBytes);
    this.areUnlinked = true;
  }

  /** Replaces the files with another server's segments covering `from` to `to`. */
  replace(from: Lsn, to: Lsn): void {
    this.areUnlinked = false;
    this.disk.release(this.bytes);
    this.first = segmentOf(from, this.segmentBytes);
    this.last = segmentOf(to, this.segmentBytes);
    this.disk.allocate(this.bytes);
  }

  /** RemoveXlogFile: the oldest file becomes the newest, or is unlinked. */
  private retire(ahead: number): void {
    if (this.settings.wal_recycle && this.last < ahead) {
      this.last++;
      this.recycled++;
    } else {
      this.disk.release(this.segmentBytes);
      this.removed++;
    }
  }

  /** Creates the file for `segment` if it is missing. Returns the bytes to write for it. */
  private preallocate(segment: number): number {
    if (segment <= this.last || !this.create()) return 0;
    return this.settings.wal_init_zero ? this.segmentBytes : 0;
  }
}
