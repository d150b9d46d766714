import { beforeAll, describe, expect, test } from 'vitest';
import {
  findNodes,
  loadParser,
  parseSql,
  scanSql,
  unitOffsets,
} from '../../../src/sql/parse/parser.ts';
import { scriptItems } from '../../../src/sql/parse/psql-script.ts';

beforeAll(loadParser);

const splitScript = (script: string) => [...scriptItems(script)];

describe('migration files that lack their last semicolon', () => {
  test('end where a line starts the next statement', () => {
    const script = 'DO $$ BEGIN END $$ -- one\n\n/* two */\nALTER TABLE a ADD b int\nDROP TABLE c;';
    expect(splitScript(script)).toMatchObject([
      { text: 'DO $$ BEGIN END $$', error: null, lacksSemicolon: true },
      { text: 'ALTER TABLE a ADD b int', error: null, lacksSemicolon: true },
      { text: 'DROP TABLE c;', error: null },
    ]);
  });

  test.each([
    'CREATE TABLE a (x int\nCREATE TABLE b (y int);',
    'CREATE TABLE a (x int) CREATE TABLE b (y int);',
    'ALTER TABLE a ADD x int\n  DROP y;',
    'CREATE TABLE a (x int)\nPARTITON BY HASH (x);',
  ])('do not excuse %s', (script) => {
    expect(splitScript(script)).toMatchObject([{ node: null }]);
  });
});

describe('a script is split where psql splits it', () => {
  test.each([
    ['CREATE TABLE a (x int); CREATE TABLE b (y int)', 2],
    ["COMMENT ON TABLE a IS 'x; y'; SELECT 1;", 2],
    ["SELECT E'it\\'s; one'; SELECT 2;", 2],
    ['CREATE TABLE "a;b" (x int); -- one; more\nSELECT 2;', 2],
    ['/* a; b */ SELECT 1; ; SELECT 2', 2],
    ['CREATE FUNCTION f() RETURNS int LANGUAGE sql AS $$ SELECT 1; SELECT 2 $$; SELECT 3;', 2],
    ['CREATE FUNCTION f() RETURNS int LANGUAGE sql AS $x$ SELECT $$;$$; $x$; SELECT 3;', 2],
    ['CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT 1; SELECT 2; END; SELECT 3;', 2],
    [
      'CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN x THEN 1 END; END; SELECT 3;',
      2,
    ],
    ["SELECT 'no end; SELECT 2;", 1],
    ['', 0],
    ['CREATE RULE r AS ON DELETE TO a DO ALSO (SELECT 1; SELECT 2); SELECT 3;', 2],
    ["/* a /* nested; */ it's */ SELECT 'a\\'; SELECT a$b$ FROM t; SELECT $1", 3],
    ["\ufeffSELECT 1;\r\n\\echo it's\r\nSELECT 2;\r\n", 3],
  ])('%s', (script, count) => {
    const items = splitScript(script);
    expect(items).toHaveLength(count);
    for (const item of items) {
      expect(script.startsWith(item.kind === 'sql' ? item.text : '\\', item.offset)).toBe(true);
    }
  });

  test('COPY data is not SQL', () => {
    const script =
      "COPY a FROM stdin;\n1\tit's; \\N\n\\.x\n\\.\nCOPY b FROM stdin;\n\\.\nSELECT 1;";
    expect(splitScript(script).map(({ copyData }) => copyData)).toEqual([
      "1\tit's; \\N\n\\.x\n",
      '',
      null,
    ]);
  });

  test('a meta-command has a name and an argument', () => {
    expect(splitScript('\\connect  "my db" \nSELECT 1 \\gset')).toMatchObject([
      { kind: 'meta', name: 'connect', argument: '"my db"' },
      { kind: 'sql', text: 'SELECT 1 ' },
      { kind: 'meta', name: 'gset', argument: '' },
    ]);
  });

  test('a syntax error is located and does not hide later statements', () => {
    const script = "SELECT 1; CREATE TABLE a (b text DEFAULT '😀é';\nSELECT 2;";
    expect(splitScript(script)).toMatchObject([
      { error: null },
      { node: null, error: { offset: script.indexOf(';\n') } },
      { error: null },
    ]);
  });
});

test('offsets of tokens and nodes count UTF-16 units', () => {
  const sql = "SELECT 'é€😀', /* 😀 */ later";
  const [parsed, scanned] = [parseSql(sql), scanSql(sql)];
  const [column] = findNodes(parsed, 'ColumnRef');
  expect(unitOffsets(sql)(column!.location!)).toBe(sql.indexOf('later'));
  const texts = scanned.ok ? scanned.value.map(({ start, end }) => sql.slice(start, end)) : [];
  expect(texts).toEqual(['SELECT', "'é€😀'", ',', 'later']);
});
