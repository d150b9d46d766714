/** Reads the CPU time of a process and its children from /proc (see proc_pid_stat(5)). */
import { readdirSync, readFileSync } from 'node:fs';

/** USER_HZ, the unit of the times in /proc. */
const TICKS_PER_SECOND = 100;

/** Returns the user and system seconds of `pid` and its children, including those that exited. */
export function cpuSeconds(pid: number): number {
  for (;;) {
    const before = statusOf(String(pid));
    if (before === null) throw new Error(`process ${pid} is not running`);
    const children = readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name))
      .flatMap((name) => statusOf(name) ?? [])
      .filter(({ parent }) => parent === pid);
    // A child that was reaped during the scan may have been missed.
    if (statusOf(String(pid))?.reaped !== before.reaped) continue;
    const ticks = [before, ...children].reduce((sum, { own, reaped }) => sum + own + reaped, 0);
    return ticks / TICKS_PER_SECOND;
  }
}

/** Returns null if the process has exited. */
function statusOf(pid: string): { parent: number; own: number; reaped: number } | null {
  let text: string;
  try {
    text = readFileSync(`/proc/${pid}/stat`, 'utf8');
  } catch {
    return null;
  }
  const afterName = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const field = (number: number) => Number(afterName[number - 3]);
  return { parent: field(4), own: field(14) + field(15), reaped: field(16) + field(17) };
}
