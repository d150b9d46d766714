/** A slow link to a server. It is a process, since some kernels lack netem. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { CLIENT_CORE } from './server.ts';

const MAIN = fileURLToPath(new URL('relay-main.ts', import.meta.url));

export interface Relay {
  readonly port: number;
  stop(): void;
}

/** Adds about `delayMs` to each round trip. Timers are coarse, so measure the real time. */
export async function startRelay(port: number, delayMs: number): Promise<Relay> {
  const node = [process.execPath, MAIN, port, delayMs];
  const words = ['--pdeathsig', 'KILL', 'taskset', '-c', CLIENT_CORE, ...node].map(String);
  const child = spawn('setpriv', words, { stdio: ['ignore', 'pipe', 'inherit'] });
  const [printed] = await Promise.race([once(child.stdout, 'data'), once(child.stdout, 'end')]);
  if (printed === undefined) throw new Error('the relay did not start');
  return { port: Number(String(printed)), stop: () => void child.kill('SIGKILL') };
}
