/** Keeps a max_connections that pgherd supplies from replacing the limit of a managed service. */
import { findInstance } from '../../hardware/presets/instances.ts';
import { holds } from '../../scenario/assumptions/stored.ts';
import { isMap } from '../../scenario/expand/expansion.ts';
import { SERVICE_SECTIONS, SERVICES } from '../services/catalog.ts';
import { entriesAt, mapAt, remove, type Values, valueAt } from './values.ts';

/** Whether a section, a storage kind or an instance class puts the servers into a service. */
export function isInService(values: Readonly<Values>): boolean {
  const ofEach = (section: string, key: string): unknown[] =>
    entriesAt(values, section).map(([, entry]) => valueAt(entry, [key]));
  const kinds = ofEach('servers', 'storage').map((each) => (isMap(each) ? each['kind'] : each));
  return (
    SERVICE_SECTIONS.some((section) => section in values) ||
    SERVICES.some(({ storage }) => storage && kinds.includes(storage.kind)) ||
    ofEach('hardware', 'instance').some((name) => findInstance(String(name))?.service)
  );
}

/** Removes max_connections and its assumption, if a built-in workload has supplied it. */
export function removeAssumedLimit(values: Values): void {
  const entries = values['assumptions'];
  if (!Array.isArray(entries)) return;
  const entry = entries.find((each) => each?.code === 'connection-limit');
  if (entry?.key !== 'postgresql.max_connections' || !holds(values, entry)) return;
  remove(mapAt(values, 'postgresql'), 'max_connections');
  values['assumptions'] = entries.filter((each) => each !== entry);
}
