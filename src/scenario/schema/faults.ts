import { z } from 'zod';
import {
  bandwidth,
  count,
  duration,
  factor,
  fraction,
  law,
  name,
  ofKind,
  oneOrMore,
  optional,
  refuse,
  section,
  size,
  text,
  throughput,
  withCandidates,
  word,
} from './values.ts';

/** The `faults` and `hunt` sections. */

const target = ofKind('target', text);
const targets = oneOrMore(target);
const link = {
  from: optional(targets, 'the senders, with `to`; only this direction is affected'),
  to: optional(targets, 'the receivers, with `from`'),
  between: optional(
    z.array(targets).length(2),
    'two sides, instead of `from` and `to`; both directions are affected',
  ),
};

/** A server and the settings to change on it. */
const configured = {
  target: target.describe('the server'),
  postgresql: z
    .record(z.string(), z.any())
    .describe(
      'the settings to change: synchronous_standby_names by `reload`; by `restart`, those ' +
        'that a standby needs at least as high as its primary, such as max_connections',
    ),
};

const jump = ofKind('jump', z.union([z.string(), z.number()]));
const drift = ofKind('drift', z.number().min(-1e5).max(1e5));

/** The arguments of each kind of fault. */
export const FAULT_KINDS = {
  crash: targets.describe('kills a process'),
  power_off: targets.describe('cuts the power of hosts'),
  pause: targets.describe('freezes processes or whole hosts'),
  rolling_restart: targets.describe('restarts servers one at a time'),
  reload: z
    .union([targets, section('reload', configured)])
    .describe('reloads HAProxy, or a server with changed settings'),
  restart: z
    .union([targets, section('restart', configured)])
    .describe('restarts processes, or a server with changed settings'),
  resize: section('resize', {
    target: target.describe('the server whose host changes'),
    hardware: name.describe('the entry of `hardware` to take the cores and memory from'),
  }).describe('gives a host other cores and memory; needs `for`, the time that the host is down'),
  partition: z
    .array(targets)
    .min(2, 'a partition needs at least two sides')
    .describe('splits the network into the listed sides'),
  cut: section('cut', {
    from: targets.describe('the senders whose packets are dropped'),
    to: targets.describe('the receivers that the packets no longer reach'),
  }).describe('drops packets in one direction'),
  slow_network: section('slow_network', {
    ...link,
    delay: optional(law, 'delay added in each affected direction; default none'),
    factor: optional(factor, "a multiplier for the link's own delay; default 1"),
    bandwidth: optional(bandwidth, 'a bandwidth limit in each affected direction; default none'),
  }).describe('adds delay or a bandwidth limit to network links'),
  packet_loss: section('packet_loss', {
    ...link,
    loss: fraction.describe('the probability that a packet is dropped'),
  }).describe('drops a share of the packets on network links'),
  slow_disk: z
    .union([
      targets,
      section('slow_disk', {
        target: targets.describe('the hosts whose disks are slowed'),
        factor: optional(
          factor,
          'a multiplier for the time of each request; default 10 if no other key is given, else ' +
            '1',
        ),
        fsync: optional(law, "the latency of an fsync; default the disk's own"),
        read: optional(law, "the latency of a read; default the disk's own"),
        write: optional(law, "the latency of a write; default the disk's own"),
        throughput: optional(throughput, 'an additional throughput limit; default none'),
        iops: optional(count(1), 'an additional limit on requests per second; default none'),
      }),
    ])
    .describe('slows the disks of hosts'),
  disk_full: targets.describe('fills the disks of hosts'),
  zone_outage: targets.describe('cuts the power of all hosts in zones'),
  switchover: z
    .union([
      text,
      section('switchover', {
        from: optional(target, 'the server that hands over; default the current primary'),
        to: optional(target, 'the server that takes over; default the best candidate'),
      }),
      z.null(),
    ])
    .describe(
      'asks the HA manager for a planned switchover, to the named server or the best ' +
        'candidate',
    ),
  agent_check: section('agent_check', {
    target: target.describe('the server whose agent replies'),
    says: text.describe('the reply, such as drain, maint, down, 50% or maxconn:20'),
  }).describe("changes a server's reply to HAProxy's agent check"),
  patronictl: z
    .union([
      word('pause', 'resume'),
      section('patronictl', {
        failover: optional(name, 'the server to fail over to'),
        restart: optional(name, 'the server to restart'),
        reinit: optional(name, 'the server to rebuild'),
        switchover: optional(name, 'the server to switch over to'),
        scheduled: optional(
          duration,
          'with `switchover`: when it takes place, from the start of the run; default at once',
        ),
      }),
    ])
    .describe('runs one patronictl command'),
  promote: target.describe('calls pg_promote() on a standby'),
  remove_data_directory: target.describe("deletes a server's data directory"),
  snapshot: target.describe("takes a snapshot of a server's volume"),
  restore: z
    .union([
      target,
      section('restore', {
        target: target.describe('the server to restore'),
        rate: optional(
          throughput,
          'how fast the files are copied; default 100 million bytes per second',
        ),
      }),
    ])
    .describe('restores a server from its last snapshot'),
  drop_slot: section('drop_slot', {
    target: target.describe('the server that has the slot'),
    slot: text.describe('the name of the slot'),
  }).describe('drops a replication slot'),
  clock_jump: section('clock_jump', {
    target: targets.describe('the hosts whose clocks are stepped'),
    by: jump.describe('the size of the step; a negative duration steps the clock back'),
  }).describe('steps the wall clocks of hosts'),
  clock_drift: section('clock_drift', {
    target: targets.describe('the hosts whose clocks drift'),
    ppm: drift.describe('microseconds gained per second, or lost if negative'),
  }).describe('makes the wall clocks of hosts run fast or slow'),
  cancel_queries: z
    .union([
      targets,
      section('cancel_queries', {
        target: targets.describe('the servers whose statements are cancelled'),
        waiting_for: optional(
          text,
          'cancel only statements in this wait event, such as SyncRep; default all statements',
        ),
      }),
    ])
    .describe('cancels running statements'),
  bulk_load: section('bulk_load', {
    target: target.describe('the server to load into'),
    size: size.describe('the amount of data'),
    rate: optional(throughput, 'the loading speed; default as fast as possible'),
    table: optional(text, 'the table to load; default the largest'),
  }).describe('loads data with COPY in one transaction'),
  basebackup: z
    .union([
      target,
      section('basebackup', {
        target: target.describe('the standby to rebuild'),
        checkpoint: optional(
          word('spread', 'fast'),
          'the kind of checkpoint that the backup starts with; default spread',
        ),
        max_rate: optional(throughput, 'a limit on the transfer rate; default none'),
      }),
    ])
    .describe('rebuilds a standby with pg_basebackup'),
  drop: section('drop', {
    target: target.describe('the primary to run DROP on'),
    database: optional(name, 'the database to drop'),
    tablespace: optional(name, 'the tablespace to drop, instead of a database'),
  }).describe('drops a database or a tablespace'),
  connection_storm: section('connection_storm', {
    target: target.describe('the server to connect to'),
    count: count(1, 1_000_000).describe('the number of connections'),
    over: optional(duration, 'the time over which the connections are opened; default 0s'),
    zone: optional(text, 'the zone that they come from; default the first zone'),
  }).describe('opens many idle connections to a server'),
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
      at: optional(
        law,
        'when the fault starts, from the start of the run; a distribution gives a random time',
      ),
      when: optional(
        section('when', {
          event: text.describe('the name of the event, such as txn.acknowledged'),
          count: optional(count(1), 'which occurrence of the event starts the fault; default 1'),
        }),
        'start the fault at an event, instead of `at`',
      ),
      for: optional(
        duration,
        'how long the fault lasts, if it can be undone; default until the end of the run',
      ),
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
    if (kinds.length === 0 && context.issues.length > 0) return z.NEVER; // already reported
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

/** The search space of `pgherd hunt`. */
export const hunt = section('hunt', {
  faults: optional(
    z
      .array(z.union([kindName, z.partialRecord(kindName, targets)]))
      .min(1, 'needs at least one kind of fault'),
    'the kinds of fault to try, each a name or {KIND: allowed targets}; default those ' +
      'that the topology should tolerate',
  ),
  at_most: optional(count(1, 1000), 'the maximum number of faults in one schedule; default 3'),
  duration: optional(
    duration,
    'the simulated time of each trial; default derived from the time that the topology ' +
      'needs to recover',
  ),
});
