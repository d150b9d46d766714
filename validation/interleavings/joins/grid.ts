/** Joins of three tables, at several sizes, before and after ANALYZE. */
export const TABLES = ['c', 's', 'r'];

export interface Cell {
  readonly customers: number;
  readonly sales: number;
  readonly isAnalyzed: boolean;
}

/** The planner's rules were developed on these grids. */
const BASIC = `SELECT c.v FROM s JOIN c ON c.id = s.c WHERE s.id = 1
SELECT c.v FROM c JOIN s ON c.id = s.c WHERE s.id = 1
SELECT c.v FROM c, s WHERE c.id = s.c AND s.id = 2
SELECT s.v FROM s JOIN c ON c.id = s.c WHERE c.id = 2
SELECT c.v FROM s JOIN c USING (id) WHERE s.id = 2
SELECT c.v FROM s LEFT JOIN c ON c.id = s.c WHERE s.id = 1
SELECT c.v FROM s JOIN c ON c.id = s.c WHERE s.id IN (1, 2)
SELECT c.v FROM s JOIN c ON c.id = s.c WHERE s.id BETWEEN 1 AND 5
SELECT c.v FROM s JOIN c ON c.id = s.c WHERE s.v = 2
SELECT sum(c.v) FROM s JOIN c ON c.id = s.c
SELECT count(*) FROM s JOIN c ON c.v = s.v
SELECT r.v FROM r, c, s WHERE r.id = c.r AND c.id = s.c AND s.id = 1
SELECT (SELECT v FROM c WHERE c.id = s.c) FROM s WHERE id = 1
SELECT v FROM c WHERE id IN (SELECT s.c FROM s WHERE id = 1)
SELECT v FROM s WHERE id = 1 AND s.c IN (SELECT id FROM c)
SELECT v FROM c WHERE EXISTS (SELECT FROM s WHERE s.c = c.id AND s.id = 1)
SELECT v FROM s WHERE id = 1 AND NOT EXISTS (SELECT FROM c WHERE s.c = c.id)
SELECT count(*) FROM c WHERE NOT EXISTS (SELECT FROM s WHERE s.v = -c.v)
SELECT count(*) FROM c WHERE v = 0 OR EXISTS (SELECT FROM s WHERE s.v = -c.v)
SELECT c.v FROM c JOIN (VALUES (1), (2)) x (id) USING (id)
UPDATE c SET v = 0 FROM s WHERE c.id = s.c AND s.id = 1 RETURNING c.id
DELETE FROM c USING s WHERE c.id = s.c AND s.id = 2 RETURNING c.id`;

const VARIED = `SELECT s.v, c.v FROM c RIGHT JOIN s ON s.c = c.id WHERE s.id = 3
SELECT c.v FROM c LEFT JOIN s ON s.c = c.id WHERE s.id = 3
SELECT c.v FROM r JOIN c ON c.r = r.id WHERE r.id = 2
SELECT c.v FROM r JOIN c ON c.r = r.id WHERE r.v = 2
SELECT b.v FROM c a JOIN c b ON b.id = a.id + 1 WHERE a.id = 1
SELECT c.v FROM c, s WHERE s.c = c.id AND s.id < 4
SELECT c.v FROM c, s WHERE s.c = c.id AND (s.id = 1 OR s.id = 3)
SELECT c.v FROM c, s WHERE s.c = c.id AND s.id IN (1, 2, 3, 4, 5, 6, 7, 8)
SELECT c.v FROM c JOIN s ON s.c = c.id AND s.id = 2 AND c.v > 0 FOR UPDATE
SELECT r.v FROM s LEFT JOIN c ON c.id = s.c LEFT JOIN r ON r.id = c.r WHERE s.id = 2
SELECT r.v FROM s LEFT JOIN (c JOIN r ON r.id = c.r) ON c.id = s.c WHERE s.id = 2
SELECT sum(s.v) FROM s JOIN c ON c.id = s.c JOIN r ON r.id = c.r WHERE r.id = 1
SELECT c.v FROM s JOIN c ON c.id = s.c ORDER BY s.id LIMIT 2
SELECT c.v FROM generate_series(1, 3) g JOIN c ON c.id = g
SELECT count(*) FROM c LEFT JOIN s ON s.c = c.id WHERE s.id IS NULL
SELECT v FROM r WHERE id IN (SELECT c.r FROM c JOIN s ON s.c = c.id WHERE s.id = 1)
SELECT v FROM r WHERE id = 1 AND EXISTS (SELECT FROM c WHERE c.r = r.id)
SELECT v FROM s WHERE v = 3 AND EXISTS (SELECT FROM c WHERE c.id = s.c AND c.v > 0)
SELECT v FROM c WHERE id IN (SELECT max(s.c) FROM s)
SELECT v FROM s WHERE id = 1 AND s.c NOT IN (SELECT id FROM c)
SELECT (SELECT sum(v) FROM c WHERE c.r = r.id) FROM r WHERE id = 2
UPDATE s SET v = c.v FROM c WHERE s.id = 3 AND s.c = c.id RETURNING s.v
UPDATE r SET v = 0 FROM s, c WHERE s.id = 3 AND s.c = c.id AND c.r = r.id RETURNING r.id
UPDATE c SET v = 0 WHERE id IN (SELECT s.c FROM s WHERE v = 1 LIMIT 1) RETURNING id
DELETE FROM s USING c WHERE s.id = c.r AND c.id IN (1, 3) RETURNING s.id
DELETE FROM c WHERE EXISTS (SELECT FROM s WHERE s.c = c.id AND s.id IN (2, 3)) RETURNING id`;

const LIMITED = `SELECT c.v FROM s JOIN c ON c.id = s.c ORDER BY s.id DESC LIMIT 2 OFFSET 1
SELECT c.v FROM s LEFT JOIN c ON c.id = s.c WHERE s.id > 3 ORDER BY s.id LIMIT 3
SELECT c.v FROM c JOIN s ON c.id = s.c ORDER BY s.id LIMIT 1 FOR UPDATE OF s SKIP LOCKED
SELECT r.v FROM r, c, s WHERE r.id = c.r AND c.id = s.c ORDER BY s.id LIMIT 5
SELECT r.v FROM c JOIN r ON r.id = c.r ORDER BY c.r LIMIT 4
SELECT c.v FROM s JOIN c ON c.id = s.c ORDER BY s.v LIMIT 2
SELECT 1 FROM s JOIN c ON c.id = s.c LIMIT 1
SELECT v FROM s WHERE EXISTS (SELECT FROM c WHERE c.id = s.c) ORDER BY id LIMIT 2`;

function listCells(...sizes: [customers: number, sales: number][]): Cell[] {
  return sizes.flatMap(([customers, sales]) =>
    [false, true].map((isAnalyzed) => ({ customers, sales, isAnalyzed })),
  );
}

export const GRIDS = {
  basic: { shapes: BASIC.split('\n'), cells: listCells([2, 2], [200, 800], [1500, 1500]) },
  varied: {
    shapes: VARIED.split('\n'),
    cells: listCells([5, 12], [60, 300], [700, 100], [3000, 6000]),
  },
  limited: { shapes: LIMITED.split('\n'), cells: listCells([5, 12], [400, 900]) },
};

export function listSetup({ customers, sales, isAnalyzed }: Cell): string[] {
  const regions = Math.ceil(customers / 3);
  const options = 'WITH (autovacuum_enabled = false)';
  return [
    `CREATE TABLE c (id int PRIMARY KEY, r int, v int) ${options}`,
    `CREATE TABLE s (id int PRIMARY KEY, c int, v int) ${options}`,
    `CREATE TABLE r (id int PRIMARY KEY, v int, name text) ${options}`,
    'CREATE INDEX ON c (r)',
    `INSERT INTO c SELECT g, g % ${regions} + 1, g FROM generate_series(1, ${customers}) g`,
    `INSERT INTO s SELECT g, g * 13 % ${customers} + 1, g FROM generate_series(1, ${sales}) g`,
    `INSERT INTO r SELECT g, g, 'region' FROM generate_series(1, ${regions}) g`,
    ...(isAnalyzed ? TABLES.map((name) => `ANALYZE ${name}`) : []),
  ];
}

/** A statement's sorted rows, and the tables that have a SIREAD lock as a whole. */
export type Outcome = [rows: string, locked: string];
