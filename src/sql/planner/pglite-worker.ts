/** The entry of the thread that runs PGlite. `pglite-thread.ts` is the other side. */
import { parentPort } from 'node:worker_threads';
import { type ServerAnswer, startPglite } from './pglite.ts';
import { ServerStopped } from './server-stopped.ts';

export type WorkerRequest =
  | { readonly kind: 'query'; readonly sql: string }
  | { readonly kind: 'discard' }
  | { readonly kind: 'resize'; readonly file: string; pages: number; height: number | null };

/** The version, once a new database is ready; a query's answer; or null after a crash. */
export type WorkerReply = string | ServerAnswer | null;

const port = parentPort!;
const reply = (message: WorkerReply) => port.postMessage(message);
const server = await startPglite();

port.on('message', async (request: WorkerRequest) => {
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
});
reply(server.version);
