/** Compares the transcript's tables and carets with those of the real psql. */
import { afterAll, expect, it } from 'vitest';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { formatMessage, formatTable } from '../../src/report/transcript/psql.ts';

const server = await RealPostgres.start();
afterAll(() => server.stop());

function runPsql(sql: string): string[] {
  const url = `${server.url('postgres')}?client_encoding=UTF8`;
  const split = (text: string) => text.trimEnd().split(/ *\n/);
  try {
    return split(server.run('psql', ['-X', '-c', sql, url]));
  } catch (error) {
    return split(error.stderr);
  }
}

it('aligns a table as psql does', () => {
  const rows = [
    ['a\nlonger line', '1', 'x\ny\nz'],
    ['日本語 e\u0301', '-12345', null],
    ['a\tb\r\u001b', null, '😀'],
  ];
  const literal = (value) => (value === null ? 'NULL' : `'${value}'`);
  const values = rows.map((row) => `(${row.map(literal)})`);
  const columns = [
    { name: 'one', type: 'text' },
    { name: 'n', type: 'int4' },
    { name: 'last', type: 'text' },
  ];
  const sql = `SELECT one, n::int, last FROM (VALUES ${values}) v (one, n, last)`;
  expect(formatTable({ columns, rows })).toEqual(runPsql(sql));
  expect(formatTable({ columns, rows: [] })).toEqual(runPsql(`${sql} LIMIT 0`));
  expect(formatTable({ columns: [], rows: [[]] })).toEqual(runPsql('SELECT'));
});

it.each([0, 6, 7, 20])('points at an error after %i columns as psql does', (count) => {
  for (const tail of ['', ', 1'.repeat(30)]) {
    const sql = `SELECT\n\t${"'語😀', ".repeat(count)}x${tail}`;
    const position = [...sql].indexOf('x');
    const error = { severity: 'ERROR', message: 'column "x" does not exist', position };
    expect(formatMessage(error, sql)).toEqual(runPsql(sql));
  }
});
