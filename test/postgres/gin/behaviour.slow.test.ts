/** What statements do to TOAST tables and GIN indexes, and what they leave alone. */
import { describe, expect, test } from 'vitest';
import { play } from '../../helpers/planned.ts';
import { planningServer } from '../../helpers/planning-server.ts';

const postgres = planningServer();

/** Each body is three chunks of 1,996 bytes at most. */
const CHUNKS = 3;
const ROWS = 5000;

async function run(work: string, settings = {}) {
  const ran = await play(postgres(), {
    schema: `CREATE TABLE docs (id bigserial PRIMARY KEY, hits int, body text, tags int[])
      WITH (fillfactor = 80); CREATE INDEX ON docs USING gin (tags);`,
    statistics: {
      docs: {
        rows: ROWS,
        columns: { body: { width: 5000 }, tags: { elements: 4, distinct_elements: 5000 } },
      },
    },
    transactions: { work },
    clients: [{ run: 'work' }],
    seconds: 20,
    settings,
  });
  expect(ran.failures).toEqual([]);
  const docs = ran.table('docs');
  const chunks = ran.table('pg_toast_docs').heap;
  return { ...ran, docs, chunks, gin: docs.gins[0]!, buffers: ran.server.storage.pool.accesses };
}

describe('an out-of-line value', () => {
  test('is read only where it is needed', async () => {
    const buffers = async (columns: string, rest: string) =>
      (await run(`SELECT ${columns} FROM docs ${rest};`)).buffers;
    const extra = async (rest: string) =>
      (await buffers('body', rest)) - (await buffers('hits, body IS NULL', rest));
    // Two levels of the TOAST index, and one or two pages of chunks.
    expect([3, 4]).toContain(await extra('WHERE id = 7'));
    expect([3, 4]).toContain(Math.round((await extra('WHERE id BETWEEN 1 AND 100')) / 100));
    expect(await extra('ORDER BY hits LIMIT 10')).toBeLessThan(100);
    const all = await buffers('count(*)', "WHERE body LIKE '%x%'");
    expect(all).toBeGreaterThan(3 * ROWS);
  });

  test('is rewritten only when it is set', async () => {
    const counter = await run('UPDATE docs SET hits = 1 WHERE id = 7;');
    expect([counter.chunks.dead, counter.docs.heap.hotUpdates]).toEqual([0, 1]);
    const body = await run("UPDATE docs SET body = 'x' WHERE id = 7;");
    expect([body.chunks.dead, body.chunks.live]).toEqual([CHUNKS, CHUNKS * ROWS]);
  });

  test('comes back with ROLLBACK, and goes with DELETE and VACUUM', async () => {
    const undone = "BEGIN; UPDATE docs SET body = 'x' WHERE id = 7; ROLLBACK;";
    const { chunks } = await run(`${undone} DELETE FROM docs WHERE id <= 100; VACUUM docs;`);
    expect([chunks.live, chunks.dead]).toEqual([CHUNKS * (ROWS - 100), 0]);
  });

  test('is stored by COPY too', async () => {
    const { chunks, gin } = await run('COPY docs (hits, body, tags) FROM STDIN ROWS 200;');
    expect([chunks.live, gin.pendingRows]).toEqual([CHUNKS * (ROWS + 200), 200]);
  });
});

describe('a GIN index', () => {
  const insert = 'INSERT INTO docs (hits) SELECT 0 FROM generate_series(1, 1000);';

  test('keeps an update of its column from being HOT', async () => {
    const { docs, gin } = await run("UPDATE docs SET tags = '{1}' WHERE id = 7;");
    expect([docs.heap.hotUpdates, gin.pendingRows]).toEqual([0, 1]);
  });

  test('makes a search read the whole pending list', async () => {
    const search = 'SELECT id FROM docs WHERE tags @> ARRAY[5];';
    const before = await run(search);
    const after = (await run(insert + search)).buffers - (await run(insert)).buffers;
    // Four keys of 16 bytes and a line pointer each: 102 rows fit on a page.
    expect(after - before.buffers).toBe(Math.ceil(1000 / 102));
  });

  test('empties the pending list at gin_pending_list_limit and in VACUUM', async () => {
    expect((await run(insert)).gin.pendingRows).toBe(1000);
    const limited = await run(insert, { gin_pending_list_limit: '64kB' });
    expect(limited.gin.pendingRows).toBe(1000 - (8 * 102 + 1));
    expect((await run(`${insert} VACUUM docs;`)).gin.pendingRows).toBe(0);
  });
});
