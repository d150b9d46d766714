/** A planner setting that the plans were not made with is a gap, unless it changes no plan. */
import { expect, test } from 'vitest';
import { loadScenario } from '../../src/run/index.ts';
import { nodesOf } from '../../src/sql/compile/plan.ts';
import type { PlanRequest } from '../../src/sql/compile/request.ts';
import { ask } from '../../src/sql/planner/ask.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { load } from './support.ts';

const server = planningServer();

/** In the order of the planner's answer, which is by name. */
const QUERIES = {
  join: 'SELECT count(*) FROM parcels p JOIN parcels q ON q.id = p.grams WHERE p.depot = 1',
  lookup: 'SELECT grams FROM parcels WHERE id = 7',
  range: 'SELECT sum(grams) FROM parcels WHERE depot < 3',
  sorted: 'SELECT id FROM parcels ORDER BY grams',
  sorted_by_index: 'SELECT * FROM parcels ORDER BY depot',
};

const withSchema = (primary: string, standby: string, run = 'lookup') => `
servers:
  pg1: {postgresql: {${primary}}}
  pg2: {standby_of: pg1, postgresql: {${standby}}}
workload:
  schema: |
    CREATE TABLE parcels (id int PRIMARY KEY, depot int, grams int);
    CREATE INDEX ON parcels (depot);
  statistics: {parcels: {rows: 100k, columns: {depot: {distinct: 200}}}}
  transactions: ${JSON.stringify(QUERIES)}
  clients: {app: {run: ${run}, connect: pg2}}
`;

function plan(text: string) {
  const requests: PlanRequest[] = [];
  loadScenario(text, { plans: (request) => void requests.push(request) });
  return ask(server(), requests[0]);
}

const gapsOf = (text: string, options = {}) =>
  load(text, options).runs[0].scenario.gaps.filter(({ subject }) => /postgresql\./.test(subject));

const TUNING = [
  'random_page_cost: 1.1',
  'work_mem: 64kB',
  'random_page_cost: 10, cpu_tuple_cost: 0.03',
  'effective_cache_size: 48GB, work_mem: 64MB, max_parallel_workers_per_gather: 8',
  'enable_seqscan: off, enable_bitmapscan: off, enable_nestloop: off',
  'enable_hashjoin: off, enable_mergejoin: off, enable_sort: off',
];
const UPSETTING = [
  'enable_indexscan: off',
  'random_page_cost: 5000',
  'seq_page_cost: 0, cpu_tuple_cost: 0, cpu_operator_cost: 0',
];

test("a standby's settings are a gap wherever Postgres plans otherwise with them", async () => {
  const shapes = ({ answer }) =>
    answer.statements.map(({ generic }) => nodesOf(generic).map((node) => node['Node Type']));
  const usual = await plan(withSchema('', ''));
  for (const settings of [...TUNING, ...UPSETTING]) {
    const real = shapes(await plan(withSchema(settings, '')));
    for (const [i, query] of Object.keys(QUERIES).entries()) {
      const isGap = gapsOf(withSchema('', settings, query), { plans: () => usual }).length > 0;
      const differs = real[i].join() !== shapes(usual)[i].join();
      // A lookup has a gap exactly if its plan differs.
      if (differs || query === 'lookup') expect(isGap, `${query}: ${settings}`).toBe(differs);
    }
  }
  const plans = () => usual;
  expect(gapsOf(withSchema('', 'enable_hashjoin: off', 'range'), { plans })).toEqual([]);
  expect(gapsOf(withSchema('', 'work_mem: 64kB', 'sorted'), { plans })).toEqual([]);
  const [gap] = gapsOf(withSchema('work_mem: 9MB', '', 'join'), { plans });
  expect(gap.subject).toBe('servers.pg1.postgresql.work_mem');
});

const onPgbench = (settings: string, app = 'connect: pg2', more = '') => `
servers: {pg1: {}, pg2: {standby_of: pg1, postgresql: {${settings}}}}
workload:
  transactions: {scan: SELECT count(*) FROM pgbench_tellers}
  clients: {app: {${app.includes('run') ? '' : 'run: select-only, '}${app}}}
${more}`;

test("on pgbench's tables, only the settings that change a lookup are gaps", () => {
  for (const settings of TUNING) expect(gapsOf(onPgbench(settings)), settings).toEqual([]);
  for (const settings of UPSETTING) expect(gapsOf(onPgbench(settings)), settings).not.toEqual([]);
});

test.each([
  ['enable_seqscan: off', 'run: scan', 1],
  ['enable_indexscan: off', 'run: scan', 0],
  ['plan_cache_mode: force_custom_plan', 'protocol: prepared', 1],
  ['plan_cache_mode: force_custom_plan', 'protocol: simple', 0],
])('%s with %s leaves %d gaps', (settings, app, count) => {
  expect(gapsOf(onPgbench(settings, `connect: pg2, ${app}`))).toHaveLength(count);
});

test.each([
  ['pg1', []],
  ['haproxy.replica', ['always']],
  ['haproxy.primary', ['promotions']],
  ['{hosts: [pg1, pg2], target_session_attrs: read-write}', ['promotions']],
  ['{hosts: [pg1, pg2], load_balance_hosts: random}', ['always']],
])('for clients of %s, the gap of a standby counts: %j', (target, expected) => {
  const text = onPgbench(UPSETTING[0], `connect: ${target}`, 'patroni: {}\nhaproxy: {}');
  expect(gapsOf(text).map(({ when }) => when?.quantity ?? 'always')).toEqual(expected);
});
