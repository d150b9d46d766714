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
      'it: those tellers had been spread over more pages by what ran before.',
  },
  {
    experiments: ['V1', 'V2'],
    text:
      'CPU per simple-update is within 9% up to 16 clients, and 12% and 17% too low with 64 and ' +
      '128. The server’s user time there is 2.9 to 3.1 times what C2b has on one core; idle ' +
      'cores, the coldest that C2b knows, make it 1.9 times, and the law of refills ends at ' +
      '2.5. Left out are lines that the two cores take from one another (buffer headers, lock ' +
      'tables, WAL positions), which C1 to C3, with one backend, cannot show, and the ' +
      'third-level cache.',
  },
  {
    experiments: ['V1'],
    text:
      'With 4 to 16 clients Postgres and pgbench had the cores 77, 85 and 88% busy, in the model ' +
      '88, 94 and 97%: a core of the model never idles while somebody waits. Linux leaves a ' +
      'process that has run within 0.5 ms on its core, though another idles. A trial with a ' +
      'queue for each core, woken processes on their last core, else on an idle one, else on ' +
      'one that is free 0.5 ms earlier, all caches lost with each move, changed throughput by ' +
      '3% at most: woken processes fill an idle core too soon.',
  },
  {
    experiments: ['V1'],
    text:
      'CPU per select-only is 15 and 13% too high with 16 and 64 clients and 20% too low with ' +
      '256: the law has one steepness and one share for all, and a select touches less than it ' +
      'supposes (C2b: 1.57 times across cores, simple-update 1.9); with 256 the backends’ own ' +
      'memory goes beyond the second-level cache. A trial with a share of its own for what ' +
      'writes, both from C2b, had select-only right with 16 and 64 clients and all the rest ' +
      'worse (36% with 128, 51% with 256): C2b does not tell how much of a cache an idle core ' +
      'has lost, and so not how much more there is to lose.',
  },
  {
    experiments: ['V1', 'V6', 'V9'],
    text:
      'Many sessions that live for seconds are young: without huge pages a backend takes a page ' +
      'fault for each 64 kB of shared buffers that it first touches, and the model charges none. ' +
      'On another machine a backend had 715, 1,670, 4,620 and 5,660 of them after 482, 1,300, ' +
      '7,800 and 38,000 selects (that rule gives 807, 1,730, 4,640 and 5,690), at 11 us each. ' +
      'The server’s system time here grows with the clients as it would by that: 7, 10 and 17 us ' +
      'a select with 16, 64 and 256 in V1, 15 and 39 with 16 and 256 in V9. C1 to C3 do not say ' +
      'what a fault costs.',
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
      '435, so that the scheduler let the two share a core at times. The model always wakes ' +
      'the other.',
  },
  {
    experiments: ['V1', 'V5', 'V6'],
    text:
      'Tails: the measured p99 of select-only is 2.4 to 9 times the median with 4 and more ' +
      'clients, that of simple-update 2.4 to 2.8 times. The model’s cores serve in the order ' +
      'of arrival, so its tails are those of flushes and of interruptions; missing is whom a ' +
      'scheduler that is fair by time prefers, and that some backends share a core with ' +
      'pgbench’s thread and others do not. A trial outside the model with Linux’s rules (EEVDF ' +
      'on a queue for each core, affine wake-ups, balancing) had the medians of simple-update ' +
      'with 4 to 16 clients within 3%, and still only a fifth to two thirds of most tails. ' +
      'Autogroups are not the cause: on another machine the tails were as long with all ' +
      'processes in one group.',
  },
  {
    experiments: ['V2'],
    text:
      'remote_apply at 10 ms with 8 and 32 clients was measured while something else used 0.5 ' +
      'and 1.0 of the two cores (foreign_cpu_cores): the p99 of 45 ms is not Postgres’s.',
  },
  {
    experiments: ['V2'],
    text:
      'With 8 clients and a near standby throughput is 16 to 23% too high. CPU of all processes ' +
      'was 423 us a transaction (server 235, standby 76, client 57, the rest the proxy’s and the ' +
      'kernel’s), of which the model has 356. What is left out of V1’s transactions is left out ' +
      'here: lines that two cores take from one another.',
  },
  {
    experiments: ['V2'],
    text:
      'One client and a near standby: primary, proxy and standby work one after the other, so ' +
      'that the scheduler may keep them on one core. remote_apply took 0.593 ms, on 0.676, ' +
      'though it waits for less. The model wakes another core each time (0.80 ms for both).',
  },
  {
    experiments: ['V2'],
    text:
      'The p99 with ANY and 32 clients is at the edge of what stalls do: each of three servers ' +
      'has C1’s longest one (57 ms) once in 10,000 flushes, and all 32 transactions wait for it. ' +
      'By the seed it is 27 to 72 ms.',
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
      'kB, mostly some images; the lag in time of the same samples is within its target.',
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
      'With 4 clients the measurements are of two kinds: in three runs (16 MB, zipf, 1 GB) ' +
      'pgbench took 7.1 to 8.2 us a transaction, in the others 10 to 10.8, though the buffer ' +
      'pool is nothing to a client; every page in the pool made 80,255 transactions a second at ' +
      '1 GB and 62,473 at 1500 MB. README calls it the placement: in the one kind thread and ' +
      'backends share a core (zipf has the median of C2b’s one core), in the other each message ' +
      'goes across. The model takes every second one across, is within 12% of the first kind ' +
      'and 30 to 33% above the second. The runs of one client made 15% fewer than V1’s.',
  },
];
