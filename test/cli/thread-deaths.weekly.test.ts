/** A command never ends without an answer or a message, whatever happens to its threads. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { PGHERD } from '../../scripts/shared/program.ts';
import { threadExecutor } from '../../src/workers/threads.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const BREAKER = new URL('break-thread.mjs', import.meta.url).href;
const folder = temporaryFolder();

writeFileSync(
  join(folder, 'failover.yaml'),
  `design: patroni
duration: 60s
workload: {pgbench: {scale: 1}, clients: {app: {rate: 2/s}}}
faults: [{at: 10s, power_off: pg1}]`,
);
writeFileSync(
  join(folder, 'planned.yaml'),
  `design: single
duration: 1s
workload:
  schema: CREATE TABLE notes (id int PRIMARY KEY);
  transactions: {read: SELECT * FROM notes WHERE id = 1;}
  clients: {app: {rate: 5/s, run: read}}`,
);

/** With fewer seeds, the run would need no thread. */
const LONG_RUN = 'run failover.yaml --seeds 6';
const EXITED = 'a simulation thread exited unexpectedly';
const PLANNER_EXITED = "the planner's thread exited unexpectedly";

test.each([
  ['simulation starting exits', LONG_RUN, EXITED],
  ['simulation busy exits', LONG_RUN, EXITED],
  ['simulation busy throws', LONG_RUN, 'TypeError'],
  ['simulation idle exits', LONG_RUN, EXITED],
  ['simulation idle throws', LONG_RUN, 'TypeError'],
  ['simulation busy exits', 'compare failover.yaml --designs single', EXITED],
  ['simulation busy exits', 'drill failover.yaml', EXITED],
  ['simulation busy exits', 'hunt failover.yaml', EXITED],
  ['simulation busy exits', 'explain failover.yaml', EXITED],
  ['simulation reused exits', 'explain failover.yaml --jobs 1', EXITED],
  ['planner starting exits', 'check planned.yaml', PLANNER_EXITED],
  ['planner busy exits', 'check planned.yaml', PLANNER_EXITED],
  ['planner busy throws', 'check planned.yaml', 'TypeError'],
  ['planner idle exits', 'check planned.yaml', PLANNER_EXITED],
  ['planner idle throws', 'check planned.yaml', 'TypeError'],
  ['main busy exits', LONG_RUN, 'the main thread exited with status 0'],
  ['main busy throws', LONG_RUN, 'Error: planted'],
  ['main busy rejects', LONG_RUN, 'Error: planted'],
  ['main busy starves', LONG_RUN, 'the event loop ran empty'],
])('%s: pgherd %s gives a message and status 70', (how, command, message) => {
  const cache = mkdtempSync(join(folder, 'cache-'));
  const env = { ...process.env, XDG_CACHE_HOME: cache, BREAK_THREAD: how };
  const words = ['--import', BREAKER, PGHERD, ...command.split(' ')];
  const options = { cwd: folder, env, encoding: 'utf8', timeout: 120_000 } as const;
  const { status, stderr } = spawnSync(process.execPath, words, options);
  expect(status, stderr).toBe(70);
  expect(stderr).toContain(message);
  expect(stderr.match(/^pgherd.*internal error/gm)).toHaveLength(1);
});

test('a thread that is stopped because its agent never yields is not an internal error', () => {
  writeFileSync(join(folder, 'stuck.mjs'), 'export default function* () { for (;;); }');
  writeFileSync(
    join(folder, 'agent.yaml'),
    '{servers: {pg1: {}}, agents: {watcher: {}}, workload: {clients: {app: {connect: pg1}}}}',
  );
  const words = [PGHERD, 'run', 'agent.yaml', '--agent', 'stuck.mjs'];
  const { status, stderr } = spawnSync(process.execPath, words, { cwd: folder, encoding: 'utf8' });
  expect(stderr).toContain('without yielding');
  expect(status).toBe(2);
});

test('outside a command, a new thread replaces one that died while it was idle', async () => {
  const entry = new URL('stub-worker.ts', import.meta.url);
  const source = { file: 'it.yaml', text: 'runs: {base: {}}' };
  const execute = threadExecutor(entry);
  const run = () =>
    execute(
      { source, set: [], tasks: [{ run: 0, seed: 1 }], jobs: 1 },
      { onProgress() {}, onDone() {}, signal: new AbortController().signal },
    );
  const [[first]] = await Promise.all([once(process, 'worker'), run()]);
  await first.terminate();
  expect(await run()).toMatchObject([{ result: { variant: 'base' } }]);
});
