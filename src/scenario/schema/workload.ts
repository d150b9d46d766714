import { z } from 'zod';
import {
  amount,
  count,
  duration,
  fileName,
  flag,
  fraction,
  law,
  name,
  named,
  oneOrMore,
  rate,
  refuse,
  section,
  size,
  text,
  textOrFile,
  word,
} from './values.ts';

/** The section about what clients do: tables, transactions and groups of clients. */

const tableName = z.string().regex(/^\P{Cc}+$/u, 'is not the name of a table or column');

/** pg_stats.n_distinct: a count, or a fraction of the rows with a minus sign. */
const distinct = z
  .union([z.string(), z.number()], { error: 'is not a number such as 20k or -0.5' })
  .transform((given, context): number => {
    if (Number(given) < -1)
      return refuse(
        context,
        given,
        'a negative value is a fraction of the rows and must be at least -1',
      );
    if (Number(given) < 0) return Number(given);
    const parsed = amount.safeParse(given);
    return parsed.success ? parsed.data : refuse(context, given, parsed.error.issues[0]!.message);
  })
  .describe('distinct values, such as 20k; from -1 to 0, a fraction of the rows as in pg_stats');

const column = section('a column', {
  distinct: distinct.optional(),
  width: count(0).optional().describe('mean bytes of a value, before any compression'),
  stored_width: count(1)
    .optional()
    .describe('mean bytes of a wide value after compression: avg(pg_column_size(column))'),
  elements: amount
    .optional()
    .describe('for GIN indexes: JSON scalars, array elements, lexemes or trigrams in one value'),
  distinct_elements: count(1)
    .optional()
    .describe('for GIN indexes: distinct elements in the whole table'),
  null_fraction: fraction.optional(),
  most_common: z.union([z.array(z.unknown()), z.record(z.string(), fraction)]).optional(),
  correlation: z.number().min(-1).max(1).optional(),
  histogram: z.array(z.unknown()).optional(),
});

/** No more rows of any width fit into the 1,024 TB that can be planned. */
const MOST_ROWS = 40e12;

const statistics = z.record(
  tableName,
  section('statistics', {
    rows: count(0, MOST_ROWS).optional().describe('rows at the start of the run'),
    toast_size: size
      .optional()
      .describe('size of the TOAST table; for widths copied from pg_stats, which hide it'),
    columns: z.record(tableName, column).optional(),
  }),
);

const bound = z.union([z.string(), z.number()]);
const partitions = z.record(
  tableName,
  z.union([
    section('partitions', {
      from: bound,
      to: bound,
      every: bound,
      default: flag.optional(),
      premake: count(0, 1_000).optional(),
      retention: text.optional(),
      retention_keep_table: flag.optional(),
    }),
    section('a hypertable', {
      from: bound,
      to: bound,
      chunk_time_interval: text,
      compress_segmentby: text.optional(),
      compress_orderby: text.optional(),
    }),
    section('partitions', { list: named(z.array(bound).min(1)) }),
    section('partitions', { hash: count(1, 100_000) }),
  ]),
);

const pgbench = section('pgbench', {
  scale: count(1, 1_000_000).optional(),
  partitions: count(0, 100_000).optional(),
  partition_method: word('range', 'hash').optional(),
  fillfactor: count(10, 100).optional(),
  foreign_keys: flag.optional(),
});

export const BUILTINS = ['tpcb-like', 'simple-update', 'select-only'] as const;

/** `builtin: tpcb` names the only one that begins so, as pgbench takes it. */
const builtin = z
  .string({ error: 'is not the name of a builtin script' })
  .transform((given, context) => {
    const found = BUILTINS.filter((each) => each.startsWith(given));
    if (found.length === 1) return found[0]!;
    const why = `is not one of pgbench's builtin scripts: ${BUILTINS.join(', ')}`;
    return refuse(context, given, why, { candidates: BUILTINS });
  });

const transaction = z.union(
  [
    z.string().min(1, 'a script cannot be empty'),
    section('a transaction', {
      builtin: builtin.optional(),
      script: z.string().optional(),
      file: fileName.optional(),
      read_only: flag.optional(),
    }),
  ],
  { error: 'is not a pgbench script, {file: PATH} or {builtin: NAME}' },
);

const run = z.union([name, z.record(name, amount)]);

const TARGETS = ['any', 'read-write', 'read-only', 'primary', 'standby', 'prefer-standby'] as const;

/** libpq's connection settings; times without a unit count as libpq counts them. */
const libpqTime = (perUnit: number) =>
  z.union([z.string(), z.number()]).transform((given, context): number => {
    if (typeof given === 'number') {
      if (given >= 0) return Math.round(given * perUnit);
      return refuse(context, given, 'a time cannot be negative');
    }
    const parsed = duration.safeParse(given);
    if (parsed.success) return parsed.data;
    return refuse(context, given, parsed.error.issues[0]!.message);
  });

/** libpq knows 1 and 0. */
const keepalives = z.union([flag, z.literal([0, 1]).transform((given) => given === 1)], {
  error: 'must be on, off, 1 or 0',
});

const libpq = section('a libpq connection', {
  hosts: oneOrMore(text),
  target_session_attrs: word(...TARGETS).optional(),
  load_balance_hosts: word('disable', 'random').optional(),
  one_host_per_attempt: flag.optional(),
  connect_timeout: libpqTime(1e9).optional(),
  tcp_user_timeout: libpqTime(1e6).optional(),
  keepalives: keepalives.optional(),
  keepalives_idle: libpqTime(1e9).optional(),
  keepalives_interval: libpqTime(1e9).optional(),
  keepalives_count: count(0).optional(),
  sslmode: word('disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full').optional(),
  sslnegotiation: word('postgres', 'direct').optional(),
});

const retry = z.union([
  count(0, 1000),
  section('retry', {
    attempts: count(0, 1000),
    wait: law.optional(),
    on: oneOrMore(text).optional(),
  }),
]);

/** HikariCP's properties, by its names. */
const pool = section('a pool', {
  maxLifetime: duration.optional(),
  lifeTimeVarianceFactor: count(2, 40).optional(),
  keepaliveTime: duration.optional(),
  validationTimeout: duration.optional(),
  connectionTimeout: duration.optional(),
});

export const clients = section('a client group', {
  zone: name.optional(),
  host: name.optional(),
  cpu: law.optional(),
  threads: count(1, 10_000).optional(),
  count: count(1, 1_000_000).optional(),
  rate: rate.optional(),
  think: law.optional(),
  every: duration
    .optional()
    .describe('each session runs one transaction per interval, beginning at `starts` if given'),
  run: run.optional(),
  connect: z
    .union([z.string(), libpq], { error: 'is not the name of a server or {hosts: [...]}' })
    .optional(),
  connection: word('session', 'per-transaction').optional(),
  pool: pool.optional(),
  protocol: word('simple', 'extended', 'prepared').optional(),
  options: text.optional(),
  database: name.optional(),
  login_timeout: duration.optional(),
  query_timeout: duration.optional(),
  socket_timeout: duration.optional(),
  starts: duration.optional(),
  ends: duration.optional(),
  reread: fraction.optional(),
  reconnect: law.optional(),
  retry: retry.optional(),
});

export const workload = section('workload', {
  schema: textOrFile.optional(),
  statistics: statistics.optional(),
  partitions: partitions.optional(),
  now: z.string().optional(),
  distribute: z.record(tableName, text).optional(),
  pgbench: pgbench.optional(),
  variables: z
    .record(
      z.string().regex(/^[A-Za-z_]\w*$/, 'is not a variable name; use letters, digits and _'),
      z.union([z.number(), z.boolean()], { error: 'must be a number, true or false' }),
    )
    .optional()
    .describe('Variables that every script starts with, as `pgbench -D name=value` sets them.'),
  transactions: named(transaction).optional(),
  clients: named(clients).optional(),
});
