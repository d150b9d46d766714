/** The answer so far, and what Ctrl-C prints, with the real model. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { SearchDisplay } from '../../src/cli/search-display.ts';
import { cachingExecutor } from '../../src/workers/cache/executor.ts';
import { ResultStore } from '../../src/workers/cache/store.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { BUNDLED, executorInProcess, pgherdInProcess } from '../helpers/in-process.ts';
import { Recorder, stubIo } from './stub.ts';

const folder = temporaryFolder();
const [file, json] = [join(folder, 'naps.yaml'), join(folder, 'result.json')];
writeFileSync(
  file,
  `duration: 20s
servers: {pg1: {}}
workload:
  pgbench: {scale: 1}
  transactions: {nap: {script: "SELECT 1;\\n\\\\sleep 50 ms\\n"}}
  clients:
    app: {count: 2, rate: 10/s, run: nap}
    writer: {count: 1, rate: 1/s, run: simple-update}
`,
);

/** Runs a command, and presses Ctrl-C once standard error has shown `cue`. */
async function interruptedAt(cue, words) {
  const controller = new AbortController();
  let err = '';
  const write = (text) => {
    err += text;
    if (cue.test(text)) queueMicrotask(() => controller.abort());
  };
  const own = { stderr: { write }, interrupted: controller.signal };
  return { ...(await pgherdInProcess(words, BUNDLED, own)), err };
}

test("the first estimate of a capacity needs one run, and is that of Little's law", async () => {
  const { status, out } = await interruptedAt(/Estimate/, ['capacity', file, '--json', json]);
  const [, load] = /app sessions would be fully used at about (\d+) tps/.exec(out);
  // Two sessions of 50 ms carry 40 tps, which is four times the load, so the writer adds 4.
  expect(Math.abs(load / 44 - 1)).toBeLessThan(0.1);
  expect([status, out.slice(0, 10), existsSync(json)]).toEqual([130, 'Unfinished', false]);
});

test.each([
  [['size', file], /naps: .*\$\d+ a month plus usage/],
  [['compare', file, '--designs', 'single'], /design +cost +source +hardware/],
  [['drill', file, '--failure', 'host'], /does not recover by itself/],
])('%j shows an answer before its last runs, and Ctrl-C prints it', async (words, shown) => {
  const { status, out, err } = await interruptedAt(shown, words);
  expect(err).toMatch(/^(progress: .*\n)+$/);
  expect(out).toMatch(/^Unfinished: interrupted while /);
  expect([status, shown.test(out)]).toEqual([130, true]);
});

test.each([
  ['size', ['--out', join(folder, 'sized.yaml')]],
  ['compare', ['--designs', 'single']],
])('a repeated %s prints its answer once', async (command, options) => {
  const words = [command, file, ...options];
  const store = new ResultStore(join(folder, 'cache'), 1e8);
  const execute = cachingExecutor(executorInProcess(model), store, () => 'test');
  const first = await pgherdInProcess(words, BUNDLED, { execute });
  const second = await pgherdInProcess(words, BUNDLED, { execute });
  expect([first, second].map(({ err }) => err.includes('So far'))).toEqual([true, false]);
  expect(second.out).toBe(first.out);
});

test('an unfinished answer never goes where JSON is expected', async () => {
  const { out, err } = await interruptedAt(/Estimate/, ['capacity', file, '--json', '-']);
  expect([out, /^Unfinished/m.test(err)]).toEqual(['', true]);
});

test('a terminal erases as many lines as it has drawn, which fit on the screen', () => {
  const io = stubIo({ stderr: Object.assign(new Recorder(true), { rows: 10 }) });
  const display = new SearchDisplay(io, {});
  display.preview(() => 'line\n'.repeat(30));
  const drawn = io.stderr.text.split('\n').length - 1;
  display.end();
  expect(drawn).toBeLessThan(10);
  expect(io.stderr.text.split('\x1b[1A\x1b[2K')).toHaveLength(drawn + 1);
});
