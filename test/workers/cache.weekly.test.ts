/** The result cache of the built command. */
import { execFile } from 'node:child_process';
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { PGHERD, withoutProgress } from '../../scripts/shared/program.ts';

/** With fewer variants, the command would simulate in its main thread. */
const SCENARIO = `duration: 4s
warmup: 1s
servers: {pg1: {}}
workload:
  time_of_day: "09:00" # has no effect, which causes a warning
  pgbench: {scale: 1}
  clients: {app: {rate: 5/s, run: simple-update}}
variants:
  busy: {set: {workload.clients.app.rate: 10/s}}
${Array.from({ length: 12 }, (_, i) => `  seed${i + 2}: {set: {seed: ${i + 2}}}`).join('\n')}
`;

/** A module that reports each thread that the command starts. */
const THREAD_WATCHER = `data:text/javascript,process.on('worker', () => console.error('thread'))`;

let cwd: string;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'pgherd-results-'));
  writeFileSync(join(cwd, 'a.yaml'), SCENARIO);
});
afterEach(() => rmSync(cwd, { recursive: true }));

async function pgherd(line, limit = '') {
  const env = { ...process.env, XDG_CACHE_HOME: cwd, PGHERD_RESULT_CACHE: limit };
  const words = ['--import', THREAD_WATCHER, PGHERD, ...line.split(' '), '--jobs', '1'];
  const options = { cwd, env, maxBuffer: Number.POSITIVE_INFINITY };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, words, options);
  const messages = withoutProgress(stderr).replaceAll('thread\n', '');
  return { stdout, messages, hasThread: stderr.includes('thread\n') };
}

function entries() {
  const folder = join(cwd, 'pgherd/results');
  const paths = readdirSync(folder, { recursive: true }).map((name) => join(folder, name));
  return paths.filter((path) => statSync(path).isFile());
}

test('a repeated run writes the same bytes, and needs a thread only after damage', async () => {
  const run = async (limit) => ({
    ...(await pgherd('run a.yaml --json - --html a.html', limit)),
    page: readFileSync(join(cwd, 'a.html'), 'utf8'),
  });
  const computed = await run('off');
  expect(existsSync(join(cwd, 'pgherd/results'))).toBe(false);
  expect(await run()).toEqual({ ...computed, hasThread: true });
  expect(await run()).toEqual({ ...computed, hasThread: false });
  for (const path of entries()) truncateSync(path, 35);
  expect(await run()).toEqual({ ...computed, hasThread: true });
});

test('concurrent runs serve a third; an edit reruns one variant and moves warnings', async () => {
  const run = () => pgherd('run a.yaml --verbose');
  const [first] = await Promise.all([run(), run()]);
  expect(first.messages).toContain('a.yaml:5:');
  expect((await run()).hasThread).toBe(false);
  // `explain` needs samples of the waits, which `run` does not take.
  await pgherd('explain a.yaml');
  expect((await pgherd('explain a.yaml')).hasThread).toBe(false);
  const before = entries().length;
  writeFileSync(join(cwd, 'a.yaml'), `# A new line.\n${SCENARIO.replace('10/s', '11/s')}`);
  expect((await run()).messages).toContain('a.yaml:6:');
  expect(entries()).toHaveLength(before + 1);
});
