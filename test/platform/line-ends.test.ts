/** Git for Windows and many editors end lines with CRLF, which must change no result. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../scripts/shared/source.ts';
import { scenarioListing } from '../../src/cli/bundled.ts';
import { readRegularFile } from '../../src/platform/text-file.ts';
import { readPlans, SHIPPED } from '../../src/sql/planner/cache.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const folder = temporaryFolder();

function writeWithCrlf(name: string, text: string): string {
  writeFileSync(join(folder, name), text.replaceAll('\n', '\r\n'));
  return join(folder, name);
}

test('git checks text out with LF on every system', () => {
  expect(readFileSync(join(ROOT, '.gitattributes'), 'utf8')).toMatch(/^\* text=auto eol=lf$/m);
});

test('a file that a scenario names has the same text, and so the same plans and digest', () => {
  const sql = 'SELECT 1\n  FROM t;\n';
  expect(readRegularFile(writeWithCrlf('script.sql', sql))).toBe(sql);
});

test('a stored plan keeps its hash', () => {
  const [name] = readdirSync(SHIPPED);
  writeWithCrlf(name, readFileSync(join(SHIPPED, name), 'utf8'));
  const key = name.replace('.json', '');
  expect(readPlans([folder], key)?.format).toBeDefined();
  expect(readPlans([folder], key)).toEqual(readPlans([SHIPPED], key));
});

test('a listing has the whole title and lesson', () => {
  writeWithCrlf('a.yaml', 'title: >\n  Two\n  lines\nlesson: |\n  First\n\n  second\nseed: 1\n');
  expect(scenarioListing(folder).groups[0].entries).toMatchObject([
    { description: 'Two lines', keywords: expect.stringContaining('second') },
  ]);
});
