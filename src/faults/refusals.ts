import type { Targets } from './fault.ts';
import { nameOf } from './words.ts';

/** The reason a process fault cannot apply to these targets, or null if it can. */
export function processRefusal(targets: Targets): string | null {
  const wrong = targets.find(
    ({ kind }) => kind === 'host' || kind === 'zone' || kind === 'clients',
  );
  return wrong ? `${nameOf(wrong)} is not a process; use power_off for hosts` : unbuilt(targets);
}

/** The error for an unsupported target, or null. `crash` filters out backends beforehand. */
export function unbuilt(targets: Targets): string | null {
  const backend = targets.find(({ kind }) => kind === 'backend');
  if (backend) return `${nameOf(backend)} supports only the crash fault`;
  const wrong = targets.find(({ kind }) => kind === 'pgbouncer');
  return wrong ? `${nameOf(wrong)} is not modelled` : null;
}
