/** A bounded load of random requests, and the random choices that it makes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '../../../src/kernel/random.ts';

/** Arrivals beyond this many open requests are dropped. */
const MOST_OPEN = 16;

export interface Load {
  /** The requests that have ended so far, and the messages of those that failed. */
  progress(): { readonly completed: number; readonly failures: readonly string[] };
  stop(): Promise<void>;
}

export interface Draw {
  /** A whole number from 1 to `count`, each as likely. */
  any(count: number): number;
  /** A whole number from 1 to `count`, of which the lowest tenth gets 56% of the draws. */
  popular(count: number): number;
}

export type Request = readonly [weight: number, send: (draw: Draw) => Promise<unknown>];

/** Sends `requests` at Poisson arrivals. `close` is called after the last one has ended. */
export function openLoop(
  rate: number,
  requests: readonly Request[],
  close: () => Promise<unknown> = async () => {},
): Load {
  const random = new Random('load');
  const draw: Draw = {
    any: (count) => random.integer(1, count),
    popular: (count) => 1 + Math.floor(count * random.uniform() ** 4),
  };
  const senders = requests.flatMap(([weight, send]) => Array<typeof send>(weight).fill(send));
  const open = new Set<Promise<unknown>>();
  const progress = { completed: 0, failures: [] as string[] };
  let isStopped = false;
  const arrivals = (async () => {
    for (let due = performance.now(); !isStopped; due += random.exponential(1e9 / rate) / 1e6) {
      if (due > performance.now()) await sleep(due - performance.now());
      if (isStopped || open.size >= MOST_OPEN) continue;
      const request: Promise<unknown> = senders[draw.any(senders.length) - 1]!(draw)
        .then(() => progress.completed++)
        .catch((error) => progress.failures.push(String(error)))
        .finally(() => open.delete(request));
      open.add(request);
    }
  })();
  return {
    progress: () => ({ ...progress }),
    async stop() {
      isStopped = true;
      await arrivals;
      await Promise.all(open);
      await close();
    },
  };
}

export type Http = (path: string, body?: object, headers?: object) => Promise<string>;

/**
 * Waits until a program answers on a loopback `port`, and returns a client for it. A `path` may
 * begin with a method; without one, a request with a body is a POST.
 */
export async function httpClient(port: number, common: object = {}): Promise<Http> {
  const origin = `http://127.0.0.1:${port}`;
  for (let tries = 0; !(await fetch(origin, { method: 'HEAD' }).catch(() => null)); tries++) {
    if (tries > 1200) throw new Error(`no program answers at ${origin}`);
    await sleep(100);
  }
  return async (target, body, headers) => {
    const [path, method = body ? 'POST' : 'GET'] = target.split(' ').reverse();
    const response = await fetch(origin + path, {
      method,
      redirect: 'manual',
      headers: { 'content-type': 'application/json', ...common, ...headers },
      body: body ? JSON.stringify(body) : null,
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${target}: ${response.status} ${text.slice(0, 200)}`);
    return text;
  };
}

/** Returns the requests that have ended. Throws if more than one in a hundred have failed. */
export function completedBy(load: Load): number {
  const { completed, failures } = load.progress();
  if (failures.length <= completed / 100) return completed;
  throw new Error(`${failures.length} requests failed, the first with ${failures[0]}`);
}
