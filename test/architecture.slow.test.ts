import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../scripts/shared/source.ts';
import { temporaryFolder } from './helpers/folder.ts';

// Without the catalog's declarations, a use of a component's keys or fields is a type error.
test('the scenario language compiles without the components', () => {
  const folder = temporaryFolder(onTestFinished);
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
  expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
});
