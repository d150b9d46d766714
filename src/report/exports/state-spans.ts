import type { Nanoseconds } from '../../kernel/time.ts';
import type { Observed } from '../../measure/observed.ts';
import { SERVER_STATES, type ServerState } from '../../postgres/events.ts';

/** A period that a server spent in one state. */
export interface StateSpan {
  server: string;
  state: ServerState;
  from: Nanoseconds;
  to: Nanoseconds;
}

/** Records the states of all servers over a run. */
export class StateSpans {
  private readonly clock: Observed['clock'];
  private readonly ended: StateSpan[] = [];
  /** By server index. */
  private readonly current: StateSpan[];

  constructor({ clock, instances, postgres }: Observed) {
    this.clock = clock;
    this.current = instances.map(({ server: { name, state } }) => {
      return { server: name, state, from: clock.now, to: clock.now };
    });
    postgres.state.observe((at, index, state) => {
      const span = this.current[index]!;
      if (at > span.from) this.ended.push({ ...span, to: at });
      this.current[index] = { ...span, state: SERVER_STATES[state]!, from: at };
    });
  }

  finish(): StateSpan[] {
    return [...this.ended, ...this.current.map((span) => ({ ...span, to: this.clock.now }))];
  }
}
