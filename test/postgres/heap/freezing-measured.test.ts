import { expect, test } from 'vitest';
import { freezeCutoffs } from '../../../src/postgres/heap/freezing.ts';
import { ALL_FROZEN } from '../../../src/postgres/heap/page-population.ts';
import { Table } from '../../../src/postgres/heap/relation.ts';
import { Vacuum } from '../../../src/postgres/heap/vacuum-plan.ts';
import { primaryKey, Updater } from './workbench.ts';

/**
 * age(relfrozenxid) and all-frozen pages (of 193) after each VACUUM of a table of 10,000 rows
 * (fillfactor 80, initially frozen), following 5000, 500 and 5001 uniform updates with
 * vacuum_freeze_min_age = 2000. Measured on 13.23 and 14.23, which agreed, and on 16.14, 17.10 and
 * 18.6, which agreed; on 15.18 the first age was 1997. `imaged` is the second VACUUM with
 * full_page_writes after a CHECKPOINT; there 17 and 18 left one page unfrozen and an age of 474.
 */
const MEASURED = {
  13: {
    plain: [
      [2000, 0],
      [2000, 0],
      [2000, 0],
    ],
    imaged: [2000, 0],
  },
  16: {
    plain: [
      [0, 193],
      [500, 21],
      [0, 193],
    ],
    imaged: [0, 193],
  },
} as const;

const SETTINGS = {
  vacuum_freeze_min_age: 2000,
  vacuum_freeze_table_age: 150_000_000,
  autovacuum_freeze_max_age: 200_000_000,
};

class Bench {
  private readonly version: number;
  private readonly imagesAreDue: boolean;
  private readonly table: Table;
  private readonly updater: Updater;
  private relfrozenxid = 1000;

  constructor(version: number, imagesAreDue: boolean) {
    this.version = version;
    this.imagesAreDue = imagesAreDue;
    this.table = new Table({
      ...{ name: 'r', relation: 1, rows: 10_000, tupleBytes: 113, fillfactor: 80, version },
      indexes: [primaryKey(4)],
    });
    this.updater = new Updater(this.table, 'freezing');
  }

  /** The age of relfrozenxid, and pages that are all-frozen. */
  vacuumAfter(updates: number): [number, number] {
    this.updater.run(updates, null);
    const { heap, indexes } = this.table;
    const nextXid = this.updater.xid + 1;
    const at = { horizon: nextXid, nextXid, relfrozenxid: this.relfrozenxid };
    const cutoffs = freezeCutoffs(SETTINGS, at, this.version);
    const isImaged = () => this.imagesAreDue;
    const options = { ...cutoffs, horizon: nextXid, memoryBytes: 64 << 20, isImaged };
    const vacuum = new Vacuum(heap, indexes, options);
    while (vacuum.next());
    this.relfrozenxid = vacuum.summary.relfrozenxid ?? this.relfrozenxid;
    const pages = Array.from({ length: heap.pages }, (_, block) => block);
    const frozen = pages.filter((block) => heap.visibility.isAllFrozen(block)).length;
    return [nextXid - this.relfrozenxid, frozen];
  }
}

test.each([13, 16] as const)('since 16 pages are frozen whole or not at all: %i', (version) => {
  const { plain, imaged } = MEASURED[version];
  const bench = new Bench(version, false);
  for (const [i, updates] of [5000, 500, 5001].entries()) {
    const [age, frozen] = bench.vacuumAfter(updates);
    expect(age).toBe(plain[i]![0]);
    expect(Math.abs(frozen - plain[i]![1])).toBeLessThan(6);
  }
  const other = new Bench(version, true);
  other.vacuumAfter(5000);
  expect(other.vacuumAfter(500)).toEqual(imaged);
});

test('since 18 a vacuum that is not aggressive freezes a fifth of what is left', () => {
  // 18.6: 20,001 all-visible pages, a row updated before each VACUUM, vacuum_freeze_min_age 1000
  // and an older relfrozenxid; pages that it scanned, and pages all-frozen. 17.10 scanned 1 or 2.
  const measured = [
    [4002, 4001],
    [3201, 7201],
    [2561, 9761],
    [2049, 11_809],
  ] as const;
  const table = new Table({
    ...{ name: 'ee', relation: 1, rows: 20_000 * 65, tupleBytes: 113, fillfactor: 100 },
    ...{ version: 18, isFrozen: false, loadedXid: 1000, indexes: [] },
  });
  const target = { block: -1 };
  for (const [i, [scanned, frozen]] of measured.entries()) {
    const xid = 4000 + i;
    const how = { changesIndexedColumn: false, changedBytes: 1, target };
    table.update(5, { ...how, xid, horizon: xid });
    const options = { horizon: xid + 1, freezeLimit: xid - 999, memoryBytes: 64 << 20 };
    const eagerFailureRate = 0.03;
    const vacuum = new Vacuum(table.heap, [], {
      ...options,
      isAggressive: false,
      eagerFailureRate,
    });
    while (vacuum.next());
    expect(Math.abs(vacuum.summary.scannedPages - scanned)).toBeLessThan(3);
    const { visibility, pages } = table.heap;
    expect(Math.abs(visibility.pagesWith(ALL_FROZEN, pages) - frozen)).toBeLessThan(3);
  }
});

test.each([
  [true, 100],
  [false, 0],
])(
  'since 16 the first vacuum freezes pages imaged for hint bits; checksums: %s',
  (hasChecksums, all) => {
    // 18.6 (checksums by default) and 17.10 (none): 65,000 rows, CHECKPOINT, VACUUM; of 1000
    // pages 1000 and 0 were all-frozen. Without the checkpoint, or after a SELECT, 0 in both.
    for (const [isImaged, isRead, frozen] of [
      [true, false, all],
      [false, false, 0],
      [true, true, 0],
    ] as const) {
      const table = new Table({
        ...{ name: 'fi', relation: 1, rows: 0, tupleBytes: 113, fillfactor: 100, version: 18 },
        indexes: [],
      });
      const target = { block: -1 };
      for (let i = 0; i < 6500; i++) table.insert(1000, 1000, target);
      for (let block = 0; isRead && block < 100; block++) table.heap.fetch(block, 1001);
      const options = { horizon: 1001, freezeLimit: 3, isAggressive: false, memoryBytes: 64 << 20 };
      const vacuum = new Vacuum(table.heap, [], {
        ...options,
        hasChecksums,
        isImaged: () => isImaged,
      });
      while (vacuum.next());
      expect(table.heap.visibility.pagesWith(ALL_FROZEN, table.heap.pages)).toBe(frozen);
    }
  },
);
