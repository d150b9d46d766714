/**
 * CPU costs that depend on a statement's situation. The base costs in `costs.ts` describe one
 * client on a Unix socket and a 160 MB table; these terms are zero there. The cost of many backends
 * on a core is in `hardware/cores/switch-costs.ts`.
 *
 * Measured on PostgreSQL 15.18 with pgbench and the server on one Zen 4 core of a shared host: a
 * prepared SELECT by key, all pages in shared buffers, backend CPU time from /proc/PID/schedstat
 * over 0.9 s, least of four runs (the others were up to 2.4 times as high):
 *
 *     connection                        keys span   backends     us
 *     Unix socket                          160 kB          1   12.3
 *     TCP, loopback                        160 kB          1   19.3
 *     TCP, veth between namespaces         160 kB          1   15.8
 *     the same with TLS                    160 kB          1   25.9
 *     veth                                  16 MB          1   19.7
 *     veth                                 600 MB          1   22.1
 *     veth                                 160 kB          8   18.0
 *     veth                                 160 kB         64   35.9
 *     veth                                 600 MB          8   25.9
 *
 * TCP thus adds 3.5 to 7 us, without the driver and interrupts of a real network card. TLS adds 10,
 * and a large table 2.4 to 8. Cold caches multiply these terms like any other CPU time, up to
 * doubling them on a busy core. The defaults are round values from these ranges, and for TLS the
 * lower of two separate runs (`protocol/tls.ts`). They were checked on the fitted points of
 * `validation/fidelity/cloud/`. In 13 alternating rounds on a busy host, a select over loopback TCP
 * took 1.34 times the backend time of one over a Unix socket in the median, and 1.52 times in the
 * second-fastest rounds: 3.6 to 5.5 us on the reference host.
 */
import { MICROSECOND, type Nanoseconds } from '../kernel/index.ts';
import type { Statement } from './protocol/statement.ts';
import { TLS_STATEMENT_TIME } from './protocol/tls.ts';
import type { Server } from './server.ts';

export interface LoadCosts {
  /** The network stack's work for a round trip with a client on another host. */
  readonly remoteMessage: Nanoseconds;
  /** TCP's work for a round trip on the server's own host, beyond that of a Unix socket. */
  readonly loopbackMessage: Nanoseconds;
  /** Decrypting a statement and encrypting its reply. */
  readonly tlsMessage: Nanoseconds;
  /** The CPU cache and TLB misses of finding a row in a table far larger than the CPU caches. */
  readonly largeTable: Nanoseconds;
}

/** The terms of a server whose costs name none: only TLS is charged. */
export const NO_LOAD: LoadCosts = {
  remoteMessage: 0,
  loopbackMessage: 0,
  tlsMessage: TLS_STATEMENT_TIME,
  largeTable: 0,
};

export const DEFAULT_LOAD: LoadCosts = {
  remoteMessage: 6 * MICROSECOND,
  loopbackMessage: 5 * MICROSECOND,
  tlsMessage: TLS_STATEMENT_TIME,
  largeTable: 3 * MICROSECOND,
};

/** The heap pages of the table that the base costs were measured on: 160 MB. */
const BASE_TABLE_PAGES = 20_480;

/** The extra CPU time of a statement that looks up a row. Keys are assumed to be uniform. */
export function cacheMissCost(
  { costs, storage }: Server,
  { verb, relation }: Statement,
): Nanoseconds {
  if (relation === null || verb === 'insert') return 0;
  const pages = storage.tables[relation.index]?.heap.pages ?? 0;
  if (pages <= BASE_TABLE_PAGES) return 0;
  return Math.round(costs.load.largeTable * (1 - BASE_TABLE_PAGES / pages));
}
