/** Changes the HA manager or service, and keeps the scenario's other parts. */
import { fencing } from '../fencing/definition.ts';
import { highAvailability } from '../high-availability.ts';
import { MANAGERS } from '../managers/catalog.ts';
import { followPrimary } from './records.ts';
import { entriesAt, remove } from './values.ts';
import type { Wiring } from './wiring.ts';

export function hasManager({ values }: Wiring): boolean {
  return MANAGERS.some(({ name }) => name in values);
}

/**
 * Removes the HA manager or service, with its DCS, its fencing and its storage. The clients of its
 * endpoints connect to `primary` instead.
 */
export function removeHosting(wiring: Wiring, primary: string): void {
  const { values, present } = wiring;
  const services = present.filter((each) => each.recoversPrimary).map(({ section }) => section);
  const isOfService = (target: string) => services.some((each) => target.startsWith(`${each}.`));
  for (const each of wiring.connections())
    if (wiring.targetsAt(each).some(isOfService)) wiring.connect(each, primary);
  remove(
    values,
    ...services,
    ...Object.keys({ ...highAvailability.sections, ...fencing.sections }),
  );
  for (const [, server] of entriesAt(values, 'servers')) remove(server, 'storage', 'tags');
}

/** Replaces the primary's name, and a proxy that has lost its HA manager, by a DNS record. */
export function reconnectToPrimary(wiring: Wiring, primary: string): void {
  const { values } = wiring;
  const dropped = wiring.present.filter(({ follows }) => follows && !(follows in values));
  if (dropped.length === 0 && Object.keys(wiring.servers).length === 1) return;
  const isDropped = (target: string) => dropped.some((r) => r === wiring.endpoint(target)?.rules);
  const stale = wiring.connections().filter(({ owner, key }) => {
    if (key === 'reads' && !(key in owner)) return false;
    if (wiring.targetsAt({ owner, key }).some(isDropped)) return true;
    return key !== 'reads' && (owner[key] ?? wiring.defaultTarget) === primary;
  });
  followPrimary(wiring, stale);
  remove(values, ...dropped.map(({ section }) => section));
}
