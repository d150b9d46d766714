import { MILLISECOND, type Nanoseconds, SECOND } from '../../../kernel/time.ts';

/**
 * The retry logic of Patroni's etcd client. A request goes to the node last used, then to the
 * others in order, each with a share of retry_timeout. If all fail, the client asks each node for
 * the member list, with the same timeouts but in Python set order, which differs between processes.
 * An agent partitioned with a single member therefore reaches it immediately, or 1.7 or 3.3 s
 * later. If any of retry_timeout remains, the client sleeps briefly and retries with as many nodes
 * as can get one second each. A request to nodes that accept connections but never reply thus takes
 * up to twice retry_timeout to fail. Connections to unreachable nodes time out after half a node's
 * share.
 *
 * Modelled: timeouts, retries, their order, back-off and jitter. Left out: the TTL of the cached
 * member list and its refresh after a success on another node; fetching the list before the request
 * that follows a failed one; name resolution and authentication. Source: patroni/dcs/etcd.py:
 * _calculate_timeouts, _do_http_request, api_execute, _refresh_machines_cache;
 * patroni/utils.py:Retry. Only connection failures are retried on the same node, which is urllib3's
 * rule for POST requests such as those of etcd v3.
 */
export interface NodeTimeouts {
  /** How many nodes are tried: fewer if each would get less than a second. */
  readonly nodes: number;
  readonly perNode: Nanoseconds;
  /** Attempts on the same node beyond the first. */
  readonly retries: number;
}

/** Divides a timeout among nodes: one node gets up to 2 retries, two get 1 each, more get none. */
export function nodeTimeouts(nodes: number, timeout: Nanoseconds): NodeTimeouts {
  let most = 4 - Math.min(nodes, 3);
  for (let count = nodes; count > 0; count--) {
    const share = timeout / count;
    if (share >= SECOND) {
      let attempts = 1;
      while (attempts < most && share / (attempts + 1) >= SECOND) attempts++;
      return { nodes: count, perNode: Math.floor(share / attempts), retries: attempts - 1 };
    }
    most = 1;
  }
  return { nodes: 0, perNode: timeout, retries: 0 };
}

/** Half of the node's share, at least a second. */
export function connectTimeout(perNode: Nanoseconds): Nanoseconds {
  return Math.max(SECOND, Math.floor(perNode / 2));
}

/** What to do next. A node is an index into the list given at the start. */
export type ClientAction =
  | {
      readonly kind: 'attempt';
      readonly purpose: 'request' | 'member list';
      readonly node: number;
      /** The timeout for connecting; unused if a connection is already open. */
      readonly connectTimeout: Nanoseconds;
      /** The timeout for the complete reply, including connecting. */
      readonly timeout: Nanoseconds;
    }
  | { readonly kind: 'sleep'; readonly duration: Nanoseconds }
  | { readonly kind: 'give up' };

/** The state of a request in progress. */
export interface ClientRequest {
  readonly order: readonly number[];
  readonly listing: readonly number[];
  /** The instant at which retry_timeout has passed. */
  readonly deadline: Nanoseconds;
  readonly retryTimeout: Nanoseconds;
  readonly retrying: boolean;
  readonly phase: 'request' | 'member list';
  readonly timeouts: NodeTimeouts;
  readonly position: number;
  readonly attempts: number;
  readonly delay: Nanoseconds;
  readonly action: ClientAction;
}

/**
 * Starts a request.
 * @param order the nodes, first the one last used
 * @param listing the same nodes in the order in which they are asked for the list of members
 * @param retrying false for writes that are tried once, on the base node only (the member key,
 *   `/status`)
 */
export function startRequest(
  order: readonly number[],
  listing: readonly number[],
  now: Nanoseconds,
  retryTimeout: Nanoseconds,
  retrying = true,
): ClientRequest {
  return attempting({
    order,
    listing,
    deadline: now + retryTimeout,
    retryTimeout,
    retrying,
    phase: 'request',
    timeouts: nodeTimeouts(order.length, retryTimeout),
    position: 0,
    attempts: 0,
    delay: 100 * MILLISECOND,
    action: { kind: 'give up' },
  });
}

/**
 * Returns the state after a failed attempt. @param connected the connection was established, so the
 * request may have been applied @param jitter extra sleep in hundredths of a second, a uniform
 * integer from 0 to 80
 */
export function afterFailure(
  request: ClientRequest,
  connected: boolean,
  now: Nanoseconds,
  jitter: number,
): ClientRequest {
  if (!connected && request.attempts <= request.timeouts.retries) return attempting(request);
  if (!request.retrying) return { ...request, action: { kind: 'give up' } };
  const position = request.position + 1;
  const nodes = request.phase === 'request' ? request.timeouts.nodes : request.order.length;
  if (position < nodes) return attempting({ ...request, position, attempts: 0 });
  if (request.phase === 'member list') return pause(request, now, jitter);
  const timeouts = nodeTimeouts(request.order.length, request.retryTimeout);
  return attempting({ ...request, phase: 'member list', timeouts, position: 0, attempts: 0 });
}

/** Returns the state after a node has sent the member list; the request is then retried. */
export function afterMemberList(
  request: ClientRequest,
  now: Nanoseconds,
  jitter: number,
): ClientRequest {
  return pause(request, now, jitter);
}

/** Restarts the request after the sleep, with as many nodes as the remaining time allows. */
export function afterSleep(request: ClientRequest): ClientRequest {
  return attempting({ ...request, phase: 'request', position: 0, attempts: 0 });
}

/** The node to try first next time, after this request has succeeded or failed. */
export function nextBase(request: ClientRequest, succeeded: boolean): number {
  if (succeeded) return request.order[request.position]!;
  const alone = request.retrying || request.order.length === 1;
  return alone ? request.order[0]! : request.order[1]!;
}

function attempting(request: ClientRequest): ClientRequest {
  const { perNode } = request.timeouts;
  const order = request.phase === 'request' ? request.order : request.listing;
  const action: ClientAction = {
    kind: 'attempt',
    purpose: request.phase,
    node: order[request.position]!,
    connectTimeout: Math.min(connectTimeout(perNode), perNode),
    timeout: perNode,
  };
  return { ...request, attempts: request.attempts + 1, action };
}

/** Sleeps if at least one second would remain for a node afterwards; otherwise gives up. */
function pause(request: ClientRequest, now: Nanoseconds, jitter: number): ClientRequest {
  const duration = request.delay + jitter * 10 * MILLISECOND;
  const timeouts = nodeTimeouts(request.order.length, request.deadline - duration - now);
  if (timeouts.nodes === 0) return { ...request, action: { kind: 'give up' } };
  const delay = Math.min(2 * request.delay, SECOND);
  return { ...request, timeouts, delay, action: { kind: 'sleep', duration } };
}
