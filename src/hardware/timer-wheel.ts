/**
 * Linux's timer wheel, which rounds a timeout up by as much as an eighth (kernel/time/timer.c:
 * calc_wheel_index). The tick is that of the default CONFIG_HZ, 250.
 */
import { MILLISECOND, type Nanoseconds } from '../kernel/index.ts';
import { RTO_MIN } from './congestion.ts';

const TICK = 4 * MILLISECOND;
/** A level holds timeouts of up to this many of its slots. */
const SLOTS = 63;
/** The ratio between the slots of one level and those of the level below. */
const COARSENING = 8;

function firesAt(setAt: Nanoseconds, timeout: Nanoseconds): Nanoseconds {
  let slot = TICK;
  while (timeout >= SLOTS * slot) slot *= COARSENING;
  return (Math.floor((setAt + timeout) / slot) + 1) * slot;
}

/**
 * The first retransmission from `reopensAt` on, of a lone packet that was lost on a path with a
 * round trip of under a tick. A loss probe precedes the timeouts, which double (tcp_timer.c).
 */
export function retransmittedAt(lostAt: Nanoseconds, reopensAt: Nanoseconds): Nanoseconds {
  const first = RTO_MIN + TICK;
  let at = firesAt(lostAt, first);
  for (let timeout = first; at < reopensAt; timeout *= 2) at = firesAt(at, timeout);
  return at;
}
