/** Serves a built site as a static host does: compressed, and under a sub-path. */
import { once } from 'node:events';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import { gzipSync } from 'node:zlib';

const PREFIX = '/someone/pgherd/';
const TYPES: Record<string, string> = {
  '.html': 'text/html',
  '.css': 'text/css',
  '.js': 'text/javascript',
};

/** Starts a server on 127.0.0.1. `sent` has the compressed body of each file that was asked for. */
export async function serveSite(folder: string) {
  const sent = new Map<string, Buffer>();
  const server = createServer(({ url }, response) => {
    const { pathname } = new URL(url!, 'http://127.0.0.1');
    const path = pathname.slice(PREFIX.length) || 'index.html';
    const file = join(folder, path);
    if (!pathname.startsWith(PREFIX) || !existsSync(file) || !statSync(file).isFile())
      return void response.writeHead(404).end();
    if (!sent.has(path)) sent.set(path, gzipSync(readFileSync(file)));
    const type = TYPES[extname(path)] ?? 'application/octet-stream';
    response.writeHead(200, { 'content-type': type, 'content-encoding': 'gzip' });
    response.end(sent.get(path));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    base: `http://127.0.0.1:${(server.address() as AddressInfo).port}${PREFIX}`,
    sent,
    sentBytes: () => [...sent.values()].reduce((sum, { length }) => sum + length, 0),
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}
