/** The checkpoint cycle of a constant write load, in which each page changes at Poisson times. */
import { exp, toSeconds } from '../../kernel/index.ts';
import type { PacingSettings } from '../checkpoint/pacing.ts';
import { checkpointSegments } from '../wal/retention.ts';
import { pagesWithin } from './rate-classes.ts';
import type { WriteLoad } from './write-load.ts';

/** The part of a load that determines its WAL. */
type WalLoad = Pick<WriteLoad, 'files' | 'recordByteRate' | 'imageBytes'>;

type ArchiveSettings = Readonly<Record<'archive_timeout' | 'wal_segment_size', number>>;

/** Returns the WAL bytes written in the first `seconds` of a cycle. */
export function walBytesAfter(load: WalLoad, seconds: number): number {
  return load.recordByteRate * seconds + load.imageBytes * distinctPages(load, seconds);
}

/** Returns the seconds between checkpoints: the timeout, or less if max_wal_size comes first. */
export function cycleSeconds(load: WalLoad, settings: PacingSettings): number {
  const allowed = checkpointSegments(settings) * settings.wal_segment_size;
  const timeout = toSeconds(settings.checkpoint_timeout);
  if (walBytesAfter(load, timeout) < allowed) return timeout;
  return firstTime(timeout, (seconds) => walBytesAfter(load, seconds) >= allowed);
}

/** Returns the bytes per second that standbys get at least: a segment for each archive_timeout. */
export function leastStreamRate(settings: ArchiveSettings): number {
  const { archive_timeout: timeout, wal_segment_size: bytes } = settings;
  return timeout > 0 ? bytes / toSeconds(timeout) : 0;
}

/** Returns how many seconds into a cycle the `span` begins that logs images at the mean rate. */
export function typicalStart(load: WalLoad, cycle: number, span: number): number {
  const mean = (distinctPages(load, cycle) * span) / cycle;
  const isBelowMean = (from: number): boolean =>
    distinctPages(load, from + span) - distinctPages(load, from) <= mean;
  return firstTime(cycle - span, isBelowMean);
}

/** Returns the fraction of its pages that a checkpoint has written after `seconds`, up to 1. */
export function progressAfter(load: WriteLoad, settings: PacingSettings, seconds: number): number {
  const byWal =
    walBytesAfter(load, seconds) / (checkpointSegments(settings) * settings.wal_segment_size);
  const elapsed = Math.max(byWal, seconds / toSeconds(settings.checkpoint_timeout));
  const target = settings.checkpoint_completion_target;
  return elapsed >= target ? 1 : elapsed / target;
}

/** Returns the expected number of different pages that change within `seconds`. */
function distinctPages({ files }: WalLoad, seconds: number): number {
  let pages = 0;
  for (const { hot, cold } of files.values()) {
    for (const span of cold) pages += pagesWithin(span.classes, seconds);
    for (const rate of hot.values()) pages += 1 - exp(-rate * seconds);
  }
  return pages;
}

/** Bisects for the time from which `holds` is true; `limit` if it is false until then. */
export function firstTime(limit: number, holds: (seconds: number) => boolean, steps = 24): number {
  let [low, high] = [0, limit];
  for (let step = 0; step < steps; step++) {
    const middle = (low + high) / 2;
    if (holds(middle)) high = middle;
    else low = middle;
  }
  return high;
}
