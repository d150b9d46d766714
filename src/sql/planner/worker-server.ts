/**
 * Both sides of a planning server in a worker, for Node and browsers. PGlite cannot be interrupted
 * and ignores statement_timeout, so only terminating its worker stops an endless statement.
 */
import type { PlanningServer, ServerAnswer } from './pglite.ts';
import { ServerStopped } from './server-stopped.ts';

/** The time limit of a query that names none. */
const DEFAULT_SECONDS = 60;

export type WorkerRequest =
  | { readonly kind: 'query'; readonly sql: string }
  | { readonly kind: 'discard' }
  | { readonly kind: 'resize'; readonly file: string; pages: number; height: number | null };

/** The version, once a new database is ready; a query's answer; or null after a crash. */
export type WorkerReply = string | ServerAnswer | null;

/** A worker that first sends the server's version, and then calls `handleRequest`. */
export interface ServerWorker {
  send(request: WorkerRequest): void;
  /** Returns the next message. Rejects if the worker has failed. */
  receive(): Promise<WorkerReply>;
  stop(): void | Promise<void>;
}

/** Carries out a request inside the worker. A resize has no reply. */
export async function handleRequest(
  server: Required<PlanningServer>,
  request: WorkerRequest,
  reply: (message: WorkerReply) => void,
): Promise<void> {
  if (request.kind === 'resize') return server.resize(request.file, request.pages, request.height);
  if (request.kind === 'discard') {
    await server.discard();
    await server.query('SELECT');
    return reply(server.version);
  }
  try {
    reply(await server.query(request.sql));
  } catch (thrown) {
    if (!(thrown instanceof ServerStopped)) throw thrown;
    reply(null);
  }
}

/** Returns a server that replaces its worker after a crash or a timeout. */
export async function serverInWorker(start: () => ServerWorker): Promise<PlanningServer> {
  let worker: ServerWorker | null = start();
  /** The database is to be replaced before the next query, if there is one. */
  let isUsed = false;
  const stop = async () => {
    const stopping = worker;
    worker = null;
    await stopping?.stop();
  };
  return {
    version: (await worker.receive()) as string,
    async query(sql, seconds = DEFAULT_SECONDS) {
      if (worker === null) {
        worker = start();
        await worker.receive();
      } else if (isUsed) {
        worker.send({ kind: 'discard' });
        await worker.receive();
      }
      isUsed = false;
      worker.send({ kind: 'query', sql });
      const reply = await replyWithin(worker, seconds);
      if (reply !== null && reply !== undefined) return reply as ServerAnswer;
      await stop();
      throw reply === null ? ServerStopped.crashed() : ServerStopped.timedOut(seconds);
    },
    resize: (file, pages, height) => worker?.send({ kind: 'resize', file, pages, height }),
    async discard() {
      isUsed = true;
    },
    close: stop,
  };
}

/** Returns the worker's next message, or undefined when the time is up. */
async function replyWithin(
  worker: ServerWorker,
  seconds: number,
): Promise<WorkerReply | undefined> {
  const late = Promise.withResolvers<undefined>();
  const timer = setTimeout(() => late.resolve(undefined), seconds * 1000);
  try {
    return await Promise.race([worker.receive(), late.promise]);
  } finally {
    clearTimeout(timer);
  }
}
