/** Runs a fixed sequence of an application's scripts, whose work is the same on any host. */

import type { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import type { Application } from '../../validation/fidelity/twin/application.ts';
import type { StatementTotals } from '../../validation/fidelity/twin/records.ts';
import { DATABASE, prewarm, untracked } from '../../validation/fidelity/twin/server.ts';
import { withLoadInPause } from '../import/paused-load.ts';

const WARM_UP_SCRIPTS = 800;
const WATCHED_SCRIPTS = 1600;

type Work = Pick<StatementTotals, 'query' | 'calls' | 'buffers' | 'reads' | 'walBytes'>;

const WORK = `SELECT json_agg(s) FROM (
  SELECT query, calls, shared_blks_hit + shared_blks_read AS buffers, shared_blks_read AS reads,
    wal_bytes AS "walBytes" FROM pg_stat_statements) s`;

/** Replaces the times in pg_stat_statements with milliseconds that follow from its counts. */
const DECLARE_TIMES = `
  SELECT format(
    'CREATE OR REPLACE VIEW pg_stat_statements AS SELECT %s FROM pg_stat_statements(true)',
    string_agg(CASE
      WHEN attname = 'total_exec_time'
        THEN '(0.02 * calls + 0.002 * (shared_blks_hit + shared_blks_read))::float8'
      WHEN attname = 'total_plan_time' THEN '(0.05 * plans)::float8'
      WHEN attname LIKE '%time' THEN 'NULL::float8'
      ELSE attname::text END || ' AS ' || attname, ', ' ORDER BY attnum))
  FROM pg_attribute WHERE attrelid = 'pg_stat_statements'::regclass \\gexec`;

function runScripts(
  server: RealPostgres,
  application: Application,
  count: number,
  seed: number,
): void {
  const files = application.scripts.flatMap(({ name, text, weight }) => [
    '-f',
    `${server.file(`${name}.sql`, text)}@${weight}`,
  ]);
  const load = ['-n', '-M', application.protocol, `-t${count}`, `--random-seed=${seed}`];
  server.run('pgbench', [...load, ...files, server.url(DATABASE)]);
}

/** Runs `count` scripts after a warm-up and a checkpoint. The counters cover only those. */
export function countedLoad(server: RealPostgres, application: Application, count: number): Work[] {
  prewarm(server);
  runScripts(server, application, WARM_UP_SCRIPTS, 1);
  untracked(server, 'CHECKPOINT; SELECT pg_stat_reset(), pg_stat_statements_reset();');
  runScripts(server, application, count, 2);
  return JSON.parse(untracked(server, WORK));
}

/** Calls `startImport`, which reads declared times and watches a fixed sequence of scripts. */
export function withCountedLoad<T>(
  server: RealPostgres,
  application: Application,
  startImport: () => Promise<T>,
): Promise<T> {
  untracked(server, DECLARE_TIMES);
  return withLoadInPause(() => runScripts(server, application, WATCHED_SCRIPTS, 3), startImport);
}
