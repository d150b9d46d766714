/** Reads the simulated servers as postgres_exporter's queries read real ones. */

import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { toSeconds } from '../../kernel/time.ts';
import { waitEventName } from '../../measure/metrics/server/waits.ts';
import { groupsOfSessions, type Observed } from '../../measure/observed.ts';
import type { SeriesPoints } from '../../measure/series/series.ts';
import { CONFLICT_REASONS } from '../../postgres/protocol/recovery-conflict.ts';
import type { Server } from '../../postgres/server.ts';
import { CPU } from '../../postgres/waits.ts';
import type { Instance } from '../../replication/instance.ts';
import type { World } from '../../run/build/world.ts';
import { stateOf } from '../../run/views/activity.ts';
import { FAMILIES, type FamilyName } from './metric-families.ts';
import { ServerCounters } from './server-counters.ts';

export type Labels = Readonly<Record<string, string>>;

/** A null value means that the series was absent from that scrape. */
export interface ScrapedSeries extends SeriesPoints {
  name: FamilyName;
  labels: Labels;
}

type Put = (name: FamilyName, value: number, labels?: Labels) => void;

/** The model has one database per server; it gets the name and OID of the default database. */
const DATABASE = { datid: '5', datname: 'postgres' };

/** The gauges that are 0, not unknown, when their row is absent. */
const ZERO_IF_ABSENT: readonly FamilyName[] = [
  'pg_stat_activity_count',
  'pg_stat_activity_max_tx_duration',
  'pg_stat_database_numbackends',
];

export class Scraper {
  private readonly world: World;
  private readonly run: Observed;
  private readonly counters: ServerCounters;
  private readonly groupOf: Int32Array;
  private readonly series = new Map<string, ScrapedSeries>();
  private scrapedAt = -1;

  constructor(world: World) {
    this.world = world;
    this.run = world.observed;
    this.counters = new ServerCounters(this.run);
    this.groupOf = groupsOfSessions(this.run.groups);
    this.scrape();
  }

  scrape(): void {
    const { now } = this.run.clock;
    if (now === this.scrapedAt) return;
    this.scrapedAt = now;
    const seconds = toSeconds(now);
    this.counters.followReplay();
    for (const instance of this.world.cluster.instances.values()) {
      this.scrapeServer(instance, (name, value, labels) =>
        this.put(name, { instance: instance.server.name, ...labels }, seconds, value),
      );
    }
    // Backfilled data has no staleness markers, so a gauge would otherwise keep its last value.
    for (const { name, t, v } of this.series.values()) {
      if (t.at(-1) === seconds || FAMILIES[name][0] !== 'gauge') continue;
      const absent = ZERO_IF_ABSENT.includes(name) ? 0 : null;
      if (v.at(-1) === absent) continue;
      t.push(seconds);
      v.push(absent);
    }
  }

  finish(): ScrapedSeries[] {
    this.scrape();
    return [...this.series.values()];
  }

  /** Records a value. Values with equal labels in one scrape add up, or keep the longest age. */
  private put(name: FamilyName, labels: Labels, seconds: number, value: number): void {
    const key = name + JSON.stringify(labels);
    const series = this.series.getOrInsert(key, { name, labels, t: [], v: [] });
    const { t, v } = series;
    if (t.at(-1) !== seconds) {
      t.push(seconds);
      v.push(value);
    } else if (name === 'pg_stat_activity_count') v[v.length - 1]! += value;
    else v[v.length - 1] = Math.max(v.at(-1)!, value);
  }

  private scrapeServer(instance: Instance, put: Put): void {
    const { server } = instance;
    const isRunning = server.state === 'primary' || server.state === 'hot standby';
    const isUp = isRunning && server.takesSessions && !server.group.frozen;
    put('pg_up', Number(isUp));
    if (!isUp) return;
    put('pg_wal_size_bytes', server.wal.segments.bytes);
    this.recovery(instance, put);
    this.database(server, put);
    this.activity(server, put);
    replication(instance, put);
    writers(server, this.run.postgresVersion, put);
    tables(server, put);
  }

  private recovery({ server, replay }: Instance, put: Put): void {
    const { lastReplayedAt } = this.counters.servers[server.index]!;
    const age = lastReplayedAt === null ? 0 : toSeconds(this.run.clock.now - lastReplayedAt);
    const isBehind = server.inRecovery && replay.position.value < server.wal.flushed.value;
    put('pg_replication_is_replica', Number(server.inRecovery));
    put('pg_replication_lag_seconds', isBehind ? age : 0);
    put('pg_replication_last_replay_seconds', age);
  }

  private database(server: Server, put: Put): void {
    const { commits, rollbacks, conflicts } = this.counters.servers[server.index]!;
    const { storage, temporary, backends, deadlocks } = server;
    put('pg_stat_database_numbackends', backends.size, DATABASE);
    put('pg_stat_database_xact_commit', commits, DATABASE);
    put('pg_stat_database_xact_rollback', rollbacks, DATABASE);
    put('pg_stat_database_blks_hit', storage.pool.hits, DATABASE);
    put('pg_stat_database_blks_read', storage.pool.reads, DATABASE);
    put('pg_stat_database_deadlocks', deadlocks, DATABASE);
    put('pg_stat_database_temp_files', temporary.files, DATABASE);
    put('pg_stat_database_temp_bytes', temporary.pages * PAGE_BYTES, DATABASE);
    let total = 0;
    CONFLICT_REASONS.forEach((reason, i) => {
      if (reason === 'database') return; // not a column of pg_stat_database_conflicts
      put(`pg_stat_database_conflicts_confl_${reason}`, conflicts[i]!, DATABASE);
      total += conflicts[i]!;
    });
    put('pg_stat_database_conflicts', total, DATABASE);
  }

  private activity(server: Server, put: Put): void {
    const { groups, postgresVersion, clock } = this.run;
    for (const backend of server.backends) {
      const { wait, transaction } = backend;
      const name = wait.is(CPU) ? '.' : waitEventName(wait.name, postgresVersion);
      const [type = '', event = ''] = name.split('.');
      const labels = {
        datname: DATABASE.datname,
        state: stateOf(backend),
        application_name: groups[this.groupOf[transaction.session] ?? -1]?.options.name ?? '',
        backend_type: 'client backend',
        wait_event_type: type,
        wait_event: event,
      };
      const age = labels.state === 'idle' ? 0 : toSeconds(clock.now - transaction.startedAt);
      put('pg_stat_activity_count', 1, labels);
      put('pg_stat_activity_max_tx_duration', age, labels);
    }
  }
}

function replication({ server, senders, slots }: Instance, put: Put): void {
  const position = server.inRecovery ? server.wal.flushed.value : server.wal.written;
  for (const sender of senders) {
    if (sender.apply === 0) continue; // replay_lsn is null until the first reply
    const state = sender.streaming ? 'streaming' : 'catchup';
    const labels = { application_name: sender.applicationName, state };
    put('pg_stat_replication_pg_current_wal_lsn_bytes', position, labels);
    put('pg_stat_replication_pg_wal_lsn_diff', Math.max(0, position - sender.apply), labels);
  }
  for (const { name, kind, owner, restartLsn } of slots) {
    const labels = { slot_name: name, database: kind === 'logical' ? DATABASE.datname : '' };
    put('pg_replication_slots_active', Number(owner !== null), labels);
    if (restartLsn > 0) put('pg_replication_slots_pg_wal_lsn_diff', position - restartLsn, labels);
  }
}

/** Version 17 moved the checkpoint counters from pg_stat_bgwriter to pg_stat_checkpointer. */
function writers({ checkpointer, storage: { written } }: Server, version: number, put: Put): void {
  put('pg_stat_bgwriter_buffers_clean_total', written.bgwriter);
  if (version >= 17) {
    put('pg_stat_checkpointer_num_timed_total', checkpointer.timed);
    put('pg_stat_checkpointer_num_requested_total', checkpointer.requested);
    put('pg_stat_checkpointer_buffers_written_total', written.checkpointer);
    return;
  }
  put('pg_stat_bgwriter_checkpoints_timed_total', checkpointer.timed);
  put('pg_stat_bgwriter_checkpoints_req_total', checkpointer.requested);
  put('pg_stat_bgwriter_buffers_checkpoint_total', written.checkpointer);
  put('pg_stat_bgwriter_buffers_backend_total', written.backend);
}

/** A standby keeps no row counts or vacuum statistics. */
function tables({ storage, autovacuum, inRecovery }: Server, put: Put): void {
  if (inRecovery) return;
  storage.tables.forEach(({ definition }, index) => {
    const { liveTuples, deadTuples, autovacuums } = autovacuum.statistics[index]!;
    const labels = { datname: DATABASE.datname, schemaname: 'public', relname: definition.name };
    put('pg_stat_user_tables_n_live_tup', liveTuples, labels);
    put('pg_stat_user_tables_n_dead_tup', deadTuples, labels);
    put('pg_stat_user_tables_autovacuum_count', autovacuums, labels);
  });
}
