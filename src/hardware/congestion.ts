/**
 * The congestion window of CUBIC, Linux's default (RFC 9438, RFC 5681, RFC 6928; tcp_cubic.c,
 * tcp_output.c). Data beyond the window waits for acknowledgements. A megabyte therefore takes six
 * round trips on an idle connection, and a lossy path is limited by its round-trip time, whatever
 * its bandwidth.
 *
 * The window starts at ten packets, and returns to that after idling. It doubles after each round
 * trip that used more than half of it. A loss cuts it to 70%, after which it follows the higher of
 * CUBIC's curve and Reno's line. A timeout cuts it to one packet, and the receive buffer caps it.
 * All data sent in a round trip is acknowledged together at its end.
 *
 * Left out: router queue overflow, receive buffer autotuning, HyStart and other algorithms (BBR).
 */
import { pow } from '../kernel/arithmetic.ts';
import { MILLISECOND, type Nanoseconds, SECOND } from '../kernel/index.ts';
import { type Path, roundTripOf, SEGMENT_BYTES } from './network.ts';

const INITIAL_PACKETS = 10;
/** Half of net.ipv4.tcp_rmem's 6 MiB; the rest is kernel overhead. */
const MOST_PACKETS = Math.floor((3 * 1024 * 1024) / SEGMENT_BYTES);
/** CUBIC's beta: the fraction of the window kept after a loss (717/1024 in Linux). */
const LEFT_AFTER_LOSS = 0.7;
/** CUBIC's C, in packets per second cubed. */
const STEEPNESS = 0.4;
/** Growth of the Reno-friendly window, in packets per round trip (RFC 9438, 4.3). */
const RENO_GROWTH = (3 * (1 - LEFT_AFTER_LOSS)) / (1 + LEFT_AFTER_LOSS);
/** The minimum retransmission timeout. */
export const RTO_MIN = 200 * MILLISECOND;

export class CongestionWindow {
  private readonly path: Path;
  private readonly reverse: Path;
  /** The window in packets; `room` is the part unused in the current round trip. */
  private window = INITIAL_PACKETS;
  private room = INITIAL_PACKETS;
  private roundBegan: Nanoseconds = 0;
  private roundEnds: Nanoseconds = 0;
  /** The slow-start threshold: the window doubles below it and follows the curve above it. */
  private threshold = Number.POSITIVE_INFINITY;
  private lostAt: Nanoseconds = 0;
  /** The end of recovery; earlier losses belong to the same congestion event. */
  private recoveryEndsAt: Nanoseconds = 0;
  /** W_max: the window at the last loss, where the curve is flat. */
  private plateau = 0;
  /** K: the seconds that the curve takes to reach `plateau`. */
  private plateauAfter = 0;
  private reno = 0;

  constructor(path: Path, reverse: Path) {
    this.path = path;
    this.reverse = reverse;
  }

  /** Reserves window space and returns true if the whole message can leave at `at`. */
  takes(bytes: number, at: Nanoseconds): boolean {
    if (at >= this.roundEnds) this.begin(at);
    const packets = Math.ceil(bytes / SEGMENT_BYTES);
    if (packets > this.room || at < this.roundBegan) return false;
    this.room -= packets;
    return true;
  }

  /**
   * The time at which the last of `bytes` sent now may leave. It includes losses in all round trips
   * but the last, which the caller draws.
   */
  admit(bytes: number, now: Nanoseconds): Nanoseconds {
    if (this.takes(bytes, now)) return now;
    this.room -= bytes / SEGMENT_BYTES; // queued data is coalesced into full packets
    while (this.room < 0) this.nextRound();
    return this.roundBegan;
  }

  /** The bytes of the message just admitted that leave in its last round trip. */
  lastFlight(bytes: number): number {
    return Math.min(bytes, Math.ceil(this.window - this.room) * SEGMENT_BYTES);
  }

  /** Handles the loss of a packet sent at `at`, detected through later packets. */
  lost(at: Nanoseconds): void {
    if (at < this.recoveryEndsAt) return; // one reduction per round trip
    this.shrink(at);
    this.recoveryEndsAt = at + this.roundTrip;
    this.room = Math.min(this.room, this.window);
  }

  /** Handles a retransmission timeout. */
  timedOut(now: Nanoseconds): void {
    this.shrink(now);
    this.window = this.room = 1;
    this.roundBegan = now;
    this.roundEnds = now + this.roundTrip;
  }

  private get roundTrip(): Nanoseconds {
    return roundTripOf(this.path, this.reverse);
  }

  /** Ends the round trip and carries the excess data into the next one. */
  private nextRound(): void {
    const { room, path, roundEnds } = this;
    const sent = Math.ceil(this.window) * SEGMENT_BYTES;
    if (path.loses(sent)) {
      this.shrink(roundEnds);
      this.roundEnds += this.roundTrip;
    } else this.grow(this.window, true);
    this.start(this.roundEnds);
    this.room += room;
  }

  /** Starts a round trip when data is sent after everything was acknowledged. */
  private begin(now: Nanoseconds): void {
    const used = this.window - this.room;
    const rested = now - this.roundEnds;
    if (rested < RTO_MIN) this.grow(used, this.room < 1);
    else this.rest(rested);
    this.start(now);
  }

  private start(at: Nanoseconds): void {
    this.room = this.window;
    this.roundBegan = at;
    this.roundEnds = at + this.roundTrip;
  }

  /** Halves the window for each RTO spent idle (tcp_cwnd_restart). */
  private rest(rested: Nanoseconds): void {
    if (this.window <= INITIAL_PACKETS) return;
    this.threshold = Math.max(this.threshold, (3 / 4) * this.window);
    const timeouts = Math.floor(rested / (RTO_MIN + this.roundTrip));
    this.window = Math.max(INITIAL_PACKETS, this.window * pow(0.5, Math.min(timeouts, 32)));
  }

  /** Grows the window after `used` packets were acknowledged, if the sender needed it. */
  private grow(used: number, isLimited: boolean): void {
    if (this.window < this.threshold) {
      if (this.window >= 2 * used) return;
      this.window = Math.min(this.window + used, this.threshold, MOST_PACKETS);
    } else if (isLimited) this.window = Math.min(this.curve(), MOST_PACKETS);
  }

  private curve(): number {
    const elapsed = (this.roundEnds + this.roundTrip - this.lostAt) / SECOND - this.plateauAfter;
    const cubic = this.plateau + STEEPNESS * elapsed * elapsed * elapsed;
    this.reno += RENO_GROWTH;
    const grown = Math.min(Math.max(cubic, this.window), 1.5 * this.window);
    return Math.max(grown, this.reno);
  }

  private shrink(now: Nanoseconds): void {
    const { window } = this;
    const wasBelow = window < this.plateau; // fast convergence
    this.plateau = wasBelow ? (window * (1 + LEFT_AFTER_LOSS)) / 2 : window;
    this.window = this.threshold = this.reno = Math.max(2, window * LEFT_AFTER_LOSS);
    this.lostAt = now;
    const missing = Math.max(0, this.plateau - this.window);
    this.plateauAfter = missing > 0 ? pow(missing / STEEPNESS, 1 / 3) : 0;
  }
}
