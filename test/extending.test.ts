import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from '../scripts/shared/source.ts';

const read = (path) => readFileSync(join(ROOT, path), 'utf8');
const squeeze = (text) => text.replace(/\s+/g, ' ').trim();

it('every example of src/EXTENDING.md is an excerpt of the file that it names', () => {
  const examples = [...read('src/EXTENDING.md').matchAll(/^```ts\n\/\/ (\S+)\n([\s\S]*?)^```/gm)];
  expect(examples.length).toBeGreaterThanOrEqual(3);
  for (const [, path, code] of examples) expect(squeeze(read(path))).toContain(squeeze(code));
});

it('every path that src/EXTENDING.md gives from the root exists', () => {
  const quoted = read('src/EXTENDING.md').matchAll(
    /`((?:src|test|docs|bench|scripts|validation)\/[^`\s]*)`/g,
  );
  const paths = [...quoted].map(([, path]) => path);
  expect(paths.length).toBeGreaterThan(0);
  expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
});
