import { type Nanoseconds, SECOND } from '../../kernel/time.ts';
import { SERVER_STATES } from '../../postgres/events.ts';
import type { Observed } from '../observed.ts';

/** A shorter wait for standbys counts as latency, not as an outage. */
const LEAST = SECOND;

/** An interval in which a primary's commits waited for synchronous standbys and none completed. */
export interface StandbyWait {
  readonly server: number;
  /** When the first commit began to wait. */
  readonly since: Nanoseconds;
  /** The last change of synchronous_standby_names during the wait, or null. */
  readonly namedAt: Nanoseconds | null;
  /** When a commit was released or the server went down; null if they are still waiting. */
  readonly until: Nanoseconds | null;
}

/** Records waits of a second or more. */
export class StandbyWaits {
  private readonly run: Observed;
  private readonly over: StandbyWait[] = [];
  /** Per server, when it stopped accepting writes, which ended its waits; null while primary. */
  private readonly closedAt: (Nanoseconds | null)[];

  constructor(run: Observed) {
    this.run = run;
    this.closedAt = run.instances.map(() => null);
    run.postgres.state.observe((at, server, state) => {
      const isOpen = SERVER_STATES[state] === 'primary';
      this.closedAt[server] = isOpen ? null : (this.closedAt[server] ?? at);
    });
    run.instances.forEach(({ syncRep }, server) => {
      syncRep.released.observe((since, until) => {
        const wait = this.noted(server, since, until);
        if (wait.until! - since >= LEAST) this.over.push(wait);
      });
    });
  }

  /** All recorded waits, including those still in progress. */
  get list(): StandbyWait[] {
    const { clock, instances } = this.run;
    const open = instances.flatMap(({ syncRep: { waitingSince } }, server) =>
      waitingSince === null || clock.now - waitingSince < LEAST
        ? []
        : [this.noted(server, waitingSince, null)],
    );
    return [...this.over, ...open];
  }

  private noted(server: number, since: Nanoseconds, until: Nanoseconds | null): StandbyWait {
    const { configuredAt } = this.run.instances[server]!.syncRep;
    const namedAt = configuredAt > since ? configuredAt : null;
    return { server, since, until: this.closedAt[server] ?? until, namedAt };
  }
}
