/**
 * Opens a connection as libpq does (libpq-connect): tries the hosts in order, or shuffled with
 * load_balance_hosts=random, each with its own timeout; runs startup and authentication; and checks
 * target_session_attrs against the server's reported state.
 *
 * Modelled: connect_timeout per host, where each address of a name is a host; SCRAM's round trips
 * and client-side hashing; prefer-standby's second pass. The next host is tried after a refusal, a
 * timeout, 57P03 (cannot connect now) or an unsuitable server. Any other error, including a broken
 * connection, ends the whole attempt (observed with libpq 15.18; fe-connect.c:PQconnectPoll). Left
 * out: GSS, and servers before version 14, which need an extra query for their role.
 */
import type { Host } from '../hardware/host.ts';
import type { Network } from '../hardware/network.ts';
import { shuffled } from '../hardware/shuffled.ts';
import {
  connect,
  Endpoint,
  LINUX_SOCKET,
  type Packet,
  type SocketOptions,
  UNIX_SOCKET,
} from '../hardware/tcp.ts';
import {
  Mailbox,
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
} from '../postgres/protocol/statement.ts';
import { TLS_DECLINED, type TlsOptions, tlsFlights } from '../postgres/protocol/tls.ts';
import { type Address, isAddress, type Target } from './address.ts';
import { awaitHolder } from './virtual-address.ts';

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
  /** Returns the server that has replaced `targets` in the application's configuration, if any. */
  readonly movedTo?: () => Target | null;
  /** Application-level failover: each attempt tries one host, moving on after a failure. */
  readonly oneHostPerAttempt?: boolean;
  /** Set if the connection stands for a long-lived one that was opened before the run began. */
  readonly isOld?: true;
  /** 0 leaves the timeout to the kernel. */
  readonly connectTimeout: Nanoseconds;
  /** The driver's overall timeout (JDBC's loginTimeout); unlimited by default. */
  readonly loginTimeout?: Nanoseconds;
  readonly socket: SocketOptions;
  /** Session settings from the `options` parameter. */
  readonly settings?: TransactionSettings | null;
  /** dbname; null for the workload's database. */
  readonly database?: string | null;
  readonly user?: string | undefined;
  /** Null or absent: the connection does not use TLS. */
  readonly tls?: TlsOptions | null;
}

/** The destination of a cancel request, and the backend key that it must carry. */
export interface Serving {
  readonly target: Target;
  readonly key: BackendKey;
}

/** An open connection, or a failure named as in the workload's FAILURES. */
export type Opened = Endpoint<WireMessage> | { readonly failure: string };

const TERMINATE: WireMessage = { type: 'terminate' };
const STARTUP_BYTES = 120;
const CANCEL_BYTES = 68;
const SCRAM_BYTES = 160;
const NO_HOST = { failure: '08001 no suitable host' };

/**
 * Opens a connection for the running process, which must be the only reader of `inbox`. `onReady`
 * receives the server and backend key, and `onAttempt` each socket with the host that it tries.
 */
export function* open(
  network: Network,
  from: Host,
  inbox: Mailbox<Packet<WireMessage>>,
  options: ConnectionOptions,
  random: Random,
  onReady: (serving: Serving) => void = () => {},
  onAttempt?: (endpoint: Endpoint<WireMessage>, to: Host | null) => void,
): Generator<undefined, Opened, undefined> {
  const { settings, database, user, connectTimeout, loginTimeout = NEVER } = options;
  const deadline = network.sim.now + loginTimeout;
  const startup = { type: 'startup', settings, database, user } as const;
  const moved = options.movedTo?.();
  const targets = moved ? [moved] : options.targets;
  const order = options.loadBalanceHosts ? shuffled(targets, random) : targets;
  const wanted = moved ? 'primary' : options.targetSessionAttrs;
  const passes = wanted === 'prefer-standby' ? (['standby', 'any'] as const) : [wanted];
  let last: { readonly failure: string } = NO_HOST;
  for (const attrs of passes) {
    for (const to of order) {
      let target = isAddress(to)
        ? ((options.isOld && to.lookUpEarlier?.(from)) ?? to.lookUp(from))
        : to;
      const endpoint = new Endpoint(from, inbox, target?.isUnix ? UNIX_SOCKET : options.socket);
      const tls = target?.isUnix ? null : options.tls; // libpq ignores sslmode on a Unix socket
      const timeout = connectTimeout > 0 ? connectTimeout : NEVER;
      const until = Math.min(deadline, network.sim.now + timeout);
      onAttempt?.(endpoint, target?.host ?? null);
      if (target === null && isAddress(to)) target = yield* awaitHolder(network, to, from, until);
      const address = isAddress(to) ? to : null;
      const opened = yield* attempt(network, endpoint, target, address, until, startup, tls);
      if ('failure' in opened) {
        last = opened;
        if (isFinal(opened.failure) || network.sim.now >= deadline) return last;
      } else if (suits(attrs, opened)) {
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
  address: Address | null,
  deadline: Nanoseconds,
  startup: WireMessage,
  tls: TlsOptions | null = null,
): Generator<undefined, Attempt, undefined> {
  const { sim } = network;
  if (target === null) return { failure: '08001 timed out' };
  const result = yield* connect(network, endpoint, target.host, target.listener, deadline);
  if (typeof result === 'string') return { failure: `08001 ${result}` };
  address?.connected(endpoint);
  const flights = tls === null ? [] : tlsFlights(tls);
  const sendNext = () => {
    const flight = flights.shift();
    endpoint.send(flight ?? startup, flight?.bytes ?? STARTUP_BYTES);
  };
  sendNext();
  for (;;) {
    const packet = endpoint.inbox.take();
    if (packet === undefined) {
      if (sim.now >= deadline) {
        endpoint.close();
        return { failure: '08001 timed out' };
      }
      yield endpoint.inbox.receive(deadline);
    } else if (packet.endpoint === endpoint && packet.message?.type === 'tls') {
      if (packet.message === TLS_DECLINED) flights.length = 0;
      if (packet.message.cpu > 0) yield endpoint.host.cpu.serve(packet.message.cpu);
      sendNext();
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

/** A primary with default_transaction_read_only on matches `primary` but not `read-write`. */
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

/** PQcancel: sends the key on a new connection, and waits until the other side closes it. */
export function* cancel(network: Network, from: Host, { target, key }: Serving): Process {
  const inbox = new Mailbox<Packet<WireMessage>>(network.sim);
  const endpoint = new Endpoint(from, inbox, target.isUnix ? UNIX_SOCKET : LINUX_SOCKET);
  const result = yield* connect(network, endpoint, target.host, target.listener);
  if (typeof result === 'string') return;
  endpoint.send({ type: 'cancel', key }, CANCEL_BYTES);
  while (inbox.take() === undefined) yield inbox.receive();
  endpoint.close();
}

/**
 * The connect_timeout that libpq of this version applies. It takes whole seconds, and before
 * version 17 it raises 1 s to 2 s (PostgreSQL 16 manual, section 34.1.2). 0 stays unlimited.
 */
export function effectiveConnectTimeout(given: Nanoseconds, version: number): Nanoseconds {
  return given > 0 ? Math.max(given, version >= 17 ? SECOND : 2 * SECOND) : 0;
}
