import { expect, test } from 'vitest';
import { MILLISECOND, SECOND } from '../../../src/kernel/index.ts';
import type { VacuumReport } from '../../../src/postgres/autovacuum/lazy-vacuum.ts';
import { isWorthNoting, vacuumNote } from '../../../src/postgres/autovacuum/note.ts';
import type { Table } from '../../../src/postgres/heap/relation.ts';

function report(duration: number, found: Partial<VacuumReport['summary']> = {}): VacuumReport {
  const nothing = { scannedPages: 1, skippedPages: 9, tuplesRemoved: 0, recentlyDead: 0 };
  const summary = { ...nothing, indexPasses: 0, pagesCut: 0, ...found };
  const kind = { isAggressive: false, isFailsafe: false };
  return { ...kind, outcome: 'done', duration, summary } as VacuumReport;
}

test('a vacuum is noted in the wording of the Postgres log, unless it did nothing', () => {
  const table = { definition: { name: 't' } } as Table;
  const held = report(1.26 * MILLISECOND, { recentlyDead: 7 });
  expect(vacuumNote(table, held, true, 'slot s, since 1.000 s')).toBe(
    'autovacuum of t took 1.3 ms: pages: 1 scanned, 9 skipped; tuples: 0 removed, 7 dead but ' +
      'not yet removable; index scans: 0; xmin horizon held by slot s, since 1.000 s',
  );
  expect([held, report(SECOND), report(MILLISECOND)].map(isWorthNoting)).toEqual([
    ...[true, true, false],
  ]);
});
