/** Starts pgherd processes for the queue's tests. */
import { type ChildProcess, spawn } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { VERSION } from '../../../scripts/shared/provenance.ts';

/**
 * The arguments that make Node run the real worker of the build in `dist`, without a simulator:
 * a task sleeps for `seed` milliseconds and returns itself. The queue's URL follows them.
 */
export function sleepingWorker(dist: URL): string[] {
  const script = `
    import { setTimeout } from 'node:timers/promises';
    import { runWorker } from '${new URL('workers/queue/worker.js', dist)}';
    const execute = ({ tasks: [task] }, { signal }) =>
      setTimeout(task.seed, [{ result: task }], { signal }).catch(() => []);
    const interrupted = new AbortController().signal;
    const io = { stderr: process.stderr, version: '${VERSION}', execute, interrupted };
    await runWorker({ queue: process.argv[1], jobs: 1 }, io);`;
  return ['--input-type=module', '-e', script];
}

export class Pgherd {
  stderr = '';
  /** The exit status; null after a fatal signal. */
  readonly status: Promise<number | null>;
  readonly child: ChildProcess;

  constructor(words: readonly string[], cwd: string) {
    const env = { ...process.env, XDG_CACHE_HOME: `${cwd}/cache` };
    this.child = spawn(process.execPath, words, { cwd, env, stdio: ['ignore', 'ignore', 'pipe'] });
    this.child.stderr!.setEncoding('utf8').on('data', (text: string) => {
      this.stderr += text;
    });
    this.status = new Promise((resolve) => this.child.on('close', resolve));
  }

  /** Waits until standard error contains `text`. */
  async prints(text: string): Promise<this> {
    await until(() => {
      if (this.stderr.includes(text)) return true;
      if (this.child.stderr!.closed) throw new Error(`ended without "${text}": ${this.stderr}`);
      return false;
    });
    return this;
  }

  stop(signal: NodeJS.Signals): Promise<number | null> {
    this.child.kill(signal);
    return this.status;
  }
}

/** Polls until `find` returns something truthy, and returns it. */
export async function until<Found>(
  find: () => Found | Promise<Found>,
): Promise<NonNullable<Found>> {
  for (let polls = 0; polls < 1200; polls++) {
    const found = await find();
    if (found) return found;
    await delay(100);
  }
  throw new Error(`never true: ${find}`);
}
