/**
 * One core's run queue under EEVDF, Linux's scheduler since 6.6, as in 6.12 to 6.18
 * (kernel/sched/fair.c; Stoica and Abdel-Wahab 1995, "Earliest Eligible Virtual Deadline First").
 *
 * A task's virtual runtime grows while it runs, inversely to its weight. Its lag is how far it
 * trails the queue's weighted mean. Of the tasks that are not ahead, the one with the earliest
 * virtual deadline runs. Sleeping gains nothing: lag is preserved, and a task that sleeps while
 * ahead stays queued until the others catch up (DELAY_DEQUEUE). A task that does much work in short
 * bursts, like a client thread, is thus usually ahead and is preempted by the tasks it wakes.
 *
 * Left out: per-task slices and the halved first slice; the loss of slice protection when a task is
 * picked twice in a row; other scheduling classes; nested groups. Picking scans all waiting tasks,
 * which dominates the simulator's cost with thousands on a core.
 */
import { MILLISECOND, type Nanoseconds } from '../../kernel/index.ts';
import { PROCESS, type ProcessRole } from './cores.ts';
import { DecayingMean } from './decaying-mean.ts';

/** CONFIG_HZ = 250, as in Debian's kernels and the measured one. */
export const TICK = 4 * MILLISECOND;

/** A task's scheduling state (struct sched_entity). Virtual times are integers. */
export class Entity {
  role: ProcessRole = PROCESS;
  /** The weight of its role when it last woke. */
  weight = PROCESS.weight;
  vruntime = 0;
  deadline = 0;
  /** Its lag when it left its queue; negative if it had run more than its share. */
  lag = 0;
  /** `delayed`: asleep but still in its queue. */
  state: 'asleep' | 'runnable' | 'delayed' = 'asleep';
  /** A per-core kernel thread that runs unrelated work. It never migrates and keeps no lag. */
  isWorker = false;
  /** The time at which it last ran. */
  ranAt: Nanoseconds = 0;
  /** The task it woke last; `flips` counts changes of wakee, last decayed at `flipsSince`. */
  lastWakee: Entity | null = null;
  flips = 0;
  flipsSince: Nanoseconds = 0;
  /** Its weight, averaged over time, counting only time spent in a queue. */
  readonly load = new DecayingMean();
}

export interface QueueRules {
  readonly slice: Nanoseconds;
  /** A delayed task can pay off negative lag but not gain positive lag (DELAY_ZERO). */
  readonly delayZero: boolean;
}

export class RunQueue<Task extends Entity = Entity> {
  /** All queued tasks in arrival order, including the current and delayed ones. */
  readonly tasks: Task[] = [];
  current: Task | null = null;
  /** The number of tasks that are not delayed. */
  runnable = 0;
  /** `pick` is due (need_resched). */
  mustPick = false;
  /** The load of all tasks that last ran here, asleep or not. */
  readonly load = new DecayingMean();
  private readonly clock: { readonly now: Nanoseconds };
  private readonly rules: QueueRules;
  private weight = 0;
  /** The weighted sum of virtual runtimes relative to `zero`, which keeps it exact. */
  private sum = 0;
  private zero = 0;

  constructor(clock: { readonly now: Nanoseconds }, rules: QueueRules) {
    this.clock = clock;
    this.rules = rules;
  }

  /** Charges `time` to the current task (update_curr) and renews an expired deadline. */
  charge(time: Nanoseconds): void {
    const task = this.current!;
    const virtual = virtualOf(time, task);
    task.vruntime += virtual;
    task.ranAt = this.clock.now;
    this.sum += task.weight * virtual;
    if (task.vruntime < task.deadline) return;
    task.deadline = task.vruntime + virtualOf(this.rules.slice, task);
    this.mustPick = true;
  }

  /** Enqueues a waking task, which preempts if it is the best pick (check_preempt_wakeup_fair). */
  wake(task: Task): void {
    if (task.state === 'delayed' && this.rules.delayZero && this.lagOf(task) > 0) this.leave(task);
    if (task.state === 'asleep') this.enter(task, virtualOf(this.rules.slice, task));
    else this.runnable++;
    task.state = 'runnable';
    if (this.current === null || this.best() === task) this.mustPick = true;
  }

  /** The current task goes to sleep. */
  sleep(): void {
    const task = this.current!;
    const keepsLag = !task.isWorker;
    if (keepsLag && !this.isEligible(task)) {
      task.state = 'delayed';
      this.runnable--;
    } else this.leave(task);
    if (!keepsLag) task.lag = 0;
    this.current = null;
    this.mustPick = true;
  }

  /** Picks the next task to run. Delayed tasks are dequeued when their turn comes. */
  pick(): Task | null {
    let best = this.best();
    for (; best?.state === 'delayed'; best = this.best()) this.leave(best);
    this.mustPick = false;
    this.current = best;
    return best;
  }

  /** Moves a waiting task to another queue, with its lag and the rest of its slice. */
  move(task: Task, to: RunQueue<Task>): void {
    const left = task.deadline - task.vruntime;
    this.leave(task);
    to.enter(task, left);
    if (to.current === null) to.mustPick = true;
  }

  /** A queued task's lag, clamped to what tick granularity can cause (update_entity_lag). */
  lagOf(task: Task): number {
    const limit = virtualOf(Math.max(2 * this.rules.slice, TICK), task);
    return Math.max(-limit, Math.min(limit, this.mean() - task.vruntime));
  }

  /** pick_eevdf. The current task continues while eligible and in its slice (RUN_TO_PARITY). */
  private best(): Task | null {
    const { current, tasks } = this;
    const mean = this.mean();
    if (current !== null && !this.mustPick && current.vruntime <= mean) return current;
    let best: Task | null = null;
    for (const task of tasks) {
      if (task.vruntime <= mean && (best === null || task.deadline < best.deadline)) best = task;
    }
    return best;
  }

  private isEligible(task: Task): boolean {
    return task.vruntime <= this.mean();
  }

  /** avg_vruntime, rounded down. */
  private mean(): number {
    if (this.weight === 0) return this.zero;
    const beyond = Math.floor(this.sum / this.weight);
    this.zero += beyond;
    this.sum -= beyond * this.weight;
    return this.zero;
  }

  /** place_entity: inflates the lag, because the mean shifts towards a task that joins. */
  private enter(task: Task, untilDeadline: number): void {
    const { weight } = this;
    const lag = weight === 0 ? 0 : Math.round((task.lag * (weight + task.weight)) / weight);
    task.vruntime = this.mean() - lag;
    task.deadline = task.vruntime + untilDeadline;
    task.state = 'runnable';
    this.tasks.push(task);
    this.runnable++;
    this.count(task, task.weight);
  }

  private leave(task: Task): void {
    const lag = this.lagOf(task);
    task.lag = task.state === 'delayed' && this.rules.delayZero ? Math.min(0, lag) : lag;
    if (task.state === 'runnable') this.runnable--;
    task.state = 'asleep';
    this.tasks.splice(this.tasks.indexOf(task), 1);
    this.count(task, -task.weight);
  }

  /** Adds a task's weight to the queue, or removes it if negative. */
  private count(task: Task, weight: number): void {
    const { now } = this.clock;
    this.weight += weight;
    this.sum += weight * (task.vruntime - this.zero);
    this.load.set(this.weight, now);
    task.load.set(Math.max(0, weight), now);
  }
}

/** calc_delta_fair. */
function virtualOf(time: Nanoseconds, { weight }: Entity): number {
  return Math.round((time * PROCESS.weight) / weight);
}
