/** Runs the built command of this checkout in the background, and chooses processes' cores. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { UNCACHED } from '../../../scripts/shared/program.ts';
import { CLIENT_CORE } from '../twin/server.ts';

const MAIN = fileURLToPath(new URL('../../../dist/bin/main.js', import.meta.url));
const ALL_CORES = `0-${availableParallelism() - 1}`;

export interface Ended {
  readonly status: number | null;
  readonly out: string;
  readonly err: string;
}

export interface Command {
  readonly child: ChildProcess;
  readonly ended: Promise<Ended>;
}

/** Starts pgherd in `folder`, on any core. It ends with this process, even while it is paused. */
export function startPgherd(folder: string, words: readonly string[]): Command {
  const child = spawn(
    'setpriv',
    ['--pdeathsig', 'KILL', 'taskset', '-c', ALL_CORES, process.execPath, MAIN, ...words],
    { cwd: folder, env: { ...process.env, ...UNCACHED }, stdio: ['ignore', 'pipe', 'pipe'] },
  );
  const ended = Promise.all([once(child, 'close'), text(child.stdout), text(child.stderr)]);
  return { child, ended: ended.then(([[status], out, err]) => ({ status, out, err })) };
}

/** Keeps this process, and the programs that it starts, off the server's core. */
export async function onClientCore<T>(work: () => Promise<T>): Promise<T> {
  const pin = (cores: string) => execFileSync('taskset', ['-apc', cores, String(process.pid)]);
  pin(String(CLIENT_CORE));
  try {
    return await work();
  } finally {
    pin(ALL_CORES);
  }
}
