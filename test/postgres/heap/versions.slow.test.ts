import { describe, expect, test } from 'vitest';
import { isFull, rememberedBytes } from '../../../src/postgres/heap/dead-pointers.ts';
import { Table } from '../../../src/postgres/heap/relation.ts';
import { Vacuum } from '../../../src/postgres/heap/vacuum-plan.ts';
import { pgbenchTables } from '../../../src/workload/pgbench.ts';
import { recordBytes } from '../../../validation/theory/wal-record.ts';
import { primaryKey } from './workbench.ts';

/**
 * The WAL of the same work on 13.23, 14.23, 15.18, 16.14, 17.10 and 18.6, from `pg_waldump
 * --stats=record` and excluding catalog changes (initdb --locale=C --no-data-checksums; autovacuum,
 * fsync and full_page_writes off).
 */
const VERSIONS = [13, 14, 15, 16, 17, 18] as const;

type Counts = Readonly<Record<string, readonly [records: number, bytes: number]>>;

const VISIBLE = { 'Heap2/VISIBLE': [771, 45_489] } as const;
const INDEX = { 'Btree/VACUUM': [83, 26_150], 'Btree/MARK_PAGE_HALFDEAD': [26, 1924] } as const;
const SINCE_14 = { ...VISIBLE, ...INDEX, 'Btree/UNLINK_PAGE': [26, 2548] } as const;
const IN_14_AND_15: Counts = {
  ...SINCE_14,
  'Heap2/PRUNE': [463, 47_002],
  'Heap2/VACUUM': [463, 44_224],
  'Heap2/FREEZE_PAGE': [308, 232_016],
};
const SINCE_17: Counts = {
  ...SINCE_14,
  'Heap2/PRUNE_VACUUM_SCAN': [771, 103_946],
  'Heap2/PRUNE_VACUUM_CLEANUP': [463, 45_150],
};

/**
 * `create table d(id int, f char(84))` with 20,000 rows, a unique index on id, and VACUUM; then all
 * that VACUUM logs after DELETE ... WHERE id%10=0, VACUUM FREEZE, and VACUUM after id>10000.
 */
const VACUUMS: Readonly<Record<number, Counts>> = {
  13: {
    ...VISIBLE,
    ...INDEX,
    'Btree/UNLINK_PAGE': [26, 2236],
    'Heap2/CLEAN': [926, 94_004],
    'Heap2/FREEZE_PAGE': [308, 232_016],
  },
  14: IN_14_AND_15,
  15: IN_14_AND_15,
  16: {
    ...SINCE_14,
    'Heap2/PRUNE': [463, 47_465],
    'Heap2/VACUUM': [463, 44_224],
    'Heap2/FREEZE_PAGE': [308, 56_020],
  },
  17: SINCE_17,
  18: SINCE_17,
};

/** The first of these vacuums, if the table has no index. */
const WITHOUT_INDEX: Readonly<Record<number, Counts>> = {
  13: { 'Heap2/VISIBLE': [308, 18_172], 'Heap2/CLEAN': [616, 41_264] },
  16: {
    'Heap2/VISIBLE': [308, 18_172],
    'Heap2/PRUNE': [308, 20_940],
    'Heap2/VACUUM': [308, 18_784],
  },
  17: { 'Heap2/VISIBLE': [308, 18_172], 'Heap2/PRUNE_VACUUM_SCAN': [308, 20_632] },
};

const ROWS = 20_000;

class Bench {
  readonly counts: Record<string, [number, number]> = {};
  private readonly table: Table;
  private xid = 1000;

  constructor(version: number, isIndexed: boolean) {
    this.table = new Table({
      ...{ name: 'd', relation: 1, rows: ROWS, tupleBytes: 113, fillfactor: 100, version },
      ...{ isFrozen: false, loadedXid: 100, indexes: isIndexed ? [primaryKey(4)] : [] },
    });
  }

  delete(isDoomed: (id: number) => boolean): this {
    const actor = { xid: ++this.xid, horizon: this.xid };
    for (let row = 0; row < ROWS; row++) if (isDoomed(row + 1)) this.table.delete(row, actor);
    return this;
  }

  vacuum(freezes = false): this {
    const horizon = this.xid + 1;
    const freezeLimit = freezes ? horizon : 3;
    const options = { horizon, freezeLimit, isAggressive: freezes, memoryBytes: 64 << 20 };
    const vacuum = new Vacuum(this.table.heap, this.table.indexes, options);
    for (let step = vacuum.next(); step; step = vacuum.next()) {
      if (step.phase === 'truncation') vacuum.truncate(step);
      else for (const record of step.records) this.count(record.kind, recordBytes(record));
    }
    return this;
  }

  private count(kind: string, bytes: number): void {
    const [records, sum] = this.counts[kind] ?? [0, 0];
    this.counts[kind] = [records + 1, sum + bytes];
  }
}

describe.each(VERSIONS)('PostgreSQL %i', (version) => {
  test('VACUUM and VACUUM FREEZE log the same records of the same sizes', () => {
    const bench = new Bench(version, true).delete((id) => id % 10 === 0).vacuum();
    bench.vacuum(true).delete((id) => id > ROWS / 2 && id % 10 > 0);
    expect(bench.vacuum().counts).toEqual(VACUUMS[version]);
  });
});

test.each([13, 16, 17])('%i: a table without an index', (version) => {
  const bench = new Bench(version, false).delete((id) => id % 10 === 0).vacuum();
  expect(bench.counts).toEqual(WITHOUT_INDEX[version]);
});

test.each([
  [14, { 'Heap2/FREEZE_PAGE': 2_570_508, 'Heap2/VISIBLE': 193_461 }],
  [15, {}],
])('%i: what VACUUM FREEZE logs after pgbench -i of its version', (version, measured) => {
  const accounts = pgbenchTables(2, version).find(({ rows }) => rows === 200_000)!;
  const { heap } = new Table(accounts);
  const options = { horizon: 1000, freezeLimit: 1000, isAggressive: true, memoryBytes: 64 << 20 };
  const vacuum = new Vacuum(heap, [], options);
  const bytes: Record<string, number> = {};
  for (let step = vacuum.next(); step; step = vacuum.next()) {
    for (const record of step.records) {
      bytes[record.kind] = (bytes[record.kind] ?? 0) + step.pages * recordBytes(record);
    }
  }
  expect(Object.keys(bytes)).toEqual(Object.keys(measured));
  for (const [kind, sum] of Object.entries(measured)) {
    expect(Math.abs(bytes[kind]! / sum - 1)).toBeLessThan(0.001);
  }
});

test('since 17 a full page of dead TIDs needs little more memory than a single one', () => {
  // pg_stat_progress_vacuum.dead_tuple_bytes of 17.10 for 24,000 pages, which are allocated in
  // blocks that double; 18.6 has 1024 less
  const measured = [
    [3, 336_896],
    [60, 852_992],
    [136, 1_377_280],
  ] as const;
  for (const [dead, bytes] of measured) {
    const needed = 24_000 * rememberedBytes(dead, dead, 17);
    expect(needed).toBeLessThan(bytes);
    expect(needed).toBeGreaterThan(bytes / 2);
  }
  // maintenance_work_mem 1MB, 6000 pages with 65 each: "index scans: 3" in 16.14
  let passes = 1;
  let bytes = 0;
  for (let page = 0; page < 6000; page++) {
    if (isFull(bytes, 1 << 20, 16)) {
      passes++;
      bytes = 0;
    }
    bytes += rememberedBytes(65, 65, 16);
  }
  expect(passes).toBe(3);
});
