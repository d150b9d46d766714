/** The `shards` section of a scenario file. */
import { z } from 'zod';
import {
  amount,
  count,
  duration,
  name,
  oneOrMore,
  optional,
  section,
  text,
  throughput,
  word,
} from '../../scenario/schema/values.ts';

/** The most shards that `count` may ask for. */
const MOST_SHARDS = 65_536;

const rebalance = section('rebalance', {
  at: duration.describe('when the move starts'),
  to: oneOrMore(name).describe('the servers to spread the shards over'),
  directory: optional(
    z.record(z.string(), name),
    'for `directory`: keys to move, with the new server of each',
  ),
  parallel: optional(count(1), 'the shards that move at once and share a cutover; default 1'),
  max_rate: optional(throughput, 'a limit on the copy rate of each shard; default none'),
  switch_time: optional(
    duration,
    'the time to publish a new shard map, during which writes are still held; default 0s',
  ),
});

const pool = section('pool', {
  size: count(1).describe('the most connections to one server, which all sessions share'),
  timeout: optional(duration, 'how long a statement waits for a connection; default 30s'),
});

const residency = section('residency', {
  regions: optional(
    z.record(z.string(), oneOrMore(name)),
    'for each server, the regions that may store the rows which it holds at the start; default ' +
      'its own region',
  ),
  remote_queries: optional(
    word('federate', 'refuse'),
    'whether a client outside those regions may query the rows; default federate',
  ),
});

export const schema = section('shards', {
  by: word('hash', 'modulo', 'range', 'directory', 'table').describe(
    'how a row is mapped to a shard. `modulo` uses the key without hashing, and `table` keeps ' +
      'each table whole on one server',
  ),
  key: optional(
    text,
    'the sharding column of every table that has it; `workload.distribute` overrides it by table',
  ),
  servers: oneOrMore(name).describe('the primaries that hold the shards at the start'),
  count: optional(
    count(1, MOST_SHARDS),
    'a fixed number of buckets, which are assigned to servers; without it, `hash` and `modulo` ' +
      'divide by the number of servers, and `directory` has 64 buckets for unlisted keys',
  ),
  ranges: optional(
    z.array(amount),
    'for `range`: the first key of each shard after the first, in ascending order',
  ),
  directory: optional(
    z.record(z.string(), name),
    'for `directory`: integer keys with the server of each; other keys are hashed',
  ),
  tables: optional(
    z.record(z.string(), name),
    'the server of each table that has no sharding column; default the first of `servers`',
  ),
  connect: optional(
    z.record(z.string(), text),
    'for each server, the pooler, proxy or name through which the router reaches it; default ' +
      'the current primary of its cluster, with no delay after a failover',
  ),
  pool: optional(pool, 'a pool for each server in each router; default a connection per session'),
  commit: optional(
    word('best-effort', 'two-phase'),
    'how a transaction that wrote to several servers commits; default best-effort',
  ),
  recovery_interval: optional(
    duration,
    'for `two-phase`: how often abandoned prepared transactions are resolved; default 10s',
  ),
  rebalance: optional(rebalance, 'a move of shards during the run'),
  residency: optional(residency, 'where rows may be stored and queried, for geo-sharding'),
});

export type ShardsSection = z.output<typeof schema>;
