/** The kinds of value that pgherd supplies in place of the user, and the sentence for each. */

import { BACKUP_KINDS } from './kinds/backups.ts';
import { BUILT_IN_KINDS } from './kinds/built-in.ts';
import { CLIENT_KINDS } from './kinds/clients.ts';
import { CONTAINER_KINDS } from './kinds/containers.ts';
import { DETAIL_KINDS } from './kinds/details.ts';
import { KUBERNETES_KINDS } from './kinds/kubernetes.ts';
import { LAYOUT_KINDS } from './kinds/layout.ts';
import { LOAD_KINDS } from './kinds/load.ts';
import { PATRONI_KINDS } from './kinds/patroni.ts';
import { RECOVERY_KINDS } from './kinds/recovery.ts';
import { ROUTING_KINDS } from './kinds/routing.ts';
import { SUPERVISION_KINDS } from './kinds/supervision.ts';

export type { Topic } from './kinds/kind.ts';

/** A value that an import, a design or a default supplied in place of the user. */
export interface Assumption {
  readonly code: AssumptionCode;
  /** The dotted scenario path that replaces the value, as `--set` takes it. */
  readonly key: string;
  /** The value as a scenario would write it; null if the assumption is that the key is absent. */
  readonly value: unknown;
  readonly origin: 'import' | 'design' | 'default';
  /** One sentence. */
  readonly text: string;
}

/** Reports list the kinds in this order, so those that can change a verdict most come first. */
export const ASSUMPTION_KINDS = {
  ...LOAD_KINDS,
  ...LAYOUT_KINDS,
  ...CONTAINER_KINDS,
  ...BACKUP_KINDS,
  ...CLIENT_KINDS,
  ...PATRONI_KINDS,
  ...ROUTING_KINDS,
  ...SUPERVISION_KINDS,
  ...KUBERNETES_KINDS,
  ...RECOVERY_KINDS,
  ...DETAIL_KINDS,
  ...BUILT_IN_KINDS,
} as const;

export type AssumptionCode = keyof typeof ASSUMPTION_KINDS;

export const ASSUMPTION_CODES = Object.keys(ASSUMPTION_KINDS) as AssumptionCode[];

/** Returns an assumption with its sentence. */
export function assumption(
  code: AssumptionCode,
  key: string,
  value: unknown,
  origin: Assumption['origin'] = 'default',
): Assumption {
  return { code, key, value, origin, text: ASSUMPTION_KINDS[code].says([{ key, value }]) };
}
