/**
 * `npm run validate:published`: runs the tests in test/published and writes their comparisons to
 * reports/published.md. If a test fails, the report is left as it is and the exit status is 1.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type PublishedRow, publishedTable, ROWS_VARIABLE } from './table.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const REPORT = join(ROOT, 'reports/published.md');
const VITEST = join(ROOT, 'node_modules/vitest/vitest.mjs');

using folder = mkdtempDisposableSync(join(tmpdir(), 'pgherd-published-'));
const file = join(folder.path, 'rows.jsonl');
const { status } = spawnSync(process.execPath, [VITEST, 'run', 'test/published/'], {
  cwd: ROOT,
  env: { ...process.env, SKIP_BUILD: '1', EXHAUSTIVE: '1', [ROWS_VARIABLE]: file },
  stdio: 'inherit',
});
if (status === 0) {
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
  writeFileSync(REPORT, publishedTable(lines.map((line) => JSON.parse(line) as PublishedRow)));
  process.stdout.write(`${REPORT}\n`);
} else {
  process.stderr.write(`a test failed, so ${REPORT} was not written\n`);
  process.exitCode = 1;
}
