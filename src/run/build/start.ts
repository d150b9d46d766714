/**
 * Finds combinations of individually valid settings that make the postmaster exit at startup
 * (postmaster.c:PostmasterMain), with Postgres's messages. Not checked: min_wal_size and
 * max_wal_size below two segments, which a running server accepts on reload.
 */
import { named } from '../../postgres/guc/settings.ts';
import type { Scenario, Server } from '../../scenario/model.ts';
import type { Finding } from '../../scenario/problem.ts';

export function startFindings(scenario: Scenario): Finding[] {
  return [...scenario.servers.values()].flatMap((server) => {
    const why = reserved(server) ?? minimalWal(server) ?? segmentSize(server, scenario);
    if (why === null) return [];
    return [{ path: ['servers', server.group ?? server.name], why, atKey: true }];
  });
}

function segmentSize({ settings, primary }: Server, { servers }: Scenario): string | null {
  const { wal_segment_size: bytes } = settings;
  if (bytes === servers.get(primary)!.settings.wal_segment_size) return null;
  return `is a physical copy of ${primary}, so give both the same wal_segment_size`;
}

function reserved({ settings, version }: Server): string | null {
  const { max_connections: most, superuser_reserved_connections: own } = settings;
  const further = settings.reserved_connections ?? 0;
  if (own + further < most) return null;
  const name = (each: string) => named(settings, each);
  const plus = version >= 16 ? ` plus ${name('reserved_connections')} (${further})` : '';
  const kept = `${name('superuser_reserved_connections')} (${own})${plus}`;
  return `${kept} must be less than ${name('max_connections')} (${most})`;
}

function minimalWal({ settings, version }: Server): string | null {
  const name = (each: string) => named(settings, each);
  if (settings.wal_level !== 'minimal') return null;
  if (settings.archive_mode !== 'off') {
    return `WAL archival cannot be enabled when ${name('wal_level')} is "minimal"`;
  }
  if (settings.max_wal_senders === 0) return null;
  const needed = `requires ${name('wal_level')}${version >= 17 ? ' to be' : ''}`;
  return `WAL streaming (${name('max_wal_senders')} > 0) ${needed} "replica" or "logical"`;
}
