import {
  closeSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ROOT } from '../../scripts/shared/source.ts';
import { rewriteInput, writeAll, writeReports } from '../../src/platform/output-files.ts';
import { resetReadFiles } from '../../src/platform/read-files.ts';
import { isReport } from '../../src/platform/report-formats.ts';
import { readRegularFile } from '../../src/platform/text-file.ts';

const REPORT = '{\n  "pgherd": "0.8.0",\n  "scenario": "a"\n}\n';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pgherd-outputs-'));
  resetReadFiles();
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Unlike `join`, this keeps `..` in the path. */
const at = (name) => `${folder}/${name}`;
const read = (name) => readFileSync(at(name), 'utf8');
const writeJson = (path, force = false) =>
  writeReports([{ path, format: 'json', text: REPORT }], { force });

test('no write replaces a file that was read, by any of its names, unless it means to', () => {
  mkdirSync(at('deep/below'), { recursive: true });
  writeFileSync(at('deep/input'), 'mine');
  symlinkSync('deep/input', at('soft'));
  symlinkSync('deep/below', at('door'));
  symlinkSync('door/../input', at('winding'));
  linkSync(at('deep/input'), at('hard'));
  readRegularFile(at('soft'));
  for (const name of ['deep/input', 'deep/./input', 'soft', 'hard', 'door/../input', 'winding']) {
    expect(writeJson(at(name), true)).toMatch(/is also an input/);
    expect(writeAll([[at(name), 'other']])).toMatch(/is also an input/);
  }
  expect(writeJson(at('deep/input/'), true)).toMatch(/name of a folder/);
  expect(read('deep/input')).toBe('mine');
  expect(rewriteInput(at('soft'), 'fitted')).toBeNull();
  expect(read('deep/input')).toBe('fitted');
});

test('the file that is written is the one that the system finds at the path', () => {
  mkdirSync(at('deep/below'), { recursive: true });
  symlinkSync('deep/below', at('door'));
  writeFileSync(at('notes'), 'mine');
  expect(writeJson(at('door/../notes'))).toBeNull();
  expect([read('notes'), read('deep/notes')]).toEqual(['mine', REPORT]);
});

test.each([
  ['a scenario in JSON', '{"pgherd": 1, "name": "a", "servers": {}}'],
  ['a package', '{\n  "version": "1.0.0",\n  "name": "a"\n}'],
  ['a report of another format', '"scenario","variant","seed","verdict","estimated","digest"\n'],
  ['text after much space', `${' '.repeat(100_000)}mine`],
])('a report replaces %s only by force', (_, text) => {
  writeFileSync(at('out'), text);
  expect(writeJson(at('out'))).toMatch(/is not a JSON report that pgherd wrote; .*--force/);
  expect(read('out')).toBe(text);
  expect(writeJson(at('out'), true)).toBeNull();
  expect(read('out')).toBe(REPORT);
});

test('a report replaces an empty file, and goes to a device', () => {
  writeFileSync(at('out'), '');
  expect([writeJson(at('out')), writeJson('/dev/null')]).toEqual([null, null]);
});

test('a descriptor that is redirected to a log adds to the log', () => {
  writeFileSync(at('log'), 'earlier\n');
  const descriptor = openSync(at('log'), 'a');
  expect(writeJson(`/dev/fd/${descriptor}`)).toBeNull();
  closeSync(descriptor);
  expect(read('log')).toBe(`earlier\n${REPORT}`);
});

test('the JSON reports of earlier releases are recognized, and their other files are not', () => {
  const stored = join(ROOT, 'test/compatibility/v1');
  const others = /^(?:links|profile|.*names|.*fields)\.json$/;
  const names = readdirSync(stored, { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => /\.(?:json|yaml)$/.test(name));
  expect(files.length).toBeGreaterThan(50);
  for (const name of files) {
    const isExpected = name.endsWith('.json') && !others.test(basename(name));
    expect(isReport('json', readFileSync(join(stored, name), 'utf8')), name).toBe(isExpected);
  }
});
