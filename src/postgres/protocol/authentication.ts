/**
 * Connection startup: the startup packet, then the method that pg_hba.conf selects. Trust, a
 * password or SCRAM-SHA-256 take one, two or three round trips in all (postmaster.c:
 * ProcessStartupPacket, auth.c: ClientAuthentication).
 */
import type { Packet } from '../../hardware/tcp.ts';
import type { Nanoseconds } from '../../kernel/index.ts';
import { CLIENT_READ, CPU } from '../waits.ts';
import type { Backend } from './backend.ts';
import { signalBackend } from './cancel-request.ts';
import { type Proof, proofFor } from './host-based-authentication.ts';
import {
  ERRORS,
  type ErrorResponse,
  RESULT_BYTES,
  type Startup,
  type WireMessage,
} from './statement.ts';
import { tlsReply } from './tls.ts';

const PASSWORD: WireMessage = { type: 'authentication request', isScram: false };
const SCRAM: WireMessage = { type: 'authentication request', isScram: true };
const REQUESTS = { none: [], password: [PASSWORD], scram: [SCRAM, SCRAM] } as const;

/**
 * Returns true once the session is ready. authentication_timeout applies to the startup packet,
 * then again to all exchanges together, but not to pre_auth_delay and post_auth_delay. A client
 * that sends no packet gets no error message.
 */
export function* authenticate(backend: Backend) {
  const { server, endpoint } = backend;
  const { sim } = server.context;
  const { authentication_timeout: timeout, pre_auth_delay, post_auth_delay } = server.settings;
  if (pre_auth_delay > 0) yield sim.hold(pre_auth_delay);
  const startsBy = sim.now + timeout;
  const { load } = server.costs;
  const { peer } = endpoint;
  if (peer.host.machine !== server.host.machine) backend.transportCost = load.remoteMessage;
  else if (!peer.options.isUnix) backend.transportCost = load.loopbackMessage;
  let startup = (yield* nextPacket(backend, startsBy))?.message;
  while (startup?.type === 'tls') {
    if (startup.cpu > 0) {
      backend.transportCost += load.tlsMessage;
      yield server.host.cpu.serve(startup.cpu, server.group);
    }
    const reply = tlsReply(startup, server.settings.ssl);
    endpoint.send(reply, reply.bytes);
    startup = (yield* nextPacket(backend, startsBy))?.message;
  }
  if (startup?.type === 'cancel') signalBackend(server, startup);
  if (startup?.type === 'opaque' && server.serveOpaque) yield* server.serveOpaque(backend, startup);
  if (startup?.type !== 'startup') return false;
  const proof = admit(backend, startup);
  if (typeof proof !== 'string') {
    endpoint.send(proof, RESULT_BYTES);
    return false;
  }
  const giveUpAt = sim.now + timeout;
  for (const request of REQUESTS[proof]) {
    endpoint.send(request, RESULT_BYTES);
    const answer = yield* nextPacket(backend, giveUpAt);
    if (answer === null) endpoint.send(ERRORS.authenticationTimeout, RESULT_BYTES);
    if (answer === null || answer.ending) return false;
  }
  if (backend.database !== null && server.storage.droppedDatabases.has(backend.database)) {
    endpoint.send(ERRORS.noDatabase, RESULT_BYTES); // postinit.c: InitPostgres checks only now
    return false;
  }
  if (post_auth_delay > 0) yield sim.hold(post_auth_delay);
  const { inRecovery: inHotStandby } = server;
  const { isReadOnly } = backend.transaction;
  const ready: WireMessage = { type: 'ready', inHotStandby, isReadOnly, key: backend };
  endpoint.send(ready, RESULT_BYTES);
  return true;
}

/** Waits for the client's next packet; null on timeout. */
function* nextPacket(
  { server, endpoint: { inbox }, wait }: Backend,
  giveUpAt: Nanoseconds,
): Generator<undefined, Packet<WireMessage> | null, undefined> {
  let packet = inbox.take();
  for (; packet === undefined; packet = inbox.take()) {
    if (server.context.sim.now >= giveUpAt) return null;
    wait.now(CLIENT_READ);
    yield inbox.receive(giveUpAt);
  }
  wait.now(CPU);
  return packet;
}

/** Applies the startup packet. Returns the authentication method, or the rejection. */
function admit(backend: Backend, { settings, database = null }: Startup): Proof | ErrorResponse {
  const { server, endpoint, transaction } = backend;
  if (server.wal.segments.areUnlinked) return ERRORS.noFiles;
  if (settings) transaction.set(settings);
  transaction.settings.keepAsDefaults();
  backend.database = database;
  const { host, options } = endpoint.peer;
  return proofFor(server.hba, database, options.isUnix ? 'local' : host, server.settings);
}
