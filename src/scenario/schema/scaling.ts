import { z } from 'zod';
import { count, duration, name, oneOrMore, optional, section, text, word } from './values.ts';

/** The sections for more than one primary. They are validated, but not simulated. */

export const citus = section('Citus', {
  version: optional(text, 'the Citus release'),
  coordinator: name.describe('the coordinator server'),
  workers: oneOrMore(name).describe('the worker servers'),
  shard_count: optional(count(1, 64_000), 'the shards of each distributed table'),
  shard_replication_factor: optional(count(1, 100), 'the copies of each shard'),
  max_adaptive_executor_pool_size: optional(
    count(1),
    'the maximum connections of one session to a worker',
  ),
  executor_slow_start_interval: optional(duration, 'the delay between new connections to a worker'),
  max_shared_pool_size: optional(count(0), 'the maximum connections of all sessions to a worker'),
  max_cached_conns_per_worker: optional(
    count(0),
    'the connections to a worker that a session keeps open',
  ),
  recover_2pc_interval: optional(duration, 'how often prepared transactions are recovered'),
  distributed_deadlock_detection_factor: optional(
    count(0),
    'the interval of distributed deadlock checks, as a multiple of deadlock_timeout',
  ),
  use_secondary_nodes: optional(
    word('never', 'always'),
    "whether reads go to the workers' standbys",
  ),
});

export const shards = section('shards', {
  by: word('hash', 'range', 'directory').describe('how a key is mapped to a shard'),
  key: text.describe('the sharding column'),
  servers: oneOrMore(name).describe('the servers that hold the shards'),
  count: optional(count(1), 'the number of shards'),
  ranges: optional(z.array(z.unknown()), 'for `range`: the bounds of the shards'),
  directory: optional(z.record(z.string(), name), 'for `directory`: the server of each key'),
  rebalance: optional(
    section('rebalance', {
      at: duration.describe('when the move starts'),
      to: oneOrMore(name).describe('the servers to spread the shards over'),
      parallel: optional(count(1), 'the shards that move at once'),
    }),
    'a move of shards during the run',
  ),
});

export const multiPrimary = section('multi_primary', {
  servers: oneOrMore(name).describe('the servers that accept writes'),
  conflict: optional(
    word(...(['last-update-wins', 'first-update-wins', 'origin-priority', 'error'] as const)),
    'how conflicting writes are resolved',
  ),
  apply_delay: optional(duration, 'the delay before a remote change is applied'),
});
