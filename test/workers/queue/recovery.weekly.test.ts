import { appendFileSync, cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DIST } from '../../../scripts/shared/program.ts';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { temporaryFolder } from '../../helpers/folder.ts';
import { sleepingWorker, until } from './processes.ts';
import { Site } from './site.ts';

const root = temporaryFolder();
const sites: Site[] = [];
let server: RealPostgres;
let crashing: RealPostgres;

/** Sets everything up before the tests, because a blocked submitter sends no heartbeats. */
beforeAll(async () => {
  server = await RealPostgres.start();
  crashing = await RealPostgres.start();
  for (const i of [0, 1, 2, 3, 4]) sites.push(new Site(i < 4 ? server : crashing, `q${i}`, root));
  cpSync(DIST, join(root, 'dist'), { recursive: true });
  for (const name of ['node_modules', 'package.json']) {
    symlinkSync(fileURLToPath(new URL(`../${name}`, DIST)), join(root, name));
  }
});

afterAll(async () => {
  await Promise.all(sites.map((site) => site.close()));
  server.stop();
  crashing.stop();
});

describe.concurrent('the queue', () => {
  it('refuses a worker whose code differs, on both sides', async () => {
    const site = sites[0]!;
    const copy = sleepingWorker(pathToFileURL(join(root, 'dist/')));
    const upgraded = await site.worker(copy);
    appendFileSync(join(root, 'dist/lib/index.js'), '// changed\n');
    const { stderr, outcomes, expected } = site.submit(1);
    await upgraded.prints('changed on disk');
    const other = await site.worker(copy);
    await other.prints('refusing the jobs');
    await until(() => /refusing the worker/.test(stderr.text) && /no worker/.test(stderr.text));
    await site.worker();
    expect(await outcomes).toEqual(expected);
    expect(await other.stop('SIGTERM')).toBe(0);
    expect(other.stderr).toContain('simulations finished: 0');
  });

  it('resumes for two submitters without repeating a task, and forgets old results', async () => {
    const site = sites[1]!;
    const worker = await site.worker();
    const submit = () => site.submit(1, 1, 1000, 1);
    // The worker becomes free only by cancelling the third task once it is no longer wanted.
    const first = site.submit(1, 1, 600_000);
    await until(async () => (await site.sql('SELECT count(outcome) FROM tasks')) === '2');
    first.interrupt.abort();
    await first.outcomes;
    for (const { outcomes, expected, stderr } of [submit(), submit()]) {
      expect(await outcomes).toEqual(expected);
      expect(stderr.text).toMatch(/resuming: the queue has results for [23] of the next 4/);
    }
    await worker.stop('SIGTERM');
    expect(worker.stderr).toContain('simulations finished: 4');
    await site.sql(`UPDATE tasks SET used_at = now() - interval '8 days';
      UPDATE sources SET used_at = now() - interval '8 days';
      SELECT create_queue('old', '{"policy": "standard"}');
      INSERT INTO job (name) VALUES ('old');
      UPDATE queue SET created_on = now() - interval '8 days'`);
    await site.worker();
    const left = `SELECT id::text FROM tasks UNION SELECT id::text FROM sources
      UNION SELECT name FROM queue WHERE name = 'old'`;
    await until(async () => (await site.sql(left)) === '');
  });

  it('takes a task back on SIGTERM, and leaves a long one with its worker', async () => {
    const site = sites[2]!;
    const first = await site.worker();
    const { outcomes, expected, stderr } = site.submit(8000);
    await site.busy([first]);
    expect(await first.stop('SIGTERM')).toBe(0);
    expect(await site.sql('SELECT state, retry_limit FROM job')).toBe('retry|3');
    await site.worker();
    expect(await outcomes).toEqual(expected);
    expect(stderr.text).not.toContain('stopped responding');
  });

  it('gives up a task on which three workers die', async () => {
    const site = sites[3]!;
    const workers = new Set(await Promise.all([site.worker(), site.worker(), site.worker()]));
    const { outcomes } = site.submit(600_000);
    while (workers.size > 0) {
      const victim = await site.busy([...workers]);
      workers.delete(victim);
      await victim.stop('SIGKILL');
    }
    const message = expect.stringContaining('3 workers died');
    expect(await outcomes).toMatchObject([{ fault: { message } }]);
  });

  // The restart blocks this process, and with it the heartbeats of other tests' submitters.
  it('survives a crash of the database', { concurrent: false }, async () => {
    const site = sites[4]!;
    const worker = await site.worker();
    const data = await site.sql('SHOW data_directory');
    const { outcomes, expected } = site.submit(2000, 2000, 1);
    await site.busy([worker]);
    crashing.run('pg_ctl', ['-D', data, '-l', join(data, 'log'), '-m', 'immediate', 'restart']);
    expect(await outcomes).toEqual(expected);
    expect(await worker.stop('SIGTERM')).toBe(0);
  });
});
