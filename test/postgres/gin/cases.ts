/**
 * Tables with GIN indexes and out-of-line values, each as SQL for a real server and as the
 * statistics that a user would give for it. `measure` runs a case on a real server.
 */
export interface WideCase {
  readonly column: string;
  readonly index?: string;
  readonly rows: number;
  /** The value of row `g`. */
  readonly value: string;
  /** A condition that finds a typical value, with `:g` from 1 to `rows`. */
  readonly search?: string;
  /** Rows that are inserted while WAL is counted: enough for several pending-list cleanups. */
  readonly inserts: number;
  readonly statistics: Record<string, number>;
}

const pick = (salt: number | string, of: number) =>
  `(abs(hashint8(g * 1009::int8 + ${salt})) % ${of})`;
const DOCUMENT = `jsonb_build_object('sku', 's' || g, 'owner', ${pick(1, 20_000)},
  'city', 'c' || ${pick(2, 1000)}, 'brand', 'b' || ${pick(3, 100)}, 'size', ${pick(4, 20)},
  'state', 'st' || ${pick(5, 4)}, 'price', ${pick(6, 5000)}, 'sold', ${pick(7, 2)} = 0)`;
const documents = {
  column: 'jsonb',
  rows: 100_000,
  value: DOCUMENT,
  search: `v @> jsonb_build_object('sku', 's' || :g)`,
  inserts: 40_000,
  statistics: { width: 153, elements: 8, distinct_elements: 126_000 },
};
const hashes = (count: number) =>
  `(SELECT string_agg(md5(g || '/' || i), '') FROM generate_series(1, ${count}) i)`;
/** Words whose ranks are spread evenly on a logarithmic scale. */
const words = (count: number, vocabulary: number) => `(SELECT string_agg(translate(substr(md5(
  floor(power(${vocabulary}, ${pick('i * 7919', 100_000)} / 1e5::float8))::text), 1, 7),
  '0123456789', 'ghilmnorst'), ' ') FROM generate_series(1, ${count}) i)`;

export const CASES: Record<string, WideCase> = {
  jsonb_ops: { ...documents, index: 'USING gin (v)' },
  jsonb_path_ops: { ...documents, index: 'USING gin (v jsonb_path_ops)' },
  'no fastupdate': {
    ...documents,
    index: 'USING gin (v jsonb_path_ops) WITH (fastupdate = off)',
    inserts: 5000,
  },
  array: {
    column: 'int[]',
    index: 'USING gin (v)',
    rows: 100_000,
    value: `ARRAY[${[1, 2, 3, 4, 5].map((salt) => pick(salt, 10_000)).join(', ')}]`,
    search: 'v @> ARRAY[:g % 10000]',
    inserts: 90_000,
    statistics: { width: 41, elements: 5, distinct_elements: 10_000 },
  },
  toast: {
    column: 'text',
    rows: 3000,
    value: hashes(200),
    inserts: 500,
    statistics: { width: 6400 },
  },
  // Without a search, a row is read by its id.
  tsvector: {
    column: 'tsvector',
    index: 'USING gin (v)',
    rows: 30_000,
    value: `to_tsvector('simple', ${words(30, 50_000)})`,
    inserts: 15_000,
    statistics: { width: 452, elements: 27.4, distinct_elements: 24_842 },
  },
  trigrams: {
    column: 'text',
    index: 'USING gin (v gin_trgm_ops)',
    rows: 50_000,
    value: words(4, 50_000),
    inserts: 15_000,
    statistics: { width: 32, elements: 31.1, distinct_elements: 4624 },
  },
  'compressed toast': {
    column: 'text',
    rows: 1000,
    value: words(3000, 300),
    inserts: 300,
    statistics: { width: 24_000, stored_width: 8496 },
  },
};

export function schemaOf({ column, index }: WideCase): string {
  const table = `CREATE TABLE t (id bigserial PRIMARY KEY, n int NOT NULL, v ${column});`;
  if (index === undefined) return table;
  const extension = index.includes('trgm') ? 'CREATE EXTENSION IF NOT EXISTS pg_trgm;' : '';
  return `${extension} ${table} CREATE INDEX t_v ON t ${index};`;
}

/** Pages of the GIN index or the TOAST table; WAL bytes for one row; buffers for one query. */
export interface Figures {
  readonly pages: number;
  readonly read: number;
  readonly insert: number;
  readonly update: number;
}

type Query = (sql: string) => Promise<Record<string, unknown>[]>;

/** Needs full_page_writes and autovacuum off. Rows are written in bulk, without commit records. */
export async function measure(query: Query, each: WideCase): Promise<Figures> {
  const { rows, value, index, inserts, search = 'id = :g' } = each;
  const number = async (sql: string) => Number(Object.values((await query(sql))[0]!)[0]);
  const wal = async (sql: string, count: number) => {
    const before = await number("SELECT pg_current_wal_insert_lsn() - '0/0'");
    await query(sql);
    return Math.round(
      ((await number("SELECT pg_current_wal_insert_lsn() - '0/0'")) - before) / count,
    );
  };
  const insert = (from: number, count: number) =>
    `INSERT INTO t (n, v) SELECT 0, ${value} FROM generate_series(${from + 1}, ${from + count}) g`;
  await query(`DROP TABLE IF EXISTS t; ${schemaOf(each)} ${insert(0, rows)}; REINDEX TABLE t`);
  await query('VACUUM (FREEZE, ANALYZE) t');
  const file = index
    ? "'t_v'::regclass"
    : "(SELECT reltoastrelid FROM pg_class WHERE relname = 't')";
  const pages = await number(`SELECT pg_relation_size(${file}) / 8192`);
  let buffers = 0;
  for (let i = 0; i <= 50; i++) {
    const where = search.replace(':g', String(1 + ((i * 7919) % rows)));
    const sql = `SELECT md5(v::text) FROM t WHERE ${where}`;
    const [row] = await query(`EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ${sql}`);
    const [{ Plan: plan }] = row!['QUERY PLAN'] as [{ Plan: Record<string, number> }];
    if (i > 0) buffers += plan['Shared Hit Blocks']! + plan['Shared Read Blocks']!;
  }
  const inserted = await wal(insert(rows, inserts), inserts);
  const count = Math.min(rows, inserts);
  const changed = `(SELECT ${value} FROM (SELECT id + ${10 * rows} AS g) later)`;
  const update = await wal(`UPDATE t SET v = ${changed} WHERE id <= ${count}`, count);
  return { pages, read: buffers / 50, insert: inserted, update };
}
