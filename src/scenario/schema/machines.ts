import { z } from 'zod';
import { profile } from './profile.ts';
import {
  amount,
  bandwidth,
  count,
  duration,
  flag,
  fraction,
  law,
  name,
  named,
  section,
  size,
  text,
  throughput,
  word,
} from './values.ts';

/** Sections about where things run: network, hardware, hosts, servers and their settings. */

const byPair = <T extends z.ZodType>(value: T) => z.record(z.string(), value);

export const network = section('network', {
  zones: named(text.describe('the region of the zone')).optional(),
  rtt: byPair(law).optional(),
  bandwidth: byPair(bandwidth).optional(),
  loss: byPair(fraction).optional(),
}).describe('zones, and the round-trip times, bandwidth and packet loss between them');

export const disk = section('disk', {
  kind: text.optional(),
  read: law.optional(),
  write: law.optional(),
  fsync: law.optional(),
  iops: count(1).optional(),
  throughput: throughput.optional(),
  size: size.optional(),
});

export const machine = section('hardware', {
  instance: text.optional(),
  profile: z.union([profile, text]).optional(),
  cores: count(1, 4096).optional(),
  memory: size.optional(),
  network: bandwidth.optional(),
  disk: z.union([disk, text]).optional(),
  price: amount.optional().describe('US dollars per month'),
}).describe("a host's hardware: a cloud instance type, explicit figures, or both");

export const hardware = named(machine);

/** Settings as they stand in the file; what they mean depends on the version. */
const rawSettings = z.record(
  z.string(),
  z.union([z.string(), z.number(), z.boolean()], { error: 'must be a single value' }),
  { error: 'must be a map of settings, {file: PATH} or the text of a postgresql.conf' },
);
export const postgresql = rawSettings.describe(
  "PostgreSQL's settings and its version, 13 to 18: a map, {file: PATH}, or the text of a " +
    'postgresql.conf or of SHOW ALL',
);

export const hosts = named(
  section('hosts', {
    zone: name.optional(),
    hardware: name.optional(),
    host: name
      .optional()
      .describe('run as a container on this host, sharing its cores, memory and disk'),
  }),
);

export const tags = section('tags', {
  nofailover: flag.optional(),
  noloadbalance: flag.optional(),
  nosync: flag.optional(),
  nostream: flag.optional(),
  clonefrom: flag.optional(),
  failover_priority: count().optional(),
  sync_priority: count().optional(),
  replicatefrom: text.optional(),
});

const storage = z.union([
  section('storage', { kind: z.literal('local') }),
  section('storage', {
    kind: z.literal('aurora'),
    segment_size: size.optional(),
    copies: count(1, 15).optional(),
    write_quorum: count(1, 15).optional(),
    read_quorum: count(1, 15).optional(),
    zones: z.array(name).min(1).optional(),
  }),
  section('storage', {
    kind: z.literal('neon'),
    safekeepers: z.array(name).min(1).optional(),
    pageservers: z.array(name).min(1).optional(),
    local_file_cache: size.optional(),
    max_replication_write_lag: size.optional(),
  }),
  section('storage', {
    kind: z.literal('alloydb'),
    zones: z.array(name).min(1).optional(),
    columnar_cache: size.optional(),
    ultra_fast_cache: size.optional(),
  }),
]);

export const archive = section('archive', {
  throughput: throughput.optional(),
  latency: duration.optional(),
  fails: z.array(section('a failure', { at: duration, for: duration.optional() })).optional(),
}).describe('the WAL archive: its location, the time per segment, and when archiving fails');

const start = section('start', {
  buffers: word('warm', 'cold').optional(),
  os_cache: word('warm', 'cold').optional(),
  full_page_images: word('due', 'logged')
    .optional()
    .describe(
      'due (default): the run starts at a checkpoint, so the first change of each page logs a ' +
        'full-page image; logged: no page needs one until the next checkpoint',
    ),
  xid_age: count(0, 2_147_000_000).optional(),
});

export { start };

/** Enough for eight parts of 16 buffers each. */
const sampleSize = size.refine((bytes) => bytes >= 1024 * 1024, { error: 'must be at least 1MB' });

export const simulation = section('the simulation', {
  buffer_sample: z
    .union([
      z.enum(['auto', 'off'], { error: 'is not auto, off or a size such as 1GB' }),
      sampleSize,
    ])
    .optional(),
}).describe(
  'simulation detail: buffer_sample is how much of shared_buffers is simulated page by page, ' +
    'with the rest extrapolated; auto simulates all of it up to 16GB, and 1GB above that',
);

const mysql = section('MySQL’s replication', {
  rpl_semi_sync_source_timeout: z
    .union([duration, count(0).transform((milliseconds) => milliseconds * 1e6)])
    .optional(),
  rpl_semi_sync_source_wait_for_replica_count: count(1, 65_535).optional(),
  rpl_semi_sync_source_wait_point: word('AFTER_SYNC', 'AFTER_COMMIT').optional(),
}).describe('use MySQL-style semi-synchronous commit; everything else behaves as in Postgres');

export const server = section('a server', {
  mysql: mysql.optional(),
  zone: name.optional(),
  hardware: name.optional(),
  host: name.optional(),
  standby_of: name.optional(),
  replicas: count(1, 1000).optional(),
  storage: storage.optional(),
  recovery_min_apply_delay: z.union([z.string(), z.number()]).optional(),
  slot: flag.optional(),
  application_name: text.optional(),
  tags: tags.optional(),
  postgresql: postgresql.optional(),
  pg_hba: text.optional(),
  start: start.optional(),
});

export const servers = named(server).refine((given) => Object.keys(given).length > 0, {
  error: 'a scenario needs at least one server',
});
