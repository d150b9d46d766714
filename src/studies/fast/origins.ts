/** Says where each metric of an estimate comes from. A metric that is not listed is unavailable. */

/**
 * - `amount`: the twin's value times the factor;
 * - `same`: the twin's value;
 * - `transactions`: the twin's value times what the rates of its client groups were divided by;
 * - `summary`: the mixture of the windows' distributions or gauges;
 * - `mean`: the windows' mean, weighted by time;
 * - `ratio`: the windows' mean, weighted by transactions;
 * - `total`: the windows' counts, extrapolated to the time that they stand for;
 * - `highest`: the highest value of any window;
 * - `bill`: computed from the combined bill.
 */
export type Method =
  | 'amount'
  | 'same'
  | 'transactions'
  | 'summary'
  | 'mean'
  | 'ratio'
  | 'total'
  | 'highest'
  | 'bill';

const SCOPE = String.raw`((transactions|clients)\.[^.]+\.)?`;
const SERVER = String.raw`servers\.[^.]+\.`;
const TABLE = String.raw`${SERVER}tables\..+\.`;
const POOL = String.raw`(pgbouncer|odyssey|proxysql)\.[^.]+\.`;
const ANY = '(.+)';

/** Each rule is a prefix pattern and the names after it, in which `*` stands for any suffix. */
const RULES: readonly (readonly [Method, string, string])[] = [
  ['transactions', SCOPE, 'throughput.* offered.tps commits.*'],
  ['amount', SERVER, 'wal.bytes wal.records wal.fpi wal.fpi_bytes wal.size.* disk.used.*'],
  ['amount', SERVER, 'wal.rate.mean archiver.backlog.* checkpoints.buffers'],
  ['amount', SERVER, 'buffers.written_by.checkpointer autovacuum.refusals'],
  ['amount', TABLE, 'dead_tuples.* live_tuples.* bytes.* heap_bytes.* index_bytes.* xid_age.*'],
  ['amount', TABLE, 'vacuum_pages buffered_bytes'],
  ['same', TABLE, 'partitions.* bloat.* vacuums analyzes'],
  ['same', SERVER, 'checkpoints.timed checkpoints.requested archiver.archived archiver.failed'],
  ['same', SERVER, 'panics replication.senders slots.[^.]+.invalidated'],
  ['same', SERVER, 'slots.[^.]+.active slots.[^.]+.wal_status.*'],
  ['same', '', 'failover.count switchover.count promotions.count split_brain.* fencing.*'],
  ['summary', SCOPE, 'latency.* pool.wait.* partitions_scanned.* locks.* buffers_(hit|read).*'],
  ['summary', SCOPE, 'planning_time.* execution_time.* reads.staleness.*'],
  ['summary', SERVER, 'memory.* connections.(mean|min|max|end|p\\d+)'],
  ['summary', SERVER, 'replication.(sent|write|flush|replay)_lag.* replication.reported.*'],
  ['summary', SERVER, 'replication.visibility_delay.* replication.last_xact_replay_age.*'],
  ['summary', POOL, '(active|waiting|servers|busy|idle|wait|server_connections).*'],
  ['summary', '', 'storage.(read|flush)_latency.*'],
  ['mean', SERVER, 'cpu.utilization cpu.switching disk.utilization procarray.wait startup.*'],
  ['mean', SERVER, 'connections.(active|idle|idle_in_transaction)'],
  ['mean', POOL, 'utilization cpu.utilization'],
  ['mean', SCOPE, 'waits.* availability.* storage.busiest_node.*'],
  ['ratio', SERVER, 'buffers.hit_ratio procarray.snapshot_time'],
  ['ratio', SCOPE, 'queue.fraction'],
  ['ratio', '', 'reads.stale_fraction storage.(bytes|round_trips|reads)_per_commit'],
  ['total', SCOPE, 'errors errors.* retries pool.timeouts reads.total reads.stale'],
  ['total', SERVER, 'cpu.switches wal.flushes wal.buffers_full locks.waits locks.deadlocks'],
  ['total', SERVER, 'buffers.hits buffers.reads temporary.* subtrans.* semi_sync.* oom_kills'],
  ['total', SERVER, 'multixacts.created multixacts.members_created'],
  ['total', POOL, 'errors refused timeouts misrouted retries broken.* hostgroups.*'],
  ['highest', SCOPE, 'sessions unfinished outage.* queue.longest_wait'],
  ['highest', SERVER, 'buffers.hit_ratio.error buffers.sampled_one_of'],
  ['bill', '', 'cost.*'],
];

const PATTERNS = RULES.map(([method, prefix, names]) => {
  const choices = names
    .replace(/\.(?!])/g, '\\.')
    .replaceAll('*', ANY)
    .replaceAll(' ', '|');
  return { method, pattern: new RegExp(`^${prefix}(${choices})$`) };
});

/** Returns how a metric is estimated, or null if it cannot be. */
export function methodOf(metric: string): Method | null {
  return PATTERNS.find(({ pattern }) => pattern.test(metric))?.method ?? null;
}
