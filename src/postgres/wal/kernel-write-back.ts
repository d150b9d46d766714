/**
 * WAL that Postgres leaves to the kernel (fsync = off): what of it is on the disk. The kernel's
 * flusher wakes every 5 s and writes the files that became dirty 30 s ago, with all that is dirty
 * in them (`../buffers/dirty-pages.ts`): a loss of power takes up to the last 35 s.
 *
 * Left out: that it writes earlier while a tenth of the memory is dirty, and the load of these
 * writes on the disk.
 */
import type { Nanoseconds } from '../../kernel/index.ts';
import { DIRTY_EXPIRE, WRITEBACK_INTERVAL } from '../buffers/dirty-pages.ts';
import type { Lsn } from '../lsn.ts';
import { segmentOf } from './retention.ts';

/** A file of a segment with something that is not on the disk. */
interface DirtyFile {
  end: Lsn;
  /** When the flusher writes it. */
  readonly dueAt: Nanoseconds;
}

/**
 * What an operator has to know of such a server. Its pages are not followed so far: some are newer
 * than the WAL that is left, some older than its last checkpoint says, some half written.
 */
export function notWrittenBack(bytes: number): string {
  const wal = `the last ${(bytes / 1e6).toFixed(1)} MB of WAL`;
  return `fsync = off: ${wal} had not reached the disk; expect corrupt tables and indexes`;
}

export class KernelWriteBack {
  private readonly files: DirtyFile[] = [];
  private written: Lsn;

  constructor(lsn: Lsn) {
    this.written = lsn;
  }

  /** All up to here is on the disk, and nothing else. */
  beginAt(lsn: Lsn): void {
    this.files.length = 0;
    this.written = lsn;
  }

  /** The kernel, which has run since `bootedAt`, is given WAL up to a position. */
  write(lsn: Lsn, now: Nanoseconds, bootedAt: Nanoseconds): void {
    this.onDisk(now);
    const last = this.files.at(-1);
    if (last && segmentOf(last.end - 1) === segmentOf(lsn - 1)) last.end = lsn;
    else {
      const wakeUps = Math.ceil((now + DIRTY_EXPIRE - bootedAt) / WRITEBACK_INTERVAL);
      this.files.push({ end: lsn, dueAt: bootedAt + wakeUps * WRITEBACK_INTERVAL });
    }
  }

  /** Up to where the disk has it. */
  onDisk(now: Nanoseconds): Lsn {
    while (this.files.length > 0 && this.files[0]!.dueAt <= now) {
      this.written = this.files.shift()!.end;
    }
    return this.written;
  }
}
