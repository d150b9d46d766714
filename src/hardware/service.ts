/**
 * Request/response calls, such as a health check or a call to etcd's or Patroni's REST API.
 *
 * A host with no listener refuses after one round trip. A message that is lost or meets a closed
 * path is retransmitted after a round trip plus 200 ms, doubling each time. A stopped process
 * answers when it resumes; a host that loses power never does.
 *
 * Left out: the kernel closing a crashed process's connections; the caller waits for its timeout.
 */
import { Mailbox, type Nanoseconds, type Process, type ProcessGroup } from '../kernel/index.ts';
import { RTO_MIN } from './congestion.ts';
import type { Host } from './host.ts';
import { type Network, type Path, roundTripOf } from './network.ts';

/** A service on a host that answers requests, immediately or later. */
export interface Service<Q, A> {
  readonly host: Host;
  /** The service's processes. It does not answer while they are frozen. */
  readonly group: ProcessGroup;
  /** Whether it listens; if not, requests are refused. */
  readonly listening: boolean;
  handle(request: Q, respond: (answer: A) => void): void;
}

/** The outcome of a call. */
export type Reply<A> =
  | { readonly outcome: 'answered'; readonly answer: A }
  | { readonly outcome: 'refused' }
  | { readonly outcome: 'timed out' };

/** A reply in flight. */
interface ReplyInFlight<A> {
  readonly reply: Reply<A>;
  readonly sent: Nanoseconds;
  /** The reply was lost when it was sent. */
  readonly lost: boolean;
}

const REFUSED = { outcome: 'refused' } as const;
const TIMED_OUT = { outcome: 'timed out' } as const;
const MESSAGE_BYTES = 300;

/** Sends a request to a service and waits for the answer, at most until the deadline. */
export function* call<Q, A>(
  network: Network,
  from: Host,
  service: Service<Q, A>,
  request: Q,
  deadline: Nanoseconds,
): Generator<undefined, Reply<A>, undefined> {
  const { sim } = network;
  const there = network.path(from, service.host);
  const back = network.path(service.host, from);
  const rto = RTO_MIN + roundTripOf(there, back);
  if (!(yield* transmit(network, there, deadline, rto))) return TIMED_OUT;
  const answers = new Mailbox<ReplyInFlight<A>>(sim);
  const answer = (reply: Reply<A>) => {
    const lost = !back.open || back.loses();
    const arrival = lost ? sim.now : back.leave(MESSAGE_BYTES) + back.draw();
    answers.send({ reply, sent: sim.now, lost }, arrival);
  };
  const handle = () =>
    service.handle(request, (given) => answer({ outcome: 'answered', answer: given }));
  const { incarnation } = service.host;
  if (!service.listening) answer(REFUSED);
  else if (service.group.frozen) sim.spawn(once(handle), service.group);
  else handle();
  for (;;) {
    const inFlight = answers.take();
    if (inFlight) {
      if (!inFlight.lost && back.openSince(inFlight.sent)) return inFlight.reply;
      yield sim.holdUntil(Math.min(deadline, inFlight.sent + rto));
      const came = yield* transmit(network, back, deadline, 2 * rto);
      return came && service.host.incarnation === incarnation ? inFlight.reply : TIMED_OUT;
    }
    if (sim.now >= deadline) return TIMED_OUT;
    yield answers.receive(deadline);
  }
}

/** Sends a message with retransmissions. Returns true on arrival, or false at the deadline. */
function* transmit(network: Network, path: Path, deadline: Nanoseconds, firstRto: Nanoseconds) {
  const { sim } = network;
  let next = sim.now;
  let rto = firstRto;
  while (sim.now < deadline) {
    const sent = sim.now;
    if (path.open && !path.loses()) {
      yield sim.holdUntil(Math.min(deadline, path.leave(MESSAGE_BYTES) + path.draw()));
      if (sim.now >= deadline) return false;
      if (path.openSince(sent)) return true;
    }
    next += rto;
    rto *= 2;
    yield sim.holdUntil(Math.min(deadline, next));
  }
  return false;
}

/** A single-step process. In a frozen group it runs when the group resumes. */
export function* once(act: () => void): Process {
  act();
}
