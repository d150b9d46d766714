/**
 * What whoever leads a cluster does to a server on its own machine, each until it is done: pg_ctl
 * stop, start and promote, and the way back of a former primary. Patroni, pg_auto_failover, repmgr,
 * a cloud's control plane and a human all do it by these steps; they differ in who decides, and
 * when.
 */
import { MILLISECOND, type Nanoseconds, NEVER } from '../kernel/index.ts';
import type { Instance } from '../replication/instance.ts';

export type Waiting<T = void> = Generator<undefined, T, undefined>;

/** How often pg_ctl looks whether a server has stopped. */
const STOP_POLL = 100 * MILLISECOND;

/** Tells whether the postmaster of now is there: when it ends, somebody may start another one. */
export function postmasterOf(instance: Instance): () => boolean {
  const { server, starts } = instance;
  return () => server.isRunning && instance.starts === starts;
}

/** pg_ctl stop -m fast; a postmaster that is still there at the deadline is killed (immediate). */
export function* stopped(instance: Instance, deadline: Nanoseconds = NEVER): Waiting {
  const { server, changed } = instance;
  const { sim } = server.context;
  const isThere = postmasterOf(instance);
  instance.stop();
  while (isThere() && sim.now < deadline) yield changed.wait(deadline);
  if (isThere()) server.crash();
}

/**
 * pg_ctl stop -m smart: no new sessions; whether those that are there have ended by the deadline.
 */
export function* drained(instance: Instance, deadline: Nanoseconds): Waiting<boolean> {
  const { server } = instance;
  const { sim } = server.context;
  server.takesSessions = false;
  while (server.isRunning && server.backends.size > 0 && sim.now < deadline) {
    yield sim.hold(Math.min(STOP_POLL, deadline - sim.now));
  }
  return server.backends.size === 0;
}

/** pg_ctl start -w: whether it takes connections by the deadline. */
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

/** pg_ctl promote -w: whether it takes writes by the deadline. */
export function* promoted(instance: Instance, deadline: Nanoseconds = NEVER): Waiting<boolean> {
  const { server, changed } = instance;
  instance.promote();
  while (instance.promoting && server.context.sim.now < deadline) yield changed.wait(deadline);
  return server.state === 'primary';
}

/** How a server loses the WAL that its new primary does not have. */
export interface Rejoining {
  /** pg_rewind is tried first. */
  readonly rewind: boolean;
  /** pg_basebackup, if there is no other way. */
  readonly copy: boolean;
}

/**
 * Whatever the server was, it becomes a standby of this primary; null, or why it could not, in the
 * words of the tool that failed.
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
