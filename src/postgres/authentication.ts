/**
 * How a connection begins: the startup packet, then what pg_hba.conf asks for. That is nothing, a
 * password, or SCRAM-SHA-256's two exchanges: one to three round trips in all (postmaster.c:
 * ProcessStartupPacket, auth.c: ClientAuthentication).
 */
import type { Packet } from '../hardware/tcp.ts';
import type { Nanoseconds } from '../kernel/index.ts';
import type { Backend } from './backend.ts';
import { type Proof, proofFor } from './host-based-authentication.ts';
import {
  ERRORS,
  type ErrorResponse,
  RESULT_BYTES,
  type Startup,
  type WireMessage,
} from './statement.ts';
import { CLIENT_READ, CPU } from './waits.ts';

const PASSWORD: WireMessage = { type: 'authentication request', isScram: false };
const SCRAM: WireMessage = { type: 'authentication request', isScram: true };
const REQUESTS = { none: [], password: [PASSWORD], scram: [SCRAM, SCRAM] } as const;

/**
 * True: the session is ready. The packet, then all exchanges together, have authentication_timeout;
 * who sends no packet is left without a word.
 */
export function* authenticate(backend: Backend) {
  const { server, endpoint } = backend;
  const { sim } = server.context;
  const { authentication_timeout: patience } = server.settings;
  const startup = (yield* nextPacket(backend, sim.now + patience))?.message;
  if (startup?.type !== 'startup') return false;
  const proof = admit(backend, startup);
  if (typeof proof !== 'string') {
    endpoint.send(proof, RESULT_BYTES);
    return false;
  }
  const giveUpAt = sim.now + patience;
  for (const request of REQUESTS[proof]) {
    endpoint.send(request, RESULT_BYTES);
    const answer = yield* nextPacket(backend, giveUpAt);
    if (answer === null) endpoint.send(ERRORS.authenticationTimeout, RESULT_BYTES);
    if (answer === null || answer.ending) return false;
  }
  if (backend.database !== null && server.storage.droppedDatabases.has(backend.database)) {
    endpoint.send(ERRORS.noDatabase, RESULT_BYTES); // postinit.c: InitPostgres looks only now
    return false;
  }
  const { inRecovery: inHotStandby } = server;
  const { isReadOnly } = backend.transaction;
  const ready: WireMessage = { type: 'ready', inHotStandby, isReadOnly, key: backend };
  endpoint.send(ready, RESULT_BYTES);
  return true;
}

/** Null if none has come in time. */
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

/** Takes in what the startup packet says: what the client has to prove, or why he may not come. */
function admit(backend: Backend, { settings, database = null }: Startup): Proof | ErrorResponse {
  const { server, endpoint, transaction } = backend;
  if (server.wal.segments.areUnlinked) return ERRORS.noFiles;
  if (settings) transaction.set(settings);
  transaction.settings.keepAsDefaults();
  backend.database = database;
  return proofFor(server.hba, database, endpoint.peer.host, server.settings);
}
