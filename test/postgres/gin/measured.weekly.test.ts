/** GIN and TOAST in the simulator against PostgreSQL 15, from the statistics a user would give. */
import { expect, test } from 'vitest';
import { sampleOf } from '../../../scripts/tests/sample.ts';
import { play } from '../../helpers/planned.ts';
import { planningServer } from '../../helpers/planning-server.ts';
import { CASES, type Figures, schemaOf, type WideCase } from './cases.ts';

const postgres = planningServer();

/** What `measure` found on PostgreSQL 15.18. */
const MEASURED: Record<string, Figures> = {
  jsonb_ops: { pages: 1245, read: 11.9, insert: 1113, update: 1202 },
  jsonb_path_ops: { pages: 1169, read: 5, insert: 744, update: 1018 },
  'no fastupdate': { pages: 1169, read: 5, insert: 3173, update: 3364 },
  array: { pages: 386, read: 51.6, insert: 473, update: 612 },
  toast: { pages: 3000, read: 6, insert: 7115, update: 7422 },
  tsvector: { pages: 591, read: 3, insert: 1910, update: 2120 },
  trigrams: { pages: 560, read: 3, insert: 1186, update: 1324 },
  'compressed toast': { pages: 1077, read: 7, insert: 9347, update: 9711 },
};

async function simulated(each: WideCase): Promise<Figures> {
  const { rows, inserts, search = 'id = :g' } = each;
  const count = Math.min(rows, inserts);
  const run = (transactions: Record<string, string>, clients: { run: string; at: string }[]) =>
    play(postgres(), {
      schema: schemaOf(each),
      statistics: { t: { rows, columns: { v: each.statistics } } },
      transactions,
      clients,
      seconds: 60,
      settings: { full_page_writes: 'off', max_parallel_workers_per_gather: 0 },
    });
  const query = `\\set g random(1, ${rows})\nSELECT md5(v::text) FROM t WHERE ${search};\n`;
  const insert = `INSERT INTO t (n, v) SELECT 0, NULL FROM generate_series(1, ${inserts});`;
  const update = `UPDATE t SET v = NULL WHERE id <= ${count};`;
  const read = await run({ query: query.repeat(20) }, [{ run: 'query', at: '0s' }]);
  const inserted = await run({ insert }, [{ run: 'insert', at: '0s' }]);
  const both = await run({ insert, update }, [
    { run: 'insert', at: '0s' },
    { run: 'update', at: '30s' },
  ]);
  expect([read.acknowledged, inserted.acknowledged, both.acknowledged]).toEqual([1, 1, 2]);
  const { gins, toast } = read.table('t');
  const wal = ({ server }: typeof read) => server.wal.insertLsn;
  return {
    pages: gins[0]?.pages ?? toast!.table.heap.pages,
    read: read.server.storage.pool.accesses / 20,
    insert: (wal(inserted) - wal(read)) / inserts,
    update: (wal(both) - wal(inserted)) / count,
  };
}

test.each(sampleOf(Object.keys(MEASURED), 3))('%s', async (name) => {
  const model = await simulated(CASES[name]!);
  const real = MEASURED[name]!;
  for (const figure of ['pages', 'read', 'insert', 'update'] as const) {
    expect(Math.abs(model[figure] / real[figure] - 1), figure).toBeLessThan(0.25);
  }
});
