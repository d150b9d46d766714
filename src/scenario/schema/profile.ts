import type { z } from 'zod';
import { SCHEDULERS } from '../../hardware/cores/cores.ts';
import {
  amount,
  count,
  duration,
  flag,
  law,
  refuse,
  section,
  text,
  throughput,
  word,
} from './values.ts';

/*
 * A hardware profile: what was measured of a machine. It stands in the scenario itself or in a file
 * of its own. What it leaves out keeps its default; what `disk` says beside it goes before it.
 */

const VERBS = ['begin', 'select', 'update', 'insert', 'commit', 'rollback'] as const;

const statement = section('a statement', {
  plan: duration.optional(),
  execute: duration.optional(),
});

const statements = section(
  'statements',
  Object.fromEntries(VERBS.map((verb) => [verb, statement.optional()])) as Record<
    (typeof VERBS)[number],
    z.ZodOptional<typeof statement>
  >,
);

/** By the byte in nanoseconds, or a share that may exceed 1. */
const notNegative = amount.transform((value, context): number =>
  value >= 0 ? value : refuse(context, value, 'must not be negative'),
);

const costs = section('costs', {
  message: duration.optional(),
  statements: statements.optional(),
  commit: duration.optional(),
  recheck: duration.optional(),
  fork: duration.optional(),
  backend_start: duration.optional(),
  first_query: duration.optional(),
  backend_exit: duration.optional(),
  flush: duration.optional(),
  flush_in_kernel: duration.optional(),
  wake: duration.optional(),
  sleep: duration.optional(),
  latch: duration.optional(),
  wal_write: duration.optional(),
  wal_page_write: duration.optional(),
  wal_sender: duration.optional(),
  wal_sender_reply: duration.optional(),
  wal_receiver: duration.optional(),
  wal_receiver_reply: duration.optional(),
  redo_wake: duration.optional(),
  replay_record: duration.optional(),
  replay_per_byte: notNegative.optional().describe('nanoseconds'),
  replay_new_page: duration.optional(),
  redo_per_byte: notNegative.optional().describe('nanoseconds, after a crash'),
  full_page_image: duration.optional(),
  page_fault: duration
    .optional()
    .describe('a backend touches 64 kB of shared buffers for the first time, without huge pages'),
  page_hit: duration.optional(),
  page_read: duration.optional(),
  disk_read: duration.optional(),
  page_write: duration.optional(),
}).describe("CPU times of Postgres's processes");

export const profile = section('a profile', {
  measured_on: text.optional(),
  disk: section('disk', {
    read: law.optional(),
    write: law.optional(),
    fsync: law.optional(),
    queue_depth: count(1).optional(),
    flush_share: amount
      .transform((value, context): number =>
        value >= 0 && value <= 1 ? value : refuse(context, value, 'must be from 0 to 1'),
      )
      .optional()
      .describe("of an fsync, the flush of the drive's cache: one at a time"),
    stream: throughput.optional(),
    write_stream: throughput.optional().describe('of a large write; `stream` if not given'),
  }).optional(),
  loopback: duration.optional().describe('one way between two processes of the machine'),
  processor: section('processor', {
    scheduler: word(...SCHEDULERS)
      .optional()
      .describe(
        "`eevdf` is Linux's, with a run queue for each core: truer tails where cores are busy, " +
          'and slower to simulate. `fifo` if not given, unless clients have `threads` here',
      ),
    delay_zero: flag.optional().describe("of `eevdf`: Linux's feature DELAY_ZERO; on if not given"),
    context_switch: duration.optional(),
    cache_refill: notNegative.optional(),
    private_refill: notNegative
      .optional()
      .describe('of `eevdf`: what backends evict of one another, as a multiple of the usual'),
    core_wakeup: duration.optional(),
    core_wakeup_work: duration.optional(),
    crossing: duration.optional(),
    idle_work: duration.optional(),
    interrupted_every: duration.optional(),
    interruption: duration.optional(),
  }).optional(),
  costs: costs.optional(),
  agent_factor: notNegative
    .optional()
    .describe('CPU times of Patroni and etcd; 1 where a prepared SELECT takes a backend 23 us'),
}).describe('what was measured of a machine, or the file in which it stands');
