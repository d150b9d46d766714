/** What processes and meters know of a machine's cores, whichever scheduler deals them out. */
import type { Nanoseconds, ProcessGroup } from '../../kernel/index.ts';

/** `fifo`: one queue for all cores (`fifo-cores.ts`); `eevdf`: Linux's own (`eevdf-cores.ts`). */
export const SCHEDULERS = ['fifo', 'eevdf'] as const;
export type Scheduler = (typeof SCHEDULERS)[number];

/** Kinds of visits from 0 on, each of which touches other things than the rest. */
export const VISIT_KINDS = 7;

/** What a process is to a scheduler that is fair. */
export interface Role {
  /** What it gets of a core beside one of 1024 (nice 0). */
  readonly weight: number;
  /** It plays the parts of many, and with this visit that of another, who was asleep somewhere. */
  readonly standsIn: boolean;
  /** It is one of many that run the same code. */
  readonly isBackend: boolean;
}

export const PROCESS: Role = { weight: 1024, standsIn: false, isBackend: false };
export const BACKEND: Role = { ...PROCESS, isBackend: true };
export const STAND_IN: Role = { ...BACKEND, standsIn: true };

/**
 * One of so many threads of a program. They share the weight of their session, while each process
 * of Postgres has one of its own (setsid; kernel/sched/autogroup.c, fair.c: calc_group_shares).
 */
export function threadAmong(threads: number): Role {
  return { ...PROCESS, weight: Math.max(2, Math.round(PROCESS.weight / threads)) };
}

export interface Cores {
  /** How many there are. */
  readonly servers: number;
  /** For how long a process keeps one while others wait. */
  readonly slice: Nanoseconds;
  /** Time that they have been there up to now, all together, and of it busy and idle. */
  readonly offered: Nanoseconds;
  readonly served: Nanoseconds;
  readonly idle: Nanoseconds;
  /** Times that a busy core had to be switched to a process. */
  readonly switches: number;
  /** Time lost by switches, wake-ups and cold caches so far; it is part of `served`. */
  readonly switchTime: Nanoseconds;

  /**
   * `yield cpu.serve(d)`: the running process goes on when it has had a core for d, and for what it
   * loses. A visit of more than a slice stops while `group` is frozen, and ends with the wait. A
   * process keeps the role that it has last told.
   */
  serve(duration: Nanoseconds, group?: ProcessGroup | null, kind?: number, role?: Role): undefined;
  /**
   * The same in one piece however long it is; the process goes on at `notBefore` at the soonest.
   */
  serveWhole(duration: Nanoseconds, notBefore?: Nanoseconds): undefined;
  /** Work that nobody waits for: of whoever runs, and of others on whichever core. */
  occupy(duration: Nanoseconds): void;
  occupyAny(duration: Nanoseconds): void;
  /** Whoever runs has a disk read or flush, for which a virtual machine's core goes to its host. */
  callDevice(): void;
  /** Whether the running process would find its own core taken; never where it has none. */
  readonly isOwnTaken: boolean;
  /** Another number of them from now on; what they were doing is over. */
  resize(cores: number): void;
}
