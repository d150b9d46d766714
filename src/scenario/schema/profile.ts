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
  redo_per_byte: notNegative.optional().describe('crash recovery cost, in nanoseconds'),
  full_page_image: duration.optional(),
  page_fault: duration
    .optional()
    .describe("cost of a backend's first access to 64 kB of shared buffers, without huge pages"),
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
      .describe(
        "the part of an fsync that flushes the drive's cache; these flushes are serialized",
      ),
    stream: throughput.optional(),
    write_stream: throughput.optional().describe('throughput of a large write; default `stream`'),
  }).optional(),
  loopback: duration.optional().describe('one-way latency between two processes on the host'),
  processor: section('processor', {
    scheduler: word(...SCHEDULERS)
      .optional()
      .describe(
        '`eevdf` is the Linux scheduler, with a run queue per core: it gives more accurate ' +
          'tail latency on busy cores but is slower to simulate. The default is `fifo`, unless ' +
          'clients have `threads` on this host',
      ),
    delay_zero: flag.optional().describe('for `eevdf`: the Linux DELAY_ZERO feature; default on'),
    context_switch: duration.optional(),
    cache_refill: notNegative.optional(),
    private_refill: notNegative
      .optional()
      .describe('for `eevdf`: a multiplier for the CPU cache eviction between backends'),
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
    .describe(
      'multiplier for the CPU times of Patroni and etcd; 1 on a host where a prepared SELECT ' +
        'takes 23 us of backend time',
    ),
}).describe('a measured hardware profile, inline or as a file name');
