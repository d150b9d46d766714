/**
 * The delay of a message between two processes of one host, or of its containers. There is no wire:
 * the time goes to waking the receiver's core and, over TCP, to the network stack. The backend's
 * own CPU time for TCP is separate (`postgres/load-costs.ts`).
 */
import { MICROSECOND, type Nanoseconds } from '../kernel/index.ts';

export interface Loopback {
  /** The mean one-way delay over TCP on a busy host. */
  readonly delay: Nanoseconds;
  /** The mean of the part of `delay` that varies (`jitter.ts`). */
  readonly jitter: Nanoseconds;
  /** The further delay over TCP on a mostly idle host, where the receiver's core has halted. */
  readonly idleDelay: Nanoseconds;
  /** The delay of a Unix socket relative to `delay`. */
  readonly unixShare: number;
}

/**
 * Over a Unix socket, a lone client's whole select took 21 us on bare metal, which leaves little
 * beside the CPU time of both ends (github.com/tvondra/postgres-archaeology, oltp). Over TCP it
 * took 9 to 25 us longer (experiments C2 and C2b in validation/fidelity), and 37 to 66 us in all on
 * two cloud families (github.com/SpareCores/sc-db-benchmark-tmp, runs 6 and 8).
 *
 * Waking a halted virtual CPU took about 15 us on the reference host (`cores/switch-costs.ts`). A
 * busy host is quicker: on four t2d cores, a select took 66 us with one client and 54 us with four.
 * Left out: a Unix socket keeps the delay of bare metal on an idle virtual machine too.
 */
export const USUAL_LOOPBACK: Loopback = {
  delay: 10 * MICROSECOND,
  jitter: 8 * MICROSECOND,
  idleDelay: 5 * MICROSECOND,
  unixShare: 0.2,
};

/** Returns a constant delay, as a profile gives it. A Unix socket takes half of it. */
export function exactLoopback(delay: Nanoseconds): Loopback {
  return { delay, jitter: 0, idleDelay: 0, unixShare: 0.5 };
}
