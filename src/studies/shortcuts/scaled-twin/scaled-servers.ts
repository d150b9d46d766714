/**
 * Scales a scenario's servers down: everything that holds data or counts rows, pages and
 * transaction IDs. Times stay, so checkpoints and vacuums happen when they would at full scale.
 * CPUs, disks and networks keep their speed, so nothing queues in the twin.
 */
import type { PostgresSettings } from '../../../postgres/guc/settings.ts';
import { WAL_PAGE_BYTES } from '../../../postgres/lsn.ts';
import { walBufferPages } from '../../../postgres/wal/retention.ts';
import type { Machine, Scenario, Server } from '../../../scenario/model.ts';
import { mapValues } from '../../baseline/scenario-copies.ts';

/** The private memory of one connection, which the twin needs in full. */
const BACKEND_BYTES = 1_600_000;

const AMOUNTS = [
  'autovacuum_analyze_threshold',
  'autovacuum_freeze_max_age',
  'autovacuum_multixact_freeze_max_age',
  'autovacuum_vacuum_insert_threshold',
  'autovacuum_vacuum_max_threshold',
  'autovacuum_vacuum_threshold',
  'autovacuum_work_mem',
  'bgwriter_lru_maxpages',
  'default_statistics_target',
  'gin_pending_list_limit',
  'maintenance_work_mem',
  'vacuum_failsafe_age',
  'vacuum_freeze_min_age',
  'vacuum_freeze_table_age',
  'vacuum_multixact_failsafe_age',
  'vacuum_multixact_freeze_min_age',
  'vacuum_multixact_freeze_table_age',
];
/** Postgres counts these in whole WAL segments. */
const WAL_SIZES = ['max_wal_size', 'min_wal_size', 'wal_keep_size', 'max_slot_wal_keep_size'];
/** Longer sleeps slow vacuum down exactly; a lower cost limit would fall below one page's cost. */
const VACUUM_DELAYS = ['autovacuum_vacuum_cost_delay', 'vacuum_cost_delay'];

function wholePages(bytes: number): number {
  return Math.max(1, Math.round(bytes / WAL_PAGE_BYTES)) * WAL_PAGE_BYTES;
}

export function scaledServers(
  scenario: Scenario,
  factor: number,
): Pick<Scenario, 'servers' | 'hosts'> {
  const groups = [...scenario.workload.clients.values()];
  const sessions = groups.reduce((sum, { count }) => sum + count, 0);
  const backendsOn = (host: string) =>
    [...scenario.servers.values()]
      .filter((server) => scenario.hosts.get(server.host)!.host === host)
      .reduce((sum, { settings }) => sum + Math.min(sessions + 1, settings.max_connections), 0);
  return {
    servers: mapValues(scenario.servers, (server) => scaledServer(server, factor)),
    hosts: mapValues(scenario.hosts, (spec) => {
      const backends = backendsOn(spec.host);
      if (backends === 0) return spec;
      return { ...spec, machine: scaledMachine(spec.machine, backends, factor) };
    }),
  };
}

function scaledServer(server: Server, factor: number): Server {
  const { xidAge, multixactAge, multixactMembers } = server.start;
  const start = {
    ...server.start,
    xidAge: Math.round(xidAge / factor),
    ...(multixactAge && { multixactAge: Math.round(multixactAge / factor) }),
    ...(multixactMembers && { multixactMembers: Math.round(multixactMembers / factor) }),
    hasNoCredits: false,
  };
  return { ...server, start, settings: scaledSettings(server.settings, factor) };
}

function scaledSettings(settings: PostgresSettings, factor: number): PostgresSettings {
  const segment = wholePages(settings.wal_segment_size / factor);
  const scaled: Record<string, unknown> = {
    ...settings,
    wal_segment_size: segment,
    shared_buffers: wholePages(settings.shared_buffers / factor),
    wal_buffers: walBufferPages(settings) * WAL_PAGE_BYTES,
  };
  // Values of 0 and -1 switch a feature off or refer to another setting.
  const change = (names: readonly string[], to: (value: number) => number) => {
    for (const name of names) {
      const value = scaled[name];
      if (typeof value === 'number' && value > 0) scaled[name] = to(value);
    }
  };
  change(AMOUNTS, (value) => Math.max(1, Math.round(value / factor)));
  change(WAL_SIZES, (bytes) => Math.floor(bytes / settings.wal_segment_size) * segment);
  change(VACUUM_DELAYS, (delay) => Math.round(delay * factor));
  return scaled as PostgresSettings;
}

/** The disk loses its burst credits and keeps its burst speed; `credits.ts` follows the credits. */
function scaledMachine(machine: Machine, backends: number, factor: number): Machine {
  const { disk, memoryBytes, walVolumeBytes } = machine;
  const reserved = Math.min(memoryBytes, backends * BACKEND_BYTES);
  return {
    ...machine,
    memoryBytes: Math.round(reserved + (memoryBytes - reserved) / factor),
    ...(walVolumeBytes && { walVolumeBytes: Math.round(walVolumeBytes / factor) }),
    disk: {
      ...disk,
      sizeBytes: Math.round(disk.sizeBytes / factor),
      limits: disk.limits.filter(({ name }) => !name.endsWith('credits')),
    },
  };
}
