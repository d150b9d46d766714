/** The formatter leaves long comments and strings as they are, so this test looks for them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { pathsUnder, ROOT } from '../scripts/shared/source.ts';

const LINE = 100;

test(`no line is longer than ${LINE} characters`, () => {
  const long = pathsUnder('src', 'test', 'bench', 'scripts', 'validation')
    .filter((path) => path.endsWith('.ts'))
    .flatMap((path) =>
      readFileSync(join(ROOT, path), 'utf8')
        .split('\n')
        .flatMap((line, i) => (line.length > LINE ? [`${path}:${i + 1}`] : [])),
    );
  expect(long).toEqual([]);
});
