/** Threads start whatever options Node was given. Each case runs in a process of its own. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { DIST } from '../../scripts/shared/program.ts';
import { pathsUnder, ROOT } from '../../scripts/shared/source.ts';

const folder = mkdtempSync(join(tmpdir(), `pgherd it's #1 100% `));
afterAll(() => rmSync(folder, { recursive: true }));

function node(options, program, env = {}) {
  const { stdout, stderr } = spawnSync(process.execPath, [...options, '-e', program], {
    cwd: ROOT,
    env: { ...process.env, XDG_CACHE_HOME: folder, ...env },
    encoding: 'utf8',
  });
  return stdout.trim() || stderr;
}

/** Returns a program that runs `source` in a thread and prints its message or its error. */
function starting(source) {
  const file = join(folder, 'entry.mjs');
  const waiting = "parentPort.on('message', () => {});";
  writeFileSync(file, `import { parentPort } from 'node:worker_threads'; ${source} ${waiting}`);
  const [module, entry] = [new URL('platform/start-thread.js', DIST), pathToFileURL(file)];
  return `import(${JSON.stringify(module)}).then(({ startThread, stopThread }) =>
    void startThread(new URL(${JSON.stringify(entry)}))
      .on('message', function (text) { console.log(text); stopThread(this); })
      .on('error', ({ message }) => console.log('error:', message)))`;
}

test.each([
  [[]],
  [['--input-type=module']],
  [['--input-type', 'module']],
  [['--input-type=commonjs']],
  [['--input-type=module', '--max-old-space-size=512', '--expose-gc', '--title=herd']],
  [['--input-type=module', '--disallow-code-generation-from-strings']],
])('a thread starts under node %j', (options) => {
  expect(node(options, starting("parentPort.postMessage('started');"))).toBe('started');
});

test('a thread starts with --input-type in NODE_OPTIONS', () => {
  const env = { NODE_OPTIONS: '--input-type=module' };
  expect(node([], starting("parentPort.postMessage('started');"), env)).toBe('started');
});

test('a thread keeps the preloaded modules, which package managers use to resolve imports', () => {
  const preload = join(folder, 'preload.cjs');
  writeFileSync(preload, "globalThis.loader = 'preloaded';");
  const program = starting('parentPort.postMessage(String(globalThis.loader));');
  expect(node(['--input-type=module', '--require', preload], program)).toBe('preloaded');
});

test('an error in the entry point reaches the parent, even if rejections are ignored', () => {
  const program = starting("throw new Error('broken');");
  expect(node(['--unhandled-rejections=none'], program)).toBe('error: broken');
});

test('every thread for Node is started by startThread', () => {
  const starters = pathsUnder('src').filter((path) =>
    /'node:worker_threads'.*new Worker\(/s.test(readFileSync(join(ROOT, path), 'utf8')),
  );
  expect(starters).toEqual(['src/platform/start-thread.ts']);
});

test('plansFor plans a new schema under node --input-type=module -e', () => {
  const text = readFileSync(join(ROOT, 'test/compatibility/v1/tables.yaml'), 'utf8');
  const program = `
    import { loadScenario, simulate } from 'pgherd';
    import { plansFor } from 'pgherd/plans';
    const text = ${JSON.stringify(text)};
    const { runs, problems } = loadScenario(text, { plans: await plansFor(text) });
    console.log(runs ? simulate(runs[0]).verdict : problems);`;
  expect(node(['--input-type=module'], program)).toBe('held');
});
