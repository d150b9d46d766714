/** Reads the CPU time of a process and its children from /proc (see proc_pid_stat(5)). */
import { readdirSync, readFileSync } from 'node:fs';

/** USER_HZ, the unit of the times in /proc/PID/stat. */
const TICKS_PER_SECOND = 100;

/** Returns the user and system seconds of `pid` and its children, including those that exited. */
export function cpuSeconds(pid: number): number {
  for (;;) {
    const before = statusOf(String(pid));
    if (before === null) throw new Error(`process ${pid} is not running, or has no schedstat`);
    const children = readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name))
      .flatMap((name) => statusOf(name) ?? [])
      .filter(({ parent }) => parent === pid);
    // A child that was reaped during the scan may have been missed.
    if (statusOf(String(pid))?.reaped !== before.reaped) continue;
    return [before, ...children].reduce((sum, { own, reaped }) => sum + own + reaped, 0);
  }
}

/**
 * Returns the CPU seconds of a process and of its reaped children; null if it has exited. Its own
 * time comes from schedstat, in nanoseconds, because ticks are too coarse for a short measurement.
 */
function statusOf(pid: string): { parent: number; own: number; reaped: number } | null {
  let text: string;
  let nanoseconds: number;
  try {
    text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    nanoseconds = Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, 'utf8'), 10);
  } catch {
    return null;
  }
  const afterName = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const field = (number: number) => Number(afterName[number - 3]);
  const reaped = (field(16) + field(17)) / TICKS_PER_SECOND;
  return { parent: field(4), own: nanoseconds / 1e9, reaped };
}
