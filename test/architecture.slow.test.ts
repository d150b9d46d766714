import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../scripts/shared/source.ts';

// Without the catalog's declarations, a use of a component's keys or fields is a type error.
test('the scenario language compiles without the components', () => {
  const folder = mkdtempSync(join(tmpdir(), 'pgherd-language-'));
  const project = {
    extends: join(ROOT, 'tsconfig.json'),
    compilerOptions: { typeRoots: [join(ROOT, 'node_modules/@types')] },
    include: [join(ROOT, 'src/scenario'), join(ROOT, 'src/*.d.ts')],
  };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(project));
  const { status, stdout } = spawnSync('npx', ['tsc', '-p', folder], {
    cwd: ROOT,
    encoding: 'utf8',
  });
  rmSync(folder, { recursive: true });
  expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
});
