/** Keeps a scenario's own read routing true after standbys have been added or removed. */
import { entriesAt, type Values } from './values.ts';
import type { Wiring } from './wiring.ts';

export interface ReaderChange {
  /** The server that takes over from a list that becomes empty. */
  readonly primary: string;
  /** The new standbys that take connections. */
  readonly added: readonly string[];
  /** Whether a name is that of a server or group that no longer takes connections. */
  isGone(name: unknown): boolean;
  isStandby(name: unknown): boolean;
}

/**
 * Drops removed servers from read routing and connection strings, and adds the new ones to read
 * routing. Returns whether the scenario routes reads itself.
 */
export function replaceReaders(wiring: Wiring, change: ReaderChange): boolean {
  const { primary, added, isGone, isStandby } = change;
  const update = (owner: Values, key: string, more: readonly string[]) => {
    if (owner[key] === undefined) return;
    const before = [owner[key]].flat();
    // A list of endpoints reaches new standbys through those endpoints.
    if (before.every((name) => String(name).includes('.'))) return;
    if (more.length === 0 && !before.some(isGone)) return;
    const after = [...before.filter((name) => !isGone(name)), ...more];
    owner[key] = after.length > 0 ? after : [primary];
  };
  const routers = wiring.connections().filter(({ key }) => key === 'reads');
  const records = entriesAt(wiring.values, 'dns').filter(([, record]) => 'readers' in record);
  for (const { owner, key } of routers) update(owner, key, added);
  for (const [, record] of records) update(record, 'readers', added);
  for (const group of wiring.clients) {
    const { connect } = group;
    if (typeof connect === 'object') update(connect as Values, 'hosts', []);
    else if (isGone(connect)) group['connect'] = primary;
    else if (added.length > 0 && isStandby(connect))
      group['connect'] = { hosts: [connect, ...added], load_balance_hosts: 'random' };
  }
  return routers.length + records.length > 0;
}
