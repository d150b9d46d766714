/**
 * Blocking operations that an HA manager performs on a local server: pg_ctl stop, start and
 * promote, and rejoining a former primary. Patroni, pg_auto_failover, repmgr, cloud control planes
 * and human operators all use these steps, and differ only in how and when they decide.
 */
import { MILLISECOND, type Nanoseconds, NEVER } from '../kernel/index.ts';
import type { Instance } from '../replication/instance.ts';

export type Waiting<T = void> = Generator<undefined, T, undefined>;

/** pg_ctl's polling interval while a server stops. */
const STOP_POLL = 100 * MILLISECOND;

/** Returns a check for whether the current postmaster, not a later one, is still running. */
export function postmasterOf(instance: Instance): () => boolean {
  const { server, starts } = instance;
  return () => server.isRunning && instance.starts === starts;
}

/** pg_ctl stop -m fast, followed by an immediate shutdown at the deadline. */
export function* stopped(instance: Instance, deadline: Nanoseconds = NEVER): Waiting {
  const { server, changed } = instance;
  const { sim } = server.context;
  const isThere = postmasterOf(instance);
  instance.stop();
  while (isThere() && sim.now < deadline) yield changed.wait(deadline);
  if (isThere()) server.crash();
}

/** pg_ctl stop -m smart: rejects new sessions. Returns whether all sessions ended in time. */
export function* drained(instance: Instance, deadline: Nanoseconds): Waiting<boolean> {
  const { server } = instance;
  const { sim } = server.context;
  server.takesSessions = false;
  while (server.isRunning && server.backends.size > 0 && sim.now < deadline) {
    yield sim.hold(Math.min(STOP_POLL, deadline - sim.now));
  }
  return server.backends.size === 0;
}

/** pg_ctl start -w. Returns whether the server accepts connections by the deadline. */
export function* started(
  instance: Instance,
  role: 'primary' | 'standby',
  upstream: Instance | null,
  deadline: Nanoseconds = NEVER,
): Waiting<boolean> {
  const { server, changed } = instance;
  instance.start(role, upstream);
  while (server.state === 'starting' && server.context.sim.now < deadline) {
    yield changed.wait(deadline);
  }
  return server.state === 'primary' || server.state === 'hot standby';
}

/** pg_ctl promote -w. Returns whether the server accepts writes by the deadline. */
export function* promoted(instance: Instance, deadline: Nanoseconds = NEVER): Waiting<boolean> {
  const { server, changed } = instance;
  instance.promote();
  while (instance.promoting && server.context.sim.now < deadline) yield changed.wait(deadline);
  return server.state === 'primary';
}

/** The methods allowed for discarding WAL that the new primary does not have. */
export interface Rejoining {
  /** Try pg_rewind first. */
  readonly rewind: boolean;
  /** Fall back to pg_basebackup. */
  readonly copy: boolean;
}

/**
 * Makes a server a standby of `primary`, whatever its previous role. Returns null on success, or
 * the error message of the tool that failed.
 */
export function* rejoined(
  instance: Instance,
  primary: Instance,
  { rewind, copy }: Rejoining,
): Waiting<string | null> {
  yield* stopped(instance);
  const { isEmpty } = instance.data;
  if (isEmpty || instance.divergedFrom(primary)) {
    let error: string | null = isEmpty ? 'there is no data directory' : 'its timeline has diverged';
    if (rewind && !isEmpty) error = yield* instance.rewind(primary);
    if (error !== null && copy) error = yield* instance.copyFrom(primary);
    if (error !== null) return error;
  }
  const isUp = yield* started(instance, 'standby', primary);
  return isUp ? null : 'the server did not start';
}
