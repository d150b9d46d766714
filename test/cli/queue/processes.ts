/** Starts pgherd processes for the queue's tests. */
import { type ChildProcess, spawn } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

/** The arguments that make Node run the command line on the stub model. */
export const STUB = [
  '--import',
  import.meta.resolve('tsx'),
  fileURLToPath(new URL('../stub-main.ts', import.meta.url)),
];

export class Pgherd {
  stdout = '';
  stderr = '';
  /** The exit status; null after a fatal signal. */
  readonly status: Promise<number | null>;
  readonly child: ChildProcess;

  constructor(words: readonly string[], cwd: string) {
    const env = { ...process.env, XDG_CACHE_HOME: `${cwd}/cache` };
    this.child = spawn(process.execPath, words, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
    this.child.stdout!.setEncoding('utf8').on('data', (text: string) => {
      this.stdout += text;
    });
    this.child.stderr!.setEncoding('utf8').on('data', (text: string) => {
      this.stderr += text;
    });
    this.status = new Promise((resolve) => this.child.on('close', resolve));
  }

  async ended(): Promise<this> {
    await this.status;
    return this;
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
export async function until<Found>(find: () => Found): Promise<NonNullable<Found>> {
  for (let polls = 0; polls < 600; polls++) {
    const found = find();
    if (found) return found;
    await delay(100);
  }
  throw new Error(`never true: ${find}`);
}
