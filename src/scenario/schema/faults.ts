import { z } from 'zod';
import {
  bandwidth,
  count,
  duration,
  factor,
  fraction,
  law,
  name,
  oneOrMore,
  refuse,
  section,
  size,
  text,
  throughput,
  withCandidates,
  word,
} from './values.ts';

/** The section about what goes wrong, and when. */

const target = text.describe('a server, server.patroni, etcd.MEMBER, pgbouncer.POOL, host or zone');
const targets = oneOrMore(target);
const between = { from: targets.optional(), to: targets.optional(), between: z.array(targets) };

/** A server with other settings. */
const configured = { target, postgresql: z.record(z.string(), z.any()) };

const jump = z
  .union([z.string(), z.number()])
  .describe('a jump: a duration, negative to step the clock back');
const drift = z.number().min(-1e5).max(1e5).describe('a drift: microseconds gained per second');

/** Each kind of fault with what it takes. */
export const FAULT_KINDS = {
  crash: targets,
  power_off: targets,
  pause: targets,
  rolling_restart: targets,
  reload: z.union([targets, section('reload', configured)]),
  restart: z.union([targets, section('restart', configured)]),
  resize: section('resize', { target: target, hardware: name }),
  partition: z.array(targets).min(2, 'a partition needs at least two sides'),
  cut: section('cut', { from: targets, to: targets }),
  slow_network: section('slow_network', {
    ...between,
    between: between.between.length(2).optional(),
    delay: law.optional(),
    factor: factor.optional(),
    bandwidth: bandwidth.optional(),
  }),
  packet_loss: section('packet_loss', {
    ...between,
    between: between.between.length(2).optional(),
    loss: fraction,
  }),
  slow_disk: z.union([
    targets,
    section('slow_disk', {
      target: targets,
      factor: factor.optional(),
      fsync: law.optional(),
      read: law.optional(),
      write: law.optional(),
      throughput: throughput.optional(),
      iops: count(1).optional(),
    }),
  ]),
  disk_full: targets,
  zone_outage: targets,
  switchover: z.union([
    text,
    section('switchover', { from: target.optional(), to: target.optional() }),
    z.null(),
  ]),
  agent_check: section('agent_check', { target: target, says: text }),
  patronictl: z.union([
    word('pause', 'resume'),
    section('patronictl', {
      failover: name.optional(),
      restart: name.optional(),
      reinit: name.optional(),
      switchover: name.optional(),
      /** The time of a switchover, in the run's time. */
      scheduled: duration.optional(),
    }),
  ]),
  promote: target,
  remove_data_directory: target,
  snapshot: target,
  restore: z.union([target, section('restore', { target: target, rate: throughput.optional() })]),
  drop_slot: section('drop_slot', { target: target, slot: text }),
  clock_jump: section('clock_jump', { target: targets, by: jump }),
  clock_drift: section('clock_drift', { target: targets, ppm: drift }),
  cancel_queries: z.union([
    targets,
    section('cancel_queries', { target: targets, waiting_for: text.optional() }),
  ]),
  bulk_load: section('bulk_load', {
    target: target,
    size: size,
    rate: throughput.optional(),
    table: text.optional(),
  }),
  basebackup: z.union([
    target,
    section('basebackup', {
      target: target,
      checkpoint: word('spread', 'fast').optional(),
      max_rate: throughput.optional(),
    }),
  ]),
  drop: section('drop', {
    target: target,
    database: name.optional(),
    tablespace: name.optional(),
  }),
  connection_storm: section('connection_storm', {
    target: target,
    count: count(1, 1_000_000),
    over: duration.optional(),
    zone: text.optional(),
  }),
} as const;

export type FaultKind = keyof typeof FAULT_KINDS;

/** The names of all faults. */
export const FAULT_NAMES = Object.keys(FAULT_KINDS) as FaultKind[];

const optionalKinds = Object.fromEntries(
  Object.entries(FAULT_KINDS).map(([kind, schema]) => [kind, schema.optional()]),
) as { [Kind in FaultKind]: z.ZodOptional<(typeof FAULT_KINDS)[Kind]> };

const KEYS = ['at', 'when', 'for', ...FAULT_NAMES];

export const fault = z
  .strictObject(
    {
      at: law.optional(),
      when: section('when', { event: text, count: count(1).optional() }).optional(),
      for: duration.optional(),
      ...optionalKinds,
    },
    {
      error: (issue) =>
        issue.code === 'unrecognized_keys'
          ? withCandidates('is not a kind of fault', KEYS)
          : 'a fault is written as {at: 60s, crash: pg1}',
    },
  )
  .transform((given, context) => {
    const kinds = FAULT_NAMES.filter((kind) => given[kind] !== undefined);
    if (kinds.length === 0 && context.issues.length > 0) return z.NEVER; // a misspelt kind is told
    if (kinds.length === 0) return refuse(context, given, 'needs a fault, such as crash: pg1');
    if (kinds.length > 1)
      return refuse(context, given, `has ${kinds.length} faults; write one per entry`);
    if ((given.at === undefined) === (given.when === undefined))
      return refuse(context, given, 'needs exactly one of `at` (a time) and `when` (an event)');
    return { ...given, kind: kinds[0]! };
  });

export const faults = z.array(fault).max(10_000);

const kindName = z.enum(FAULT_NAMES as [FaultKind, ...FaultKind[]], {
  error: withCandidates('is not a kind of fault', FAULT_NAMES),
});

/** What a hunt may draw: what the topology promises to survive. */
export const hunt = section('hunt', {
  faults: z
    .array(z.union([kindName, z.partialRecord(kindName, targets)]))
    .min(1, 'needs at least one kind of fault')
    .optional()
    .describe('kinds of fault, or {KIND: allowed targets}'),
  at_most: count(1, 1000).optional(),
  duration: duration.optional(),
});
