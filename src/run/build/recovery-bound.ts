import { COMPONENTS } from '../../components/catalog.ts';
import type { Delay } from '../../components/outage-causes.ts';
import { type Nanoseconds, SECOND } from '../../kernel/index.ts';
import type { Scenario } from '../../scenario/model.ts';

export function recoveryBound(scenario: Scenario): Nanoseconds {
  return recoveryDelays(scenario).reduce((sum, { duration }) => sum + duration, 0);
}

export function recoveryDelays(scenario: Scenario): Delay[] {
  return [
    ...COMPONENTS.flatMap((each) => each.recoveryDelays?.(scenario) ?? []),
    { what: 'clients reconnect', duration: 2 * SECOND },
  ];
}
