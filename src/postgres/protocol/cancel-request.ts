/**
 * A connection that carries a CancelRequest (postmaster.c: processCancelRequest). The postmaster
 * forks a child, which signals the backend and closes the connection without a reply. It needs no
 * connection slot and works during shutdown.
 */
import type { Endpoint } from '../../hardware/tcp.ts';
import type { Process } from '../../kernel/index.ts';
import type { Server } from '../server.ts';
import type { Backend } from './backend.ts';
import type { CancelRequest, WireMessage } from './messages.ts';

/** Signals the backend that has the key. A key of another server, or an old one, is ignored. */
export function signalBackend(server: Server, { key }: CancelRequest): void {
  if (server.backends.has(key as Backend)) (key as Backend).cancel();
}

/** The child process for a connection whose first packet is a cancel request. */
export function* serveCancelRequest(server: Server, endpoint: Endpoint<WireMessage>): Process {
  const { inbox } = endpoint;
  const { pre_auth_delay: delay } = server.settings;
  if (delay > 0) yield server.context.sim.hold(delay);
  let packet = inbox.take();
  for (; packet === undefined; packet = inbox.take()) yield inbox.receive();
  if (packet.message?.type === 'cancel') signalBackend(server, packet.message);
  endpoint.close();
  server.endpoints.delete(endpoint);
}
