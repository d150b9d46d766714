import { mkdirSync, writeFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { findScenario } from '../../src/cli/files.ts';
import { SourceBytes } from '../../src/cli/import/bytes.ts';
import { readSource } from '../../src/cli/import/sources.ts';
import { rebased } from '../../src/cli/relative-paths.ts';
import { readRegularFile } from '../../src/platform/text-file.ts';
import { filesOf, readBeside } from '../../src/workers/source-files.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const folder = temporaryFolder();
const scenario = join(folder, 'scenario.yaml');

const TEXT = 'name: größe\n';
const utf16 = (text: string) => Buffer.from(text, 'utf16le');

test.each([
  ['UTF-8 with a BOM', Buffer.from(`\uFEFF${TEXT}`)],
  ['UTF-16LE', utf16(`\uFEFF${TEXT}`)],
  ['UTF-16BE', utf16(`\uFEFF${TEXT}`).swap16()],
])('a scenario and the files that it names may be %s', (_, bytes) => {
  writeFileSync(scenario, bytes);
  expect(findScenario(scenario, folder)).toMatchObject({ source: { text: TEXT } });
  expect(readBeside(scenario, 'scenario.yaml')).toMatchObject({ text: TEXT });
});

test.each([utf16(TEXT), utf16(TEXT).swap16()])('UTF-16 without a mark is refused: %#', (bytes) => {
  writeFileSync(scenario, bytes);
  const message = 'UTF-16 without a byte order mark; save it as UTF-8';
  expect(JSON.stringify(findScenario(scenario, folder))).toContain(message);
  expect(JSON.stringify(readBeside(scenario, 'scenario.yaml'))).toContain(message);
  expect(() => readSource(scenario)).toThrow(message);
});

test.each(['utf8', 'utf16le'] as const)(
  'a stream in %s keeps split characters',
  async (encoding) => {
    const text = 'a€😀'.repeat(100_001);
    const bytes = Buffer.from(`\uFEFF${text}`, encoding);
    for (const stored of [bytes, gzipSync(bytes), zstdCompressSync(bytes)]) {
      writeFileSync(join(folder, 'log'), stored);
      const source = new SourceBytes(join(folder, 'log'));
      expect(source.start().slice(0, 50_000)).toBe(text.slice(0, 50_000));
      const chunks = await Array.fromAsync(source.stream());
      expect(chunks.length).toBeGreaterThan(1);
      expect(Buffer.concat(chunks).equals(Buffer.from(text))).toBe(true);
    }
  },
);

test('only regular text files within the limit are read', () => {
  writeFileSync(join(folder, 'binary'), Buffer.from([80, 71, 68, 0, 1]));
  const why = (name: string) => (readBeside(scenario, name) as { why: string }).why;
  expect(why('.')).toContain('is a folder');
  expect(why(devNull)).toContain('is not a regular file');
  expect(why('binary')).toContain('is not a text file');
  expect(() => readRegularFile(join(folder, 'binary'), 4)).toThrow('larger than the limit');
});

test('a worker thread sees the text that was read first', () => {
  const source = { file: scenario };
  writeFileSync(join(folder, 'a.conf'), 'first');
  filesOf(source)('a.conf');
  writeFileSync(join(folder, 'a.conf'), 'second');
  expect(filesOf(structuredClone(source))('a.conf')).toMatchObject({ text: 'first' });
});

test('a copy in another folder names the same files', () => {
  mkdirSync(join(folder, 'copy'));
  writeFileSync(join(folder, 'b.conf'), '');
  const text = (path: string) =>
    `postgresql: {file: ${path}} # kept\nsweep: {postgresql.file: [${path}, gone.conf]}\n`;
  expect(rebased(text('b.conf'), scenario, join(folder, 'copy', 'x.yaml'))).toBe(
    text('"../b.conf"'),
  );
  expect(rebased(text('b.conf'), scenario, join(folder, 'x.yaml'))).toBe(text('b.conf'));
});
