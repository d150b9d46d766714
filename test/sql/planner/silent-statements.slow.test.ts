import { expect, test } from 'vitest';
import { formatProblem } from '../../../src/run/index.ts';
import { simulate } from '../../../src/run/simulate.ts';
import type { PlanRequest } from '../../../src/sql/compile/request.ts';
import { ask } from '../../../src/sql/planner/ask.ts';
import { findAdvisoryCall } from '../../../src/sql/script/statements/advisory-locks.ts';
import { isReadWithScript } from '../../../src/sql/script/statements/calls.ts';
import { planningServer } from '../../helpers/planning-server.ts';
import { load } from '../../scenario/support.ts';

const server = planningServer();

const VOLATILE = `SELECT DISTINCT proname FROM pg_proc
  WHERE provolatile = 'v' AND oid < 16384 AND NOT 'internal'::regtype = ANY (proargtypes)
    AND prorettype::regtype::text !~ 'handler$|trigger$|^internal$'
    AND proname !~ '^binary_upgrade'`;

test('every volatile function of the catalog is simulated, harmless or a gap', async () => {
  const answer = await server().query(VOLATILE);
  const names = answer.ok ? answer.rows.map((row) => String(row['proname'])) : [];
  expect(names).toContain('pg_switch_wal');
  const isKnown = (name: string) => isReadWithScript(name) || findAdvisoryCall(name) !== undefined;
  expect(names.filter((name) => !isKnown(name))).toEqual([]);
});

const SCENARIO = `
duration: 2s
warmup: 0s
postgresql: {archive_mode: on, archive_command: copy}
servers: {main: {}}
workload:
  schema: |
    CREATE TABLE plain (id int PRIMARY KEY, n int);
    CREATE TABLE rest (id int PRIMARY KEY, n int) PARTITION BY LIST (id);
    CREATE TABLE rest_all PARTITION OF rest DEFAULT;
    CREATE TABLE bare (id int, n int) PARTITION BY HASH (id);
    CREATE FUNCTION rotate() RETURNS void LANGUAGE plpgsql
      AS $$ BEGIN PERFORM pg_switch_wal(); END $$;
  statistics: {plain: {rows: 50k}, rest: {rows: 50k}, bare: {rows: 50k}}
  transactions:
    plain: UPDATE plain SET n = 1 WHERE id = 7;
    rest: UPDATE rest SET n = 1 WHERE id = 7;
    job: SELECT pg_prewarm('plain_pkey'); SELECT pg_walfile_name(pg_switch_wal());
    ignored: SELECT rotate(), pg_stat_reset();
  clients:
    app: {count: 1, rate: 50/s, run: {plain: 1, rest: 1, ignored: 1}}
    cron: {at: 1s, run: job}
`;

test('with a schema, no statement does nothing in silence', async () => {
  const requests: PlanRequest[] = [];
  load(SCENARIO, { plans: (request) => void requests.push(request) });
  const planned = await ask(server(), requests[0]!);
  const { runs, warnings } = load(SCENARIO, { plans: () => planned });
  const texts = warnings.map(formatProblem);
  const about = (words: string) => texts.filter((text) => text.includes(words));
  expect(about('has no partition')).toEqual([expect.stringContaining('the table bare')]);
  expect(about('pg_stat_reset')).toHaveLength(1);
  expect(about('pg_switch_wal')).toEqual([expect.stringContaining('not simulated there')]);
  expect(about('pg_prewarm')).toEqual([]);
  const result = simulate(runs[0]!);
  if ('refused' in result) throw new Error('refused');
  const pages = (name: string) => result.metrics[`transactions.${name}.buffers_hit.mean`]!;
  expect(pages('rest') / pages('plain')).toBeCloseTo(1, 0);
  expect(result.metrics['servers.main.archiver.archived']).toBe(1);
});
