/** The workloads of the published results, written from the statements that each tool documents. */

export interface Workload {
  /** The round trips of one transaction. */
  readonly trips: number;
  /** The most transactions that a steady run measures, if they are costly to simulate. */
  readonly mostTransactions?: number;
  /** Returns the tables and transactions, as keys of a scenario's `workload`. */
  at(scale: number, fillfactor?: number): { transactions: object } & Record<string, unknown>;
}

const ROWS_PER_SCALE = 100_000;

function pgbench(builtin: string, trips: number): Workload {
  return {
    trips,
    at: (scale, fillfactor) => ({
      pgbench: { scale, fillfactor },
      transactions: { txn: { builtin } },
    }),
  };
}

/** pgbench's default script after `pgbench -i --foreign-keys`. */
const FOREIGN_KEYS: Workload = {
  trips: 7,
  at: (scale) => ({
    schema: `
      CREATE TABLE branches (bid int PRIMARY KEY, balance int);
      CREATE TABLE tellers (tid int PRIMARY KEY, bid int REFERENCES branches, balance int);
      CREATE TABLE accounts (
        aid int PRIMARY KEY, bid int REFERENCES branches, balance int, filler char(84));
      CREATE TABLE history (
        tid int REFERENCES tellers, bid int REFERENCES branches, aid int REFERENCES accounts,
        delta int, mtime timestamp);`,
    statistics: {
      branches: { rows: scale },
      tellers: { rows: 10 * scale },
      accounts: { rows: ROWS_PER_SCALE * scale, columns: { filler: { width: 85 } } },
      history: { rows: 0 },
    },
    transactions: {
      txn: `
        \\set aid random(1, ${ROWS_PER_SCALE * scale})
        \\set bid random(1, ${scale})
        \\set tid random(1, ${10 * scale})
        \\set delta random(-5000, 5000)
        BEGIN;
        UPDATE accounts SET balance = balance + :delta WHERE aid = :aid;
        SELECT balance FROM accounts WHERE aid = :aid;
        UPDATE tellers SET balance = balance + :delta WHERE tid = :tid;
        UPDATE branches SET balance = balance + :delta WHERE bid = :bid;
        INSERT INTO history VALUES (:tid, :bid, :aid, :delta, now());
        COMMIT;`,
    },
  }),
};

/**
 * Returns the command that draws `id` from sysbench 1.0's default distribution. Three quarters of
 * the draws are uniform in the middle 1% of the rows. The others are means of twelve uniform draws,
 * so the table spans six standard deviations on each side.
 */
function drawId(rows: number): string {
  const hot = `random(${0.5 * rows - rows / 200}, ${0.5 * rows + rows / 200})`;
  return `\\set id CASE WHEN random(1, 4) < 4 THEN ${hot} ELSE random_gaussian(1, ${rows}, 6) END`;
}

/** The statements of sysbench's oltp_read_write, in groups that each draw a key. */
const SYSBENCH_STEPS = [
  ...Array.from({ length: 10 }, () => 'SELECT c FROM sbtest WHERE id = :id;'),
  ...[
    'SELECT c FROM sbtest WHERE id BETWEEN :id AND :last;',
    'SELECT sum(k) FROM sbtest WHERE id BETWEEN :id AND :last;',
    'SELECT c FROM sbtest WHERE id BETWEEN :id AND :last ORDER BY c;',
    'SELECT DISTINCT c FROM sbtest WHERE id BETWEEN :id AND :last ORDER BY c;',
  ].map((range) => `\\set last :id + 99\n${range}`),
  'UPDATE sbtest SET k = k + 1 WHERE id = :id;',
  'UPDATE sbtest SET c = $1 WHERE id = :id;',
  'DELETE FROM sbtest WHERE id = :id;\nINSERT INTO sbtest VALUES (:id, $1, $2, $3);',
];

const SYSBENCH: Workload = {
  trips: 20,
  mostTransactions: 1_500,
  at(scale) {
    const rows = ROWS_PER_SCALE * scale;
    const steps = SYSBENCH_STEPS.flatMap((step) => [drawId(rows), step]);
    // The values of k have the distribution of the keys, so most rows share theirs with others.
    const columns = {
      k: { distinct: rows / 5 },
      c: { width: 121, distinct: -1 },
      pad: { width: 61 },
    };
    return {
      schema: `
        CREATE TABLE sbtest (id serial PRIMARY KEY, k int, c char(120), pad char(60));
        CREATE INDEX ON sbtest (k);`,
      statistics: { sbtest: { rows, columns } },
      transactions: { txn: ['BEGIN;', ...steps, 'COMMIT;'].join('\n') },
    };
  },
};

const FIELDS = Array.from({ length: 10 }, (_, index) => `field${index}`);

/** YCSB's core workload through JDBC, with ten fields of 50 bytes and scattered Zipf reads. */
const YCSB: Workload = {
  trips: 1,
  at(scale) {
    const rows = ROWS_PER_SCALE * scale;
    const columns = Object.fromEntries(FIELDS.map((field) => [field, { width: 51 }]));
    const values = FIELDS.map((_, index) => `$${index + 1}`);
    return {
      schema: `CREATE TABLE usertable (id bigserial PRIMARY KEY, ${FIELDS.join(' text, ')} text);`,
      statistics: { usertable: { rows, columns } },
      transactions: {
        read: `
          \\set id 1 + permute(random_zipfian(1, ${rows}, 1.001), ${rows})
          SELECT * FROM usertable WHERE id = :id;`,
        insert: `INSERT INTO usertable (${FIELDS.join(', ')}) VALUES (${values.join(', ')});`,
      },
    };
  },
};

/** One insert of 512 bytes in an explicit transaction, into a table with a second index. */
const SINGLE_INSERT: Workload = {
  trips: 3,
  at: (scale) => ({
    schema: `
      CREATE TABLE writes (
        id bigserial PRIMARY KEY, tenant int, at timestamptz DEFAULT now(), payload text);
      CREATE INDEX ON writes (tenant);`,
    statistics: {
      writes: {
        rows: ROWS_PER_SCALE * scale,
        columns: { tenant: { distinct: 1000 }, payload: { width: 516 } },
      },
    },
    transactions: { txn: 'BEGIN;\nINSERT INTO writes (tenant, payload) VALUES ($1, $2);\nCOMMIT;' },
  }),
};

/** Updates three of pgbench's accounts, in the order of their keys. */
const TRANSFER: Workload = {
  trips: 5,
  at(scale, fillfactor) {
    const third = Math.floor((ROWS_PER_SCALE * scale) / 3);
    const updates = [0, 1, 2].flatMap((part) => [
      `\\set aid random(${part * third + 1}, ${(part + 1) * third})`,
      'UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;',
    ]);
    return {
      pgbench: { scale, fillfactor },
      transactions: { txn: ['BEGIN;', ...updates, 'COMMIT;'].join('\n') },
    };
  },
};

/** The workloads by name. The transactions of a workload are equally frequent. */
export const WORKLOADS = {
  'select-only': pgbench('select-only', 1),
  'simple-update': pgbench('simple-update', 5),
  'tpcb-like': pgbench('tpcb-like', 7),
  'tpcb-like-foreign-keys': FOREIGN_KEYS,
  oltp_read_write: SYSBENCH,
  'ycsb-read-insert': YCSB,
  'single-insert': SINGLE_INSERT,
  transfer: TRANSFER,
} satisfies Record<string, Workload>;

export type WorkloadName = keyof typeof WORKLOADS;
