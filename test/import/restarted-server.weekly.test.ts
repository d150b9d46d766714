/** The import of a real server that was stopped for a while. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { Workspace } from './harness.ts';

const SETTINGS = { shared_preload_libraries: 'pg_stat_statements' };
const STOPPED_SECONDS = 6;
/** An age of up to 2 s would be left out of the scenario. */
const RUNNING_SECONDS = 4;

const work = new Workspace();

test('the time for which a server was stopped is not part of its checkpoint cycle', async () => {
  const first = await RealPostgres.start(SETTINGS);
  first.run('pgbench', ['-i', first.url('postgres')]);
  first.sql('postgres', 'CREATE EXTENSION pg_stat_statements');
  first.stopAndKeep(work.path('data'));
  await sleep(1000 * STOPPED_SECONDS);

  const server = await RealPostgres.startCopy(work.path('data'), SETTINGS);
  onTestFinished(() => server.stop());
  await sleep(1000 * RUNNING_SECONDS);
  const uptime = server.sql(
    'postgres',
    `SELECT date_part('epoch', clock_timestamp() - pg_postmaster_start_time())
     FROM pg_stat_statements_reset()`,
  );
  server.run('pgbench', ['-n', '-t300', server.url('postgres')]);
  await work.pgherd('import', server.url('postgres'), '--no-fit', '-o', work.path('app.yaml'));

  const { start } = parse(work.read('app.yaml'));
  expect(Math.abs(Number.parseFloat(start.since_checkpoint) - Number(uptime))).toBeLessThan(1);
});
