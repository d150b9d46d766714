/**
 * Who of those on one core runs next: EEVDF, Linux's rule since 6.6, as 6.12 to 6.18 have it
 * (kernel/sched/fair.c; Stoica and Abdel-Wahab 1995, "Earliest Eligible Virtual Deadline First").
 *
 * Each task has a virtual runtime, which grows while it runs, the faster the less it weighs. Its
 * lag is what it is behind the weighted mean of its queue. Who is not ahead is eligible, and of
 * those the one runs whose virtual deadline comes first. Nobody gains by sleeping: the lag is
 * taken along, and who goes to sleep while ahead stays in the queue until the others have caught
 * up (DELAY_DEQUEUE). So one who does much in short visits, as a client's thread does, is ahead
 * most of the time, and is preempted by whom he wakes.
 *
 * Left out: slices of a task's own, and that the first is half as long; that who is picked again
 * after his slice is not protected in the next; other classes than the fair one, groups within
 * groups. A pick looks at all who wait: with thousands on a core that is most of what a visit
 * costs.
 */
import { MILLISECOND, type Nanoseconds } from '../../kernel/index.ts';
import { PROCESS, type Role } from './cores.ts';
import { DecayingMean } from './decaying-mean.ts';

/** CONFIG_HZ = 250, as Debian's kernels and the measured one have it. */
export const TICK = 4 * MILLISECOND;

/** What a run queue knows of a task (struct sched_entity). Virtual times are whole numbers. */
export class Entity {
  role: Role = PROCESS;
  /** That of its role when it woke. */
  weight = PROCESS.weight;
  vruntime = 0;
  deadline = 0;
  /** As it was when it left its queue; below 0: it had had more than its share. */
  lag = 0;
  /** `delayed`: it sleeps, and is in its queue still. */
  state: 'asleep' | 'runnable' | 'delayed' = 'asleep';
  /**
   * A core's own thread for the work of many: it stays there, and none of them owes for another.
   */
  isWorker = false;
  /** When it last had a core. */
  ranAt: Nanoseconds = 0;
  /** Whom it woke last, how often that was another than the time before, and since when. */
  lastWakee: Entity | null = null;
  flips = 0;
  flipsSince: Nanoseconds = 0;
  /** Its weight, for as much of the time as it has been in a queue. */
  readonly load = new DecayingMean();
}

export interface QueueRules {
  readonly slice: Nanoseconds;
  /** Who sleeps in the queue pays off what he owes, but saves nothing up (DELAY_ZERO). */
  readonly delayZero: boolean;
}

export class RunQueue<Task extends Entity = Entity> {
  /** All that are in it, the current one and the delayed ones too, in the order of their coming. */
  readonly tasks: Task[] = [];
  current: Task | null = null;
  /** How many are not delayed. */
  runnable = 0;
  /** `pick` is due (need_resched). */
  mustPick = false;
  /** The loads of all who were here last, asleep or not. */
  readonly load = new DecayingMean();
  private readonly clock: { readonly now: Nanoseconds };
  private readonly rules: QueueRules;
  private weight = 0;
  /** The sum of weights times virtual runtimes, counted from `zero`, which keeps it exact. */
  private sum = 0;
  private zero = 0;

  constructor(clock: { readonly now: Nanoseconds }, rules: QueueRules) {
    this.clock = clock;
    this.rules = rules;
  }

  /** The current task has run for so long (update_curr); at its deadline it gets the next one. */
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

  /** A task wakes up here; it preempts if it is the one to pick (check_preempt_wakeup_fair). */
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

  /** Who runs from now on; delayed ones whose turn it would be leave at last. */
  pick(): Task | null {
    let best = this.best();
    for (; best?.state === 'delayed'; best = this.best()) this.leave(best);
    this.mustPick = false;
    this.current = best;
    return best;
  }

  /** One that waits here waits there from now on, with its lag and what is left of its slice. */
  move(task: Task, to: RunQueue<Task>): void {
    const left = task.deadline - task.vruntime;
    this.leave(task);
    to.enter(task, left);
    if (to.current === null) to.mustPick = true;
  }

  /** What a task in the queue is behind, within what ticks can cause (update_entity_lag). */
  lagOf(task: Task): number {
    const limit = virtualOf(Math.max(2 * this.rules.slice, TICK), task);
    return Math.max(-limit, Math.min(limit, this.mean() - task.vruntime));
  }

  /** pick_eevdf. The current one goes on while it is eligible and in its slice (RUN_TO_PARITY). */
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

  /** place_entity: further off than its lag, for the mean comes towards it when it has joined. */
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

  /** The task's weight comes, or goes. */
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
