/** Runs the commands of the tutorial and the guides, each page in an empty folder. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { PGHERD } from './helpers/program.ts';
import { sampleOf } from './helpers/sample.ts';
import { ROOT } from './helpers/source.ts';

const scratch = mkdtempSync(join(tmpdir(), 'pgherd-docs-'));
afterAll(() => rmSync(scratch, { recursive: true }));
const env = { ...process.env, NODE: process.execPath, PGHERD, XDG_CACHE_HOME: scratch };

function blocksOf(page) {
  const text = readFileSync(join(ROOT, page), 'utf8');
  return [...text.matchAll(/^```(\w+)\n([\s\S]*?)^```/gm)].map(([, kind, body]) => ({
    kind,
    body,
  }));
}

/** Creates the page's folder with its files. A block names its file in a comment on line 1. */
function folderFor(page) {
  const folder = mkdtempSync(join(scratch, 'page-'));
  for (const { kind, body } of blocksOf(page)) {
    const name = kind === 'csv' ? 'top.csv' : /^(?:#|--) (\S+\.\w+)\n/.exec(body)?.[1];
    if (name !== undefined) writeFileSync(join(folder, name), body);
  }
  return folder;
}

/** The approximate seconds of CPU time that each page's commands take. */
const SECONDS = { tutorial: 70, architects: 60, teachers: 45, 'property-tests': 50 };
const PAGES = sampleOf(Object.keys(SECONDS), 4, (page) => SECONDS[page]);

describe.each(PAGES)('docs/%s.md', (name) => {
  const page = `docs/${name}.md`;
  const cwd = folderFor(page);
  const lines = blocksOf(page).flatMap(({ kind, body }) => (kind === 'sh' ? body.split('\n') : []));

  it.each(lines.filter((line) => line.startsWith('pgherd ')))('%s', (line) => {
    const script = `pgherd() { "$NODE" "$PGHERD" "$@"; }\n${line}`;
    const { status, stdout, stderr } = spawnSync('bash', ['-c', script], { cwd, env });
    expect(status, `${stdout}${stderr}`).toBe(Number(/# exits (\d+)$/.exec(line)?.[1] ?? 0));
    expect(stdout.length).toBeGreaterThan(0);
  });
});

it('the program of docs/library.md runs the scenario of the tutorial', () => {
  const cwd = folderFor('docs/tutorial.md');
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(ROOT, join(cwd, 'node_modules/pgherd'));
  writeFileSync(join(cwd, 'main.mjs'), blocksOf('docs/library.md')[0].body);
  const { stdout, stderr } = spawnSync(process.execPath, ['main.mjs'], { cwd, env });
  expect(`${stdout}${stderr}`).toMatch(/^base held 0\.00\d+\nsynchronous failed 0\.01\d+\n$/);
});
