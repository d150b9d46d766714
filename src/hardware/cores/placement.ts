/**
 * On which core a task runs, among cores that share their last cache (kernel/sched/fair.c:
 * select_task_rq_fair, sched_balance_rq). A task that wakes stays where it was or comes to its
 * waker, and takes an idle core if one is found; the busier the machine, the less is looked for
 * one. Afterwards it is moved seldom, and not while its caches are warm.
 *
 * Left out: that only a socket promises that its waker will sleep (here all do: WF_SYNC), packages
 * and hyper-threads as levels of their own, that a core whose pauses are short does not balance
 * before them (avg_idle).
 */
import { MICROSECOND, type Nanoseconds, type Random, SECOND } from '../../kernel/index.ts';
import type { Entity, RunQueue } from './run-queue.ts';

/** Loads that differ by less are balanced (imbalance_pct of a cache's domain). */
const IMBALANCE = 1.17;
/** Who has run within this is cache-hot (sysctl_sched_migration_cost). */
const MIGRATION_COST = 500 * MICROSECOND;
/** So often a balance fails before it takes such a one (cache_nice_tries). */
const CACHE_NICE_TRIES = 1;
/** Whom a process wakes while it starts: its parent, its client, threads of the kernel. */
const WOKEN_AT_START = 4;

type Queue = RunQueue<Entity>;

/** The first of those in which least are runnable. */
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

/** record_wakee: how often a task wakes another than the last time, halved each second. */
export function noteWakeup(waker: Entity, wakee: Entity, now: Nanoseconds): void {
  if (now - waker.flipsSince > SECOND) {
    waker.flips >>= 1;
    waker.flipsSince = now;
  }
  if (waker.lastWakee !== wakee) waker.flips++;
  waker.lastWakee = wakee;
}

/**
 * Whether the task is better off with its waker, who is about to sleep (wake_affine). Not where
 * both wake many, and one of them many more than there are cores to share (wake_wide). Whom an
 * interrupt wakes counts for who is interrupted, so a client's thread soon draws no backend any
 * more: they stay where they came to be, together or apart, and runs of one pgbench differ by that.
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
 * select_idle_sibling: the first that is idle of those that the task knows (the target, its former
 * core, the one before), else of those that follow the target; null if none is. `utilization`, from
 * 0 to 1, decides how many of these are looked at: none from 85 % on, and of two cores from 60 % on
 * (SIS_UTIL: update_idle_cpu_scan).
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

/** The other queue with the most load, of those in which somebody waits. */
export function busiest<Q extends Queue>(queues: readonly Q[], own: Q, now: Nanoseconds): Q | null {
  let found: Q | null = null;
  for (const queue of queues) {
    if (queue === own || queue.runnable < 2) continue;
    if (found === null || queue.load.at(now) > found.load.at(now)) found = queue;
  }
  return found;
}

/** Who waits in a queue, the one that has not run for the longest first. */
function waitingIn<Task extends Entity>({ tasks, current }: RunQueue<Task>): Task[] {
  const waiting = tasks.filter(
    (task) => task !== current && task.state === 'runnable' && !task.isWorker,
  );
  return waiting.sort((a, b) => a.ranAt - b.ranAt);
}

/**
 * Whom a core takes that has nothing to do: one who is cold, and after failures whoever there is.
 */
export function takenByIdle<Task extends Entity>(
  from: RunQueue<Task>,
  now: Nanoseconds,
  failures: number,
): Task[] {
  const first = waitingIn(from).slice(0, 1);
  return first.filter(({ ranAt }) => failures > CACHE_NICE_TRIES || now - ranAt >= MIGRATION_COST);
}

/** Whom a busy core takes: cold ones, for about half of what its load is less (detach_tasks). */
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
