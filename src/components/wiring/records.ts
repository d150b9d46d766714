/** The DNS records through which clients find the servers of many designs. */
import type { Endpoints } from './rules.ts';
import { entriesAt } from './values.ts';
import type { Connection, Wiring } from './wiring.ts';

/** As for the endpoints of RDS and Aurora. */
const TTL = '5s';

export function addPrimaryRecord(wiring: Wiring): Endpoints {
  const cluster = wiring.primaries.length > 1 ? { cluster: wiring.primary } : {};
  return { writes: wiring.addEntry('dns', 'primary', { ttl: TTL, ...cluster }), mayBeStale: true };
}

/** Points the connections, if there are any, at a new record that follows the primary. */
export function followPrimary(wiring: Wiring, connections: readonly Connection[]): void {
  if (connections.length === 0) return;
  const { writes } = addPrimaryRecord(wiring);
  for (const connection of connections) wiring.connect(connection, writes);
}

/** Returns a record that rotates over the standbys among `servers`; an existing one gains them. */
export function addReaderRecord(wiring: Wiring, servers: readonly string[]): string {
  const [name, record] = entriesAt(wiring.values, 'dns').find(([, e]) => 'readers' in e) ?? [];
  if (!record) return wiring.addEntry('dns', 'readers', { readers: [...servers], ttl: TTL });
  record['readers'] = [...new Set([record['readers'], servers].flat())];
  return `dns.${name}`;
}
