/**
 * Measures typed sessions in an exported page in Chromium, from a request to the worker's reply:
 * `npm run build && node bench/speed/scripts/sessions.ts`. It appends 50 steps, with two tables
 * of 100 rows, lock waits and 5 minutes of `wait`. Exits with 1 if a later one takes 0.3 s or more.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildSync } from 'esbuild';
import { openPage, startBrowser } from '../../../scripts/shared/browser.ts';
import { PGHERD } from '../../../scripts/shared/program.ts';
import { DATA_ID } from '../../../src/player/protocol.ts';

const MOST_SECONDS = 0.3;
const SCENARIO = 'servers: {pg1: {}, pg2: {standby_of: pg1}}\nsteps: [a: SELECT 1]';

const TABLES = ['t', 'u'].map((name) => ({
  a: `CREATE TABLE ${name} (id int PRIMARY KEY, v int);
    INSERT INTO ${name} SELECT g, 0 FROM generate_series(1, 100) g`,
}));
const ROUND = [
  { a: 'BEGIN; UPDATE t SET v = v + 1' },
  { b: 'UPDATE t SET v = 0 WHERE id = 1' },
  { wait: '1min' },
  { a: 'COMMIT' },
  { partition: [['pg1'], ['pg2']] },
  { b: 'UPDATE u SET v = v + 1 WHERE id < 10' },
  { heal: 'all' },
  { pg2: 'SELECT * FROM t ORDER BY id' },
  { a: 'VACUUM t' },
  { b: 'SELECT sum(t.v) FROM t JOIN u USING (id)' },
];
const STEPS = [...TABLES, ...Array.from({ length: 5 }, () => ROUND).flat()].slice(0, 50);

/** Runs in the page, and returns the seconds that each step took. */
const TYPE_STEPS = `(async () => {
  const [scenario] = JSON.parse(document.getElementById('${DATA_ID}').textContent).scenarios;
  const runner = new client.SessionRunner();
  const script = { sessions: {}, steps: [] };
  const seconds = [];
  for (const step of ${JSON.stringify(STEPS)}) {
    script.steps.push(step);
    const started = performance.now();
    const reply = await runner.run({ scenario, variant: 'base', seed: null, script });
    seconds.push((performance.now() - started) / 1000);
    if (reply.steps?.length !== script.steps.length) throw new Error(reply.problems ?? 'refused');
  }
  return seconds;
})()`;

const folder = mkdtempSync(join(tmpdir(), 'pgherd-sessions-'));
const browser = await startBrowser();
try {
  const file = join(folder, 'typed.yaml');
  const exported = join(folder, 'typed.html');
  writeFileSync(file, SCENARIO);
  execFileSync(process.execPath, [PGHERD, 'play', file, '--export', exported]);
  const { page, problems } = await openPage(browser, pathToFileURL(exported).href);
  const entryPoints = ['src/player/sessions/client.ts'];
  const bundle = buildSync({ entryPoints, bundle: true, write: false, globalName: 'client' });
  await page.addScriptTag({ content: bundle.outputFiles[0]!.text });
  const [first, ...later] = await page.evaluate<number[]>(TYPE_STEPS);
  const slowest = Math.max(...later);
  console.log(
    `first step ${first!.toFixed(2)} s, step ${STEPS.length} ${later.at(-1)!.toFixed(2)} s, ` +
      `slowest after the first ${slowest.toFixed(2)} s`,
    ...problems,
  );
  if (slowest >= MOST_SECONDS || problems.length > 0) process.exitCode = 1;
} finally {
  await browser.close();
  rmSync(folder, { recursive: true });
}
