/** The `proxysql` section. */
import { z } from 'zod';
import { patternProblem } from '../../routing/proxysql/rules.ts';
import {
  count,
  duration,
  flag,
  name,
  named,
  oneOrMore,
  optional,
  placement,
  refuse,
  section,
  text,
  word,
} from '../../scenario/schema/values.ts';

const hostgroup = count(0, 1_000_000);
/** ProxySQL's tables write flags as 0 and 1. */
const bit = z.union([flag, count(0, 1).transform(Boolean)], { error: 'must be on or off' });
const positive = duration.refine((value) => value > 0, 'must be above 0');

const pattern = z
  .string()
  .max(1000, 'a pattern has at most 1000 characters')
  .transform((given, context): string => {
    const why = patternProblem(given);
    if (why === null) return given;
    const fix = 'use RE2 syntax, which has no lookaround or backreferences';
    return refuse(context, given, `is not a valid pattern (${why}); ${fix}`);
  });

const rule = section('a query rule', {
  rule_id: optional(count(0), 'rules are tried in this order; default the position in the list'),
  active: optional(bit, 'whether the rule is used; default on'),
  match_digest: optional(
    pattern,
    'a regular expression for the statement without comments, with `?` for each value',
  ),
  match_pattern: optional(pattern, 'a regular expression for the statement as the script has it'),
  negate_match_pattern: optional(bit, 'match the statements that do not match; default off'),
  re_modifiers: optional(word('CASELESS', ''), "'' makes case matter; default CASELESS"),
  destination_hostgroup: optional(hostgroup, 'the hostgroup for the statements that match'),
  apply: optional(bit, 'whether a match ends the search, or later rules may override; default off'),
});

const proxy = section('ProxySQL', {
  ...placement,
  sidecar: optional(
    flag,
    'run one process on the host of each client group, named proxysql.NAME.GROUP; default off',
  ),
  writes: optional(
    text,
    'the server, group or proxy in the writer hostgroup at the start; default the first primary',
  ),
  reads: optional(
    oneOrMore(name),
    "the servers in the reader hostgroup at the start; default the first primary's standbys",
  ),
  writer_hostgroup: optional(hostgroup, 'the hostgroup of servers that take writes; default 0'),
  reader_hostgroup: optional(hostgroup, 'the hostgroup of read-only servers; default 1'),
  hostgroups: optional(
    z.record(z.string().regex(/^\d{1,6}$/, 'a hostgroup is a number'), oneOrMore(name)),
    'further hostgroups with fixed servers, such as {2: [analytics]}',
  ),
  default_hostgroup: optional(
    hostgroup,
    'the hostgroup of statements that no rule routes; default the writer hostgroup',
  ),
  weight: optional(named(count(0, 10_000_000)), "each server's share of its hostgroup; default 1"),
  rules: optional(
    z.array(rule).max(1000),
    'the query rules; default `^SELECT.*FOR UPDATE` to the writers, then `^SELECT` to the readers',
  ),
  transaction_persistent: optional(
    bit,
    'whether a transaction stays in the hostgroup where it began; default on',
  ),
  multiplexing: optional(flag, 'whether clients share server connections; default on'),
  max_connections: optional(count(1), 'the connections per server and hostgroup; default 1000'),
  max_client_connections: optional(count(1), 'the clients per process; default 10000'),
  max_replication_lag: optional(
    duration,
    'the lag, in whole seconds, above which a standby is shunned; default no limit',
  ),
  connect_timeout_server: optional(positive, 'the limit for one connection attempt; default 1s'),
  connect_timeout_server_max: optional(
    positive,
    'how long a statement waits for a server connection; default 10s',
  ),
  query_retries_on_failure: optional(
    count(0, 1000),
    'how often a read outside a transaction is retried when its connection breaks; default 1',
  ),
  shun_on_failures: optional(
    count(1),
    'the connection errors within a second that shun a server; default 5',
  ),
  shun_recovery_time: optional(duration, 'how long a server stays shunned; default 10s'),
  monitor_interval: optional(duration, 'sets the intervals of all three monitor checks'),
  monitor_ping_interval: optional(positive, 'the time between pings; default 8s'),
  monitor_ping_timeout: optional(positive, 'the limit for one ping; default 1s'),
  monitor_ping_max_failures: optional(
    count(1),
    'the missed pings in a row that shun a server and close its connections; default 3',
  ),
  monitor_read_only_interval: optional(positive, 'the time between role checks; default 1s'),
  monitor_read_only_timeout: optional(positive, 'the limit for one role check; default 800ms'),
  monitor_read_only_max_timeout_count: optional(
    count(1),
    'the timeouts in a row after which a server counts as read-only; default 3',
  ),
  monitor_replication_lag_interval: optional(positive, 'the time between lag checks; default 10s'),
  monitor_writer_is_also_reader: optional(
    flag,
    'whether a promoted standby stays in the reader hostgroup; default on',
  ),
});

export type ProxysqlFile = z.output<typeof proxy>;

export const sections = {
  proxysql: optional(
    named(proxy),
    'named ProxySQL proxies, which route each statement by rules; clients connect to proxysql.NAME',
  ),
};
