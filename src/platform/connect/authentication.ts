/** Enforces `require_auth` and `channel_binding`, which `pg` does not (see fe-auth.c). */
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import type { Connection } from 'pg';
import { ConnectError } from './errors.ts';
import type { Parameters } from './keywords.ts';

const SCRAM = 'scram-sha-256';
const METHODS = ['password', 'md5', 'gss', 'sspi', SCRAM, 'oauth', 'none'];
/** The driver's events for the requests that start a method. */
const REQUESTS: Readonly<Record<string, string>> = {
  authenticationCleartextPassword: 'password',
  authenticationMD5Password: 'md5',
  authenticationSASL: SCRAM,
};

/** Returns the methods that `require_auth` allows. */
export function allowedMethods({ require_auth }: Parameters): readonly string[] {
  if (!require_auth) return METHODS;
  const entries = require_auth.split(',');
  const isNegated = require_auth.startsWith('!');
  const names = entries.map((entry) => entry.replace(/^!/, ''));
  if (
    entries.some((entry) => entry.startsWith('!') !== isNegated) ||
    names.some((name, index) => !METHODS.includes(name) || names.indexOf(name) !== index)
  ) {
    const fix = `list any of ${METHODS.join(', ')} once, all or none of them with !`;
    throw new ConnectError('require_auth', `is invalid; ${fix}`);
  }
  return METHODS.filter((method) => names.includes(method) !== isNegated);
}

/**
 * Fails a login that the parameters forbid, before the driver answers the server's request, so
 * that no password is sent. Call it before connecting.
 */
export function guardLogin(connection: Connection, parameters: Parameters): void {
  const allowed = allowedMethods(parameters);
  const needsBinding = parameters.channel_binding === 'require';
  let method = 'none';
  let isServerProven = false;
  let isRefused = false;

  function objectionTo(event: string, mechanisms: readonly string[] = []): string | null {
    const isEnd = event === 'authenticationOk' || event === 'readyForQuery';
    if (event === 'authenticationSASLFinal') isServerProven = true;
    if (!isEnd && REQUESTS[event] === undefined) return null;
    if (!isEnd) isServerProven = false;
    method = REQUESTS[event] ?? method;
    const { encrypted, alpnProtocol } = connection.stream as TLSSocket;
    if (parameters.sslnegotiation === 'direct' && encrypted && alpnProtocol !== 'postgresql') {
      return 'the server did not agree to direct TLS; use sslnegotiation=postgres';
    }
    if (!allowed.includes(method)) {
      return `the server chose "${method}", which require_auth forbids; see pg_hba.conf`;
    }
    if (isEnd && method === SCRAM && !isServerProven) {
      return 'the server ended SCRAM without proving its identity; check the host';
    }
    const isBound = method === SCRAM && (isEnd || mechanisms.includes('SCRAM-SHA-256-PLUS'));
    if (needsBinding && !(isBound && encrypted)) {
      return 'channel_binding=require needs TLS and scram-sha-256; check sslmode and pg_hba.conf';
    }
    return null;
  }

  const emit = connection.emit.bind(connection);
  const refuse = (why: string) => {
    isRefused = true;
    connection.stream.destroy();
    return emit('error', new Error(why));
  };
  connection.emit = (event: string, ...values: { mechanisms?: string[] }[]) => {
    if (isRefused) return event === 'end' && emit(event);
    const objection = objectionTo(event, values[0]?.mechanisms);
    if (objection !== null) return refuse(objection);
    if (event === 'readyForQuery') connection.emit = emit;
    return emit(event, ...values);
  };
  // The driver's parser throws on a request that it does not know, outside of any promise.
  const attach = Reflect.get(connection, 'attachListeners') as (stream: Duplex) => void;
  Reflect.set(connection, 'attachListeners', (stream: Duplex) => {
    attach.call(connection, stream);
    const parse = stream.listeners('data').at(-1) as (bytes: Buffer) => void;
    stream.off('data', parse).on('data', (bytes: Buffer) => {
      try {
        parse(bytes);
      } catch (error) {
        if (connection.emit === emit) throw error;
        refuse('the server wants a method such as GSSAPI; use a password or a certificate');
      }
    });
  });
}
