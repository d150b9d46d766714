/** Watches and signals the processes of the recorder's own servers, through Linux's /proc. */
import { readFileSync } from 'node:fs';

export function listChildren(pid: number): number[] {
  return readProcessFile(pid, `task/${pid}/children`).split(' ').filter(Boolean).map(Number);
}

export function isStartupProcess(pid: number): boolean {
  return readProcessFile(pid, 'cmdline').includes(': startup');
}

/** Whether a sleeping process is in `pg_usleep`, after which it goes on without being woken. */
export function isNapping(pid: number): boolean {
  // Every other wait polls a latch. The nap's own name changes after a SIGSTOP.
  return !readProcessFile(pid, 'wchan').includes('poll');
}

/** Returns a text that changes whenever one of the processes runs; null if one is running now. */
export function describeSleep(pids: readonly number[]): string | null {
  let text = '';
  for (const pid of pids) {
    const status = readProcessFile(pid, 'status');
    if (!/State:\t[ST]/.test(status)) return null;
    text += pid + status.slice(status.indexOf('voluntary_ctxt_switches'));
  }
  return text;
}

export function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch (error) {
      if (!isGone(error)) throw error;
    }
  }
}

function readProcessFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch (error) {
    if (!isGone(error)) throw error;
    return '';
  }
}

function isGone(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ESRCH' || code === 'ENOENT';
}
