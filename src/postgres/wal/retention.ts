/**
 * WAL retention rules: when WAL volume triggers a checkpoint, which old segments a checkpoint
 * retains, and how many it recycles. These are pure functions of segment numbers; segment n starts
 * at n times the segment size.
 */

import { PAGE_BYTES } from '../../hardware/sizes.ts';
import type { PostgresSettings } from '../guc/settings.ts';
import type { Lsn } from '../lsn.ts';
import { FIRST_LSN, WAL_PAGE_BYTES } from '../lsn.ts';

export function segmentOf(lsn: Lsn, segmentBytes: number): number {
  return Math.floor(lsn / segmentBytes);
}

/** xlog.c:ConvertToXSegs: whole segments that fit. */
function wholeSegments(
  bytes: number,
  settings: Pick<PostgresSettings, 'wal_segment_size'>,
): number {
  return Math.floor(bytes / settings.wal_segment_size);
}

/**
 * xlog.c:CalculateCheckpointSegments. A checkpoint starts when this many segments have been
 * completed since the redo pointer, which keeps retained WAL below max_wal_size.
 */
export function checkpointSegments(
  settings: Pick<
    PostgresSettings,
    'max_wal_size' | 'checkpoint_completion_target' | 'wal_segment_size'
  >,
): number {
  const { max_wal_size, checkpoint_completion_target } = settings;
  const share = wholeSegments(max_wal_size, settings) / (1 + checkpoint_completion_target);
  return Math.max(1, Math.floor(share));
}

/** xlog.c:UpdateCheckPointDistanceEstimate: up at once, down by a tenth of the difference. */
export function nextDistanceEstimate(estimateBytes: number, distanceBytes: number): number {
  if (estimateBytes < distanceBytes) return distanceBytes;
  return 0.9 * estimateBytes + 0.1 * distanceBytes;
}

/**
 * xlog.c:XLOGfileslop: the last segment for which to keep a recycled file. It covers the WAL
 * expected until the end of the next checkpoint plus a tenth, between min_wal_size and
 * max_wal_size.
 */
export function recycleUpTo(redo: Lsn, estimateBytes: number, settings: PostgresSettings): number {
  const { min_wal_size, max_wal_size, checkpoint_completion_target } = settings;
  const least =
    segmentOf(redo, settings.wal_segment_size) + wholeSegments(min_wal_size, settings) - 1;
  const most =
    segmentOf(redo, settings.wal_segment_size) + wholeSegments(max_wal_size, settings) - 1;
  const distance = 1.1 * (1 + checkpoint_completion_target) * estimateBytes;
  const expected = Math.ceil((redo + distance) / settings.wal_segment_size);
  return Math.min(most, Math.max(least, expected));
}

/**
 * xlog.c:KeepLogSeg: the first segment retained for standbys, by wal_keep_size and by replication
 * slots up to max_slot_wal_keep_size.
 *
 * @param slots the lowest restart_lsn of all replication slots; 0 if there is none.
 */
export function firstForStandbys(end: Lsn, slots: Lsn, settings: PostgresSettings): number {
  const current = segmentOf(end, settings.wal_segment_size);
  let first = current;
  if (slots > 0 && slots < end) {
    first = segmentOf(slots, settings.wal_segment_size);
    const { max_slot_wal_keep_size: cap } = settings;
    if (cap >= 0) first = Math.max(first, current - wholeSegments(cap, settings));
  }
  const keep = wholeSegments(settings.wal_keep_size, settings);
  // With segments above 16 MB, a run starts in segment 0.
  const lowest = Math.min(1, segmentOf(FIRST_LSN, settings.wal_segment_size));
  if (keep > 0 && current - first < keep) first = Math.max(lowest, current - keep);
  return first;
}

/** The first segment that a checkpoint must leave, for redo and for standbys. */
export function firstKept(redo: Lsn, end: Lsn, slots: Lsn, settings: PostgresSettings): number {
  return Math.min(
    firstForStandbys(end, slots, settings),
    segmentOf(redo, settings.wal_segment_size),
  );
}

/** pg_replication_slots.wal_status. */
export const WAL_STATUSES = ['reserved', 'extended', 'unreserved', 'lost'] as const;

export type WalStatus = (typeof WAL_STATUSES)[number];

/**
 * xlog.c:GetWALAvailability: the wal_status of a slot whose restart_lsn is `lsn`.
 *
 * @param written the end of the WAL.
 * @param slots the lowest restart_lsn of all slots.
 * @param oldest the oldest segment in pg_wal.
 */
export function walStatus(
  lsn: Lsn,
  written: Lsn,
  slots: Lsn,
  oldest: number,
  settings: PostgresSettings,
): WalStatus {
  const segment = segmentOf(lsn, settings.wal_segment_size);
  if (segment >= firstForStandbys(written, slots, settings)) {
    const withinLimit =
      segmentOf(written, settings.wal_segment_size) -
      wholeSegments(settings.max_wal_size, settings) -
      1;
    return segment >= Math.max(1, withinLimit) ? 'reserved' : 'extended';
  }
  return segment >= oldest ? 'unreserved' : 'lost';
}

/**
 * How much more WAL may be written before a slot at this position is in danger
 * (slotfuncs.c: safe_wal_size); infinity without max_slot_wal_keep_size.
 */
export function safeWalBytes(lsn: Lsn, written: Lsn, settings: PostgresSettings): number {
  const { max_slot_wal_keep_size: cap, wal_keep_size } = settings;
  if (cap < 0) return Number.POSITIVE_INFINITY;
  const kept = Math.max(wholeSegments(cap, settings), wholeSegments(wal_keep_size, settings));
  return (
    (segmentOf(lsn, settings.wal_segment_size) + kept + 1) * settings.wal_segment_size - written
  );
}

/** xlog.c:XLOGChooseNumBuffers: pages of WAL in memory; -1 is a 32nd of shared_buffers. */
export function walBufferPages(settings: PostgresSettings): number {
  const { wal_buffers, shared_buffers } = settings;
  if (wal_buffers >= 0) return Math.max(4, Math.floor(wal_buffers / WAL_PAGE_BYTES));
  const share = Math.floor(shared_buffers / PAGE_BYTES / 32);
  return Math.max(8, Math.min(share, settings.wal_segment_size / WAL_PAGE_BYTES));
}
