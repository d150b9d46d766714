/**
 * Chooses a task's core among cores that share a last-level cache (kernel/sched/fair.c:
 * select_task_rq_fair, sched_balance_rq). A waking task stays on its core or moves to its waker's,
 * and prefers an idle core; the busier the host, the shorter the search for one. Later it is rarely
 * migrated, and not while its caches are warm.
 *
 * Left out: WF_SYNC applies to all wake-ups here, not only to sockets; packages and hyper-threads
 * as separate domains; skipping the balance before short idle periods (avg_idle).
 */
import { MICROSECOND, type Nanoseconds, type Random, SECOND } from '../../kernel/index.ts';
import type { Entity, RunQueue } from './run-queue.ts';

/** Loads within this ratio count as balanced (imbalance_pct of a cache domain). */
const IMBALANCE = 1.17;
/** A task that ran within this time is cache-hot (sysctl_sched_migration_cost). */
const MIGRATION_COST = 500 * MICROSECOND;
/** Failed balances before a cache-hot task is migrated (cache_nice_tries). */
const CACHE_NICE_TRIES = 1;
/** Distinct tasks that a starting process wakes: its parent, its client, kernel threads. */
const WOKEN_AT_START = 4;

type Queue = RunQueue<Entity>;

/** The first queue with the fewest runnable tasks. */
export function idlest<Q extends Queue>(queues: readonly Q[]): Q {
  return queues.reduce((best, each) => (each.runnable < best.runnable ? each : best));
}

/** A new process goes to one of the idlest cores (sched_balance_find_dst_cpu). */
export function start<Q extends Queue>(
  task: Entity,
  queues: readonly Q[],
  random: Random,
  now: Nanoseconds,
): Q {
  task.flips = WOKEN_AT_START;
  task.flipsSince = now;
  const least = idlest(queues).runnable;
  const among = queues.filter(({ runnable }) => runnable === least);
  return among[random.integer(0, among.length - 1)]!;
}

/** record_wakee: counts how often a task wakes a different task, halved every second. */
export function noteWakeup(waker: Entity, wakee: Entity, now: Nanoseconds): void {
  if (now - waker.flipsSince > SECOND) {
    waker.flips >>= 1;
    waker.flipsSince = now;
  }
  if (waker.lastWakee !== wakee) waker.flips++;
  waker.lastWakee = wakee;
}

/**
 * Whether the task should move to the core of its waker, which is about to sleep (wake_affine). It
 * does not if both wake many tasks, and one far more than there are cores (wake_wide). Wake-ups by
 * interrupts count for the interrupted task, so a client thread soon stops attracting backends.
 * They then stay where they happen to be, which makes pgbench runs differ.
 */
export function isDrawn(
  task: Entity,
  previous: Queue,
  waker: Queue,
  cores: number,
  now: Nanoseconds,
): boolean {
  const flips = [task.flips, waker.current?.flips ?? 0];
  const [fewer, more] = [Math.min(...flips), Math.max(...flips)];
  if (fewer >= cores && more >= fewer * cores) return false;
  if (waker.runnable === 1) return true;
  const load = task.load.at(now);
  const there = waker.load.at(now) - (waker.current?.load.at(now) ?? 0) + load;
  return there < (previous.load.at(now) - load) * (1 + (IMBALANCE - 1) / 2);
}

/**
 * select_idle_sibling: the first idle core among `known` (the target, the task's previous core and
 * the one before), else among the cores after the target; null if there is none. `utilization` (0
 * to 1) limits the second search, to no cores from 85%, or from 60% with two cores (SIS_UTIL:
 * update_idle_cpu_scan).
 */
export function idleNear<Q extends Queue>(
  queues: readonly Q[],
  known: readonly Q[],
  utilization: number,
): Q | null {
  const idle = known.find(({ runnable }) => runnable === 0);
  if (idle) return idle;
  const pressure = utilization * IMBALANCE;
  const depth = Math.floor(queues.length * (1 - pressure * pressure));
  const first = queues.indexOf(known[0]!) + 1;
  for (let i = 0; i < depth; i++) {
    const queue = queues[(first + i) % queues.length]!;
    if (queue.runnable === 0) return queue;
  }
  return null;
}

/** The most loaded other queue that has a waiting task; null if there is none. */
export function busiest<Q extends Queue>(queues: readonly Q[], own: Q, now: Nanoseconds): Q | null {
  let found: Q | null = null;
  for (const queue of queues) {
    if (queue === own || queue.runnable < 2) continue;
    if (found === null || queue.load.at(now) > found.load.at(now)) found = queue;
  }
  return found;
}

/** The waiting tasks of a queue, least recently run first. */
function waitingIn<Task extends Entity>({ tasks, current }: RunQueue<Task>): Task[] {
  const waiting = tasks.filter(
    (task) => task !== current && task.state === 'runnable' && !task.isWorker,
  );
  return waiting.sort((a, b) => a.ranAt - b.ranAt);
}

/** The task that an idle core pulls: a cache-cold one, or any after repeated failures. */
export function takenByIdle<Task extends Entity>(
  from: RunQueue<Task>,
  now: Nanoseconds,
  failures: number,
): Task[] {
  const first = waitingIn(from).slice(0, 1);
  return first.filter(({ ranAt }) => failures > CACHE_NICE_TRIES || now - ranAt >= MIGRATION_COST);
}

/** The tasks that a busy core pulls: cache-cold ones, up to half the load gap (detach_tasks). */
export function takenByBusy<Task extends Entity>(
  from: RunQueue<Task>,
  to: RunQueue<Task>,
  now: Nanoseconds,
): Task[] {
  const [more, less] = [from.load.at(now), to.load.at(now)];
  if (more <= less * IMBALANCE) return [];
  let imbalance = (more - less) / 2;
  return waitingIn(from).filter(({ load, ranAt }) => {
    if (now - ranAt < MIGRATION_COST || load.at(now) > imbalance) return false;
    imbalance -= load.at(now);
    return true;
  });
}
