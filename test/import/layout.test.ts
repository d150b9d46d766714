import * as fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { lawSeed } from '../../scripts/shared/seeds.ts';
import { withValues } from '../../src/import/render.ts';
import { brokenSql, layOutScript } from '../../src/import/statements/layout.ts';
import { loadParser, parseSql } from '../../src/sql/parse/parser.ts';
import { importTexts } from './harness.ts';

beforeAll(loadParser);

function tree(sql: string) {
  const parsed = parseSql(sql);
  expect(parsed.ok).toBe(true);
  return JSON.stringify(parsed.value[0].node, (key, value) =>
    /location|_(start|end|len)$/.test(key) ? 0 : value,
  );
}

describe('long statements', () => {
  const term = fc.constantFrom(
    't.a',
    `least(${Array.from({ length: 30 }, (_, at) => `$${at + 1}`)})`,
    '"where it is"',
    "'a text, from somewhere'",
    '$$ left  join $$',
    "E'it\\'s a limit'",
    'extract(year FROM t.b)',
    't.a IS DISTINCT FROM $1',
    '(SELECT max(x) FROM u LEFT OUTER JOIN v ON u.id = v.id WHERE u.id = t.a GROUP BY y LIMIT 1)',
  );

  test('Postgres reads the same statement, in lines that fit', async () => {
    const terms = fc.array(term, { minLength: 1, maxLength: 12 });
    const property = fc.property(terms, terms, (columns, conditions) => {
      const sql = `SELECT ${columns.join(', ')} FROM t WHERE (${conditions.join(') AND (')})`;
      const lines = brokenSql(sql, 60);
      expect(tree(lines.join('\n'))).toBe(tree(sql));
      expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(60);
    });
    await fc.assert(property, { numRuns: 50, seed: lawSeed(1) });
  });

  test('each clause starts a line, and \\gset stays with the last', () => {
    expect(brokenSql('SELECT a FROM t LEFT JOIN u USING (id) WHERE a = :k \\gset x_', 40)).toEqual([
      'SELECT a',
      'FROM t',
      'LEFT JOIN u USING (id)',
      'WHERE a = :k \\gset x_',
    ]);
  });
});

test('blocks are indented', () => {
  const lines = ['\\repeat 2', '\\if :a', 'A;', '\\else', 'B;', '\\endif', '\\endrepeat'];
  const laid = layOutScript(lines.map((text) => ({ text, statement: null })));
  expect(laid.map(({ text }) => text.search(/\S/))).toEqual([0, 2, 4, 2, 4, 2, 0]);
});

test('a long list of frequencies is folded and keeps its values', () => {
  const frequencies = Array.from({ length: 60 }, (_, at) => 1 / 1024 / (at + 1));
  const text = `a:\n  b:\n    c:\n      d:\n        e:\n          frequencies: [${frequencies}]\n`;
  const folded = withValues(text, {});
  expect(parse(folded)).toEqual(parse(text));
  expect(folded.split('\n').every(({ length }) => length <= 100)).toBe(true);
});

test('long scripts go into files, and the load comes before them', async () => {
  const tables = Array.from({ length: 30 }, (_, at) => `t${at}`);
  const rows = tables.map((name, at) => `SELECT id FROM ${name} WHERE id = $1,${100 + 37 * at}`);
  const sources = {
    'schema.sql': tables.map((name) => `CREATE TABLE ${name} (id int PRIMARY KEY);`).join('\n'),
    'top.csv': ['query,calls', ...rows].join('\n'),
  };
  const inline = parse((await importTexts(sources)).scenario);
  const { scenario, scripts } = await importTexts(sources, { scriptFolder: 'test.scripts' });
  const { workload, assumptions } = parse(scenario);
  expect(Object.keys(workload)).toEqual(['clients', 'schema', 'transactions', 'statistics']);
  expect(scripts.size).toBe(30);
  for (const [name, script] of Object.entries(inline.workload.transactions)) {
    expect(scripts.get(workload.transactions[name].file)).toBe(script);
  }
  expect(assumptions).toEqual(inline.assumptions);
});
