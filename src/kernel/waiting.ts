import { Ring } from './ring.ts';
import type { ProcessId, Simulation } from './simulation.ts';
import { type Nanoseconds, NEVER } from './time.ts';

/** A FIFO wait list of processes. */
class Waiters {
  private readonly sim: Simulation;
  private readonly queue = new Ring(); // process, ticket, process, ticket, ...
  private tidyAt = 128;

  constructor(sim: Simulation) {
    this.sim = sim;
  }

  /** Adds the running process to the list, to wait at most until `deadline`. */
  join(deadline: Nanoseconds): void {
    const ticket = this.sim.park(deadline);
    if (this.queue.length >= this.tidyAt) this.tidy();
    this.queue.push(this.sim.running);
    this.queue.push(ticket);
  }

  /** Drops processes that timed out or were interrupted. Runs rarely, so its cost is amortized. */
  private tidy(): void {
    const { queue } = this;
    for (let n = queue.length / 2; n > 0; n--) {
      const process = queue.shift();
      const ticket = queue.shift();
      if (!this.sim.isWaiting(process, ticket)) continue;
      queue.push(process);
      queue.push(ticket);
    }
    this.tidyAt = Math.max(128, 2 * queue.length);
  }

  /** Wakes the first process that is still waiting. Returns false if there is none. */
  wakeFirst(): boolean {
    while (this.queue.length > 0) {
      if (this.sim.wake(this.queue.shift(), this.queue.shift())) return true;
    }
    return false;
  }

  wakeAll(): void {
    for (let n = this.queue.length / 2; n > 0; n--) {
      this.sim.wake(this.queue.shift(), this.queue.shift());
    }
  }
}

/** A broadcast event: firing it wakes all waiting processes. */
export class Signal {
  private readonly waiters: Waiters;

  constructor(sim: Simulation) {
    this.waiters = new Waiters(sim);
  }

  /** `yield signal.wait()`. With a deadline, `sim.timedOut` shows whether it expired. */
  wait(deadline: Nanoseconds = NEVER): undefined {
    this.waiters.join(deadline);
  }

  fire(): void {
    this.waiters.wakeAll();
  }
}

/**
 * A counting semaphore for n holders, first come, first served, handed over directly on release.
 * `if (latch.taken()) yield; ...; latch.release();`
 */
export class Latch {
  private free: number;
  private readonly waiters: Waiters;

  constructor(sim: Simulation, holders = 1) {
    this.free = holders;
    this.waiters = new Waiters(sim);
  }

  /** Acquires the latch. Returns true if the caller must yield first; it holds it on resuming. */
  taken(): boolean {
    if (this.free > 0) {
      this.free--;
      return false;
    }
    this.waiters.join(NEVER);
    return true;
  }

  release(): void {
    if (!this.waiters.wakeFirst()) this.free++;
  }
}

interface Waiter {
  readonly position: number;
  readonly process: ProcessId;
  readonly ticket: number;
  next: Waiter | null;
}

const TIDY_FROM = 64;

/**
 * A monotonically increasing position that processes can wait for. `if (mark.below(position))
 * yield;`
 */
export class Watermark {
  value: number;
  private readonly sim: Simulation;
  /** Waiters sorted by position, with ties in arrival order. */
  private first: Waiter | null = null;
  private last: Waiter | null = null;
  private count = 0;
  private tidyAt = TIDY_FROM;

  constructor(sim: Simulation, value = 0) {
    this.sim = sim;
    this.value = value;
  }

  /** The number of waiters, including any that timed out or were interrupted. */
  get waiters(): number {
    return this.count;
  }

  /** Returns true if `position` is not reached yet, in which case the caller must yield. */
  below(position: number, deadline: Nanoseconds = NEVER): boolean {
    if (position <= this.value) return false;
    const ticket = this.sim.park(deadline);
    if (this.count >= this.tidyAt) this.tidy();
    this.insert({ position, process: this.sim.running, ticket, next: null });
    return true;
  }

  /** Moves the mark forward and wakes the waiters that it reaches, lowest position first. */
  advance(value: number): void {
    if (value <= this.value) return;
    this.value = value;
    while (this.first !== null && this.first.position <= value) this.wakeFirst();
  }

  /** Wakes all waiters without moving the mark. */
  abandon(): void {
    for (let n = this.count; n > 0; n--) this.wakeFirst();
  }

  private wakeFirst(): void {
    const { process, ticket, next } = this.first!;
    this.first = next;
    if (next === null) this.last = null;
    this.count--;
    this.sim.wake(process, ticket);
  }

  private insert(waiter: Waiter): void {
    this.count++;
    if (this.last === null) this.first = this.last = waiter;
    else if (this.last.position <= waiter.position) {
      this.last.next = waiter;
      this.last = waiter;
    } else if (this.first!.position > waiter.position) {
      waiter.next = this.first;
      this.first = waiter;
    } else {
      let before = this.first!;
      while (before.next!.position <= waiter.position) before = before.next!;
      waiter.next = before.next;
      before.next = waiter;
    }
  }

  /** Drops waiters that timed out or were interrupted. */
  private tidy(): void {
    let waiter = this.first;
    this.first = this.last = null;
    this.count = 0;
    while (waiter !== null) {
      const { next } = waiter;
      waiter.next = null;
      if (this.sim.isWaiting(waiter.process, waiter.ticket)) this.insert(waiter);
      waiter = next;
    }
    this.tidyAt = Math.max(TIDY_FROM, 2 * this.count);
  }
}
