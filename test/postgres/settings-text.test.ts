import { describe, expect, test } from 'vitest';
import { findSetting, parseSetting } from '../../src/postgres/guc/settings.ts';
import { parseFormula } from '../../src/postgres/guc/settings-formula.ts';
import { readSettingsText, valueOfRow } from '../../src/postgres/guc/settings-text.ts';

function valuesOf(text: string): Record<string, string> {
  const { entries, errors } = readSettingsText(text);
  expect(errors).toEqual([]);
  return Object.fromEntries(entries.map(({ name, value }) => [name, value]));
}

describe('postgresql.conf', () => {
  test('follows the syntax of the manual', () => {
    const text = String.raw`# a comment
work_mem=1MB # overridden below
Work_Mem 8MB
log_line_prefix = '%m # it''s \'x\'\t'
search_path = ''
auto_explain.log_analyze = on`;
    const expected = {
      work_mem: '8MB',
      log_line_prefix: "%m # it's 'x'\t",
      search_path: '',
      'auto_explain.log_analyze': 'on',
    };
    expect(valuesOf(text)).toEqual(expected);
    expect(valuesOf(text.replaceAll('\n', '\r\n'))).toEqual(expected);
  });

  test('may be ALTER SYSTEM statements', () => {
    const text =
      "-- DB Version: 16\nALTER SYSTEM SET\n work_mem = '4MB';\nalter system set jit to off;";
    expect(valuesOf(text)).toEqual({ work_mem: '4MB', jit: 'off' });
    expect(readSettingsText(text).version).toBe(16);
  });

  test('every bad line is reported, without its value', () => {
    const text = "a = 'hunter2\nfsync = on\nb = hunter2 x\nc =\n[section]";
    const { entries, errors } = readSettingsText(text);
    expect(entries.map(({ name }) => name)).toEqual(['fsync']);
    expect(errors.map(({ offset }) => text.slice(0, offset).split('\n').length)).toEqual([
      1, 3, 4, 5,
    ]);
    expect(JSON.stringify(errors)).not.toContain('hunter2');
  });

  test.each([
    ['port = "5432"', 'single quotes'],
    ['name,setting\n', 'no rows'],
    ['name,setting\nwork mem,1MB', 'name of a setting'],
  ])('%j is refused', (text, why) => {
    expect(readSettingsText(text).errors).toMatchObject([{ why: expect.stringContaining(why) }]);
  });

  test('octal numbers and former names of values are read as the server reads them', () => {
    expect(parseSetting(findSetting('log_file_mode', 18)!, '0640')).toMatchObject({ value: 0o640 });
    expect(parseSetting(findSetting('wal_level', 18)!, 'hot_standby')).toMatchObject({
      value: 'replica',
    });
  });
});

describe('tables of settings', () => {
  test.each([
    [
      'aligned',
      `shop=# SHOW ALL;
      name       | setting | description
-----------------+---------+------------
 log_line_prefix | a,b     | Sets | it
 shared_buffers  | 1GB     | Sets it
(2 rows)`,
    ],
    ['unaligned', 'log_line_prefix|a,b|Sets it\nshared_buffers|1GB|Sets it'],
    ['CSV', 'unit,name,setting\n,log_line_prefix,"a,b"\n8kB,shared_buffers,131072'],
    ['semicolons', 'name;setting\rlog_line_prefix;a,b\rshared_buffers;"1GB"'],
    ['tab-separated', 'name\tsetting\nlog_line_prefix\ta,b\nshared_buffers\t1GB'],
    ['tab-separated, no header', 'log_line_prefix\ta,b\tSets it.\nshared_buffers\t1GB\tSets it.'],
    [
      'expanded',
      `-[ RECORD 1 ]
name    | log_line_prefix
setting | a,b
unit    |
-[ RECORD 2 ]
name    | shared_buffers
setting | 131072
unit    | 8kB`,
    ],
  ])('%s', (_, text) => {
    expect(valuesOf(text)).toEqual({ log_line_prefix: 'a,b', shared_buffers: '1GB' });
  });

  test.each([
    ['300', 's', '5min'],
    ['1500', 'ms', '1500ms'],
    ['-1', 'kB', '-1'],
    ['3', '8kB', '24kB'],
    ['0.9', null, '0.9'],
  ])('%s in %s is %s', (setting, unit, shown) => {
    expect(valueOfRow({ setting, unit })).toBe(shown);
  });
});

describe('RDS formulas', () => {
  const machine = {
    DBInstanceClassMemory: 80 * 2 ** 30,
    DBInstanceVCPU: 9,
    AllocatedStorage: 1000,
    EndPointPort: 5432,
  };

  test.each([
    ['{DBInstanceClassMemory/32768}', 80 * 2 ** 15],
    ['LEAST({DBInstanceClassMemory/9531392},5000)', 5000],
    ['GREATEST($' + '{DBInstanceVCPU/2}, 2)', 4],
    ['SUM({AllocatedStorage*3/4},-50)', 700],
    ['GREATEST({log(DBInstanceClassMemory/21474836480)*600},200)', 1200],
    ['{log(7)*600}', 1200],
    ['greatest({log(DBInstanceVCPU/10)*600},200)', 200],
  ])('%s is %d', (text, value) => {
    const formula = parseFormula(text);
    expect(formula.ok && formula.evaluate(machine)).toBe(value);
  });

  test.each(['{Memory/2}', '{DBInstanceVCPU/2', 'LEAST(1,2) 3', '{.}'])('%s is refused', (text) => {
    expect(parseFormula(text).ok).toBe(false);
  });
});
