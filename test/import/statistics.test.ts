import { beforeAll, expect, test } from 'vitest';
import { statisticsOf } from '../../src/import/statistics.ts';
import { outlineOf } from '../../src/import/table-outline.ts';
import { loadParser } from '../../src/sql/parse/parser.ts';

beforeAll(loadParser);

test.each([
  [-0.135, 100],
  [250, 100],
  [-0.05, -0.05],
])('%d distinct references to 100 rows are written as %d', (distinct, written) => {
  const ddl = [
    'CREATE TABLE lists (id int PRIMARY KEY);',
    'CREATE TABLE items (list int REFERENCES lists);',
  ];
  const column = { distinct, width: null, nullFraction: null, correlation: null };
  const tables = new Map([
    ['lists', { rows: 100, columns: new Map() }],
    ['items', { rows: 1000, columns: new Map([['list', column]]) }],
  ]);
  const schema = outlineOf(ddl.map((sql) => ({ source: '', sql })));
  const { section } = statisticsOf({ tables }, schema, ['DELETE FROM items WHERE list = $1']);
  expect(section.items.columns.list.distinct).toBe(written);
});
