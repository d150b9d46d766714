import { COMPONENTS } from '../../components/catalog.ts';
import { type Nanoseconds, SECOND } from '../../kernel/index.ts';
import type { Scenario } from '../../scenario/model.ts';

/** One step in the chain of timeouts. */
export interface Delay {
  /** Describes the wait and the settings that determine it. */
  readonly what: string;
  readonly duration: Nanoseconds;
}

export function recoveryBound(scenario: Scenario): Nanoseconds {
  return recoveryDelays(scenario).reduce((sum, { duration }) => sum + duration, 0);
}

export function recoveryDelays(scenario: Scenario): Delay[] {
  return [
    ...COMPONENTS.flatMap((each) => each.recoveryDelays?.(scenario) ?? []),
    { what: 'clients reconnect', duration: 2 * SECOND },
  ];
}
