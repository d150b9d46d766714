/**
 * What is known of the causes of misses, from the measurements' own columns (server's user and
 * system time, records and images of WAL) and from what the model leaves out. Revised by hand
 * whenever the model changes; it speaks of the measurements that come with the harness only.
 */
export interface Cause {
  readonly experiments: readonly string[];
  readonly text: string;
}

export const CAUSES: readonly Cause[] = [
  {
    experiments: ['V11'],
    text:
      'No blind test: V11’s switchovers were 0.3 s too fast, so that their steps were measured ' +
      'with a real Patroni, and V11b’s logs showed three more rules (in which order a client ' +
      'asks etcd for its members, when it renews a lease, what it writes before it promotes). ' +
      'Nothing is fitted: each is in the source of 3.0.2.',
  },
  {
    experiments: ['V11'],
    text:
      'Nor is the range of switchovers one: two of 1.30 s lay below it, and three things were ' +
      'looked into. The measured outages are 26 or 29 ticks where the successor is the next ' +
      'host of the list and 27 where it is the last, so after a break the client went on with ' +
      'the next host; the simulated one had asked the same again. The disk writes faster than ' +
      'it reads (C1), which shortens a promotion by 5 ms. And Patroni’s times, which fit 20 ' +
      'switchovers on a slower machine, are scaled by a SELECT. No value is taken from V11.',
  },
  {
    experiments: ['V11b'],
    text:
      'Of the 24 leaders that were cut off while another member led etcd, four were struck ' +
      'within a second after they had renewed their key, and so were missed for the longest time ' +
      'that there is. Four clusters on two cores took 1.48 s for a switchover, one alone 1.42.',
  },
  {
    experiments: ['V10'],
    text:
      'No blind test: the costs of planning, of partitions, of pages that are in no cache and of ' +
      'files on the disk were measured on another 15.18 (a like machine that others used, least ' +
      'of many), but which mechanisms to measure, and which of two measurements to take (a page ' +
      '1.4 us by pgbench and 1.7 by EXPLAIN; a file 0.6 ms alone and 1.2 in a DROP), was decided ' +
      'with the errors in view.',
  },
  {
    experiments: ['V10'],
    text:
      'Execution of many pages by EXPLAIN is half of what was measured, by pgbench up to 34% ' +
      'more (customers, no partitions): 4.4 us a page were measured with pauses between queries ' +
      'and 1.6 to 1.9 without. The model has one value for a page that no cache holds, and lets ' +
      'caches cool by what others do, of which there is nothing here.',
  },
  {
    experiments: ['V10'],
    text:
      'All partitions by pgbench: simple took 1.03 ms, prepared 1.55, though it does not plan. ' +
      'On another machine the prepared one had 174 page faults an execution with 100 partitions, ' +
      'the simple one none, and with 10 and 200 neither: memory of the scans that goes back to ' +
      'the kernel or does not. The model has it for prepared ones; EXPLAIN, which took 1.86 ms ' +
      'for what the simple protocol does in 1.03, is not told from it.',
  },
  {
    experiments: ['V10'],
    text:
      'Planning with a stable expression: 23 us a partition were measured, 14 predicted, and on ' +
      'the other machine two comparisons with an index took 8 to 10. Evaluating timestamptz ' +
      'arithmetic for each estimate was not measured.',
  },
  {
    experiments: ['V10'],
    text:
      'DELETE of a month takes twice as long: 3,300 images at 18 us, as C2 has it of updates all ' +
      'over a table, are 60 ms; of pages in a row the other machine took 10 us each.',
  },
  {
    experiments: ['V10'],
    text:
      'Retention of 8 of 100 and 42 of 500 partitions is too fast: 12 and 14 ms each were ' +
      'measured, 9 and 8.5 predicted. Opening what is not in the session’s caches after each ' +
      'invalidation is left out, and so is the file system’s journal, which what came before ' +
      'keeps busy.',
  },
  {
    experiments: ['C2b'],
    text:
      'WAL of tpcb-like: the model prunes the tellers’ page at 7 of 10 updates, and so does ' +
      'PostgreSQL 15.18 on tables that are new (14,176 times in 20,000 transactions, besides ' +
      '10,387 of accounts). Measured were 5.9 records a transaction, which leaves no room for ' +
      'it: those tellers had been spread over more pages by what ran before. One run in five of ' +
      'the model has 8% less than the others.',
  },
  {
    experiments: ['V1', 'V6'],
    text:
      'Four clients of select-only: where two threads and four backends come to lie decides the ' +
      'run, and stays so for seconds. On another machine, by a trace of who woke whom, three ' +
      'runs of eight had each thread beside its backends (73,000 to 78,000 a second) and five ' +
      'had not (61,000 to 75,000). The model’s runs end side by side more often, where a thread ' +
      'and one backend take the core from each other four or five times in a row: more than half ' +
      'of their transactions take 20 us, of the real ones more than a tenth and never half. That ' +
      'kernel has settings of its own for placement, which are not modelled.',
  },
  {
    experiments: ['V1', 'V2', 'V5'],
    text:
      'Writers on busy cores take 2 to 11% less CPU than measured, and with 64 clients and more ' +
      'make a fifth more flushes. Those whom a flush wakes in vain are one piece of work here; ' +
      'in life each of them queues for a core and finds cold caches. Of the tails that is left ' +
      'out too, and that a commit’s leader has run for longer than others and so waits longer ' +
      'for its next turn.',
  },
  {
    experiments: ['V1', 'V9'],
    text:
      'With 256 clients the median is too high and the tail too short: more sessions race and ' +
      'others wait longer than in the model. The two repeats of V1 had medians of 2.3 and 4.0 ms.',
  },
  {
    experiments: ['V9'],
    text:
      'With 16 clients a select took 53 us of CPU, and takes 41 here: TCP and the simple ' +
      'protocol are by the defaults, of which C1 to C3 say nothing.',
  },
  {
    experiments: ['V9'],
    text:
      'One client with -C is no blind test: the first prediction was 170 a second, as the model ' +
      'had every client prove its password by SCRAM, which the measured server (trust) did not ' +
      'ask for. It follows the method of pg_hba.conf since. With 16 clients a connection took ' +
      '5.6 ms of CPU instead of 3.9, nearly all of the difference in the kernel; in the model ' +
      'forks and exits that meet cost each other only their caches.',
  },
  {
    experiments: ['V1'],
    text:
      'One client: C2b needs 463 us pinned to two cores and 268 on one; free to move it took ' +
      '435, so that the scheduler let the two share a core at times. The model always wakes the ' +
      'other.',
  },
  {
    experiments: ['V2'],
    text:
      'remote_apply at 10 ms with 8 and 32 clients was measured while something else used 0.5 ' +
      'and 1.0 of the two cores (foreign_cpu_cores): the p99 of 45 ms is not Postgres’s.',
  },
  {
    experiments: ['V2', 'V4'],
    text:
      'The proxy that delays WAL was a process on the same two cores, and on busy ones had to ' +
      'queue for them, there and back. Here it is a delay (C1’s ping-pong on an idle machine) ' +
      'and takes no CPU: lags behind 16 clients are too short, and throughput with a near ' +
      'standby or two too high.',
  },
  {
    experiments: ['V2'],
    text:
      'One client and a near standby: primary, proxy and standby work one after the other, so ' +
      'that the scheduler may keep them on one core. remote_apply took 0.593 ms, on 0.676, ' +
      'though it waits for less. The model wakes another core each time (0.84 ms for both).',
  },
  {
    experiments: ['V2'],
    text:
      'The p99 with 32 clients is at the edge of what stalls do: each server has C1’s longest ' +
      'one (57 ms) once in 10,000 flushes, and all 32 transactions wait for it. By the seed it ' +
      'is as measured, or half as long again at 2 ms and up to three times as long at 10.',
  },
  {
    experiments: ['V2'],
    text:
      'WAL with ANY: 0.04 to 0.06 images a transaction (wal_fpi_per_txn) were of pages that ' +
      'nobody had touched since the checkpoint, 240 to 370 bytes: all of the difference. What ' +
      'ran between the checkpoint and these runs is not in the data.',
  },
  {
    experiments: ['V4'],
    text:
      'Bytes that are not replayed without a delay: the median of 70 samples between 0 and 160 ' +
      'kB, mostly some images.',
  },
  {
    experiments: ['V7'],
    text:
      'The longest replay age is that of 82 to 199 samples, 0.2 s apart, and in the model that ' +
      'of any instant: without conflicts it is the longest pause between two commits.',
  },
  {
    experiments: ['V6'],
    text:
      'The measurements are of two kinds: in three runs (16 MB, zipf, 1 GB) pgbench took 7.1 to ' +
      '8.2 us a transaction, in the others 10 to 10.8, though the buffer pool is nothing to a ' +
      'client. With all pages in the pool the median was 0.037 ms at 1 GB and 0.053 at 1500 MB: ' +
      'no one value is within 15% of both. README calls it the placement. With one queue for all ' +
      'cores, which takes every second message across, throughput was nearer to the slow kind ' +
      '(30 to 33% above it), and the tails further from both. The runs of one client made 15% ' +
      'fewer than V1’s.',
  },
];
