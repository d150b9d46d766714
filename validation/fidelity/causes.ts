/**
 * Notes on the bundled measurements: how each experiment was used in development, and
 * the known causes of misses with the calibrated profile. Revise them when the model changes.
 */

const SCHEDULER = 'not blind: it guided the scheduler’s rules';

/** How far each experiment is a test of the model, by name. */
export const BASIS: Readonly<Record<string, string>> = {
  C2b: 'calibrated: the profile is derived from it; only WAL and three of the p99s are predicted',
  V1: `${SCHEDULER}, and one cache constant (250 us) was chosen on it`,
  V2: `${SCHEDULER}, and the measurement of standby and flush costs`,
  V3: 'predicted',
  V4: 'predicted',
  V5: SCHEDULER,
  V6: SCHEDULER,
  V7: 'predicted',
  V8: 'predicted',
  V9:
    `${SCHEDULER}, and it showed that authentication must follow pg_hba.conf` +
    '; PgBouncer’s cost per connection was fitted to the pooled run with -C, and its cost to ' +
    'other processes to pgbench’s CPU time in the other pooled run',
  V10: 'not blind: it decided which costs are measured on another server',
  V11: 'not blind: it guided the timing of Patroni’s steps and the client’s host order',
  V11b: 'not blind: three rules of Patroni 3.0.2 come from its logs, and timings from its host',
  V12: 'predicted',
};

export interface Cause {
  readonly experiments: readonly string[];
  /** One line, for the summary. */
  readonly text: string;
  /** The evidence, for the detailed report. */
  readonly evidence?: string;
}

export const CAUSES: readonly Cause[] = [
  {
    experiments: ['C2b'],
    text: 'WAL of tpcb-like is too high: the real tellers were already spread over more pages.',
    evidence:
      'The model prunes the tellers’ page at 7 of 10 updates, as PostgreSQL 15.18 does on new ' +
      'tables (14,176 times in 20,000 transactions). The measured 5.9 records per transaction ' +
      'leave no room for that.',
  },
  {
    experiments: ['V1', 'V6'],
    text:
      'Select-only with 4 clients is too fast: simulated clients share a core with their ' +
      'backends more often than real ones do.',
    evidence:
      'In a wake-up trace on another host, three runs of eight had each thread beside its ' +
      'backends (73,000 to 78,000 tps) and five did not (61,000 to 75,000). That kernel’s ' +
      'placement settings are not modelled.',
  },
  {
    experiments: ['V1', 'V2', 'V5'],
    text:
      'Writers on busy cores use too little CPU and have too short a tail: backends that a ' +
      'flush wakes in vain do not queue for a core one by one.',
  },
  {
    experiments: ['V1', 'V9'],
    text: 'With 256 clients the median is too high and the tail too short: real waits vary more.',
    evidence: 'The two repeats of V1 had medians of 2.3 and 4.0 ms.',
  },
  {
    experiments: ['V1', 'V2'],
    text:
      'One client is too slow: the model always wakes another core, while Linux often keeps ' +
      'processes that take turns on one.',
    evidence:
      'C2b takes 463 us pinned to two cores, 268 on one, and 435 unpinned. With a near standby, ' +
      'remote_apply took 0.593 ms and on 0.676, although on waits for less.',
  },
  {
    experiments: ['V2', 'V4'],
    text:
      'Under load, lag is too short and throughput too high: the real delay proxy queued for the ' +
      'same two cores.',
  },
  {
    experiments: ['V2'],
    text: 'The p99 with 32 clients varies by seed, because one disk stall delays all of them.',
    evidence: 'Each server has the longest stall of C1, 57 ms, once in 10,000 flushes.',
  },
  {
    experiments: ['V2'],
    text: 'The measured p99 of remote_apply at 10 ms is inflated by another process.',
  },
  {
    experiments: ['V2'],
    text: 'WAL with ANY is too low: the real runs wrote full-page images left from a checkpoint.',
    evidence: '0.04 to 0.06 images per transaction, or 240 to 370 bytes, are the whole difference.',
  },
  {
    experiments: ['V4'],
    text: 'The measured byte lag without a delay is noisy: a median of 70 samples, 0 to 160 kB.',
  },
  {
    experiments: ['V6'],
    text: 'The measurements fall into a fast and a slow group, by CPU placement.',
    evidence:
      'pgbench itself took 7.1 to 8.2 us per transaction in three runs and 10 to 10.8 in the ' +
      'others. With all pages cached the median was 0.037 ms at 1 GB and 0.053 ms at 1500 MB.',
  },
  {
    experiments: ['V7'],
    text: 'The maximum replay age is too high: the real one was sampled only every 0.2 s.',
  },
  {
    experiments: ['V9'],
    text:
      'Throughput is too high: TCP and the simple protocol are not calibrated, and concurrent ' +
      'forks do not contend in the kernel.',
    evidence:
      'With 16 clients a select took 53 us of CPU, and a connection 5.6 ms instead of 3.9 ms.',
  },
  {
    experiments: ['V10'],
    text: 'Execution over many pages is inexact: the model has one cost for a cold page.',
    evidence: 'A page took 4.4 us with pauses between queries, and 1.6 to 1.9 us without.',
  },
  {
    experiments: ['V10'],
    text: 'Scans of all partitions depend on page faults, which are modelled only when prepared.',
    evidence:
      'Simple took 1.03 ms, prepared 1.55 ms and EXPLAIN 1.86 ms. On another host the prepared ' +
      'query had 174 page faults per execution with 100 partitions, and none with 10 or 200.',
  },
  {
    experiments: ['V10'],
    text: 'Planning with a stable expression is too fast: timestamptz arithmetic is not costed.',
    evidence: 'It took 23 us per partition.',
  },
  {
    experiments: ['V10'],
    text: 'A large DELETE is too slow: real full-page images of adjacent pages cost less.',
  },
  {
    experiments: ['V10'],
    text:
      'Dropping many partitions is too fast: catalog cache reloads and the file system’s journal ' +
      'are not modelled.',
    evidence: 'Each of 8 of 100 partitions took 12 ms, and each of 42 of 500 took 14 ms.',
  },
  {
    experiments: ['V11b'],
    text:
      'Too few measurements lie in the simulated range: four clusters shared the two cores, and ' +
      'four of 24 isolations came within a second of a key renewal.',
    evidence: 'A switchover took 1.48 s with four clusters, and 1.42 s with one.',
  },
  {
    experiments: ['V12'],
    text:
      'Throughput is too high even without a pooler, because a real 10 ms sleep takes 10.4 ms. ' +
      'With a connection per transaction the gap is wider, because that host was busy.',
  },
  {
    experiments: ['V12'],
    text:
      'A pool fills too fast without a delay, where a real connection took 9 ms on the busy ' +
      'host, and too slowly with one, because the real delay spared the TCP handshake.',
  },
];
