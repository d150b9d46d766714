/**
 * Separates running from waiting in a statement's measured time. pg_stat_statements times I/O only
 * with track_io_timing, and never times locks. So if a statement can wait, and took far longer than
 * its work does in statements that cannot, the excess is not taken for CPU time.
 */
import type { MeasuredStatement } from '../../scenario/measured-model.ts';
import type { Call } from './samples.ts';

/** The measured time of a call without its waits, in seconds. */
export interface Running {
  readonly certain: number;
  /** A further part that was probably spent waiting. */
  readonly doubtful: number;
}

/** A read that takes no longer than this is a copy from the OS cache, which is CPU time. */
const CACHED_READ = 10e-6;
const SLOWEST_READ = 20e-3;
/** A time of up to this many times the typical one needs no other explanation. */
const PLAUSIBLE = { locks: 6, reads: 3 } as const;
/** The multiple of the typical time that is kept if the rest is doubtful. */
const KEPT = 1.5;
/** A statement whose mean is within this multiple of its fastest call hardly waited for locks. */
const STEADY = 4;

const WAITING_SQL =
  /\b(?:insert|update|delete|merge|call|lock|share)\b|advisory|pg_sleep|dblink|nextval/i;

/** Whether a statement may take locks that others hold, or sleep. */
export function mayBlock(sql: string, { walBytes }: Call): boolean {
  // Readers log only when they prune or set hints, which averages to less.
  return WAITING_SQL.test(sql) || walBytes > 100;
}

/** Whether the measured time may hide waits. */
export function mayHideWaits(own: MeasuredStatement, blocks: boolean): boolean {
  return blocks || (own.ioTime === null && (own.reads ?? 0) * SLOWEST_READ > own.executionTime!);
}

/** The measured time without the I/O that the server timed. */
export function withoutIo({ executionTime, ioTime, reads }: MeasuredStatement): number {
  const waited = Math.max(0, (ioTime ?? 0) - (reads ?? 0) * CACHED_READ);
  return Math.max(0, executionTime! - waited);
}

/** `typical` is the time that the model's work for a call takes in statements that cannot wait. */
export function runningOf(
  own: MeasuredStatement,
  call: Call,
  blocks: boolean,
  typical: number,
): Running {
  const measured = withoutIo(own);
  if (!mayHideWaits(own, blocks)) return { certain: measured, doubtful: 0 };
  const modelled = own.ioTime === null ? call.waiting : Math.max(0, call.waiting - own.ioTime);
  const time = Math.max(Math.min(measured, typical), measured - modelled);
  const fastest = own.minTime ?? 0;
  const byLocks = blocks && time > Math.max(PLAUSIBLE.locks * typical, STEADY * fastest);
  const ofReads = own.ioTime === null ? (own.reads ?? 0) * SLOWEST_READ : 0;
  const byReads = time > PLAUSIBLE.reads * typical && ofReads > time / 2;
  if (!byLocks && !byReads) return { certain: time, doubtful: 0 };
  const certain = Math.min(time, KEPT * (byReads ? typical : Math.max(typical, fastest)));
  return { certain, doubtful: time - certain };
}
