/**
 * How libpq opens a connection (libpq-connect): the hosts of the list in order, or shuffled with
 * load_balance_hosts=random, each with a time-out of its own; startup and authentication; and the
 * check of target_session_attrs against what the server reports about itself.
 *
 * Kept: one address a host, connect_timeout per host (1 s counts as 2), SCRAM's round trips and the
 * client's hashing, prefer-standby's second pass. The next host is tried after a refusal, a
 * time-out, 57P03 (cannot connect now) and an unsuitable server; any other answer ends the attempt
 * as a whole, a broken connection too (observed with libpq 15.18; fe-connect.c:PQconnectPoll).
 * Left out: TLS, GSS, versions before 14, which need a query of their own for the server's role.
 */
import type { Host } from '../hardware/host.ts';
import type { Network } from '../hardware/network.ts';
import { shuffled } from '../hardware/shuffled.ts';
import { connect, Endpoint, handshake, type Packet, type SocketOptions } from '../hardware/tcp.ts';
import {
  type Mailbox,
  type Nanoseconds,
  NEVER,
  type Process,
  type Random,
  SECOND,
} from '../kernel/index.ts';
import { SCRAM_CLIENT_TIME } from '../postgres/costs.ts';
import type {
  AuthenticationRequest,
  BackendKey,
  Ready,
  TransactionSettings,
  WireMessage,
} from '../postgres/statement.ts';
import { type Address, isAddress, type Target } from './address.ts';
import { NO_ROUTE_TIME } from './virtual-address.ts';

export type { Target } from './address.ts';

export const TARGET_SESSION_ATTRS = [
  'any',
  'read-write',
  'read-only',
  'primary',
  'standby',
  'prefer-standby',
] as const;
export type TargetSessionAttrs = (typeof TARGET_SESSION_ATTRS)[number];

export interface ConnectionOptions {
  readonly targets: readonly (Target | Address)[];
  readonly targetSessionAttrs: TargetSessionAttrs;
  readonly loadBalanceHosts: boolean;
  /** A program's own loop: an attempt tries one host, the one after a failure the next. */
  readonly oneHostPerAttempt?: boolean;
  /** 0: wait as long as the kernel does. */
  readonly connectTimeout: Nanoseconds;
  /** How long a driver waits for the whole (JDBC's loginTimeout); for ever, if not given. */
  readonly loginTimeout?: Nanoseconds;
  readonly socket: SocketOptions;
  /** What `options` sets for the session. */
  readonly settings?: TransactionSettings | null;
  /** dbname; null: the one with the tables. */
  readonly database?: string | null;
}

/** Whom a cancel request has to reach, and what it has to name. */
export interface Serving {
  readonly target: Target;
  readonly key: BackendKey;
}

/** An open connection, or why there is none, as FAILURES of the workload has it. */
export type Opened = Endpoint<WireMessage> | { readonly failure: string };

const STARTUP = { type: 'startup' } as const;
const TERMINATE: WireMessage = { type: 'terminate' };
const STARTUP_BYTES = 120;
const SCRAM_BYTES = 160;
const NO_HOST = { failure: '08001 no suitable host' };

/**
 * Opens a connection for the running process, which alone reads the inbox. `onReady` hears who
 * serves it.
 */
export function* open(
  network: Network,
  from: Host,
  inbox: Mailbox<Packet<WireMessage>>,
  options: ConnectionOptions,
  random: Random,
  onReady: (serving: Serving) => void = () => {},
): Generator<undefined, Opened, undefined> {
  const { settings, database, connectTimeout, loginTimeout = NEVER } = options;
  const deadline = network.sim.now + loginTimeout;
  const startup = settings || database ? { ...STARTUP, settings, database } : STARTUP;
  const order = options.loadBalanceHosts ? shuffled(options.targets, random) : options.targets;
  const wanted = options.targetSessionAttrs;
  const passes = wanted === 'prefer-standby' ? (['standby', 'any'] as const) : [wanted];
  let last: { readonly failure: string } = NO_HOST;
  for (const attrs of passes) {
    for (const to of order) {
      const target = isAddress(to) ? to.lookUp(from) : to;
      const endpoint = new Endpoint(from, inbox, options.socket);
      const patience = connectTimeout > 0 ? Math.max(connectTimeout, 2 * SECOND) : NEVER;
      const until = Math.min(deadline, network.sim.now + patience);
      const opened = yield* attempt(network, endpoint, target, until, startup);
      if ('failure' in opened) {
        last = opened;
        if (isFinal(opened.failure) || network.sim.now >= deadline) return last;
      } else if (suits(attrs, opened)) {
        if (isAddress(to)) to.connected(endpoint);
        onReady({ target: target!, key: opened.key });
        return endpoint;
      } else {
        endpoint.send(TERMINATE, STARTUP_BYTES);
        endpoint.close();
        last = NO_HOST;
      }
    }
  }
  return last;
}

/** Whether libpq gives up although there are hosts left. */
function isFinal(failure: string): boolean {
  return failure !== '57P03' && !failure.startsWith('08001');
}

type Attempt = { readonly failure: string } | Omit<Ready, 'type'>;

function* attempt(
  network: Network,
  endpoint: Endpoint<WireMessage>,
  target: Target | null,
  deadline: Nanoseconds,
  startup: WireMessage,
): Generator<undefined, Attempt, undefined> {
  const { sim } = network;
  if (target === null) {
    yield sim.holdUntil(Math.min(deadline, sim.now + NO_ROUTE_TIME));
    return { failure: '08001 timed out' };
  }
  const result = yield* connect(network, endpoint, target.host, target.listener, deadline);
  if (typeof result === 'string') return { failure: `08001 ${result}` };
  endpoint.send(startup, STARTUP_BYTES);
  for (;;) {
    const packet = endpoint.inbox.take();
    if (packet === undefined) {
      if (sim.now >= deadline) {
        endpoint.close();
        return { failure: '08001 timed out' };
      }
      yield endpoint.inbox.receive(deadline);
    } else if (packet.endpoint === endpoint) {
      const answer = answerOf(packet);
      if ('isScram' in answer) {
        if (answer.isScram) yield sim.hold(SCRAM_CLIENT_TIME / 2);
        endpoint.send({ type: 'authentication', last: false }, SCRAM_BYTES);
      } else {
        if ('failure' in answer) endpoint.close();
        return answer;
      }
    }
  }
}

function answerOf(packet: Packet<WireMessage>): Attempt | AuthenticationRequest {
  if (packet.ending) return { failure: `08006 ${packet.ending}` };
  const message = packet.message!;
  switch (message.type) {
    case 'ready':
      return message;
    case 'error':
      return { failure: message.sqlstate };
    case 'authentication request':
      return message;
    default:
      throw new Error(`a server has sent '${message.type}' before the session was ready`);
  }
}

/** A primary whose default_transaction_read_only is on is one for `primary` only. */
function suits(
  attrs: TargetSessionAttrs,
  { inHotStandby, isReadOnly }: Pick<Ready, 'inHotStandby' | 'isReadOnly'>,
): boolean {
  switch (attrs) {
    case 'read-write':
      return !inHotStandby && !isReadOnly;
    case 'primary':
      return !inHotStandby;
    case 'read-only':
      return inHotStandby || isReadOnly;
    case 'standby':
      return inHotStandby;
    default:
      return true;
  }
}

/** PQcancel: a connection of its own, on which nothing but the backend's key is said. */
export function* cancel(network: Network, from: Host, { target, key }: Serving): Process {
  const { host, listener } = target;
  const result = yield* handshake(network, from, host, () => listener() !== undefined);
  if (result !== 'connected') return;
  yield network.sim.hold(network.path(from, host).draw());
  key.requestCancel();
}
