/**
 * The life cycle of a Neon compute: it is suspended when idle and started on demand. Source: Neon's
 * manual, "Compute lifecycle".
 */
import {
  type Distribution,
  MILLISECOND,
  type Nanoseconds,
  NEVER,
  type Process,
  Signal,
} from '../kernel/index.ts';
import type { Instance } from '../replication/instance.ts';

/** `absent`: the compute's branch has not been created. */
export type ComputeState = 'absent' | 'suspended' | 'waking' | 'active' | 'suspending';

export interface ComputeOptions {
  /** The name in the event log, such as `neon.main`. */
  readonly name: string;
  /** The idle time before a suspension; NEVER disables scale to zero. */
  readonly suspendAfter: Nanoseconds;
  /** The time to provide a virtual machine, before Postgres starts. */
  readonly provisionTime: Nanoseconds;
  /** The time from the failure of its host until it starts on another. */
  readonly hostReplacement: Distribution;
  readonly initialState: 'absent' | 'suspended' | 'active';
}

/** How soon a compute that was busy is checked again. */
const BUSY_POLL = 500 * MILLISECOND;

export class Compute {
  readonly instance: Instance;
  state: ComputeState;
  /** Fires after each change of `state`. */
  readonly changed: Signal;
  /** Called after each change of `state`. */
  readonly listeners: ((state: ComputeState) => void)[] = [];
  private readonly options: ComputeOptions;
  /** The time of the last activity that open sessions no longer show. */
  private activeAt: Nanoseconds = 0;
  private isWanted = false;
  private readonly wanted: Signal;
  private powerOn: () => void = () => {};

  constructor(instance: Instance, options: ComputeOptions) {
    const { server } = instance;
    const { sim, events } = server.context;
    this.instance = instance;
    this.options = options;
    this.state = options.initialState;
    this.changed = new Signal(sim);
    this.wanted = new Signal(sim);
    events.connections.observe((at, index) => {
      if (index === server.index) this.activeAt = at;
    });
    sim.spawn(this.run());
    sim.spawn(this.replaceFailedHosts());
  }

  /** Whether the compute is stopped on purpose, or on its way to being stopped or started. */
  get isScaledToZero(): boolean {
    return this.state !== 'active';
  }

  /** Makes an absent compute available, once its branch exists. */
  create(): void {
    this.enter('suspended');
  }

  /** Records a new connection, and starts the compute if necessary. */
  request(): void {
    this.activeAt = this.instance.server.context.sim.now;
    if (this.state === 'active' || this.state === 'waking') return;
    this.isWanted = true;
    this.wanted.fire();
  }

  private *run(): Process {
    const { server } = this.instance;
    // Every server is built in service, which gives it the role that it starts in later.
    if (this.state !== 'active') {
      server.shutDownCleanly();
      this.powerOn = server.host.keepOff();
    }
    for (;;) {
      if (this.state !== 'active') yield* this.wake();
      if (this.options.suspendAfter === NEVER) return;
      yield* this.awaitIdleness();
      yield* this.suspend();
    }
  }

  /** A host that is off while the compute should be running has failed. */
  private *replaceFailedHosts(): Process {
    const { host, context } = this.instance.server;
    const { sim } = context;
    for (;;) {
      while (host.state !== 'off' || this.state !== 'active') yield host.changed.wait();
      const delay = this.options.hostReplacement.draw(sim.random(`${this.options.name}/replace`));
      const due = sim.now + delay;
      while (host.state === 'off' && sim.now < due) yield host.changed.wait(due);
      if (host.state !== 'off') continue;
      this.note('is started on another host');
      host.replace();
    }
  }

  private *wake(): Process {
    const { instance } = this;
    const { host, context } = instance.server;
    while (!this.isWanted) yield this.wanted.wait();
    this.isWanted = false;
    this.enter('waking');
    const began = context.sim.now;
    yield context.sim.hold(this.options.provisionTime);
    this.powerOn();
    while (host.state === 'off') yield host.changed.wait();
    instance.start('primary', null);
    while (instance.server.state === 'starting') yield instance.changed.wait();
    this.activeAt = context.sim.now;
    this.enter('active');
    const milliseconds = Math.round((context.sim.now - began) / MILLISECOND);
    if (instance.server.isRunning) this.note(`woke for a connection in ${milliseconds} ms`);
  }

  private *awaitIdleness(): Process {
    const { sim } = this.instance.server.context;
    const { suspendAfter } = this.options;
    for (;;) {
      const since = this.idleSince();
      if (since === null) {
        this.activeAt = sim.now;
        yield sim.hold(BUSY_POLL);
      } else if (sim.now < since + suspendAfter) yield sim.holdUntil(since + suspendAfter);
      else return;
    }
  }

  /**
   * Returns the time of the last activity, or null while there is any. An open transaction,
   * replication and autovacuum count as activity; an idle session does not. A server that a fault
   * has stopped is not suspended.
   */
  private idleSince(): Nanoseconds | null {
    const { server, senders } = this.instance;
    const others = senders.length + server.workers.size + server.autovacuum.workers.length;
    if (server.state !== 'primary' || server.host.state !== 'up' || others > 0) return null;
    let since = this.activeAt;
    for (const { idleSince, transaction } of server.backends) {
      if (idleSince === null || transaction.inBlock) return null;
      since = Math.max(since, idleSince);
    }
    return since;
  }

  private *suspend(): Process {
    const { instance } = this;
    const { server } = instance;
    this.enter('suspending');
    this.note(`is suspended for inactivity; idle sessions closed: ${server.backends.size}`);
    instance.stop();
    while (server.isRunning) yield instance.changed.wait();
    this.powerOn = server.host.keepOff();
    this.enter('suspended');
  }

  private enter(state: ComputeState): void {
    this.state = state;
    for (const listener of this.listeners) listener(state);
    this.changed.fire();
  }

  note(text: string): void {
    this.instance.server.context.sim.trace.note('compute', `${this.options.name} ${text}`);
  }
}
